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

package io.github.redlock.quorum.time;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Runs tasks after a delay. Tasks must be short and must not block.
 *
 * @since 0.1.0
 */
public interface Timer {

	/**
	 * Run a task once after a delay, unless it is cancelled first.
	 * @param delay the delay; if it is not positive, the task runs as soon as possible
	 */
	Cancellable schedule(Runnable task, Duration delay);

	/**
	 * Return a timer that waits in two steps. However long a pause of this process is, it
	 * only consumes the step in which it begins.
	 * @param lastStep the part of each delay that begins once the rest has elapsed; no
	 * delay is shorter
	 */
	default Timer inTwoSteps(Duration lastStep) {
		return (task, delay) -> {
			CompletableFuture<Cancellable> last = new CompletableFuture<>();
			Cancellable first = schedule(() -> last.complete(schedule(task, lastStep)), delay.minus(lastStep));
			return () -> {
				first.cancel();
				last.thenAccept(Cancellable::cancel);
			};
		};
	}

	/**
	 * A scheduled task or a subscription that can be cancelled.
	 */
	@FunctionalInterface
	interface Cancellable {

		/** Stands for no task. */
		Cancellable NONE = () -> {
		};

		/**
		 * Cancel the task unless it has already started.
		 */
		void cancel();

	}

}
