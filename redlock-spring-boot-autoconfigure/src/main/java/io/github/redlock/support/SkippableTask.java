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

package io.github.redlock.support;

import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * An asynchronous task that may end without having started its work, as a cancelled
 * publisher does. Its lock is then released at once, regardless of {@code atLeast}.
 * Otherwise, other instances would skip a job that nobody has run.
 *
 * @param <L> the type of the lease
 * @param <S> the type of the stage that the task returns
 * @param task the task
 * @param hasStarted whether the work has started; called when the stage is complete
 */
public record SkippableTask<L, S>(Function<L, S> task, BooleanSupplier hasStarted) implements Function<L, S> {

	@Override
	public S apply(L lease) {
		return this.task.apply(lease);
	}

	/**
	 * Return whether a task that has ended has skipped its work.
	 * @param task any task
	 * @return {@code false} unless it is a {@code SkippableTask}
	 */
	public static boolean wasSkipped(Function<?, ?> task) {
		return task instanceof SkippableTask<?, ?> skippable && !skippable.hasStarted.getAsBoolean();
	}

}
