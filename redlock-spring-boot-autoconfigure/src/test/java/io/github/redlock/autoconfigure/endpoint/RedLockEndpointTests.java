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

package io.github.redlock.autoconfigure.endpoint;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import io.github.redlock.quorum.HeldLock;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.actuate.audit.listener.AuditApplicationEvent;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests for {@link RedLockEndpoint}.
 */
@EmbeddedRedLock
@ExtendWith(OutputCaptureExtension.class)
class RedLockEndpointTests {

	private final RedisMasters masters;

	private final ApplicationContextRunner runner;

	RedLockEndpointTests(RedisMasters masters) {
		this.masters = masters;
		this.runner = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class,
					RedLockEndpointAutoConfiguration.class, EndpointAutoConfiguration.class))
			.withUserConfiguration(Audit.class)
			.withPropertyValues("redlock.nodes=" + masters.nodes(), "redlock.node-timeout=1s",
					"redlock.connect-timeout=10s", "management.endpoints.web.exposure.include=redlock");
	}

	@Test
	void showsMastersLeasesAndWaiters() {
		this.runner.withPropertyValues("redlock.instance-name=billing").run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			RedLockEndpoint endpoint = context.getBean(RedLockEndpoint.class);
			Lease lease = redLock.lock("orders:42").name("orders").acquire();
			CompletableFuture<Lease> waiting = redLock.lock("orders:42")
				.name("orders")
				.waitFor(Duration.ofMinutes(1))
				.acquireAsync();
			RedLockEndpoint.Description description = endpoint.describe();
			assertThat(description.instance()).isEqualTo("billing");
			assertThat(description.quorum()).isEqualTo(new RedLockEndpoint.QuorumDescription(3, 3, 2));
			assertThat(description.masters()).hasSize(3)
				.allSatisfy((master) -> assertThat(master.condition()).isEqualTo(Condition.UP));
			assertThat(description.held()).singleElement().satisfies((held) -> {
				assertThat(held.name()).isEqualTo("orders");
				assertThat(held.keys()).containsExactly("orders:42");
				assertThat(held.token()).isEqualTo(lease.token());
				assertThat(held.since()).isBetween(Duration.ZERO, Duration.ofSeconds(5));
				assertThat(held.remaining()).isBetween(Duration.ofSeconds(20), Duration.ofSeconds(30));
			});
			assertThat(description.waiting()).singleElement()
				.satisfies((wanted) -> assertThat(wanted.keys()).containsExactly("orders:42"));
			waiting.cancel(false);
			lease.close();
			description = endpoint.describe();
			assertThat(description.held()).isEmpty();
			assertThat(description.waiting()).isEmpty();
		});
	}

	@Test
	void omitsALeaseThatHasJustPassedItsLockOn() {
		HeldLock closed = new HeldLock(null, List.of("a"), Duration.ofMillis(1), Duration.ZERO, 1);
		HeldLock successor = new HeldLock(null, List.of("a"), Duration.ZERO, Duration.ofSeconds(29), 2);
		QuorumLocks locks = mock();
		given(locks.checkMasters()).willReturn(CompletableFuture.completedFuture(List.of()));
		given(locks.held()).willReturn(List.of(closed, successor));
		assertThat(new RedLockEndpoint(locks, mock()).describe().held()).containsExactly(successor);
	}

	@ParameterizedTest
	@ValueSource(strings = { "redis", "local" })
	void showsWhoHoldsALockThatThisInstanceDoesNotWaitFor(String mode) {
		ApplicationContextRunner runner = this.runner.withPropertyValues("redlock.mode=" + mode);
		runner.withPropertyValues("redlock.instance-name=billing").run((other) -> runner.run((context) -> {
			RedLockEndpoint endpoint = context.getBean(RedLockEndpoint.class);
			assertThat(endpoint.read("")).isInstanceOf(RedLockEndpoint.Description.class);
			assertThat(endpoint.read("reports/7"))
				.isEqualTo(new RedLockEndpoint.LockDescription("reports/7", false, null, null, null, null));
			try (Lease lease = other.getBean(RedLockClient.class).lock("reports/7").acquire()) {
				RedLockEndpoint.LockDescription lock = endpoint.inspect(lease.keys().get(0));
				assertThat(lock).extracting("held", "holder", "waiting").containsExactly(true, "billing", 0);
				assertThat(lock.acquiredAt()).isCloseTo(Instant.now(), within(1, ChronoUnit.MINUTES));
				assertThat(lock.remaining()).isPositive();
			}
		}));
	}

	@Test
	void rejectsAnEmptyKey() {
		this.runner.run((context) -> {
			RedLockEndpoint endpoint = context.getBean(RedLockEndpoint.class);
			assertThatExceptionOfType(InvalidEndpointRequestException.class)
				.isThrownBy(() -> endpoint.breakLock("", SecurityContext.NONE));
			assertThat(context.getBean(Audit.class).events).isEmpty();
		});
	}

	@Test
	void breaksAStuckLockOnAllMastersAndReportsWhoDidSo(CapturedOutput output) {
		this.runner.withPropertyValues("redlock.instance-name=billing").run((other) -> this.runner.run((context) -> {
			Lease stuck = other.getBean(RedLockClient.class).lock("stuck/7").lease(Duration.ofSeconds(3)).acquire();
			RedLockClient redLock = context.getBean(RedLockClient.class);
			await().until(() -> MasterProbe.holders(this.masters, "lock:stuck/7") == 3);
			assertThat(redLock.lock("stuck/7").waitFor(Duration.ZERO).tryAcquire()).isEmpty();
			RedLockEndpoint.Broken broken = context.getBean(RedLockEndpoint.class)
				.breakAnyLock("stuck/7", SecurityContext.NONE);
			assertThat(broken).extracting("key", "masters", "holder").containsExactly("stuck/7", 3, "billing");
			assertThat(broken.remaining()).isPositive();
			assertThat(output).containsPattern("masters that had it: 3; holder: billing, with \\d+ ms left");
			try (Lease next = redLock.lock("stuck/7").waitFor(Duration.ZERO).acquire()) {
				assertThat(next.token()).isGreaterThan(stuck.token());
				await().atMost(Duration.ofSeconds(3)).until(() -> !stuck.isValid());
				assertThat(next.isValid()).isTrue();
			}
			assertThat(context.getBean(Audit.class).events).singleElement().satisfies((event) -> {
				assertThat(event.getAuditEvent().getType()).isEqualTo("REDLOCK_BROKEN");
				assertThat(event.getAuditEvent().getPrincipal()).isEqualTo("anonymous");
				assertThat(event.getAuditEvent().getData()).containsEntry("key", "stuck/7")
					.containsEntry("masters", 3)
					.containsEntry("holder", "billing");
			});
		}));
	}

	@Test
	void doesNotReportThatThereIsNoLockWithoutAQuorum(CapturedOutput output) {
		this.runner.run((context) -> {
			try (Lease held = context.getBean(RedLockClient.class).lock("held").acquire()) {
				this.masters.get(0).hang();
				this.masters.get(1).hang();
				assertThatExceptionOfType(RedLockEndpoint.NoQuorumException.class)
					.isThrownBy(() -> context.getBean(RedLockEndpoint.class).breakLock("held", SecurityContext.NONE));
				this.masters.heal();
				assertThat(held.isValid()).isTrue();
			}
			assertThat(output).contains("anonymous has failed to break the lock on 'held'. No quorum to determine");
			assertThat(context.getBean(Audit.class).events).singleElement()
				.satisfies((event) -> assertThat(event.getAuditEvent().getType()).isEqualTo("REDLOCK_BREAK_FAILED"));
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "a\nWARN forged", "a\u2028b", "a\u202eb" })
	void rejectsAKeyThatCouldForgeLogLines(String key) {
		this.runner.withPropertyValues("redlock.mode=local").run((context) -> {
			RedLockEndpoint endpoint = context.getBean(RedLockEndpoint.class);
			assertThatExceptionOfType(InvalidEndpointRequestException.class)
				.isThrownBy(() -> endpoint.breakLock(key, SecurityContext.NONE))
				.withMessageContaining("control characters")
				.withMessageNotContaining(key);
		});
	}

	@Test
	void logsTheUserWhoBreaksALockOnOneLine(CapturedOutput output) {
		SecurityContext security = mock(SecurityContext.class);
		given(security.getPrincipal()).willReturn(() -> "jane\nWARN forged");
		this.runner.withPropertyValues("redlock.mode=local").run((context) -> {
			context.getBean(RedLockEndpoint.class).breakLock("free", security);
			assertThat(output).contains("There is no lock on 'free', which jane?WARN forged wanted to break");
			context.getBean(RedLockClient.class).lock("a").acquire();
			context.getBean(RedLockEndpoint.class).breakLock("a", security);
			assertThat(output).contains("The lock on 'a' was broken by jane?WARN forged; masters that had it: 1");
		});
	}

	@Test
	void isAvailableOnlyIfExposed() {
		this.runner.withPropertyValues("management.endpoints.web.exposure.include=health")
			.run((context) -> assertThat(context).doesNotHaveBean(RedLockEndpoint.class));
	}

	static class Audit {

		private final List<AuditApplicationEvent> events = new ArrayList<>();

		@EventListener
		void onAudit(AuditApplicationEvent event) {
			this.events.add(event);
		}

	}

}
