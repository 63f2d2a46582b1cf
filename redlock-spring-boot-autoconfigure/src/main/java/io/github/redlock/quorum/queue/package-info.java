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
 * Fair queueing for contended locks. As in a cohort lock (Dice, Marathe and Shavit,
 * 2012), callers queue in their process, and processes queue on the masters. Each item
 * below introduces one concept.
 * <h2>A hand-over</h2>
 * <ol>
 * <li><b>Local queue.</b> Callers wait in order
 * ({@link io.github.redlock.quorum.queue.CallerQueues}). Only the first one asks the
 * masters, through its {@link io.github.redlock.quorum.queue.Contender}. It stays first
 * while it holds the lock.
 * <li><b>Ticket.</b> Each request has a number that orders the waiting processes
 * ({@link io.github.redlock.quorum.queue.Tickets}).
 * <li><b>Queue of a master.</b> A master that refuses puts the process into the queue of
 * each key, and keeps it there until ten seconds after its last request.
 * <li><b>Holder.</b> A refusal names the holder. A {@code LockBusyException} names it
 * only if a majority agrees. The lock also counts as busy if the masters that have not
 * voted could complete that majority.
 * <li><b>Announcement.</b> When a released lock can be claimed, each master sends the
 * first eight processes their positions
 * ({@link io.github.redlock.quorum.queue.Announcements}). That limits their wait to one
 * node timeout, plus one for each process ahead. Without one, a process asks when the
 * lease or the reservation expires, and after a second at the latest
 * ({@code RetryTrigger}).
 * <li><b>Ready master.</b> It has announced that this process is next, or has granted the
 * last round. The process asks as soon as a majority is ready. A restored subscription
 * counts, too, since an announcement may have been missed.
 * <li><b>Poll.</b> A retry without an announcement, although the lock is probably still
 * taken. In the limiter, it ranks as a new arrival.
 * <li><b>Batch.</b> The winner passes the lock on to its successor, the next caller for
 * the same keys, in any order. Each receives one of the fencing tokens that the round has
 * allocated. When the tokens or the time are used up
 * ({@link io.github.redlock.quorum.round.Grant}), the lock is released, and the next
 * caller asks with a new ticket.
 * </ol>
 * <h2>Races and crashes</h2>
 * <ol start="9">
 * <li><b>Reservation.</b> A master refuses a free lock to all but the first process, and
 * <i>summons</i> that one: it announces the free lock again.
 * <li><b>Eviction.</b> If the reservation expires, the first process is removed from the
 * queue until it asks again. Several may have crashed, so the master then summons up to
 * 32 that are ahead of the asking process.
 * <li><b>Split vote.</b> Each contender wins only a minority. They release it, stay in
 * the queues, and the smallest ticket wins the next round. A round waits only briefly for
 * slow masters that could decide it. That time grows with each split vote in a row, in
 * case an orphaned lock has caused it.
 * </ol>
 * <h2>Callers that give up</h2>
 * <ol start="12">
 * <li><b>Extra rounds.</b> After its wait time, the first caller continues briefly unless
 * a majority names the same holder, or too few masters answer. Otherwise, all contenders
 * could fail on a free lock ({@code ExtraRounds}).
 * <li><b>Shared result.</b> A caller that times out behind others reports their last lost
 * round. It waits briefly if the caller ahead has no result yet, has found only a
 * reservation, or is about to leave ({@code QueueTimeout}).
 * <li><b>Leaving.</b> A caller that gives up removes its process from the queues, unless
 * a successor inherits the ticket. For several keys, the successor must have arrived
 * before the ticket was taken.
 * </ol>
 * <h2>Other contenders</h2>
 * <ol start="15">
 * <li><b>Blocked process.</b> It is first for a free key, but waits for another one. Each
 * of its requests reserves the free key until the next one is due, so it need not be
 * summoned again and again.
 * <li><b>Foreign holder.</b> A client such as Redisson ignores the queues. A caller that
 * waits for one listens to the releases of its first 16 keys.
 * </ol>
 * Round, owner, lease, fencing token, the timeouts and the limiter are needed for any
 * lock, contended or not. They are introduced in {@link io.github.redlock.quorum}.
 */
@NullMarked
package io.github.redlock.quorum.queue;

import org.jspecify.annotations.NullMarked;
