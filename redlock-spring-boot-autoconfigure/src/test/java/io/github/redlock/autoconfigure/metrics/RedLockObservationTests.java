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

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockException;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.GlobalObservationConvention;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests for metrics and traces.
 */
@EmbeddedRedLock
class RedLockObservationTests {

	private static final String SECRET = "customer-4711";

	private final RedisMasters masters;

	private final ApplicationContextRunner runner;

	RedLockObservationTests(RedisMasters masters) {
		this.masters = masters;
		this.runner = new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(RedLockAutoConfiguration.class, RedLockObservationAutoConfiguration.class))
			.withUserConfiguration(Registries.class)
			.withPropertyValues("redlock.nodes=" + masters.nodes(), "redlock.recovery.quarantine=300ms");
	}

	@AfterEach
	void heal() {
		this.masters.heal();
	}

	@Test
	void measuresAcquisitionsAndHoldTimes() {
		this.runner.run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			MeterRegistry meters = context.getBean(MeterRegistry.class);
			try (Lease lease = redLock.lock(SECRET).name("orders").lease(Duration.ofMillis(1500)).acquire()) {
				assertThatExceptionOfType(LockBusyException.class)
					.isThrownBy(() -> redLock.lock(SECRET).name("orders").waitFor(Duration.ZERO).acquire());
				await().ignoreExceptions()
					.untilAsserted(() -> assertThat(
							meters.get("redlock.hold.renewed").tag("redlock.name", "orders").counter().count())
						.isPositive());
			}
			// they would fill the span of a lock that is held for long
			assertThat(context.getBean(Contexts.class).events).isEmpty();
			await().ignoreExceptions().untilAsserted(() -> {
				assertThat(count(meters, "redlock.acquire", "orders", "acquired")).isEqualTo(1);
				assertThat(count(meters, "redlock.acquire", "orders", "busy")).isEqualTo(1);
				assertThat(count(meters, "redlock.hold", "orders", "released")).isEqualTo(1);
				for (RedisMaster master : this.masters) {
					assertThat(meters.get("redlock.master.requests")
						.tags("redlock.master", master.address(), "redlock.outcome", "answered")
						.timer()
						.count()).isGreaterThanOrEqualTo(3);
				}
			});
			assertThat(meters.getMeters()).allSatisfy(
					(meter) -> assertThat(meter.getId().getTags()).extracting(Tag::getValue).doesNotContain(SECRET));
		});
	}

	@Test
	void measuresNothingIfObservationsAreDisabled() {
		this.runner.run((context) -> {
			context.getBean(ObservationRegistry.class).observationConfig().observationPredicate((name, any) -> false);
			Lease lease = context.getBean(RedLockClient.class).lock("short").lease(Duration.ofSeconds(1)).acquire();
			lease.renew();
			lease.close();
			assertThat(context.getBean(MeterRegistry.class).getMeters()).extracting((meter) -> meter.getId().getName())
				.containsOnly("redlock.master.requests");
		});
	}

	@Test
	void measuresLossesAndAMissingQuorum() {
		this.runner.run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			MeterRegistry meters = context.getBean(MeterRegistry.class);
			Lease lease = redLock.lock("short").lease(Duration.ofSeconds(1)).acquire();
			this.masters.get(0).hang();
			this.masters.get(1).hang();
			await().ignoreExceptions()
				.untilAsserted(() -> assertThat(count(meters, "redlock.hold", "none", "lost")).isEqualTo(1));
			assertThat(lease.isValid()).isFalse();
			assertThat(meters.get("redlock.hold.renewal.failed").counter().count()).isPositive();
			assertThatExceptionOfType(QuorumUnavailableException.class)
				.isThrownBy(() -> redLock.lock("other").waitFor(Duration.ZERO).acquire());
			await().ignoreExceptions()
				.untilAsserted(() -> assertThat(count(meters, "redlock.acquire", "none", "no_quorum")).isEqualTo(1));
		});
	}

	@Test
	void distinguishesAnOverloadFromAMissingQuorum() {
		Overload
			.run(this.runner, this.masters.get(0),
					(context, refused) -> assertThat(
							count(context.getBean(MeterRegistry.class), "redlock.acquire", "none", "overloaded"))
						.isEqualTo(refused));
	}

	@Test
	void distinguishesAnEndedLeaseFromAMissingQuorum() {
		LateGrant.run(this.runner, this.masters.get(0), (context) -> {
			MeterRegistry meters = context.getBean(MeterRegistry.class);
			await().ignoreExceptions()
				.untilAsserted(() -> assertThat(count(meters, "redlock.acquire", "none", "lease_ended")).isEqualTo(1));
		});
	}

	@Test
	void measuresCancelledAndInterruptedCallersOnce() {
		this.runner.run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			MeterRegistry meters = context.getBean(MeterRegistry.class);
			try (Lease lease = redLock.lock("a").acquire()) {
				redLock.lock("a").name("async").acquireAsync().cancel(false);
				FutureTask<Lease> call = new FutureTask<>(
						redLock.lock("a").name("blocking").waitFor(Duration.ofMinutes(1))::acquire);
				Thread blocking = Thread.ofPlatform().start(call);
				await().until(() -> blocking.getState() == Thread.State.WAITING);
				blocking.interrupt();
				blocking.join();
				assertThat(call.exceptionNow()).isInstanceOf(RedLockException.class);
			}
			await().ignoreExceptions().until(() -> count(meters, "redlock.acquire", "async", "cancelled") == 1);
			assertThat(count(meters, "redlock.acquire", "blocking", "cancelled")).isEqualTo(1);
			assertThat(context.getBean(Contexts.class).stopped).extracting(Observation.Context::getName)
				.containsExactlyInAnyOrder("redlock.acquire", "redlock.acquire", "redlock.acquire", "redlock.hold");
		});
	}

	@Test
	void tracesBelongToTheCallerAndContainKeysOnlyIfConfigured() {
		this.runner.run((context) -> assertThat(traced(context.getBean(RedLockClient.class),
				context.getBean(ObservationRegistry.class), context.getBean(Contexts.class)))
			.doesNotContainValue(SECRET));
		this.runner.withPropertyValues("redlock.observations.include-keys=true")
			.run((context) -> assertThat(traced(context.getBean(RedLockClient.class),
					context.getBean(ObservationRegistry.class), context.getBean(Contexts.class)))
				.containsEntry("redlock.acquire", SECRET)
				.containsEntry("redlock.hold", SECRET));
	}

	private static Map<String, String> traced(RedLockClient redLock, ObservationRegistry registry, Contexts contexts) {
		Observation caller = Observation.start("caller", registry);
		try (Observation.Scope scope = caller.openScope()) {
			redLock.lock(SECRET).acquireAsync().join().close();
		}
		caller.stop();
		assertThat(contexts.stopped).extracting(Observation.Context::getName)
			.containsExactlyInAnyOrder("redlock.acquire", "redlock.hold", "caller");
		assertThat(contexts.stopped).filteredOn((context) -> !context.getName().equals("caller"))
			.allSatisfy((context) -> assertThat(context.getParentObservation()).isSameAs(caller));
		Map<String, String> keys = new HashMap<>();
		contexts.stopped.forEach(
				(context) -> keys.put(context.getName(), (context.getHighCardinalityKeyValue("redlock.key") != null)
						? context.getHighCardinalityKeyValue("redlock.key").getValue() : ""));
		return keys;
	}

	@Test
	void appliesGlobalConventions() {
		this.runner.run((context) -> {
			context.getBean(ObservationRegistry.class)
				.observationConfig()
				.observationConvention(new GlobalAcquireConvention());
			context.getBean(RedLockClient.class).lock("a").acquire().close();
			await().untilAsserted(
					() -> assertThat(context.getBean(Contexts.class).stopped).extracting(Observation.Context::getName)
						.contains("shop.lock", "redlock.hold"));
		});
	}

	@ParameterizedTest
	@ValueSource(
			strings = { "start redlock.acquire", "stop redlock.acquire", "start redlock.hold", "stop redlock.hold" })
	@Timeout(30)
	void failingHandlerDoesNotAffectLocks(String step) {
		this.runner.run((context) -> {
			Failing handler = new Failing(step);
			context.getBean(ObservationRegistry.class).observationConfig().observationHandler(handler);
			RedLockClient redLock = context.getBean(RedLockClient.class);
			assertThat(redLock.lock("a").<Boolean>call(() -> Lease.current().isValid())).isTrue();
			try (Lease lease = redLock.lock("a").acquire()) {
				assertThatExceptionOfType(LockBusyException.class)
					.isThrownBy(() -> redLock.lock("a").waitFor(Duration.ZERO).acquire());
			}
			assertThat(handler.failed).isTrue();
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "stop redlock.acquire", "error redlock.acquire" })
	void failingHandlerHidesNoLaterStep(String step) {
		this.runner.run((context) -> {
			Failing handler = new Failing(step);
			context.getBean(ObservationRegistry.class).observationConfig().observationHandler(handler);
			RedLockClient redLock = context.getBean(RedLockClient.class);
			try (Lease lease = redLock.lock("a").acquire()) {
				assertThatExceptionOfType(LockBusyException.class)
					.isThrownBy(() -> redLock.lock("a").waitFor(Duration.ZERO).acquire());
			}
			assertThat(handler.failed).isTrue();
			assertThat(handler.stops).containsExactly("redlock.acquire", "redlock.acquire", "redlock.hold");
		});
	}

	@Test
	void holdIsStoppedAlthoughAHandlerFailsToCloseTheScopeOfTheCaller() {
		this.runner.run((context) -> {
			Failing handler = new Failing("close caller on redlock-");
			ObservationRegistry registry = context.getBean(ObservationRegistry.class);
			registry.observationConfig().observationHandler(handler);
			RedLockClient redLock = context.getBean(RedLockClient.class);
			Observation.createNotStarted("caller", registry)
				.observe(() -> redLock.lock("a").acquireAsync().join().close());
			assertThat(handler.failed).isTrue();
			assertThat(handler.stops).containsExactly("redlock.acquire", "redlock.hold", "caller");
		});
	}

	@Test
	void backsOffWithoutLocksOrARegistry() {
		this.runner.withPropertyValues("redlock.enabled=false")
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(ObservedLocks.class));
		new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(RedLockAutoConfiguration.class, RedLockObservationAutoConfiguration.class))
			.withPropertyValues("redlock.mode=local")
			.run((context) -> assertThat(context).hasSingleBean(RedLockClient.class)
				.doesNotHaveBean(ObservedLocks.class));
	}

	private static long count(MeterRegistry meters, String timer, String name, String outcome) {
		return meters.get(timer).tags("redlock.name", name, "redlock.outcome", outcome).timer().count();
	}

	@Configuration(proxyBeanMethods = false)
	static class Registries {

		@Bean
		MeterRegistry meterRegistry() {
			return new SimpleMeterRegistry();
		}

		@Bean
		Contexts contexts() {
			return new Contexts();
		}

		@Bean
		ObservationRegistry observationRegistry(MeterRegistry meters, Contexts contexts) {
			ObservationRegistry registry = ObservationRegistry.create();
			registry.observationConfig()
				.observationHandler(DefaultMeterObservationHandler.builder(meters).build())
				.observationHandler(contexts);
			return registry;
		}

	}

	/**
	 * Records all observations.
	 */
	static class Contexts implements ObservationHandler<Observation.Context> {

		private final Queue<Observation.Context> stopped = new ConcurrentLinkedQueue<>();

		private final Queue<Observation.Event> events = new ConcurrentLinkedQueue<>();

		@Override
		public void onEvent(Observation.Event event, Observation.Context context) {
			this.events.add(event);
		}

		@Override
		public void onStop(Observation.Context context) {
			this.stopped.add(context);
		}

		@Override
		public boolean supportsContext(Observation.Context context) {
			return true;
		}

	}

	/**
	 * Renames acquisitions.
	 */
	static class GlobalAcquireConvention extends DefaultAcquireObservationConvention
			implements GlobalObservationConvention<AcquireObservationContext> {

		GlobalAcquireConvention() {
			super(false);
		}

		@Override
		public String getName() {
			return "shop.lock";
		}

	}

	/**
	 * Throws a checked exception at one step, as a handler in Kotlin can.
	 */
	static class Failing implements ObservationHandler<Observation.Context> {

		private final String step;

		private final Queue<String> stops = new ConcurrentLinkedQueue<>();

		private volatile boolean failed;

		Failing(String step) {
			this.step = step;
		}

		@Override
		public void onStart(Observation.Context context) {
			failAt("start " + context.getName());
		}

		@Override
		public void onError(Observation.Context context) {
			failAt("error " + context.getName());
		}

		@Override
		public void onStop(Observation.Context context) {
			this.stops.add(context.getName());
			failAt("stop " + context.getName());
		}

		@Override
		public void onScopeClosed(Observation.Context context) {
			failAt("close " + context.getName() + " on " + Thread.currentThread().getName());
		}

		@SuppressWarnings("unchecked")
		private <E extends Throwable> void failAt(String current) throws E {
			if (current.startsWith(this.step)) {
				this.failed = true;
				throw (E) new IOException(current);
			}
		}

		@Override
		public boolean supportsContext(Observation.Context context) {
			return true;
		}

	}

}
