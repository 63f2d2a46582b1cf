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

import java.util.List;

/**
 * Formats lists of keys for messages.
 */
public final class KeyLists {

	private static final int MAX_LISTED = 10;

	private KeyLists() {
	}

	/**
	 * List the first ten keys, and count the others. Do not use this for a held lock:
	 * after its loss, the data of every key has to be checked.
	 */
	public static String abbreviate(List<String> keys) {
		int omitted = keys.size() - MAX_LISTED;
		return (omitted > 0) ? keys.subList(0, MAX_LISTED) + " and " + omitted + " more" : keys.toString();
	}

}
