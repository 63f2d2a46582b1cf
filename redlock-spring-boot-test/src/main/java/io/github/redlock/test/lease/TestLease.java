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

package io.github.redlock.test.lease;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.github.redlock.KeyRules;
import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.LeaseScope;
import io.github.redlock.quorum.LockOptions;
import org.jspecify.annotations.Nullable;

/**
 * A lease for tests of code that calls {@link Lease#current()}. It acquires no lock and
 * never expires: only the test ends it, and until then, {@link #remaining()} is 30
 * seconds.
 *
 * <pre class="code">
 * TestLease.of("orders:42").run(() -&gt; service.pay(order));
 *
 * TestLease lease = TestLease.of("orders:42").token(7);
 * assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -&gt; lease.run(() -&gt; {
 *     service.begin(order);
 *     lease.lose();
 *     service.complete(order);
 * }));
 * </pre>
 *
 * Thread-safe.
 *
 * @since 0.1.0
 */
public final class TestLease implements Lease {

	private static final Logger logger = System.getLogger(TestLease.class.getName());

	private static final Duration REMAINING = Duration.ofSeconds(30);

	private static final long MAX_TOKEN = (1L << 53) - 1;

	/** Checks durations as a real lease does, except against the maximum lease. */
	private static final LockOptions OPTIONS = new LockOptions(REMAINING, Duration.ZERO);

	private static final AtomicLong lastToken = new AtomicLong();

	private enum State {

		HELD, CLOSED, LOST

	}

	private final List<String> keys;

	private final long token;

	// guarded by this
	private State state = State.HELD;

	// guarded by this
	private final List<Runnable> lostActions = new ArrayList<>();

	// guarded by this
	private CompletableFuture<Void> pendingWork = CompletableFuture.allOf();

	private TestLease(List<String> keys, long token) {
		this.keys = keys;
		this.token = token;
	}

	/**
	 * Create a lease with the next fencing token. Use {@link #token(long)} for a specific
	 * token.
	 * @param keys the keys that {@link #keys()} returns
	 * @return a valid lease
	 * @throws IllegalArgumentException if there is no key, or an invalid one
	 */
	public static TestLease of(String... keys) {
		if (keys.length == 0) {
			throw new IllegalArgumentException("'keys' must not be empty: name what is locked");
		}
		return new TestLease(Stream.of(keys).map(KeyRules::check).distinct().toList(), lastToken.incrementAndGet());
	}

	/**
	 * Create another lease on the same keys with a specific fencing token.
	 * @param token the token that {@link #token()} returns
	 * @return a new, valid lease
	 * @throws IllegalArgumentException if the token is not positive, or not less than
	 * 2<sup>53</sup>
	 */
	public TestLease token(long token) {
		if (token <= 0 || token > MAX_TOKEN) {
			throw new IllegalArgumentException("'token' must be positive and less than 2^53, but is " + token);
		}
		return new TestLease(this.keys, token);
	}

	/**
	 * Run a task with this lease as the current one, then close the lease.
	 * @param task the task
	 * @throws LeaseLostException if the lease was lost before the task ended, as in a
	 * guarded method; added as a suppressed exception if the task itself failed
	 * @throws IllegalStateException if this lease is already closed
	 */
	public void run(Runnable task) {
		call(() -> {
			task.run();
			return null;
		});
	}

	/**
	 * Call a task with this lease as the current one, then close the lease. Exceptions of
	 * the task, including checked ones, reach the caller unchanged.
	 * @param <T> the type of the result
	 * @param task the task
	 * @return the result of the task
	 * @throws LeaseLostException if the lease was lost before the task ended, as in a
	 * guarded method; added as a suppressed exception if the task itself failed
	 * @throws IllegalStateException if this lease is already closed
	 */
	public <T extends @Nullable Object> T call(Callable<T> task) {
		if (state() == State.CLOSED) {
			throw new IllegalStateException("The lease on " + this.keys + " is closed; create another");
		}
		Throwable failure = null;
		try (LeaseScope _ = LeaseScope.open(this)) {
			return task.call();
		}
		catch (Throwable ex) {
			failure = ex;
			throw TestLease.<RuntimeException>unchecked(ex);
		}
		finally {
			end(failure);
		}
	}

	private void end(@Nullable Throwable failure) {
		LeaseLostException lost = isValid() ? null : lostException();
		close();
		if (lost != null && failure == null) {
			throw lost;
		}
		boolean reported = failure instanceof LeaseLostException earlier && earlier.getKeys().equals(this.keys);
		if (lost != null && failure != null && !reported) {
			failure.addSuppressed(lost);
		}
	}

	/**
	 * Simulate the loss of this lease. It becomes invalid, and the callbacks registered
	 * with {@link #onLost(Runnable)} run before this method returns. Has no effect if the
	 * lease is already closed or lost.
	 */
	public void lose() {
		List<Runnable> actions;
		synchronized (this) {
			if (this.state != State.HELD) {
				return;
			}
			this.state = State.LOST;
			actions = List.copyOf(this.lostActions);
		}
		actions.forEach(this::runLossAction);
	}

	// as with other leases, a failure does not prevent further callbacks
	private void runLossAction(Runnable action) {
		try {
			action.run();
		}
		catch (Throwable ex) {
			logger.log(Level.WARNING, "An onLost action for the lock on " + this.keys + " failed", ex);
		}
	}

	@Override
	public List<String> keys() {
		return this.keys;
	}

	@Override
	public long token() {
		return this.token;
	}

	@Override
	public Duration remaining() {
		return isValid() ? REMAINING : Duration.ZERO;
	}

	@Override
	public boolean isValid() {
		return state() == State.HELD;
	}

	@Override
	public boolean isLost() {
		return state() == State.LOST;
	}

	@Override
	public void renew(Duration lease) {
		OPTIONS.withLease(lease);
		renew();
	}

	@Override
	public void holdBetween(Duration atLeast, Duration atMost) {
		OPTIONS.withMaxHold(atMost).withAtLeast(atLeast);
		renew();
	}

	@Override
	public void renew() {
		if (!isValid()) {
			throw lostException();
		}
	}

	@Override
	public void onLost(Runnable action) {
		synchronized (this) {
			if (this.state == State.HELD) {
				this.lostActions.add(action);
				return;
			}
		}
		if (state() == State.LOST) {
			runLossAction(action);
		}
	}

	@Override
	public synchronized void removeOnLost(Runnable action) {
		this.lostActions.remove(action);
	}

	@Override
	public synchronized void deferRelease(CompletionStage<?> work) {
		if (this.state == State.HELD) {
			this.pendingWork = CompletableFuture.allOf(this.pendingWork,
					work.handle((result, failure) -> null).toCompletableFuture());
		}
	}

	@Override
	public synchronized void close() {
		if (this.state == State.HELD) {
			this.state = State.CLOSED;
		}
	}

	@Override
	public synchronized CompletableFuture<Void> closeAsync() {
		close();
		return isLost() ? CompletableFuture.allOf() : this.pendingWork.copy();
	}

	private synchronized State state() {
		return this.state;
	}

	private LeaseLostException lostException() {
		return new LeaseLostException(
				"The lock on " + this.keys
						+ ((state() == State.LOST) ? " was lost by the test" : " has already been released"),
				this.keys);
	}

	@SuppressWarnings("unchecked")
	private static <E extends Throwable> E unchecked(Throwable ex) throws E {
		throw (E) ex;
	}

	@Override
	public String toString() {
		return "Test lease on " + this.keys + " with token " + this.token + " (" + state() + ")";
	}

}
