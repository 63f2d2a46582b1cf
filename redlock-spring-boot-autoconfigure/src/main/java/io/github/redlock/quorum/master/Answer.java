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

package io.github.redlock.quorum.master;

import org.jspecify.annotations.Nullable;

/**
 * What a master answers to a request that it either fulfills or refuses, such as a
 * renewal.
 *
 * @since 0.1.0
 */
public enum Answer {

	/** The master has fulfilled the request. */
	YES,

	/** The master has refused it, or has found nothing to do. */
	NO,

	/**
	 * The master was not asked, does not vote, has failed, or has not answered in time.
	 */
	NONE;

	static Answer of(@Nullable Boolean reply) {
		if (reply == null) {
			return NONE;
		}
		return reply ? YES : NO;
	}

}
