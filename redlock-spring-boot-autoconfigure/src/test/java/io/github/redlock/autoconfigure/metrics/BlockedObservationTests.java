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

package io.github.redlock.autoconfigure.metrics;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockListener;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a blocked observation handler or meter registry costs no other lease.
 */
@Tag("slow")
@EmbeddedRedLock
class BlockedObservationTests {

	private static final Duration LEASE = Duration.ofSeconds(2);

	private static final Duration TIMEOUT = Duration.ofSeconds(10);

	private final RedisMasters masters;

	private final MeterRegistry meters = new SimpleMeterRegistry();

	private final ObservationRegistry observations = ObservationRegistry.create();

	private final CompletableFuture<Void> blocked = new CompletableFuture<>();

	private final CompletableFuture<Void> unblocked = new CompletableFuture<>();

	BlockedObservationTests(RedisMasters masters) {
		this.masters = masters;
		this.observations.observationConfig()
			.observationHandler(DefaultMeterObservationHandler.builder(this.meters).build());
	}

	@AfterEach
	void heal() {
		this.unblocked.complete(null);
		this.masters.heal();
	}

	@ParameterizedTest
	@ValueSource(strings = { "stop redlock.acquire acquired", "start redlock.hold none" })
	void handlerBlocksWhenALockIsAcquired(String step) {
		whileALeaseStaysValid((redLock) -> {
			blockAt(step);
			redLock.lock(step).acquireAsync().thenAccept(Lease::close);
		});
	}

	@Test
	void handlerBlocksWhenACallerIsRefused() {
		whileALeaseStaysValid((redLock) -> {
			blockAt("stop redlock.acquire busy");
			redLock.lock("held").waitFor(Duration.ZERO).acquireAsync();
		});
	}

	@Test
	void handlerBlocksWhenACallerIsCancelled() {
		whileALeaseStaysValid((redLock) -> {
			blockAt("stop redlock.acquire cancelled");
			redLock.lock("held").waitFor(TIMEOUT).acquireAsync().cancel(false);
		});
	}

	@Test
	void handlerBlocksWhenAnotherLeaseIsLost() {
		whileALeaseStaysValid((redLock) -> {
			blockAt("stop redlock.hold lost");
			redLock.lock("expiring").lease(Duration.ofMillis(300)).renew(false).acquire();
		});
	}

	@Test
	void registryIsLockedDuringTheFirstRenewal() {
		whileALeaseStaysValid((redLock) -> lockRegistry());
	}

	@Test
	void registryIsLockedWhenAMasterFailsForTheFirstTime() {
		whileALeaseStaysValid((redLock) -> {
			await().ignoreExceptions().until(() -> this.meters.get("redlock.hold.renewed").counter().count() > 0);
			lockRegistry();
			this.masters.get(0).kill();
		});
	}

	@Test
	void listenersAreNotNotifiedOfALeaseThatExpiresWhileAHandlerBlocks() {
		RecordingListener listener = new RecordingListener();
		runner().withBean(RedLockListener.class, () -> listener).run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			blockAt("stop redlock.acquire acquired");
			CompletableFuture<Lease> call = redLock.lock("expired")
				.lease(LEASE)
				.waitFor(TIMEOUT)
				.renew(false)
				.acquireAsync();
			assertThat(this.blocked).succeedsWithin(TIMEOUT);
			await().until(() -> redLock.inspect("expired").isEmpty());
			this.unblocked.complete(null);
			assertThat(call).failsWithin(TIMEOUT)
				.withThrowableThat()
				.withMessageContaining("ended before it could be returned");
			assertOneHoldEnds("lost");
		});
		assertThat(listener.events).isEmpty();
	}

	@Test
	void shutdownWhileAHandlerBlocksReleasesTheUnusedLock() {
		runner().run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			blockAt("stop redlock.acquire acquired");
			CompletableFuture<Lease> call = CompletableFuture
				.supplyAsync(redLock.lock("unused").waitFor(TIMEOUT)::acquire);
			assertThat(this.blocked).succeedsWithin(TIMEOUT);
			context.close();
			this.unblocked.complete(null);
			assertThat(call).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("shutting down");
		});
		runner().run((context) -> assertThat(context.getBean(RedLockClient.class).inspect("unused")).isEmpty());
		assertOneHoldEnds("released");
	}

	private void assertOneHoldEnds(String outcome) {
		await().ignoreExceptions()
			.until(() -> this.meters.get("redlock.hold").tag("redlock.outcome", outcome).timer().count() == 1);
	}

	private ApplicationContextRunner runner() {
		return new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(RedLockAutoConfiguration.class, RedLockObservationAutoConfiguration.class))
			.withBean(MeterRegistry.class, () -> this.meters)
			.withBean(ObservationRegistry.class, () -> this.observations)
			.withPropertyValues("redlock.nodes=" + this.masters.nodes(), "redlock.recovery.quarantine=300ms");
	}

	private void whileALeaseStaysValid(Consumer<RedLockClient> scenario) {
		runner().run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			Lease lease = redLock.lock("held").lease(LEASE).waitFor(TIMEOUT).acquire();
			try {
				scenario.accept(redLock);
				assertThat(this.blocked).succeedsWithin(TIMEOUT);
				await().during(LEASE.multipliedBy(3).dividedBy(2)).atMost(LEASE.multipliedBy(3)).until(lease::isValid);
			}
			finally {
				this.unblocked.complete(null);
				lease.close();
			}
		});
	}

	private void blockAt(String step) {
		this.observations.observationConfig().observationHandler(new BlockingHandler(step));
	}

	// the registry notifies its listeners while it holds its lock
	private void lockRegistry() {
		this.meters.config().onMeterAdded((meter) -> {
			if (meter.getId().getName().equals("blocking")) {
				block();
			}
		});
		Thread.ofPlatform().start(() -> this.meters.counter("blocking"));
		assertThat(this.blocked).succeedsWithin(TIMEOUT);
	}

	private void block() {
		this.blocked.complete(null);
		this.unblocked.join();
	}

	private static final class RecordingListener implements RedLockListener {

		private final Queue<String> events = new ConcurrentLinkedQueue<>();

		@Override
		public void acquired(Lease lease) {
			this.events.add("acquired");
		}

		@Override
		public void lost(Lease lease) {
			this.events.add("lost");
		}

	}

	private final class BlockingHandler implements ObservationHandler<Observation.Context> {

		private final String step;

		BlockingHandler(String step) {
			this.step = step;
		}

		@Override
		public boolean supportsContext(Observation.Context context) {
			return true;
		}

		@Override
		public void onStart(Observation.Context context) {
			blockIfDue("start", context);
		}

		@Override
		public void onStop(Observation.Context context) {
			blockIfDue("stop", context);
		}

		private void blockIfDue(String action, Observation.Context context) {
			String outcome = context.getLowCardinalityKeyValue("redlock.outcome").getValue();
			if (this.step.equals(String.join(" ", action, context.getName(), outcome))) {
				block();
			}
		}

	}

}
