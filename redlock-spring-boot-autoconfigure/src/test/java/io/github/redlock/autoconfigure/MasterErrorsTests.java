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
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.github.redlock.RedLockClient;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.master.MasterStatus;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that masters that answer with errors are logged once when this begins, once when
 * it ends, and not otherwise.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class MasterErrorsTests {

	private static final List<Refusal> REFUSALS = List.of(Refusal.values());

	@Test
	void logsEachErrorAndItsEndOnce(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(REFUSALS.size())) {
			run(masters, (context) -> {
				int before = output.length();
				forEach(masters, Refusal::begin);
				await().untilAsserted(() -> assertThat(check(context)).extracting(MasterStatus::condition)
					.containsOnly(Condition.FAILING));
				assertThat(check(context)).noneMatch((master) -> master.reason().contains("CommandData"));
				await().untilAsserted(() -> assertThat(lines(output, before)).hasSameSizeAs(REFUSALS)
					.allMatch((line) -> line
						.matches("WARN The master redis://\\S+ refuses locks: .+ \\(.+\\)\\. Further failures .+")));
				int between = output.length();
				forEach(masters, Refusal::end);
				await().untilAsserted(() -> assertThat(lines(output, between)).hasSameSizeAs(REFUSALS)
					.allMatch((line) -> line
						.matches("INFO The master redis://\\S+ votes again, \\d+ ms after the first failure")));
				assertThat(check(context)).extracting(MasterStatus::condition).containsOnly(Condition.UP);
				forEach(masters, Refusal::begin);
				await().until(() -> {
					check(context);
					return lines(output, between).size() == 2 * REFUSALS.size();
				});
			});
			assertThat(lines(output, 0)).noneMatch((line) -> line.startsWith("ERROR") || line.contains("Exception"));
			Refusal.BUSY.end(masters.get(Refusal.BUSY.ordinal()));
		}
	}

	@Test
	void logsAChangedPasswordOnce(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(3)) {
			int[] before = new int[1];
			run(masters, (context) -> {
				before[0] = output.length();
				changePassword(masters.get(0));
				await().pollInterval(Duration.ofMillis(50)).until(() -> {
					lock(context);
					return output.toString().contains("requires a password");
				});
				for (int i = 0; i < 20; i++) {
					lock(context);
				}
			});
			assertThat(lines(output, before[0])).singleElement()
				.asString()
				.startsWith("ERROR The Redis master " + masters.get(0).address() + " requires a password");
		}
	}

	@Test
	void logsAMasterThatIsBusyAtStartupAndItsRecoveryOnce(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(3)) {
			Refusal.BUSY.begin(masters.get(0));
			try (ConfigurableApplicationContext context = start(masters)) {
				await().until(() -> output.toString().contains("Cannot connect"));
				Refusal.BUSY.end(masters.get(0));
				await().until(() -> output.toString().contains("Connected to"));
				assertThat(context.isActive()).isTrue();
			}
			// a busy Valkey 9.1 completes the handshake, so its error reaches the log
			assertThat(lines(output, 0)).filteredOn((line) -> !line.startsWith("INFO") || line.contains("Connected to"))
				.satisfiesExactly(
						(line) -> assertThat(line)
							.startsWith("WARN Cannot connect to the Redis master " + masters.get(0).address() + " (")
							.containsAnyOf("no usable answer in time", "end it with 'SCRIPT KILL'"),
						(line) -> assertThat(line)
							.isEqualTo("INFO Connected to the Redis master " + masters.get(0).address()));
		}
	}

	private static void run(RedisMasters masters, Consumer<ApplicationContext> test) {
		try (ConfigurableApplicationContext context = start(masters)) {
			lock(context);
			await().untilAsserted(
					() -> assertThat(check(context)).extracting(MasterStatus::condition).containsOnly(Condition.UP));
			test.accept(context);
		}
	}

	private static ConfigurableApplicationContext start(RedisMasters masters) {
		return new SpringApplicationBuilder(RedLockAutoConfiguration.class).web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.properties("redlock.connect-timeout=10s", "redlock.node-timeout=5s", "redlock.nodes=" + masters.nodes())
			.run();
	}

	private static void lock(ApplicationContext context) {
		context.getBean(RedLockClient.class).lock("any").run(() -> {
		});
	}

	private static List<MasterStatus> check(ApplicationContext context) {
		return context.getBean(QuorumLocks.class).checkMasters().join();
	}

	private static void forEach(RedisMasters masters, BiConsumer<Refusal, RedisMaster> action) {
		IntStream.range(0, REFUSALS.size()).forEach((i) -> action.accept(REFUSALS.get(i), masters.get(i)));
	}

	private static void changePassword(RedisMaster master) {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), master.port())) {
			socket.getOutputStream()
				.write("CONFIG SET requirepass changed\r\nCLIENT KILL TYPE normal\r\n"
					.getBytes(StandardCharsets.US_ASCII));
			socket.getInputStream().readNBytes("+OK\r\n:1\r\n".length());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	// level and message, which lines of a stack trace do not have
	private static List<String> lines(CapturedOutput output, int from) {
		return output.toString()
			.substring(from)
			.lines()
			.filter((line) -> !line.isBlank())
			.map((line) -> line.replaceFirst("^\\S+ +(\\w+) .*? : ", "$1 "))
			.toList();
	}

}
