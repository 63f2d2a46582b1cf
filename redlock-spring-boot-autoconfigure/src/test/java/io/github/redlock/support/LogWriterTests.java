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

package io.github.redlock.support;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link LogWriter}.
 */
class LogWriterTests {

	private final LogWriter writer = new LogWriter(Thread.ofPlatform().daemon().factory());

	private final CompletableFuture<Void> unblocked = new CompletableFuture<>();

	private final Queue<Integer> written = new ConcurrentLinkedQueue<>();

	@AfterEach
	void close() {
		this.unblocked.complete(null);
		this.writer.close();
	}

	@Test
	void otherThreadsWriteTheirEntriesThemselves() {
		log(1);
		assertThat(this.written).containsExactly(1);
	}

	@Test
	void keepsTheOrderWhileTheAppenderBlocksAndWritesEverythingBeforeItCloses() throws InterruptedException {
		logWhileTheAppenderBlocks(100);
		assertThat(this.written).isEmpty();
		close();
		assertThat(List.copyOf(this.written)).hasSize(100).isSorted();
	}

	@Test
	void entriesBeyondTheBacklogAreWrittenAtOnce() throws InterruptedException {
		logWhileTheAppenderBlocks(LogWriter.MAX_BACKLOG + 1);
		assertThat(this.written).containsExactly(LogWriter.MAX_BACKLOG);
	}

	@Test
	void entriesAfterTheCloseAreWrittenAtOnce() throws InterruptedException {
		close();
		runOnDecoratedThread(() -> log(1));
		assertThat(this.written).containsExactly(1);
	}

	@Test
	void writesAnEntryOnceIfItIsQueuedButNoThreadCanStart() throws InterruptedException {
		AtomicInteger attempts = new AtomicInteger();
		LogWriter starved = new LogWriter((task) -> switch (attempts.incrementAndGet()) {
			// the executor then queues the entry, as if its thread were just ending
			case 1 -> null;
			case 2 -> throw new OutOfMemoryError("unable to create native thread");
			default -> new Thread(task);
		});
		Thread thread = starved.decorate(Thread::new).newThread(() -> IntStream.of(1, 2).forEach(this::log));
		thread.start();
		thread.join();
		starved.close();
		assertThat(this.written).containsExactly(1, 2);
	}

	private void logWhileTheAppenderBlocks(int entries) throws InterruptedException {
		CompletableFuture<Void> blocked = new CompletableFuture<>();
		runOnDecoratedThread(() -> {
			LogWriter.write(() -> {
				blocked.complete(null);
				this.unblocked.join();
			});
			blocked.join();
			IntStream.range(0, entries).forEach(this::log);
		});
	}

	private void runOnDecoratedThread(Runnable task) throws InterruptedException {
		Thread thread = this.writer.decorate(Thread::new).newThread(task);
		thread.start();
		thread.join();
	}

	private void log(int entry) {
		LogWriter.write(() -> this.written.add(entry));
	}

}
