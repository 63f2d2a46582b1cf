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

package io.github.redlock.scenarios;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockException;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that a failed or abandoned acquisition leaves no lock behind.
 */
class RollbackTests extends TwoInstances {

	private static final Duration AT_ONCE = Duration.ofMillis(800);

	RollbackTests(RedisMasters masters) {
		super(masters);
	}

	@Test
	void releasesTheLockOnMastersThatFailedAfterGrantingIt() {
		try (Instance patient = instanceWithLongTimeouts()) {
			patient.awaitMasters();
			long granted = grants(this.masters);
			// the script stores the lock, but is not permitted to store the token
			permit("-set", 5);
			assertThatExceptionOfType(QuorumUnavailableException.class)
				.isThrownBy(() -> patient.lock(this.key).waitFor(Duration.ZERO).acquire())
				.withMessageContaining("failed: ");
			patient.awaitMasters();
			assertThat(grants(this.masters) - granted).isGreaterThanOrEqualTo(3);
			soon().until(() -> holders(this.key) == 0);
			soon().during(Duration.ofMillis(200)).until(() -> holders(this.key) == 0);
		}
	}

	@Test
	void rejectsAnAcquireThatArrivesAfterItsRelease() throws Exception {
		try (Wire wire = new Wire(this.masters.get(4));
				Instance instance = instance(
						this.masters.nodes().replace(this.masters.get(4).address(), wire.address()))) {
			instance.lock("warm").acquire().close();
			instance.awaitMasters();
			foreignOn(this.key, 3);
			Wire.Delayed acquire = wire.breakBefore("acquire", stored(this.key));
			soon().until(() -> {
				// the master is not asked if the others have refused before
				assertThat(instance.lock(this.key).waitFor(Duration.ZERO).tryAcquire()).isEmpty();
				return acquire.isUnderWay();
			});
			// further requests may have been lost with the connection
			soon().until(() -> ownersOfTombstones(4).anyMatch(acquire::contains));
			assertThat(acquire.arrive()).contains("released");
			assertThat(probe(4).command("EXISTS", stored(this.key))).isEqualTo(":0");
		}
	}

	private Stream<String> ownersOfTombstones(int master) {
		String prefix = "redlock:void:" + stored(this.key) + ":";
		String names = probe(master).command("EVAL", "return table.concat(redis.call('keys', ARGV[1]), '\\n')", "0",
				prefix + "*");
		return names.lines().map((name) -> name.substring(prefix.length()));
	}

	@Test
	void doesNotResendAnAcquireAfterABrokenConnection() {
		try (Wire wire = new Wire(this.masters.get(4));
				Instance instance = instance(
						this.masters.nodes().replace(this.masters.get(4).address(), wire.address()))) {
			instance.lock("warm").acquire().close();
			instance.awaitMasters();
			Wire.Delayed acquire = wire.breakBefore(stored(this.key));
			try (Lease lease = instance.lock(this.key).renew(false).acquire()) {
				soon().until(acquire::isUnderWay);
				soon().until(() -> {
					instance.lock("next").acquire().close();
					return probe(4).command("EXISTS", "redlock:token:" + stored("next")).equals(":1");
				});
				assertThat(probe(4).command("EXISTS", stored(this.key))).isEqualTo(":0");
				assertThat(lease.isValid()).isTrue();
			}
		}
	}

	@Test
	@Tag("slow")
	void undoesAnAcquireThatIsExecutedLongAfterTheLease() throws Exception {
		this.masters.get(0).hang();
		try (Lease lease = this.one.lock(this.key).lease(Duration.ofSeconds(4)).renew(false).acquire()) {
			// so that the connection of the request is closed
			Thread.sleep(3000);
		}
		Thread.sleep(5000);
		this.masters.get(0).resume();
		Thread.sleep(1000);
		assertThat(holders(this.key)).isZero();
	}

	@Test
	void releasesALeaseThatIsGrantedTooLate() {
		Duration lease = Duration.ofSeconds(2);
		try (Instance patient = instanceWithLongTimeouts()) {
			IntStream.range(0, 3).mapToObj(this.masters::get).forEach(RedisMaster::hang);
			long start = System.nanoTime();
			CompletableFuture<Lease> late = patient.lock(this.key).lease(lease).waitFor(Duration.ZERO).acquireAsync();
			soon().pollInterval(Duration.ofMillis(50)).until(() -> since(start).compareTo(lease) > 0);
			this.masters.heal();
			assertThat(late).failsWithin(Duration.ofSeconds(5))
				.withThrowableThat()
				.havingRootCause()
				.isInstanceOf(QuorumUnavailableException.class)
				.withMessageContaining("too late");
			// otherwise, the three would keep it until the lease expires
			soon().atMost(lease.dividedBy(2)).until(() -> holders(this.key) == 0);
		}
	}

	@Test
	void interruptEndsTheWaitAtOnceAndLeavesNoLock() throws Exception {
		Lease lease = this.other.lock(this.key).acquire();
		CompletableFuture<Throwable> ended = new CompletableFuture<>();
		Thread waiting = new Thread(() -> {
			try {
				this.one.lock(this.key).waitFor(Duration.ofMinutes(1)).acquire();
			}
			catch (RedLockException ex) {
				ended.complete(Thread.currentThread().isInterrupted() ? ex : null);
			}
		});
		waiting.start();
		soon().until(() -> waitingProcesses() > 0);
		waiting.interrupt();
		assertThat(ended.get(5, TimeUnit.SECONDS)).isInstanceOf(RedLockException.class)
			.hasCauseInstanceOf(InterruptedException.class);
		soon().atMost(AT_ONCE).until(() -> waitingProcesses() == 0);
		lease.close();
		soon().until(() -> holders(this.key) == 0);
		soon().during(Duration.ofMillis(300)).until(() -> holders(this.key) == 0);
	}

	@Test
	void cancelledAcquisitionReleasesWhatItWasGranted() {
		try (Instance patient = instanceWithLongTimeouts()) {
			IntStream.range(0, 3).mapToObj(this.masters::get).forEach(RedisMaster::hang);
			CompletableFuture<Lease> acquisition = patient.lock(this.key).waitFor(Duration.ofMinutes(1)).acquireAsync();
			soon().until(() -> isKeptBy(3) && isKeptBy(4));
			acquisition.cancel(true);
			assertThat(acquisition).isCancelled();
			soon().atMost(AT_ONCE).until(() -> !isKeptBy(3) && !isKeptBy(4));
			this.masters.heal();
			soon().until(() -> holders(this.key) == 0);
			soon().during(Duration.ofMillis(300)).until(() -> holders(this.key) == 0);
		}
	}

	private Instance instanceWithLongTimeouts() {
		Instance patient = instance(this.masters.nodes(), "redlock.node-timeout=20s", "redlock.connect-timeout=20s");
		patient.lock("warm").acquire().close();
		return patient;
	}

	private boolean isKeptBy(int index) {
		return probe(index).command("EXISTS", stored(this.key)).equals(":1");
	}

	private long waitingProcesses() {
		return probe(0).waiting(stored(this.key));
	}

	private void foreignOn(String name, int count) {
		for (int i = 0; i < count; i++) {
			probe(i).command("SET", stored(name), "foreign");
		}
	}

}
