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
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@link LockScript#LOCKS}, which executes several operations.
 */
final class ScriptCall {

	private static final int USUAL_LENGTH = 96;

	private final Thread composer = Thread.currentThread();

	private final List<Part<?>> parts = new ArrayList<>();

	private final List<Runnable> subsequentCommands = new ArrayList<>();

	private boolean requiresVote;

	private boolean onlyReleases = true;

	/**
	 * Add an operation.
	 * @param <R> the type of the reply
	 * @param operation the operation
	 * @return the reply
	 */
	<R> CompletionStage<R> add(LockOperation<R> operation) {
		Part<R> part = new Part<>(operation, new CompletableFuture<>());
		add(part);
		return part.reply;
	}

	private void add(Part<?> part) {
		this.parts.add(part);
		this.requiresVote |= part.operation.isVote();
		this.onlyReleases &= part.operation.isRelease();
	}

	/**
	 * Return whether the current thread may add operations.
	 * @return whether it has created this call
	 */
	boolean isComposedByCurrentThread() {
		return this.composer == Thread.currentThread();
	}

	/**
	 * Add a command that must be sent after this call.
	 * @param <R> the type of the reply
	 * @param command sends the command
	 * @return the reply
	 */
	<R> CompletionStage<R> thenSend(Supplier<CompletionStage<R>> command) {
		CompletableFuture<R> reply = new CompletableFuture<>();
		this.subsequentCommands
			.add(() -> command.get().whenComplete((value, failure) -> Futures.complete(reply, value, failure)));
		return reply;
	}

	void sendSubsequentCommands() {
		this.subsequentCommands.forEach(Runnable::run);
	}

	int size() {
		return this.parts.size();
	}

	/**
	 * Return the operations, each in a call of its own.
	 * @return the calls
	 */
	List<ScriptCall> split() {
		return this.parts.stream().map((part) -> {
			ScriptCall single = new ScriptCall();
			single.add(part);
			return single;
		}).toList();
	}

	/**
	 * Return the locks of all operations.
	 * @param keys names the locks on the master
	 * @return the keys for the script, in a mutable list
	 */
	List<String> locks(LockKeys keys) {
		List<String> locks = new ArrayList<>(size() + 2);
		for (Part<?> part : this.parts) {
			part.operation.request().keys().forEach((name) -> locks.add(keys.lock(name)));
		}
		return locks;
	}

	/**
	 * Return the operations as the first argument of the script.
	 * @return their words
	 */
	String encode() {
		StringBuilder words = new StringBuilder(USUAL_LENGTH * size());
		this.parts.forEach((part) -> part.operation.appendTo(words));
		return words.toString();
	}

	boolean onlyReleases() {
		return this.onlyReleases;
	}

	/**
	 * Return whether any operation depends on whether the master votes.
	 * @return whether there is a request for a vote
	 */
	boolean requiresVote() {
		return this.requiresVote;
	}

	/**
	 * Return whether any reply counts only if a replica has acknowledged it.
	 * @param replies the time of the master, then the replies of the script
	 * @return whether there is a vote for an owner
	 */
	boolean containsVote(List<String> replies) {
		for (int i = 0; i < this.parts.size(); i++) {
			if (this.parts.get(i).operation.isVote(replies.get(i + 1))) {
				return true;
			}
		}
		return false;
	}

	void complete(Answer answer) {
		for (int i = 0; i < this.parts.size(); i++) {
			this.parts.get(i).complete(answer.replies.get(i), answer);
		}
	}

	void fail(Throwable failure) {
		this.parts.forEach((part) -> part.reply.completeExceptionally(failure));
	}

	/**
	 * The answer to a call.
	 *
	 * @param time the time of the master, in microseconds since the epoch
	 * @param replies the reply to each operation
	 * @param acknowledged whether a replica has acknowledged the votes, if the master
	 * needs that
	 * @param server which server of a group has answered, or an empty text
	 */
	record Answer(long time, List<String> replies, boolean acknowledged, String server) {

		static Answer of(List<String> lines, boolean acknowledged, String server) {
			return new Answer(Long.parseLong(lines.get(0)), lines.subList(1, lines.size()), acknowledged, server);
		}

		boolean isByFollowedPrimary() {
			return this.acknowledged && !this.replies.contains("unreplicated") && !this.replies.contains("-");
		}

		boolean isByReplica() {
			String last = this.replies.getLast();
			return last.startsWith("!") && last.contains("READONLY");
		}

	}

	/**
	 * An operation with its future reply.
	 *
	 * @param <R> the type of the reply
	 * @param operation the operation
	 * @param reply the reply
	 */
	private record Part<R>(LockOperation<R> operation, CompletableFuture<R> reply) {

		private void complete(String line, Answer answer) {
			try {
				this.reply.complete(decode(line, answer));
			}
			catch (RuntimeException ex) {
				// the other operations have replies of their own
				this.reply.completeExceptionally(ex);
			}
		}

		private @Nullable R decode(String line, Answer answer) {
			if (line.startsWith("!")) {
				throw ServerError.toException(line.substring(1));
			}
			return this.operation.decoder().decode(line, answer);
		}

	}

}
