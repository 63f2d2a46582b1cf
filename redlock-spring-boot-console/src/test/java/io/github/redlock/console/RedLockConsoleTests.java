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

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.jayway.jsonpath.JsonPath;
import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.master.Masters;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for the console over HTTP.
 */
@EmbeddedRedLock
class RedLockConsoleTests {

	private static final String EXPOSED = "management.endpoints.web.exposure.include=redlock,redlockconsole";

	private final RedisMasters masters;

	private ConfigurableApplicationContext context;

	RedLockConsoleTests(RedisMasters masters) {
		this.masters = masters;
	}

	@AfterEach
	void close() {
		this.context.close();
	}

	private void start(String... properties) {
		this.context = new SpringApplicationBuilder(Application.class)
			.properties(Stream
				.concat(Stream.of("server.port=0", "redlock.nodes=" + this.masters.nodes()), Stream.of(properties))
				.toArray(String[]::new))
			.run();
	}

	private HttpResponse<String> get(String path) throws IOException, InterruptedException {
		return send("GET", path);
	}

	private HttpResponse<String> send(String method, String path) throws IOException, InterruptedException {
		URI uri = URI
			.create("http://localhost:" + this.context.getEnvironment().getProperty("local.server.port") + "/" + path);
		HttpRequest request = HttpRequest.newBuilder(uri).method(method, BodyPublishers.noBody()).build();
		return HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
	}

	@Test
	void isNotExposedByDefault() throws Exception {
		start();
		assertThat(get("actuator/redlockconsole").statusCode()).isEqualTo(404);
	}

	@Test
	void servesAPageThatLoadsOnlyItsOwnFiles() throws Exception {
		start(EXPOSED, "management.endpoints.web.base-path=/manage",
				"management.endpoints.web.path-mapping.redlockconsole=locks");
		String page = get("manage/locks").body();
		assertThat(page).contains("href=\"locks/console.css\"", "src=\"locks/console.js\"", "data-locks=\"\"")
			.doesNotContain("http:", "https:", "style=", "onclick", "<style", "<script>");
		assertThat(get("manage/locks/console.css").headers().firstValue("Content-Type")).hasValue("text/css");
		assertThat(get("manage/locks/console.js").headers().firstValue("Content-Type")).hasValue("text/javascript");
		assertThat(get("manage/locks/other").statusCode()).isEqualTo(404);
	}

	@Test
	void findsTheEndpointThatBreaksLocksFromANestedPath() throws Exception {
		start(EXPOSED, "management.endpoint.redlock.access=unrestricted",
				"management.endpoints.web.path-mapping.redlockconsole=operations/locks");
		URI page = URI.create("actuator/operations/locks");
		String link = get(page.toString()).body().replaceAll("(?s).*data-locks=\"([^\"]+)\".*", "$1");
		assertThat(get(page.resolve(link).toString()).statusCode()).isEqualTo(200);
	}

	@Test
	void inspectingOrBreakingALockIsUnavailableWithoutAQuorum() throws Exception {
		start(EXPOSED, "management.endpoint.redlock.access=unrestricted");
		this.masters.get(0).hang();
		this.masters.get(1).hang();
		try {
			assertThat(get("actuator/redlock/stuck").statusCode()).isEqualTo(503);
			assertThat(send("DELETE", "actuator/redlock?key=stuck").statusCode()).isEqualTo(503);
		}
		finally {
			this.masters.heal();
		}
	}

	@Test
	void showsTheLocksOfAllInstances() throws Exception {
		start(EXPOSED, "management.endpoint.redlock.access=unrestricted");
		assertThat(get("actuator/redlockconsole").body()).contains("data-locks=\"redlock\"");
		try (ConfigurableApplicationContext other = new SpringApplicationBuilder(Application.class)
			.properties("server.port=0", "redlock.nodes=" + this.masters.nodes(), "redlock.instance-name=other")
			.run(); Lease lease = other.getBean(RedLockClient.class).lock("orders:42").acquire()) {
			await().atMost(Duration.ofSeconds(10)).ignoreExceptions().untilAsserted(() -> {
				String state = get("actuator/redlockconsole/state?key=orders:42").body();
				assertThat(JsonPath.<String>read(state, "$.locks[0].key")).isEqualTo("orders:42");
				assertThat(JsonPath.<String>read(state, "$.locks[0].instance")).isEqualTo("other");
				assertThat(JsonPath.<Long>read(state, "$.locks[0].token")).isEqualTo(lease.token());
				assertThat(JsonPath.<String>read(state, "$.lookedUp.lock.instance")).isEqualTo("other");
				assertThat(JsonPath.<Integer>read(state, "$.voting")).isEqualTo(3);
			});
			for (String path : List.of("actuator/redlock/orders:42", "actuator/redlock?key=orders:42")) {
				assertThat(JsonPath.<String>read(get(path).body(), "$.holder")).isEqualTo("other");
			}
		}
		await().atMost(Duration.ofSeconds(10))
			.until(() -> JsonPath.<Integer>read(get("actuator/redlockconsole/state").body(), "$.found") == 0);
	}

	@Test
	void listsTheLockOfARedissonClientButNotOtherData() throws Exception {
		try (RedisMasters shared = RedisMasters.start(1)) {
			start(EXPOSED, "redlock.nodes=" + shared.nodes(), "redlock.node-timeout=1s");
			String owner = UUID.randomUUID() + ":17";
			create(shared.get(0), "HSET lock:a " + owner + " 1");
			create(shared.get(0), "HSET lock:c mail:ada@example.com 2");
			create(shared.get(0), "HSET lock:d " + "d".repeat(32) + " report.pdf");
			create(shared.get(0), "HSET lock:b customer \"Ada Lovelace\"");
			String state = get("actuator/redlockconsole/state").body();
			assertThat(JsonPath.<List<String>>read(state, "$.locks[*].instance"))
				.containsExactly("the Redisson client " + owner);
			assertThat(JsonPath.<List<Boolean>>read(state, "$.locks[*].dated")).containsExactly(false);
			this.context.close();
		}
	}

	@Test
	void showsNoAgeForALockThatHasOutlivedItsToken() throws Exception {
		try (RedisMasters shared = RedisMasters.start(1)) {
			start(EXPOSED, "redlock.nodes=" + shared.nodes(), "redlock.node-timeout=1s");
			create(shared.get(0), "HSET lock:weekly " + "a".repeat(32) + " \"518400000 reports\"");
			String state = get("actuator/redlockconsole/state").body();
			assertThat(JsonPath.<String>read(state, "$.locks[0].instance")).isEqualTo("reports");
			assertThat(JsonPath.<Boolean>read(state, "$.locks[0].dated")).isFalse();
			this.context.close();
		}
	}

	@Test
	void queriesTheMastersAtMostEveryTwoSeconds() throws Exception {
		start(EXPOSED, "redlock.node-timeout=1s");
		ConsoleState state = newState();
		try (Lease lease = this.context.getBean(RedLockClient.class).lock("first").acquire()) {
			assertThat(state.describe(null).found()).isOne();
			try (Lease second = this.context.getBean(RedLockClient.class).lock("second").acquire()) {
				for (int i = 0; i < 5; i++) {
					assertThat(state.describe(null).found()).isOne();
				}
				await().atMost(Duration.ofSeconds(5)).until(() -> state.describe(null).found() == 2);
				assertThat(second.isValid() && lease.isValid()).isTrue();
			}
		}
	}

	@Test
	void listsARenewedLockWhoseLeaseIsShorterThanTheTimeBetweenScans() {
		start(EXPOSED, "redlock.node-timeout=200ms");
		ConsoleState state = newState();
		try (Lease lease = this.context.getBean(RedLockClient.class)
			.lock("short")
			.lease(Duration.ofMillis(1500))
			.waitFor(Duration.ofSeconds(10))
			.acquire()) {
			await().until(() -> state.describe(null).found() == 1);
			await().during(Duration.ofSeconds(3))
				.atMost(Duration.ofSeconds(4))
				.failFast(() -> state.describe(null).found() == 0)
				.until(lease::isValid);
		}
	}

	@Test
	void looksUpAKeyWithAndWithoutTheSpacesAroundIt() {
		start(EXPOSED, "redlock.node-timeout=1s");
		try (Lease lease = this.context.getBean(RedLockClient.class).lock(List.of("plain", "spaced ")).acquire()) {
			for (String key : List.of("plain ", "spaced ")) {
				assertThat(newState().describe(key).lookedUp()).extracting("lock.token").isEqualTo(lease.token());
			}
		}
	}

	@Test
	void findsAllLocksAmongManyKeys() throws Exception {
		try (RedisMasters full = RedisMasters.start(3)) {
			start(EXPOSED, "redlock.nodes=" + full.nodes(), "redlock.node-timeout=1s");
			for (RedisMaster master : full) {
				create(master, "EVAL \"for i = 1, 30000 do redis.call('set', 'other:' .. i, 1) end return 1\" 0");
			}
			ConsoleState state = newState();
			List<String> keys = IntStream.range(0, 50).mapToObj((i) -> "held:" + i).toList();
			try (Lease lease = this.context.getBean(RedLockClient.class).lock(keys).acquire()) {
				// with 5000 keys every two seconds, it would take 12 s
				await().atMost(Duration.ofSeconds(8)).until(() -> state.describe(null).found() == keys.size());
				assertThat(lease.isValid()).isTrue();
			}
			this.context.close();
		}
	}

	private ConsoleState newState() {
		return new ConsoleState(this.context.getBean(QuorumLocks.class), this.context.getBean(Masters.class),
				this.context.getBean(RedLockClient.class), new Timeline());
	}

	private static void create(RedisMaster master, String command) throws IOException {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), master.port())) {
			socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.US_ASCII));
			assertThat(socket.getInputStream().readNBytes(4)).isEqualTo(":1\r\n".getBytes(StandardCharsets.US_ASCII));
		}
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
