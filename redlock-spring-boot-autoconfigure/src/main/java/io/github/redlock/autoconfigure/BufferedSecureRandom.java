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

import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/**
 * Provides the numbers of a {@link SecureRandom}, which it requests in bulk: each request
 * costs several hashes, however short it is. Thread-safe.
 */
final class BufferedSecureRandom implements RandomGenerator {

	private static final int BUFFER_SIZE = 1024;

	private final SecureRandom source = nonBlockingSource();

	private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_SIZE);

	BufferedSecureRandom() {
		// the first request reads a seed from a file, which would block an event loop
		refill();
	}

	private static SecureRandom nonBlockingSource() {
		try {
			return SecureRandom.getInstance("DRBG");
		}
		catch (NoSuchAlgorithmException ex) {
			return new SecureRandom();
		}
	}

	@Override
	public synchronized long nextLong() {
		if (!this.buffer.hasRemaining()) {
			refill();
		}
		return this.buffer.getLong();
	}

	private void refill() {
		this.source.nextBytes(this.buffer.array());
		this.buffer.rewind();
	}

}
