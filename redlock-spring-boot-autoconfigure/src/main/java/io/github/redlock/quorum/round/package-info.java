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

/**
 * Questions to all masters that a majority decides. A
 * {@link io.github.redlock.quorum.round.Round} asks for a lock, and its
 * {@link io.github.redlock.quorum.round.Replies} show the result. A
 * {@link io.github.redlock.quorum.round.LostRound} explains a failure. A {@code Claim} is
 * a round's part on one master. A {@link io.github.redlock.quorum.round.QuorumCall} asks
 * any question that has the answer yes or no. A
 * {@link io.github.redlock.quorum.round.MasterWatch} looks at all masters regularly:
 * {@code MasterAdmission} decides about those without data, and {@code ClockComparison}
 * finds clocks that were set.
 */
@NullMarked
package io.github.redlock.quorum.round;

import org.jspecify.annotations.NullMarked;
