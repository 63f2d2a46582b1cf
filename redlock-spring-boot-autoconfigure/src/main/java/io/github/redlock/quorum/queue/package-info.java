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
 * 2012), callers queue in their process, and processes queue on the masters. A contended
 * lock takes this path:
 * <ol>
 * <li>{@link io.github.redlock.quorum.queue.CallerQueues}: callers wait <b>in order</b>;
 * only the first one asks the masters, and it stays first while it holds the lock.
 * <li>Its {@link io.github.redlock.quorum.queue.Contender} asks with a <b>ticket</b>
 * ({@link io.github.redlock.quorum.queue.Tickets}). A master that refuses puts the
 * process into the <b>queue</b> of each key, and keeps it there until ten seconds after
 * its last request.
 * <li>The refusals name the <b>holder</b>. It is reported if a majority names it. The
 * lock also counts as busy if the masters that have not voted could complete that
 * majority.
 * <li>When the lock is released, the masters <b>announce</b> that to the first eight
 * processes in the queue, with their position. Each process has one channel for this
 * ({@link io.github.redlock.quorum.queue.Announcements}).
 * <li>{@code RetrySchedule} begins the next round once a majority is <b>ready</b>: each
 * has announced that this process is next, or has granted the last round. A restored
 * subscription counts, too, since an announcement may have been missed.
 * <li>Otherwise, the process asks when the lease or the reservation expires, and after a
 * second at the latest. If only a minority is ready, or others are ahead, an announcement
 * limits the wait to one node timeout, plus one for each process ahead. A round that
 * follows a refusal by a holder, with no announcement since, is a <b>poll</b>: under
 * load, it waits behind other rounds.
 * <li>If another process asks for the free lock, it is <b>reserved</b> for the first one,
 * which may have crashed. The master summons it with another announcement. If the
 * reservation expires, that one is <b>evicted</b> from the queue until it asks again.
 * Several may have crashed, so the master then summons the others ahead of the asking
 * process together.
 * <li>If the winner has waited behind a caller of its process, or one waits behind it,
 * the round allocates a <b>token range</b>. The lock then passes on to the successor, the
 * next caller for the same keys, with the next token. At the end of this <b>batch</b>
 * ({@link io.github.redlock.quorum.round.Grant}), the lock is released. The next caller
 * asks with a new ticket, like any other.
 * <li>In a <b>split vote</b>, each contender wins only a minority. They release it, stay
 * in the queues, and the smallest ticket wins the next round. A round waits only briefly
 * for slow masters that could decide it. That time grows with each split vote in a row,
 * in case an orphaned lock has caused it.
 * </ol>
 * Further concepts apply to other kinds of callers:
 * <ul>
 * <li>A first process that also waits for another key is <b>blocked</b>. Each of its
 * requests reserves its free keys until the next one is due, or it would starve.
 * <li>A caller that gives up <b>leaves</b> the queues. If it still has a place in them,
 * it passes that on to a successor instead. One for several keys must have arrived before
 * the ticket was taken.
 * <li>A caller that times out behind others reports their <b>shared result</b>, the last
 * lost round. If there is none yet, or only a reservation, or they are about to leave, it
 * waits briefly ({@code QueueTimeout}).
 * <li>A caller whose wait time has elapsed gets <b>extra rounds</b> unless a majority
 * names the same holder, or masters fail or answer too late. Their limit suffices to
 * resolve a split vote, and to evict crashed processes. Otherwise, all contenders could
 * fail on a free lock.
 * <li>A <b>foreign holder</b>, such as Redisson, ignores the queue. A caller that waits
 * for one listens to the releases of its first 16 keys. If configured, a process
 * <b>pauses</b> after each batch, or such a client could never acquire a key that its
 * callers always want.
 * </ul>
 * Round, owner, lease, fencing token, the timeouts and the limiter are needed for any
 * lock, contended or not. They are explained in {@link io.github.redlock.quorum}.
 */
@NullMarked
package io.github.redlock.quorum.queue;

import org.jspecify.annotations.NullMarked;
