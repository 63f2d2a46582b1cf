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

package io.github.redlock.quorum.master;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.github.redlock.quorum.master.RequestQueue.Priority;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.VirtualTime;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MasterChannel}.
 */
class MasterChannelTests implements InvocationHandler, MasterChannel.Listener {

	private static final Duration NODE_TIMEOUT = Duration.ofMillis(50);

	private static final Duration LEASE = Duration.ofSeconds(10);

	private final VirtualTime time = new VirtualTime();

	private final EventLoop loop = new EventLoop(Runnable::run, this.time, () -> 0);

	private final MasterChannel channel = new MasterChannel(
			(LockNode) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { LockNode.class }, this),
			NODE_TIMEOUT, this.time, this.loop, new CongestionControl(NODE_TIMEOUT), this);

	/** The names of the requests in each message. */
	private final List<List<String>> messages = new ArrayList<>();

	private final List<CompletableFuture<String>> unanswered = new ArrayList<>();

	private final List<String> late = new ArrayList<>();

	private final Map<String, PendingRequest> withdrawals = new HashMap<>();

	private int missed;

	private String failing = "";

	@Test
	void sendsQueuedRequestsTogetherWithUrgentOnesFirst() {
		send("a");
		send("b");
		send("c");
		sendFirst("renewal");
		send("d");
		assertThat(this.messages).containsExactly(List.of("a"), List.of("b"));
		answer();
		assertThat(this.messages).hasSize(3).last().isEqualTo(List.of("renewal", "c", "d"));
	}

	@Test
	void neverSendsARequestThatIsWithdrawnInTime() {
		List.of("a", "b").forEach(this::send);
		CompletionStage<String> withdrawn = send("c");
		assertThat(this.withdrawals.get("c").withdraw()).isTrue();
		assertThat(this.withdrawals.get("a").withdraw()).isFalse();
		assertThat(withdrawn.toCompletableFuture()).isCompletedExceptionally();
		answer();
		answer();
		assertThat(this.messages).containsExactly(List.of("a"), List.of("b"));
	}

	@Test
	void timeoutExcludesTheTimeInTheQueue() {
		send("a");
		send("b");
		CompletionStage<String> queued = send("c");
		pass(40);
		answer();
		pass(40);
		assertThat(queued.toCompletableFuture()).isNotDone();
		assertThat(this.missed).isZero();
		pass(40);
		assertThat(queued.toCompletableFuture()).isCompletedExceptionally();
	}

	@Test
	void passesOnALateAnswer() {
		CompletionStage<String> answer = send("a");
		pass(70);
		assertThat(answer.toCompletableFuture()).isCompletedExceptionally();
		assertThat(this.missed).isOne();
		answer();
		assertThat(this.late).containsExactly("answer");
	}

	@Test
	void doesNotBlameTheMasterForAPauseOfThisProcess() {
		CompletionStage<String> answer = send("a");
		this.time.pause(Duration.ofMinutes(1));
		pass(1);
		assertThat(answer.toCompletableFuture()).isNotDone();
		answer();
		assertThat(answer.toCompletableFuture()).isCompletedWithValue("answer");
		assertThat(this.missed).isZero();
	}

	@Test
	void backlogBeginsWithTheTimeout() {
		send("a");
		this.time.pause(Duration.ofMinutes(1));
		pass(70);
		assertThat(this.missed).isOne();
		assertThat(this.channel.overdue().areTooOld(this.time.nanoTime())).isFalse();
		pass(10_100);
		assertThat(this.channel.overdue().areTooOld(this.time.nanoTime())).isTrue();
		this.channel.overdue().acknowledge(this.time.nanoTime());
		assertThat(this.channel.overdue().areTooOld(this.time.nanoTime())).isFalse();
	}

	@Test
	void sendsOnlyUrgentRequestsWhileManyKeysAreOverdue() {
		send("many keys", 1000);
		pass(70);
		send("a");
		release(1);
		sendFirst("renewal");
		assertThat(this.messages).containsExactly(List.of("many keys"), List.of("renewal"));
		this.loop.execute(() -> this.channel.overdue().acknowledge(this.time.nanoTime()));
		pass(10);
		assertThat(this.messages).hasSize(3).last().isEqualTo(List.of("release", "a"));
	}

	@Test
	void drainsEvenIfManyKeysAreOverdue() {
		send("many keys", 1000);
		pass(70);
		release(1);
		this.loop.execute(this.channel::sendWithoutLimit);
		assertThat(this.messages).containsExactly(List.of("many keys"), List.of("release"));
	}

	@Test
	void doesNotSendAnOutdatedRequest() {
		send("many keys", 1000);
		pass(70);
		CompletionStage<String> acquisition = send("a");
		release(1);
		pass(490);
		assertThat(acquisition.toCompletableFuture()).isNotDone();
		pass(30);
		assertThat(acquisition.toCompletableFuture()).isCompletedExceptionally();
		this.time.run(LEASE);
		this.loop.execute(this.channel::sendWithoutLimit);
		assertThat(this.messages.stream().flatMap(List::stream)).containsExactly("many keys");
	}

	@Test
	void pauseOfThisProcessOutdatesNoRequest() {
		send("a");
		send("b");
		send("c");
		release(1);
		this.time.pause(LEASE.plusMillis(1));
		answer();
		assertThat(this.messages).hasSize(3).last().isEqualTo(List.of("release", "c"));
	}

	@Test
	void limitsTheNumberOfKeysPerMessage() {
		send("a");
		send("b");
		for (int i = 0; i < 8; i++) {
			sendFirst("renewal " + i, 10);
		}
		send("c");
		answer();
		assertThat(this.messages).last().asInstanceOf(InstanceOfAssertFactories.LIST).hasSize(7);
		answer();
		assertThat(this.messages).last().isEqualTo(List.of("renewal 7", "c"));
	}

	@Test
	void urgentRequestsDoNotHoldUpARequestForManyKeys() {
		send("a");
		send("b");
		send("many keys", 1000);
		sendFirst("renewal");
		answer();
		assertThat(this.messages).last().isEqualTo(List.of("renewal", "many keys"));
	}

	@Test
	void sendsSmallerMessagesToASlowMaster() {
		fillTheWindowOfASlowMaster();
		for (int i = 0; i < 10; i++) {
			send("waiting " + i);
		}
		answer();
		assertThat(this.messages.get(this.messages.size() - 1)).startsWith("waiting 0").hasSizeLessThan(4);
	}

	@Test
	void sendsLargeMessagesToADistantMaster() {
		for (int i = 0; i < 20; i++) {
			send("distant");
			send("distant too");
			pass(40);
			answer();
			answer();
		}
		this.loop.execute(() -> {
			for (int i = 0; i < 64; i++) {
				send("together " + i);
			}
		});
		assertThat(this.messages.get(this.messages.size() - 1)).hasSize(64);
	}

	@Test
	void oneStallOfADistantMasterHalvesItsMessagesOnce() {
		send("distant");
		pass(30);
		answer();
		for (int i = 0; i < 10; i++) {
			send("in flight");
		}
		pass(40);
		answer();
		pass(15);
		while (!this.unanswered.isEmpty()) {
			answer();
		}
		int before = this.messages.size();
		this.loop.execute(() -> {
			for (int i = 0; i < 64; i++) {
				send("together");
			}
		});
		assertThat(this.missed).isZero();
		assertThat(this.messages.get(before)).hasSize(32);
	}

	@Test
	void messagesThatWereSentBeforeATimeoutDoNotHalveTheSizeAgain() {
		send("first");
		pass(49);
		send("just before the timeout");
		pass(70);
		assertThat(this.missed).isEqualTo(2);
		this.loop.execute(() -> {
			for (int i = 0; i < 64; i++) {
				send("together");
			}
		});
		assertThat(this.messages.get(2)).hasSize(32);
	}

	@Test
	void renewalsOvertakeABacklogOfReleasesAndKeepTheWindowOfADistantMaster() {
		send("distant");
		pass(40);
		answer();
		this.loop.execute(() -> {
			for (int i = 0; i < 2000; i++) {
				release(1);
			}
		});
		int before = this.messages.size();
		assertThat(before).isLessThan(20);
		sendFirst("renewal", 64);
		assertThat(this.messages).hasSize(before + 1).last().isEqualTo(List.of("renewal"));
		sendFirst("small renewal");
		pass(40);
		this.messages.get(1).forEach((release) -> answer());
		assertThat(this.messages.get(before + 1)).startsWith("small renewal", "release");
	}

	@Test
	void onlyRenewalsFillTheMessagesToASlowMaster() {
		fillTheWindowOfASlowMaster();
		for (int i = 0; i < 50; i++) {
			release(1);
			sendFirst("renewal");
		}
		answer();
		List<String> message = this.messages.get(this.messages.size() - 1);
		assertThat(Collections.frequency(message, "renewal")).isEqualTo(50);
		assertThat(Collections.frequency(message, "release")).isBetween(1, 3);
	}

	@Test
	void aRenewalOvertakesReleasesOfManyKeys() {
		for (int i = 0; i < 100; i++) {
			release(64);
		}
		sendFirst("renewal");
		answer();
		assertThat(this.messages.get(2)).containsExactly("renewal", "release");
	}

	@Test
	void requestsThatAreMadeWhileTheLoopIsBusyTravelTogether() {
		this.loop.execute(() -> List.of("a", "b", "c").forEach(this::send));
		assertThat(this.messages).containsExactly(List.of("a", "b", "c"));
	}

	@Test
	void continuesAfterAnError() {
		this.failing = "sendTogether";
		CompletionStage<String> lost = send("a");
		this.failing = "";
		send("b");
		assertThat(this.messages).last().asInstanceOf(InstanceOfAssertFactories.LIST).contains("b");
		pass(70);
		assertThat(lost.toCompletableFuture()).isCompletedExceptionally();
	}

	@Test
	void drainsInFullMessagesEvenToASlowMaster() {
		fillTheWindowOfASlowMaster();
		int before = this.messages.size();
		for (int i = 0; i < 640; i++) {
			release(1);
		}
		this.loop.execute(this.channel::sendWithoutLimit);
		assertThat(this.messages).hasSize(before + 10);
	}

	@Test
	void failsUnansweredAndLaterRequestsOnceClosed() {
		List<CompletionStage<String>> answers = new ArrayList<>();
		List.of("sent", "sent too", "queued").forEach((name) -> answers.add(send(name)));
		this.loop.execute(this.channel::close);
		answers.add(send("later"));
		assertThat(answers).allSatisfy((answer) -> assertThat(answer.toCompletableFuture()).isCompletedExceptionally());
		assertThat(this.messages).containsExactly(List.of("sent"), List.of("sent too"));
	}

	private CompletionStage<String> send(String name) {
		return send(name, 1);
	}

	private CompletionStage<String> send(String name, int keys) {
		CompletableFuture<String> first = new CompletableFuture<>();
		this.loop.execute(() -> this.withdrawals.put(name,
				this.channel.send(Priority.ACQUISITION, request(name, keys), () -> sent(name), (answer, failure) -> {
					if (!((failure != null) ? first.completeExceptionally(failure) : first.complete(answer))) {
						this.late.add(answer);
					}
				})));
		return first;
	}

	private void fillTheWindowOfASlowMaster() {
		for (int millis : List.of(1, 30, 30, 30, 30, 30, 30)) {
			send("slow", 64);
			pass(millis);
			answer();
		}
		send("a");
		send("b");
	}

	private void release(int keys) {
		this.loop.execute(() -> this.channel.send(Priority.RELEASE, request("release", keys), () -> sent("release"),
				(answer, failure) -> {
				}));
	}

	private void sendFirst(String name) {
		sendFirst(name, 1);
	}

	private void sendFirst(String name, int keys) {
		this.loop.execute(
				() -> this.channel.send(Priority.URGENT, request(name, keys), () -> sent(name), (answer, failure) -> {
				}));
	}

	private static LockRequest request(String owner, int keys) {
		return new LockRequest(Collections.nCopies(keys, "a"), owner, LEASE);
	}

	private CompletionStage<String> sent(String name) {
		this.messages.get(this.messages.size() - 1).add(name);
		CompletableFuture<String> answer = new CompletableFuture<>();
		this.unanswered.add(answer);
		return answer;
	}

	private void answer() {
		this.unanswered.remove(0).complete("answer");
	}

	private void pass(int millis) {
		this.time.run(Duration.ofMillis(millis));
	}

	@Override
	public Object invoke(Object proxy, Method method, @Nullable Object[] arguments) throws Throwable {
		if (method.getName().equals(this.failing)) {
			throw new StackOverflowError("expected");
		}
		if (method.getName().equals("sendTogether")) {
			this.messages.add(new ArrayList<>());
		}
		return InvocationHandler.invokeDefault(proxy, method, arguments);
	}

	@Override
	public void completed(@Nullable Object answer, @Nullable Throwable failure, long sent, long received) {
	}

	@Override
	public void missed() {
		this.missed++;
	}

	@Override
	public boolean isPresumedDead() {
		return false;
	}

}
