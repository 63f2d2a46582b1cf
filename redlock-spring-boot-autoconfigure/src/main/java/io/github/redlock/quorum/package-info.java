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
 * The Redlock algorithm: a lock is held while a majority of independent masters grants
 * it. Plain Java. Clocks, timer, thread and randomness are passed in, so that the whole
 * engine also runs in simulated time.
 *
 * <pre>{@code
 * QuorumLocks --> Acquisition ---> Contender ---> Round -----> Master -----> LockNode
 * receives        waits behind     asks until     asks all     health of     one atomic
 * the call        the callers of   granted or     masters at   one server,   script on
 *                 this process     timed out      once         flow control  the server
 *                      |
 *                 HeldLease --> LeaseRenewer, LeaseReleaser
 * }</pre>
 *
 * <h2>The path of one call</h2>
 * <ol>
 * <li>{@link io.github.redlock.quorum.QuorumRedLockClient} checks the keys, and asks
 * {@link io.github.redlock.quorum.QuorumLocks} for them. Tasks and annotated methods skip
 * the keys that the call chain already holds ({@code GuardedTask}); {@code acquire()}
 * does not.
 * <li>An {@code Acquisition} waits in the queue of its keys until it is first in this
 * process ({@link io.github.redlock.quorum.queue}).
 * <li>Its {@code Contender} begins a {@link io.github.redlock.quorum.round.Round}: all
 * masters are asked at the same time, and a majority decides. Under load, the round first
 * waits for a {@link io.github.redlock.quorum.round.RoundLimiter}, and its requests wait
 * in the channel of each {@link io.github.redlock.quorum.master.Master}. If the lock is
 * held elsewhere, the masters put this process into their queues. The next round begins
 * when a majority announces that the lock is free and this process is the first, when the
 * lease or a reservation expires, or after a second at the latest ({@code RetryTrigger}).
 * <li>A won round becomes a {@code HeldLease}, which {@code LeaseDelivery} returns to the
 * caller. Its {@code LeaseRenewer} extends the lock on all masters every third of the
 * lease.
 * <li>When the caller closes the lease, its {@code LeaseReleaser} passes the lock on to
 * the next caller in this process, or releases it. It first waits for deferred work, and
 * retains the lock for the rest of {@code atLeast}.
 * </ol>
 * An interrupt cancels the {@code Acquisition}, as does cancelling or completing its
 * future. It then begins no further round, and passes on or releases a lock that it
 * receives nevertheless.
 * <h2>Threads</h2>
 * <ul>
 * <li>The engine runs on one {@link io.github.redlock.quorum.time.EventLoop}, one task at
 * a time, so its state needs no locks. With Redis, it shares its thread with the
 * connections. It must never block.
 * <li>Callers run {@code QuorumRedLockClient} with its tasks, {@code QuorumLocks},
 * {@code LeaseDelivery}, {@code HeldLease} and {@code LeaseNotifier}. These submit tasks
 * to the loop. Listeners and observation handlers run on the threads of callers or on the
 * executor. The meters for renewals and replies are updated on the loop.
 * <li>A timer checks whether leases have expired, even if the loop is late.
 * <li>The state that the loop and the timer share with callers is lock-free. A virtual
 * thread that is next in line for a lock may have no carrier for seconds, and would stall
 * them. For the same reason, another thread writes their log entries.
 * <li>A blocking call runs its task on the thread of the caller. Asynchronous tasks that
 * need a new lease, and callbacks of futures and of lost leases, run on an executor.
 * </ul>
 * <h2>Terms</h2>
 * <dl>
 * <dt>node timeout
 * <dd>How long to wait for the answer of a master, 50 ms by default. The <i>call
 * timeout</i>, for the answers of all masters, is twice as long.
 * <dt>lease
 * <dd>The right to a lock for a limited time, and that time. Without a renewal, a master
 * keeps the lock for the lease and one node timeout.
 * <dt>validity
 * <dd>How long the holder may trust a lease: the lease less 1 % and 2 ms for clock drift,
 * counted from before the masters were asked.
 * <dt>fencing token
 * <dd>A number that grows with each lease on a key: the time in microseconds, or more if
 * a master has stored a larger one. A round allocates one for each lease of a batch. Each
 * master stores the last one. Unless a majority has stored the largest of these values,
 * the round writes it back.
 * <dt>owner
 * <dd>The identity that a master stores with a lock. Each round has a new one, which
 * begins with the identity of the process.
 * <dt>tombstone
 * <dd>A mark that a release leaves on a master for requests that may still arrive. The
 * master refuses them ({@code AcquireReply.AlreadyReleased}).
 * <dt>limiter
 * <dd>Limits how many rounds this process runs at once, and sheds overdue callers.
 * <dt>checkup
 * <dd>A request to all masters twice a second, which shows their clocks and their state.
 * <dt>suspension of the machine
 * <dd>A time in which the monotonic clock of this process stands still.
 * <dt>suspended master
 * <dd>One that has not answered several requests in a row, or has fallen far behind. It
 * takes no part in rounds or renewals until it has caught up.
 * <dt>overdue round
 * <dd>One that has no majority of votes without the masters that have timed out. It waits
 * for their late replies, until the wait time ends, and for at most a third of the
 * validity.
 * <dt>foreign holder
 * <dd>A client that holds a lock without queueing on the masters, such as Redisson.
 * <dt>ticket
 * <dd>A number that orders the processes that wait for a lock, the same on all masters.
 * <dt>new master, quarantine
 * <dd>A master without data is either part of a new installation or has lost its leases.
 * In the second case it does not vote until they have expired everywhere. The same
 * applies if its wall clock was set, since its leases may have expired early
 * ({@code AcquireReply.NewMaster}, {@code Recovering} and {@code ClockSet}).
 * </dl>
 * <h2>Where to change what</h2>
 * <ul>
 * <li>Whether a caller retries, and the back-off while masters fail: {@code RetryPolicy}
 * for acquisitions, and {@code LeaseRenewer.retryDelay} for renewals. Under contention,
 * there is no back-off: the next round depends on the replies and announcements of the
 * masters (each wait is limited to a second).
 * <li>How long a round waits for masters that have timed out: {@code Round.create} and
 * {@code PendingRequest.expectsLateAnswer}.
 * <li>How long a split vote waits for slow masters: {@code RetryPolicy.splitTimeout}.
 * <li>How often a suspended master is pinged, and a release retried:
 * {@code MasterWatch.MAINTENANCE_INTERVAL}.
 * <li>How a lock is restored on a master that lacks it: {@code LeaseRenewer.repair}.
 * <li>How many callers of one process may pass on a lock, and for how long:
 * {@code LockRequest.BATCH_SIZE}, and the constants in {@code Grant}.
 * <li>How long a free lock is reserved for the first process in the queue: twice the node
 * timeout of that process. Its name contains this time ({@code AcquisitionContext.of}).
 * {@code ExtraRounds} continues for longer.
 * <li>When a silent process is removed from a queue, and how many are notified of a
 * release: the scripts {@code locks.lua} and {@code break.lua}, and their counterparts
 * {@code memory.ProcessQueue} and {@code memory.LockTable}. {@code RedissonLockNode}
 * reads an announced position as one digit.
 * <li>Another kind of lock, such as a read-write lock, needs a mode in
 * {@code LockOptions} and {@link io.github.redlock.quorum.master.LockRequest}, and rules
 * in the script {@code redisson/locks.lua} (a resource) and in {@code memory.LockTable};
 * in both, a key would need one expiry for each owner, and a process one ticket for each
 * mode. A release would notify all readers at the head of the queue, and readers need no
 * write-back. In this process, {@code CallerQueues} would have to let several callers
 * pass, but never pass a lock from a reader to a writer, and {@code Announcements} must
 * reach all of them. {@code AcquireReply.Busy} and {@code Replies} would have to expect
 * several holders, and {@code GuardedTask} decides what covers a nested call.
 * </ul>
 * <h2>Literature</h2>
 * <ul>
 * <li><a href=
 * "https://redis.io/docs/latest/develop/use/patterns/distributed-locks/">Distributed
 * Locks with Redis</a>, the algorithm.
 * <li>Gray and Cheriton, <i>Leases: An Efficient Fault-Tolerant Mechanism for Distributed
 * File Cache Consistency</i>, SOSP 1989: why clock rates suffice.
 * <li>Attiya, Bar-Noy and Dolev, <i>Sharing Memory Robustly in Message-Passing
 * Systems</i>, JACM 1995: the write-back that makes fencing tokens grow.
 * <li>Dice, Marathe and Shavit, <i>Lock Cohorting</i>, PPoPP 2012: a queue of threads in
 * each process, and a queue of processes.
 * <li>Maekawa, <i>A &radic;N Algorithm for Mutual Exclusion in Decentralized Systems</i>,
 * TOCS 1985: voters that queue the other processes in the order of logical clocks.
 * <li>Marzullo and Owicki, <i>Maintaining the Time in a Distributed System</i>, PODC
 * 1983: which of several clocks are right.
 * <li>Kleppmann, <a href=
 * "https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html">How to do
 * distributed locking</a>: why there are fencing tokens.
 * </ul>
 * The types of the sub-packages are public for each other only: applications use
 * {@link io.github.redlock.RedLockClient}.
 */
@NullMarked
package io.github.redlock.quorum;

import org.jspecify.annotations.NullMarked;
