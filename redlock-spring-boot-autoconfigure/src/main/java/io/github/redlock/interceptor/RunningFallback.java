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

package io.github.redlock.interceptor;

import java.util.List;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * A subscription to the publisher of a fallback, with those that surround it. Its Reactor
 * context contains it, so that locked methods can limit the nesting. Thread-safe.
 * <p>
 * Fallbacks of futures are counted in their {@link io.github.redlock.LeaseScope} instead.
 * A publisher cannot do that: a new scope in its context would stop the commit guard from
 * requiring the leases of the caller.
 */
final class RunningFallback {

	/** Each signal passes through all nested fallbacks on one stack. */
	private static final int MAX_DEPTH = 64;

	/** Detached work inherits the context, so some of them may have ended since. */
	private final List<RunningFallback> surrounding;

	private volatile boolean ended;

	RunningFallback(@Nullable RunningFallback outer) {
		this.surrounding = (outer != null) ? outer.unfinished().toList() : List.of();
	}

	void end() {
		this.ended = true;
	}

	/**
	 * Check that a locked method may be called within this fallback.
	 * @throws IllegalStateException if too many unfinished fallbacks are nested
	 */
	void requireRoomFor(LockedMethod method) {
		if (unfinished().count() >= MAX_DEPTH) {
			throw new IllegalStateException("The call of " + method + " is nested in " + MAX_DEPTH
					+ " fallbacks, which is the limit; retry in the caller instead");
		}
	}

	private Stream<RunningFallback> unfinished() {
		return Stream.concat(this.surrounding.stream(), Stream.of(this)).filter((fallback) -> !fallback.ended);
	}

}
