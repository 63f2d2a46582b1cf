/*
 * Copyright 2026 the original author or authors.
 *
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *      https://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */

package io.github.redlock.autoconfigure;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;

/**
 * Registers the Lua scripts as resources of applications that are compiled ahead of time,
 * a field of Netty that is accessed by reflection, and the classes by which Hibernate is
 * detected.
 */
class RedLockRuntimeHints implements RuntimeHintsRegistrar {

	@Override
	public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		hints.resources().registerPattern("io/github/redlock/redisson/*.lua");
		hints.reflection()
			.registerType(TypeReference.of("io.netty.util.HashedWheelTimer"), (type) -> type.withField("workerThread"))
			.registerTypeIfPresent(classLoader, "org.hibernate.Transaction")
			.registerTypeIfPresent(classLoader, "org.springframework.orm.jpa.EntityManagerHolder");
	}

}
