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

package io.github.redlock.woven;

import java.util.function.Supplier;

import io.github.redlock.RedLocked;
import io.github.redlock.RedLocked.WhenBusy;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.annotation.Autowired;

/**
 * An annotated class that overrides an injection method, and is aware of its name.
 */
@RedLocked(name = "report", waitFor = "0s", whenBusy = WhenBusy.SKIP)
public class SalesReport extends Report implements NamedJob {

	@Nullable String name;

	@Nullable String title;

	@Override
	@Autowired
	void setTill(Till till) {
		super.setTill(till);
	}

	@Override
	public void setBeanName(String name) {
		this.name = name;
	}

	@Override
	public void setTitle(Supplier<String> title) {
		this.title = title.get();
	}

}
