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
 * One master of the quorum. {@link io.github.redlock.quorum.master.LockNode} is the
 * interface to a server. {@link io.github.redlock.quorum.master.Master} adds what this
 * process knows of the server's health, and repeats releases that the server has not
 * confirmed. {@code MasterChannel} decides which requests are sent when, and how long to
 * wait for their answers: {@code RequestQueue} has the priorities,
 * {@code CongestionControl} the limits, and {@code AwakeClock} leaves out the pauses of
 * this process. {@link io.github.redlock.quorum.master.VotingRight} tracks whether the
 * server may vote, and {@link io.github.redlock.quorum.master.ObservedClock} whether its
 * wall clock was set.
 */
@NullMarked
package io.github.redlock.quorum.master;

import org.jspecify.annotations.NullMarked;
