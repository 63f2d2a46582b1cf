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

import java.util.List;

import io.github.redlock.LockHolder;

/**
 * A page of the locks on a master.
 *
 * @param cursor where the next page begins; {@link #START} if this was the last one
 * @param locks the locks on this page, according to this master alone
 * @since 0.1.0
 */
public record LockScan(String cursor, List<LockHolder> locks) {

	/** The cursor of the first page. */
	public static final String START = "0";

}
