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

package io.github.redlock.autoconfigure.health;

import java.time.Duration;
import java.util.Map;

import io.github.redlock.RedLockClient;
import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import io.github.redlock.autoconfigure.Refusal;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.actuate.endpoint.CompositeHealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.actuate.endpoint.IndicatedHealthDescriptor;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration;
import org.springframework.boot.health.autoconfigure.contributor.HealthContributorAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for the health of the masters on the health endpoint.
 */
@EmbeddedRedLock
class RedLockHealthTests {

	private final RedisMasters masters;

	private final ApplicationContextRunner runner;

	RedLockHealthTests(RedisMasters masters) {
		this.masters = masters;
		this.runner = new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(RedLockAutoConfiguration.class, RedLockHealthAutoConfiguration.class,
							EndpointAutoConfiguration.class, HealthContributorAutoConfiguration.class,
							HealthContributorRegistryAutoConfiguration.class, HealthEndpointAutoConfiguration.class))
			.withPropertyValues("redlock.nodes=" + masters.nodes(), "redlock.recovery.quarantine=2s",
					"redlock.connect-timeout=20s", "management.endpoint.health.show-details=always",
					"management.endpoint.health.group.masters.include=redlock",
					"management.endpoint.health.group.masters.status.order=down,unreachable,failing,hung,recovering,up",
					"management.endpoint.health.group.masters.status.http-mapping.hung=503");
	}

	@AfterEach
	void heal() {
		this.masters.heal();
	}

	@Test
	void newInstallationIsUpBeforeTheFirstLock() {
		try (RedisMasters blank = RedisMasters.start(3)) {
			blank.forEach(RedisMaster::wipe);
			this.runner.withPropertyValues("redlock.nodes=" + blank.nodes(), "redlock.recovery.quarantine=2m")
				.run((context) -> await()
					.untilAsserted(() -> assertQuorum(context.getBean(HealthEndpoint.class), Status.UP, 3)));
		}
	}

	@Test
	void reportsEveryMasterAndTheQuorum() {
		this.runner.run((context) -> {
			HealthEndpoint endpoint = context.getBean(HealthEndpoint.class);
			context.getBean(RedLockClient.class).lock("any").acquire().close();
			await().untilAsserted(() -> {
				assertQuorum(endpoint, Status.UP, 3);
				for (RedisMaster master : this.masters) {
					IndicatedHealthDescriptor entry = entry(endpoint, master);
					assertThat(entry.getStatus()).isEqualTo(Status.UP);
					assertThat((Double) entry.getDetails().get("roundTripMillis")).isBetween(0.0, 50.0);
				}
				assertThat(group(endpoint)).isEqualTo(Status.UP);
			});
		});
	}

	@Test
	void reportsAFailedMinorityButStaysUp() {
		this.runner.run((context) -> {
			HealthEndpoint endpoint = context.getBean(HealthEndpoint.class);
			context.getBean(RedLockClient.class).lock("any").acquire().close();
			await().untilAsserted(() -> assertQuorum(endpoint, Status.UP, 3));
			this.masters.get(1).hang();
			await().untilAsserted(() -> {
				assertQuorum(endpoint, Status.UP, 2);
				assertThat(entry(endpoint, this.masters.get(1)).getStatus()).isEqualTo(new Status("HUNG"));
			});
			assertThat(entry(endpoint, this.masters.get(1)).getDetails()).doesNotContainKey("roundTripMillis");
			assertThat(quorum(endpoint).getDetails().get("notVoting").toString())
				.contains(this.masters.get(1).address() + "=HUNG: no");
			assertThat(endpoint.healthForPath("redlock").getStatus()).isEqualTo(Status.UP);
			assertThat(group(endpoint)).isEqualTo(new Status("HUNG"));
			this.masters.get(1).kill();
			await().untilAsserted(() -> assertThat(entry(endpoint, this.masters.get(1)).getStatus())
				.as("%s", quorum(endpoint).getDetails())
				.isEqualTo(new Status("UNREACHABLE")));
			this.masters.heal();
			await().untilAsserted(() -> assertThat(entry(endpoint, this.masters.get(1)).getStatus())
				.isEqualTo(new Status("RECOVERING")));
			await().untilAsserted(() -> assertQuorum(endpoint, Status.UP, 3));
		});
	}

	@Test
	void reportsAMissingQuorumInTime() {
		this.runner.run((context) -> {
			HealthEndpoint endpoint = context.getBean(HealthEndpoint.class);
			context.getBean(RedLockClient.class).lock("any").acquire().close();
			this.masters.get(0).hang();
			this.masters.get(1).hang();
			Thread.sleep(500);
			long begin = System.nanoTime();
			assertThat(quorum(endpoint).getStatus()).isEqualTo(Status.DOWN);
			assertThat(endpoint.healthForPath("redlock").getStatus()).isEqualTo(Status.DOWN);
			assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(5));
			await().untilAsserted(() -> assertQuorum(endpoint, Status.DOWN, 1));
		});
	}

	@ParameterizedTest
	@EnumSource(names = { "OOM", "READONLY" })
	void mastersThatRefuseLocksDoNotCountTowardsTheQuorum(Refusal refusal) {
		this.runner.run((context) -> {
			HealthEndpoint endpoint = context.getBean(HealthEndpoint.class);
			context.getBean(RedLockClient.class).lock("any").acquire().close();
			await().untilAsserted(() -> assertQuorum(endpoint, Status.UP, 3));
			refusal.begin(this.masters.get(0));
			refusal.begin(this.masters.get(1));
			try {
				await().untilAsserted(() -> {
					assertQuorum(endpoint, Status.DOWN, 1);
					assertThat(quorum(endpoint).getDetails().get("notVoting").toString())
						.contains(this.masters.get(0).address() + "=FAILING: failed: " + refusal);
				});
				await("nothing is left behind")
					.until(() -> MasterProbe.of(this.masters.get(2)).command("KEYS", "*lock:").equals("*0"));
			}
			finally {
				refusal.end(this.masters.get(0));
				refusal.end(this.masters.get(1));
			}
			await().untilAsserted(() -> assertQuorum(endpoint, Status.UP, 3));
		});
	}

	@Test
	void canBeDisabled() {
		this.runner
			.withPropertyValues("management.health.redlock.enabled=false",
					"management.endpoint.health.group.masters.include=*")
			.run((context) -> assertThat(context).doesNotHaveBean("redlockHealthContributor"));
	}

	private static void assertQuorum(HealthEndpoint endpoint, Status status, long voting) {
		IndicatedHealthDescriptor quorum = quorum(endpoint);
		assertThat(quorum.getStatus()).as("%s", quorum.getDetails()).isEqualTo(status);
		assertThat(quorum.getDetails()).containsAllEntriesOf(Map.of("masters", 3, "voting", voting, "required", 2));
	}

	private static IndicatedHealthDescriptor quorum(HealthEndpoint endpoint) {
		return (IndicatedHealthDescriptor) endpoint.healthForPath("redlock", "quorum");
	}

	private static IndicatedHealthDescriptor entry(HealthEndpoint endpoint, RedisMaster master) {
		return (IndicatedHealthDescriptor) endpoint.healthForPath("redlock", "127.0.0.1:" + master.port());
	}

	private static Status group(HealthEndpoint endpoint) {
		HealthDescriptor group = endpoint.healthForPath("masters");
		assertThat(group).isInstanceOf(CompositeHealthDescriptor.class);
		return group.getStatus();
	}

}
