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

/**
 * Lets the stack of a caller overflow before an operation instead of in the middle of it,
 * as the stack banging of the JVM does for a single frame.
 * <p>
 * An overflow in the middle could leave a lease that nobody closes. It could also damage
 * what all callers share: the queues of Netty reserve a slot before they fill it, and
 * their thread waits forever for one that stays empty.
 */
public final class StackGuard {

	/** A frame takes 70 to 230 bytes, depending on whether the code is compiled. */
	private static final int FRAMES_FOR_RELEASE = 32;

	/** Covers a release at the same depth, even if the frames have grown by then. */
	private static final int FRAMES_FOR_REQUEST = 4 * FRAMES_FOR_RELEASE;

	private StackGuard() {
	}

	/**
	 * Check that there is room for a request to the engine, and for a release after it.
	 * @throws StackOverflowError if there is not
	 */
	public static void requireRoomForRequest() {
		probe(FRAMES_FOR_REQUEST);
	}

	/**
	 * Check that there is room for a release.
	 * @throws StackOverflowError if there is not
	 */
	public static void requireRoomForRelease() {
		probe(FRAMES_FOR_RELEASE);
	}

	/**
	 * Return whether there is room to pass a task to another thread.
	 */
	public static boolean hasRoomForHandOff() {
		try {
			requireRoomForRelease();
			return true;
		}
		catch (StackOverflowError ex) {
			return false;
		}
	}

	private static long probe(int frames) {
		return probe(frames, 0, 0, 0, 0, 0, 0, 0, 0);
	}

	// uses the arguments after the call, so that even compiled frames must store them
	private static long probe(int frames, long a, long b, long c, long d, long e, long f, long g, long h) {
		return (frames == 0) ? 0 : probe(frames - 1, h + 1, a, b, c, d, e, f, g) ^ a ^ b ^ c ^ d ^ e ^ f ^ g ^ h;
	}

}
