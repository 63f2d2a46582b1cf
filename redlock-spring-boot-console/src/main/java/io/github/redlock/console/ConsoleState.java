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

package io.github.redlock.console;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.github.redlock.LockHolder;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockException;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockScan;
import io.github.redlock.quorum.master.MasterStatus;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.quorum.master.Masters;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * Collects the state that the console shows. The masters are scanned only on request, at
 * most every two seconds, and for a bounded time.
 */
class ConsoleState {

	private static final Duration SCAN_INTERVAL = Duration.ofSeconds(2);

	/** Limits the load if a master has many keys. */
	private static final Duration MAX_SCAN_TIME = Duration.ofMillis(100);

	/** After this long without a scan, a lease that has elapsed counts as ended. */
	private static final Duration MAX_SCAN_GAP = SCAN_INTERVAL.multipliedBy(5);

	private static final Duration TIMEOUT = Duration.ofSeconds(1);

	private static final int MAX_LOCKS = 500;

	private final QuorumLocks locks;

	private final List<LockNode> nodes;

	private final RedLockClient client;

	private final Timeline timeline;

	/** The locks found in the current and the previous pass. Guarded by this. */
	private final Map<String, Found> found = new HashMap<>();

	// guarded by this
	private String cursor = LockScan.START;

	/** The master to which the cursor belongs. Guarded by this. */
	private String scannedMaster = "";

	// guarded by this
	private int pass;

	// guarded by this
	private long scannedAt = System.nanoTime() - SCAN_INTERVAL.toNanos();

	/** When the last successful scan began. Guarded by this. */
	private long succeededAt = this.scannedAt;

	// guarded by this
	private @Nullable String problem;

	ConsoleState(QuorumLocks locks, Masters masters, RedLockClient client, Timeline timeline) {
		this.locks = locks;
		this.nodes = masters.nodes();
		this.client = client;
		this.timeline = timeline;
	}

	/**
	 * Return the state of the masters and locks.
	 * @param key a key to look up, or {@code null}
	 * @return the state
	 */
	synchronized State describe(@Nullable String key) {
		List<MasterStatus> masters = this.locks.checkMasters().join();
		forgetOutdatedLocks();
		scan(masters);
		long now = System.nanoTime();
		List<Lock> all = this.found.values()
			.stream()
			.map((each) -> each.at(now))
			.sorted(Comparator.comparing(Lock::key))
			.toList();
		return new State(masters.stream().map(ConsoleState::master).toList(), MasterStatus.countVoting(masters),
				this.locks.majority(), all.size(), all.stream().limit(MAX_LOCKS).toList(), this.problem,
				(key != null && !key.isBlank()) ? lookUpAsTyped(key) : null, this.timeline.seconds(),
				this.timeline.losses());
	}

	// while scans continue, only they tell whether a lock has expired or was renewed
	private void forgetOutdatedLocks() {
		long now = System.nanoTime();
		if (now - this.succeededAt > MAX_SCAN_GAP.toNanos()) {
			this.found.values().removeIf((each) -> Long.valueOf(0).equals(each.at(now).remaining()));
		}
	}

	private void scan(List<MasterStatus> masters) {
		long now = System.nanoTime();
		if (now - this.scannedAt < SCAN_INTERVAL.toNanos()) {
			return;
		}
		this.scannedAt = now;
		// one that does not vote may have lost locks
		MasterStatus voting = masters.stream()
			.filter((master) -> master.condition() == Condition.UP)
			.findFirst()
			.orElse(null);
		if (voting == null) {
			this.problem = "No master is available";
			return;
		}
		if (!voting.name().equals(this.scannedMaster)) {
			this.scannedMaster = voting.name();
			this.cursor = LockScan.START;
		}
		LockNode node = this.nodes.get(masters.indexOf(voting));
		try {
			do {
				LockScan scan = node.scan(this.cursor)
					.toCompletableFuture()
					.get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
				scan.locks()
					.forEach((lock) -> this.found.put(lock.key(), new Found(lock, this.pass, System.nanoTime())));
				this.cursor = scan.cursor();
			}
			while (!this.cursor.equals(LockScan.START) && System.nanoTime() - now < MAX_SCAN_TIME.toNanos());
			this.problem = null;
			this.succeededAt = now;
			if (this.cursor.equals(LockScan.START)) {
				this.found.values().removeIf((each) -> each.pass < this.pass);
				this.pass++;
			}
		}
		catch (ExecutionException | TimeoutException ex) {
			this.cursor = LockScan.START;
			this.problem = (ex.getCause() != null) ? ex.getCause().getMessage() : "The master does not answer";
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	// spaces around a key are usually pasted by mistake, but may belong to it
	private LookedUp lookUpAsTyped(String key) {
		LookedUp exact = lookUp(key);
		return (exact.lock() != null || key.equals(key.trim())) ? exact : lookUp(key.trim());
	}

	private LookedUp lookUp(String key) {
		try {
			return this.client.inspect(key)
				.map((holder) -> new LookedUp(key, row(holder, millis(holder.remaining())), null))
				.orElseGet(() -> new LookedUp(key, null, null));
		}
		catch (RedLockException | IllegalArgumentException ex) {
			return new LookedUp(key, null, ex.getMessage());
		}
	}

	private static Lock row(LockHolder holder, @Nullable Long remaining) {
		return new Lock(holder.key(), holder.instance(), remaining, holder.token(), holder.waiting(),
				holder.since() != null);
	}

	private static Master master(MasterStatus status) {
		return new Master(status.name(), status.condition().name(), status.reason(),
				(status.roundTrip() != null) ? status.roundTrip().toNanos() / 1e6 : null, millis(status.clockAhead()));
	}

	private static @Nullable Long millis(@Nullable Duration duration) {
		return (duration != null) ? duration.toMillis() : null;
	}

	/**
	 * A lock that was found.
	 *
	 * @param lock the lock
	 * @param pass the number of the pass over all keys
	 * @param at when it was found, by the monotonic clock
	 */
	private record Found(LockHolder lock, int pass, long at) {

		private Lock at(long now) {
			Long remaining = (this.lock.remaining() != null)
					? Math.max(0, this.lock.remaining().toMillis() - TimeUnit.NANOSECONDS.toMillis(now - this.at))
					: null;
			return row(this.lock, remaining);
		}

	}

	/**
	 * The state of the masters and locks. The application's own settings for JSON do not
	 * apply to it.
	 *
	 * @param masters the masters
	 * @param voting the number of masters that vote
	 * @param required the number of masters that must grant a lock
	 * @param found the number of locks found
	 * @param locks the first of these locks, sorted by key
	 * @param problem why the locks cannot be listed, or {@code null}
	 * @param lookedUp the key that was looked up, or {@code null}
	 * @param seconds the counts of this instance for each second
	 * @param losses the latest losses of this instance
	 */
	record State(List<Master> masters, long voting, int required, int found, List<Lock> locks, @Nullable String problem,
			@Nullable LookedUp lookedUp, List<Timeline.Second> seconds,
			List<Timeline.Loss> losses) implements OperationResponseBody {

	}

	/**
	 * A master.
	 *
	 * @param name its name
	 * @param condition whether it votes
	 * @param reason why it does not vote, or {@code null}
	 * @param roundTrip the round trip in milliseconds, or {@code null}
	 * @param clockAhead how far its clock is ahead in milliseconds, or {@code null}
	 */
	record Master(String name, String condition, @Nullable String reason, @Nullable Double roundTrip,
			@Nullable Long clockAhead) {

	}

	/**
	 * A lock.
	 *
	 * @param key the key
	 * @param instance the name of the holder's instance, or {@code null}
	 * @param remaining the milliseconds until it expires, or {@code null} if it never
	 * does; zero if it has expired or been renewed since it was found
	 * @param token the fencing token with which the holder's instance acquired the lock
	 * @param waiting the number of waiting instances
	 * @param dated whether the holder has received the token, so that it is the time of
	 * the acquisition in microseconds since the epoch
	 */
	record Lock(String key, @Nullable String instance, @Nullable Long remaining, long token, int waiting,
			boolean dated) {

	}

	/**
	 * The result of looking up a key.
	 *
	 * @param key the key
	 * @param lock the lock, or {@code null} if it is free
	 * @param problem why the lookup failed, or {@code null}
	 */
	record LookedUp(String key, @Nullable Lock lock, @Nullable String problem) {

	}

}
