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

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/**
 * Tests for {@link ReplyOrder}.
 */
class ReplyOrderTests {

	private final ReplyOrder order = new ReplyOrder();

	private final LockScript.Sender connection = mock(LockScript.Sender.class);

	private final CompletableFuture<Integer> vote = new CompletableFuture<>();

	private final List<Integer> delivered = new ArrayList<>();

	@Test
	void anyNumberOfRepliesWaitsForAnEarlierVote() {
		deliver(this.connection, this.vote);
		IntStream.range(1, 100_000)
			.forEach((reply) -> deliver(this.connection, CompletableFuture.completedFuture(reply)));
		assertThat(this.delivered).isEmpty();
		this.vote.complete(0);
		assertThat(this.delivered).hasSize(100_000).isSorted();
	}

	@Test
	void failedVoteDoesNotHoldBackLaterReplies() {
		deliver(this.connection, this.vote);
		deliver(this.connection, CompletableFuture.completedFuture(1));
		this.vote.completeExceptionally(new IllegalStateException());
		assertThat(this.delivered).containsExactly(-1, 1);
	}

	@Test
	void newConnectionDoesNotWaitForTheLostOne() {
		deliver(this.connection, this.vote);
		deliver(mock(LockScript.Sender.class), CompletableFuture.completedFuture(1));
		assertThat(this.delivered).containsExactly(1);
	}

	private void deliver(LockScript.Sender from, CompletableFuture<Integer> reply) {
		this.order.deliver(from, reply, (value, failure) -> this.delivered.add((failure != null) ? -1 : value));
	}

}
