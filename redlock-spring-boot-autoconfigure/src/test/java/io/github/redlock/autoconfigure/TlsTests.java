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

package io.github.redlock.autoconfigure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.master.MasterStatus;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.test.FreePorts;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

/**
 * Tests for masters over TLS, with a client certificate.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class TlsTests {

	@TempDir
	private Path directory;

	private final List<RedisMasters> masters = new ArrayList<>();

	private final List<Integer> ports = new ArrayList<>();

	private PemFiles server;

	private PemFiles client;

	@BeforeEach
	void start() throws IOException {
		this.server = PemFiles.create(this.directory, "server", "ip:127.0.0.1");
		this.client = PemFiles.create(this.directory, "client", "dns:client");
		Path trusted = Files.copy(this.client.certificate(), this.directory.resolve("trusted.crt"));
		for (int i = 0; i < 3; i++) {
			int port = FreePorts.next();
			this.ports.add(port);
			this.masters.add(RedisMasters.start(1, "tls-port " + port, "tls-cert-file " + this.server.certificate(),
					"tls-key-file " + this.server.key(), "tls-ca-cert-file " + trusted, "tls-auth-clients yes"));
		}
	}

	@AfterEach
	void stop() {
		this.masters.forEach(RedisMasters::close);
	}

	@Test
	void locksOverTlsWithAClientCertificate() {
		try (ConfigurableApplicationContext application = run(nodes("rediss", "127.0.0.1", "redis"))) {
			lock(application);
		}
		try (ConfigurableApplicationContext application = run(nodes("valkeys", "127.0.0.1", "redis"))) {
			lock(application);
		}
	}

	@Test
	void certificatesCanChangeAtRuntime() throws IOException {
		String[] nodes = nodes("rediss", "127.0.0.1", "redis");
		nodes[0] = "redlock.nodes[0].address=data-redis";
		nodes[1] = "spring.data.redis.port=" + this.ports.get(0);
		try (ConfigurableApplicationContext application = run(nodes, "spring.data.redis.host=127.0.0.1",
				"spring.data.redis.ssl.bundle=redis", "spring.ssl.bundle.pem.redis.reload-on-update=true",
				"spring.ssl.bundle.watch.file.quiet-period=200ms")) {
			assertThat(conditions(application)).containsOnly(Condition.UP);
			PemFiles next = PemFiles.create(Files.createDirectory(this.directory.resolve("next")), "server",
					"ip:127.0.0.1");
			Files.move(next.key(), this.server.key(), StandardCopyOption.REPLACE_EXISTING);
			Files.move(next.certificate(), this.server.certificate(), StandardCopyOption.REPLACE_EXISTING);
			for (RedisMasters each : this.masters) {
				RedisMaster master = each.get(0);
				assertThat(MasterProbe.of(master)
					.command("CONFIG", "SET", "tls-cert-file", this.server.certificate().toString())).contains("OK");
				assertThat(MasterProbe.of(master).command("CLIENT", "KILL", "TYPE", "normal")).matches(":[1-9]\\d*");
			}
			await().atMost(Duration.ofSeconds(40))
				.untilAsserted(() -> assertThat(conditions(application)).containsOnly(Condition.UP));
		}
	}

	private static Set<Condition> conditions(ConfigurableApplicationContext application) {
		return application.getBean(QuorumLocks.class)
			.checkMasters()
			.join()
			.stream()
			.map(MasterStatus::condition)
			.collect(Collectors.toSet());
	}

	@Test
	void reportsAnUntrustedCertificate(CapturedOutput output) {
		assertThatException().isThrownBy(() -> run(nodes("rediss", "127.0.0.1", "")));
		assertThat(output).contains("127.0.0.1:" + this.ports.get(0) + " cannot be trusted (", "'ssl-bundle'");
	}

	@Test
	void reportsACertificateForAnotherHost(CapturedOutput output) {
		assertThatException().isThrownBy(() -> run(nodes("rediss", "localhost", "redis")));
		assertThat(output).contains("localhost:" + this.ports.get(0) + " cannot be trusted (No",
				"issued for exactly that host");
	}

	@Test
	void reportsAMissingClientCertificate(CapturedOutput output) {
		assertThatException().isThrownBy(() -> run(nodes("rediss", "127.0.0.1", "trusting"),
				"spring.ssl.bundle.pem.trusting.truststore.certificate=" + this.server.certificate()));
		assertThat(output).contains("rejects the certificate of this application (", "Received fatal alert",
				"Add a key store");
	}

	@Test
	void reportsAClientCertificateThatTheServerDoesNotTrust(CapturedOutput output) throws IOException {
		this.client = PemFiles.create(Files.createDirectory(this.directory.resolve("other")), "client", "dns:client");
		assertThatException().isThrownBy(() -> run(nodes("rediss", "127.0.0.1", "redis")));
		assertThat(output).contains("rejects the certificate of this application (", "Add a key store");
	}

	@Test
	void suggestsAClientCertificateAlthoughTls12DoesNotNameTheReason(CapturedOutput output) {
		assertThatException().isThrownBy(() -> run(nodes("rediss", "127.0.0.1", "trusting"),
				"spring.ssl.bundle.pem.trusting.truststore.certificate=" + this.server.certificate(),
				"spring.ssl.bundle.pem.trusting.options.enabled-protocols=TLSv1.2"));
		assertThat(output).contains("does not complete the TLS handshake (", "add a key store")
			.doesNotContain("cannot be trusted");
	}

	@Test
	void reportsThatNoProtocolIsEnabledOnBothSides(CapturedOutput output) {
		for (RedisMasters each : this.masters) {
			assertThat(MasterProbe.of(each.get(0)).command("CONFIG", "SET", "tls-protocols", "TLSv1.3")).contains("OK");
		}
		assertThatException().isThrownBy(() -> run(nodes("rediss", "127.0.0.1", "redis"),
				"spring.ssl.bundle.pem.redis.options.enabled-protocols=TLSv1.2"));
		assertThat(output).contains("does not complete the TLS handshake (", "protocol_version", "'options'")
			.doesNotContain("cannot be trusted");
	}

	@Test
	void suggestsThatThePortMayRequireTls(CapturedOutput output) {
		try (ConfigurableApplicationContext application = run(nodes("redis", "127.0.0.1", ""))) {
			await().untilAsserted(() -> assertThat(output).contains("if this port requires TLS, write 'rediss://'"));
		}
	}

	@Test
	void logsAnUntrustedCertificateOnce(CapturedOutput output) {
		String[] nodes = nodes("rediss", "127.0.0.1", "redis");
		nodes[1] = "redlock.nodes[0].ssl-bundle=";
		try (ConfigurableApplicationContext application = run(nodes)) {
			lock(application);
			await().pollDelay(Duration.ofSeconds(6)).until(() -> true);
		}
		assertThat(output).containsOnlyOnce("127.0.0.1:" + this.ports.get(0)).contains("cannot be trusted (");
	}

	@Test
	void reportsAMissingOrUnusedSslBundle(CapturedOutput output) {
		assertThatException().isThrownBy(() -> run(nodes("rediss", "127.0.0.1", "rediz")));
		assertThat(output).contains("'redlock.nodes[0].ssl-bundle' has the value 'rediz'",
				"There is no SSL bundle with that name");
		assertThatException().isThrownBy(() -> run(nodes("redis", "127.0.0.1", "redis")));
		assertThat(output).contains("does not use TLS", "Use 'rediss://' in the address");
	}

	private String[] nodes(String scheme, String host, String bundle) {
		List<String> properties = new ArrayList<>();
		for (int i = 0; i < this.ports.size(); i++) {
			properties.add("redlock.nodes[%d].address=%s://%s:%d".formatted(i, scheme, host, this.ports.get(i)));
			properties.add("redlock.nodes[%d].ssl-bundle=%s".formatted(i, bundle));
		}
		return properties.toArray(String[]::new);
	}

	private ConfigurableApplicationContext run(String[] nodes, String... more) {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties("spring.ssl.bundle.pem.redis.truststore.certificate=" + this.server.certificate(),
					"spring.ssl.bundle.pem.redis.keystore.certificate=" + this.client.certificate(),
					"spring.ssl.bundle.pem.redis.keystore.private-key=" + this.client.key(),
					"redlock.recovery.quarantine=300ms", "redlock.connect-timeout=5s", "redlock.node-timeout=1s")
			.properties(nodes)
			.properties(more)
			.run();
	}

	private static void lock(ConfigurableApplicationContext application) {
		try (Lease lease = application.getBean(RedLockClient.class).lock("any").acquire()) {
			assertThat(lease.isValid()).isTrue();
		}
	}

	@ImportAutoConfiguration({ SslAutoConfiguration.class, RedLockAutoConfiguration.class })
	static class Application {

	}

}
