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

package io.github.redlock.redisson;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.github.redlock.LogRecorder;
import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.autoconfigure.Refusal;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.OutageLogger;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.test.RedisMasters;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.redisson.config.Credentials;
import org.redisson.config.CredentialsResolver;
import org.redisson.config.Protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link Subscriptions}.
 */
@Tag("slow")
class SubscriptionsTests {

	private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

	private final RedisMasters redis = RedisMasters.start(1);

	private final MasterProbe probe = MasterProbe.of(this.redis.get(0));

	private final RedissonMasters masters = connect();

	private final LockNode master = this.masters.nodes().get(0);

	private final AtomicInteger confirmations = new AtomicInteger();

	private final Queue<ILoggingEvent> logged = new ConcurrentLinkedQueue<>();

	private final LogRecorder recorder = LogRecorder.of(OutageLogger.class, Level.DEBUG, (entry) -> {
		if (entry.getMessage().contains(this.redis.nodes())) {
			this.logged.add(entry);
		}
	});

	private RedissonMasters connect(RedissonConfigCustomizer... customizers) {
		return new RedissonMasters(List.of(new MasterAddress(this.redis.nodes(), this.redis.nodes(), null, null, 0)),
				new RedissonSettings("lock:", CONNECT_TIMEOUT, Duration.ofHours(1), Duration.ofMinutes(1),
						Duration.ofSeconds(1), false, "test"),
				List.of(customizers));
	}

	@AfterEach
	void close() {
		this.recorder.close();
		this.masters.close();
		this.redis.close();
	}

	@Test
	void restoredSubscriptionIsReportedSinceMessagesMayHaveBeenMissed() {
		Timer.Cancellable subscription = this.master.subscribeToReleases(List.of("key"),
				this.confirmations::incrementAndGet);
		await().until(() -> this.confirmations.get() > 0);
		loseConnectionUntilRestored();
		subscription.cancel();
		await().until(() -> subscribedKeys() == 0);
	}

	@Test
	void subscriptionIsRestoredIfTheServerRestartsBeforeItHasAcceptedTheNextConnection() throws IOException {
		this.master.subscribeToReleases(List.of("key"), this.confirmations::incrementAndGet);
		await().until(() -> this.confirmations.get() == 1);
		try (Socket operator = new Socket(InetAddress.getLoopbackAddress(), this.redis.get(0).port())) {
			operator.getOutputStream()
				.write("CLIENT KILL TYPE pubsub\r\nCLIENT PAUSE 10000\r\n".getBytes(StandardCharsets.US_ASCII));
			await().during(Duration.ofMillis(600)).until(() -> this.confirmations.get() == 1);
		}
		this.redis.get(0).kill();
		this.redis.get(0).start();
		await().until(() -> this.confirmations.get() == 2);
	}

	@ParameterizedTest
	@EnumSource
	void renewedCredentialsReplaceTheConnectionOnlyWithResp2(Protocol protocol) {
		this.probe.command("ACL", "SETUSER", "renewed", "on", ">secret", "allkeys", "allchannels", "allcommands");
		ExpiringCredentials credentials = new ExpiringCredentials();
		try (RedissonMasters renewing = connect(
				(master, config) -> config.setProtocol(protocol).setCredentialsResolver(credentials))) {
			renewing.nodes().get(0).subscribeToReleases(List.of("key"), this.confirmations::incrementAndGet);
			await().until(() -> this.confirmations.get() == 1);
			String before = this.probe.command("CLIENT", "LIST", "TYPE", "pubsub");
			credentials.expiry.complete(null);
			String after = await().until(() -> this.probe.command("CLIENT", "LIST", "TYPE", "pubsub"),
					(clients) -> clients.contains("user=renewed"));
			assertThat(clientId(after).equals(clientId(before))).isEqualTo(protocol == Protocol.RESP3);
		}
	}

	private static String clientId(String clients) {
		return clients.substring(clients.indexOf("id="), clients.indexOf(" addr="));
	}

	@Test
	void messagesThatAreNoAnnouncementsAreIgnored() {
		Queue<String> announced = new ConcurrentLinkedQueue<>();
		this.master.subscribe("process", this.confirmations::incrementAndGet,
				(key, ahead) -> announced.add(key + " " + ahead));
		await().until(() -> this.confirmations.get() == 1);
		for (String message : List.of("hello", "", "0", " lock:a", "-1 lock:a", "x lock:a", "99999999999 lock:a",
				"0 other:a", "7 lock:a b")) {
			assertThat(this.probe.command("PUBLISH", LockKeys.processChannel("process"), message)).isEqualTo(":1");
		}
		await().untilAsserted(() -> assertThat(announced).containsExactly("a b 7"));
		assertThat(this.confirmations).hasValue(1);
	}

	@Test
	void channelStaysSubscribedUntilItsLastSubscriptionIsCancelled() {
		Runnable count = this.confirmations::incrementAndGet;
		Timer.Cancellable first = this.master.subscribeToReleases(List.of("key"), count);
		await().until(() -> this.confirmations.get() == 1);
		Timer.Cancellable second = this.master.subscribeToReleases(List.of("key"), count);
		await().until(() -> this.confirmations.get() == 2);
		first.cancel();
		first.cancel();
		awaitEarlierChanges();
		assertThat(publishRelease("key")).isEqualTo(":1");
		await().until(() -> this.confirmations.get() == 3);
		second.cancel();
		await().until(() -> subscribedKeys() == 0);
	}

	@Test
	void thousandsOfChangesAmidMessagesAndLostConnectionsLeaveExactlyTheWantedChannels() {
		this.master.subscribeToReleases(List.of("noisy"), this.confirmations::incrementAndGet);
		RandomGenerator random = new SplittableRandom(1);
		Map<String, Timer.Cancellable> wanted = new HashMap<>();
		for (int change = 1; change <= 20_000; change++) {
			wanted.compute("key" + random.nextInt(2000), this::toggle);
			if (change % 20 == 0) {
				publishRelease("noisy");
			}
			if (change % 3000 == 0) {
				await().until(() -> !this.probe.command("CLIENT", "KILL", "TYPE", "pubsub").equals(":0"));
			}
		}
		await().until(() -> subscribedKeys() == wanted.size() + 1);
		awaitEarlierChanges();
		assertThat(subscribedKeys()).isEqualTo(wanted.size() + 1);
		assertThat(wanted.keySet()).allMatch((key) -> publishRelease(key).equals(":1"));
		assertThat(this.probe.command("CLIENT", "LIST", "TYPE", "pubsub")).containsOnlyOnce("name=redlock");
	}

	private Timer.@Nullable Cancellable toggle(String key, Timer.@Nullable Cancellable subscription) {
		if (subscription == null) {
			return this.master.subscribeToReleases(List.of(key), () -> {
			});
		}
		subscription.cancel();
		return null;
	}

	@Test
	void deniedChannelIsReportedWithTheErrorOfTheServerAndDoesNotAffectOthers() {
		this.probe.command("ACL", "SETUSER", "default", "resetchannels", "&*allowed*");
		this.master.subscribeToReleases(List.of("denied"), this.confirmations::incrementAndGet);
		this.master.subscribeToReleases(List.of("allowed"), this.confirmations::incrementAndGet);
		await().until(() -> this.logged.size() >= 2);
		assertThat(this.confirmations).hasValue(1);
		assertThat(this.logged).allMatch((each) -> each.getMessage().contains("(NOPERM "));
		this.probe.command("ACL", "SETUSER", "default", "allchannels");
		await().until(() -> this.confirmations.get() == 2);
	}

	@Test
	void subscriptionIsRepeatedUntilAScriptNoLongerBlocksTheServer() {
		awaitEarlierChanges();
		Refusal.BUSY.begin(this.redis.get(0));
		this.master.subscribeToReleases(List.of("key"), this.confirmations::incrementAndGet);
		await().until(() -> !this.logged.isEmpty());
		Refusal.BUSY.end(this.redis.get(0));
		assertThat(this.logged.remove().getMessage()).contains("(BUSY ");
		await().until(() -> this.confirmations.get() == 1);
	}

	@Test
	void cancelledChannelIsRemovedEvenIfTheServerRejectsThat() {
		this.master.subscribeToReleases(List.of("kept"), this.confirmations::incrementAndGet);
		Timer.Cancellable cancelled = this.master.subscribeToReleases(List.of("cancelled"),
				this.confirmations::incrementAndGet);
		await().until(() -> this.confirmations.get() == 2);
		this.probe.command("ACL", "SETUSER", "default", "-unsubscribe");
		cancelled.cancel();
		await().until(() -> this.confirmations.get() == 3 && subscribedKeys() == 1);
		assertThat(publishRelease("kept")).isEqualTo(":1");
	}

	@Test
	@Tag("long")
	void rejectedSubscriptionIsRepeatedWithOneWarningForEachOutage() {
		this.master.subscribeToReleases(List.of("key"), this.confirmations::incrementAndGet);
		await().until(() -> this.confirmations.get() > 0);
		loseConnectionUntilRestored();
		await().during(CONNECT_TIMEOUT.plusSeconds(1)).until(this.logged::isEmpty);
		for (int outage = 0; outage < 2; outage++) {
			this.logged.clear();
			this.probe.command("ACL", "SETUSER", "default", "-subscribe");
			this.probe.command("CLIENT", "KILL", "TYPE", "pubsub");
			await().until(() -> !this.logged.isEmpty());
			this.probe.command("ACL", "SETUSER", "default", "+subscribe");
			awaitEndOfOutage();
			assertThat(this.logged).extracting(ILoggingEvent::getLevel)
				.startsWith(Level.WARN)
				.containsOnlyOnce(Level.WARN);
			assertThat(subscribedKeys()).isOne();
		}
	}

	@Test
	@Tag("long")
	void outageEndsWhenItsOnlyRejectedSubscriptionIsCancelled() {
		awaitEarlierChanges();
		this.probe.command("ACL", "SETUSER", "default", "-subscribe");
		Timer.Cancellable rejected = this.master.subscribeToReleases(List.of("key"),
				this.confirmations::incrementAndGet);
		await().until(() -> !this.logged.isEmpty());
		rejected.cancel();
		awaitEndOfOutage();
		this.logged.clear();
		this.probe.command("CLIENT", "KILL", "TYPE", "pubsub");
		await().until(() -> !this.logged.isEmpty());
		assertThat(this.logged).extracting(ILoggingEvent::getLevel).startsWith(Level.WARN);
	}

	private void awaitEndOfOutage() {
		await().atMost(Duration.ofSeconds(30))
			.until(() -> this.logged.stream().anyMatch((each) -> each.getMessage().contains(" of free locks again")));
	}

	// changes are sent in their order
	private void awaitEarlierChanges() {
		CompletableFuture<Void> subscribed = new CompletableFuture<>();
		this.master.subscribe("last", () -> subscribed.complete(null), (key, ahead) -> {
		});
		await().until(subscribed::isDone);
	}

	private String publishRelease(String key) {
		return this.probe.command("PUBLISH", "redisson_lock__channel:{lock:" + key + "}", "0");
	}

	private long subscribedKeys() {
		return this.probe.channels("redisson_lock__channel:*");
	}

	private void loseConnectionUntilRestored() {
		int before = this.confirmations.get();
		this.probe.command("CLIENT", "KILL", "TYPE", "pubsub");
		await().until(() -> this.confirmations.get() > before);
	}

	private static final class ExpiringCredentials implements CredentialsResolver {

		private final CompletableFuture<Void> expiry = new CompletableFuture<>();

		@Override
		public CompletionStage<Credentials> resolve(InetSocketAddress address) {
			return CompletableFuture
				.completedFuture(new Credentials(this.expiry.isDone() ? "renewed" : "default", "secret"));
		}

		@Override
		public CompletionStage<Void> nextRenewal() {
			return this.expiry.isDone() ? new CompletableFuture<>() : this.expiry;
		}

	}

}
