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

package io.github.redlock;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * Validates lock keys, whatever their source: the annotation, the client, a
 * {@code RedissonRedLock} or the endpoint. Keys may contain user input, and they are
 * written to logs.
 *
 * @since 0.1.0
 */
public final class KeyRules {

	/** The maximum length of a key in characters, including its name. */
	public static final int MAX_LENGTH = 512;

	/**
	 * Control characters, unpaired surrogates, line separators, bidirectional formats.
	 */
	private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cs}\\u2028-\\u202E\\u2066-\\u2069]");

	/** The result of {@link Object#toString()}; that of a hidden class has a suffix. */
	private static final Pattern IDENTITY = Pattern.compile(
			"(?<![\\w.$])(?<class>[\\w.$]++)(/0x\\p{XDigit}++)?;?@\\p{XDigit}++(?!\\p{Alnum}[\\w-]*+\\.\\p{Alpha})|\\[[ZBCSIJFD]@\\p{XDigit}{1,8}(?!\\w)",
			Pattern.UNICODE_CHARACTER_CLASS);

	private KeyRules() {
	}

	/**
	 * Check that a key is valid.
	 * @param key the key
	 * @return the key
	 * @throws IllegalArgumentException if the key is null, blank or too long, or contains
	 * characters that could forge a log line or that UTF-8 cannot represent
	 */
	public static String check(@Nullable String key) {
		if (key == null || key.isBlank()) {
			throw new IllegalArgumentException("'keys' must not contain a null or empty key");
		}
		if (key.length() > MAX_LENGTH) {
			throw new IllegalArgumentException(
					"A key must not be longer than %d characters, but '%s...' has %d; use a hash of it"
						.formatted(MAX_LENGTH, printable(key.substring(0, MAX_LENGTH / 10)), key.length()));
		}
		return checkCharacters("A key", key);
	}

	/**
	 * Check that a key can be locked: it is {@linkplain #check valid}, and contains no
	 * {@linkplain #checkIdentity identity of an object}.
	 * @param key the key
	 * @throws IllegalArgumentException if the key fails either check
	 */
	public static void checkLockable(@Nullable String key) {
		checkIdentity(check(key));
	}

	/**
	 * Check that a text is safe to write to a log and to a master.
	 * @param what the description of the text for the message
	 * @param text the text
	 * @return the text
	 * @throws IllegalArgumentException if the text contains characters that could forge a
	 * log line, or an unpaired surrogate
	 */
	public static String checkCharacters(String what, String text) {
		for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
			if (Character.getType(text.codePointAt(i)) == Character.SURROGATE) {
				throw new IllegalArgumentException(
						"%s must not contain half of a surrogate pair, but '%s' does (it is shown as ?); do not cut a text within a character"
							.formatted(what, printable(text)));
			}
			if (isUnprintable(text.charAt(i))) {
				throw new IllegalArgumentException(
						"%s must not contain control characters such as line breaks, but '%s' does (they are shown as ?)"
							.formatted(what, printable(text)));
			}
		}
		return text;
	}

	private static boolean isUnprintable(char character) {
		return Character.isISOControl(character) || (character >= 0x2028 && character <= 0x202E)
				|| (character >= 0x2066 && character <= 0x2069);
	}

	/**
	 * Replace characters that could forge a log line, and unpaired surrogates.
	 * @param text the text
	 * @return the text, with a question mark in place of each such character
	 */
	public static String printable(String text) {
		return UNPRINTABLE.matcher(text).replaceAll("?");
	}

	/**
	 * Check that a key does not contain the result of {@link Object#toString()}. That
	 * differs for each object, so the lock would not exclude anyone.
	 * @param key the key
	 * @throws IllegalArgumentException if the key contains such a result
	 */
	public static void checkIdentity(String key) {
		if (key.indexOf('@') < 0) {
			return;
		}
		Matcher identity = IDENTITY.matcher(key);
		while (identity.find()) {
			if (identity.group("class") == null || endsWithClass(identity.group("class"))) {
				throw new IllegalArgumentException(
						("The key '%s' contains the identity of an object, '%s...', which differs from call to call: "
								+ "its class does not override toString(). Use a property that identifies it")
							.formatted(key, identity.group()));
			}
		}
	}

	// looks up packages instead of loading the class: cheap, without side effects, and
	// correct for proxies; one-letter packages are ignored, since obfuscated libraries
	// have them
	private static boolean endsWithClass(String text) {
		int dot = text.lastIndexOf('.');
		if (dot + 1 == text.length() || Character.isLowerCase(text.charAt(dot + 1))) {
			return false;
		}
		if (dot < 0) {
			return isPackage("") && KeyRules.class.getClassLoader().getResource(text + ".class") != null;
		}
		for (int start = 0; start < dot - 1; start++) {
			if (isPackage(text.substring(start, dot))) {
				return true;
			}
		}
		return false;
	}

	private static boolean isPackage(String name) {
		return name.startsWith("java.") || isPackage(name, Thread.currentThread().getContextClassLoader())
				|| isPackage(name, KeyRules.class.getClassLoader());
	}

	private static boolean isPackage(String name, @Nullable ClassLoader loader) {
		for (ClassLoader each = loader; each != null; each = each.getParent()) {
			if (each.getDefinedPackage(name) != null) {
				return true;
			}
		}
		return false;
	}

}
