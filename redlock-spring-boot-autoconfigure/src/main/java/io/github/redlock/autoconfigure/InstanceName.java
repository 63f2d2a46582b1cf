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

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.github.redlock.KeyRules;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.system.ApplicationPid;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Determines the name of this instance. The masters store it with each lock, so that the
 * messages of other processes can name the holder.
 */
final class InstanceName {

	/** Masters return no more than this. */
	private static final int MAX_BYTES = 200;

	private InstanceName() {
	}

	/**
	 * Return the name of this instance.
	 * @param configured the value of the property, or {@code null}
	 * @param environment provides the name of the application
	 * @param local whether all instances are in this JVM, so that the host is not needed
	 * @return the configured name, or one such as {@code orders@node-7:4711}
	 */
	static String of(@Nullable String configured, Environment environment, boolean local) {
		if (configured != null) {
			return checked(configured);
		}
		String application = environment.getProperty("spring.application.name");
		String process = (local ? "localhost" : host()) + ":" + new ApplicationPid();
		return KeyRules.printable(StringUtils.hasText(application)
				? truncate(KeyRules.printable(application), MAX_BYTES - bytes(process) - 1) + "@" + process : process);
	}

	// never in the middle of a character
	private static String truncate(String text, int maxBytes) {
		CharBuffer characters = CharBuffer.wrap(text);
		StandardCharsets.UTF_8.newEncoder().encode(characters, ByteBuffer.allocate(Math.max(0, maxBytes)), true);
		return characters.flip().toString();
	}

	private static int bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_8).length;
	}

	private static String checked(String name) {
		InvalidRedLockPropertyException.requireResolved("redlock.instance-name", name);
		// masters store a number if there is no name
		boolean named = !name.isBlank() && !name.chars().allMatch(Character::isDigit);
		if (!named || bytes(name) > MAX_BYTES || !name.equals(KeyRules.printable(name))) {
			throw new InvalidRedLockPropertyException("redlock.instance-name", KeyRules.printable(name),
					"It is empty or a number, has control characters, or is longer than " + MAX_BYTES + " bytes",
					"Write one such as 'orders@node-7', or remove the property.");
		}
		return name;
	}

	private static String host() {
		try {
			// on Linux; looking up the name can take seconds if DNS does not answer
			return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
		}
		catch (IOException ex) {
			try {
				return InetAddress.getLocalHost().getHostName();
			}
			catch (UnknownHostException unknown) {
				return "localhost";
			}
		}
	}

}
