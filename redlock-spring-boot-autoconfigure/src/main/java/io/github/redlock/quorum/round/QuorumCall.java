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

package io.github.redlock.quorum.round;

import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.github.redlock.quorum.master.Answer;
import io.github.redlock.quorum.master.Master;

/**
 * Asks all masters a yes-or-no question at the same time. The call is decided as soon as
 * it is agreed or refused, and otherwise once all masters have answered or timed out.
 * None of its futures fails.
 */
public final class QuorumCall {

	private final Quorum quorum;

	private final BitSet pending = new BitSet();

	private final BitSet yes = new BitSet();

	private final BitSet no = new BitSet();

	private final CompletableFuture<QuorumCall> decided = new CompletableFuture<>();

	private final CompletableFuture<QuorumCall> agreed = new CompletableFuture<>();

	private final CompletableFuture<QuorumCall> allAnswered = new CompletableFuture<>();

	private Consumer<Master> onRefusal = (master) -> {
	};

	/**
	 * Ask all masters.
	 * @param question asks one master
	 */
	public QuorumCall(Quorum quorum, BiConsumer<Master, Consumer<Answer>> question) {
		this.quorum = quorum;
		this.pending.set(0, quorum.size());
		for (Master master : quorum.masters()) {
			question.accept(master, (answer) -> count(master, answer));
		}
	}

	private void count(Master master, Answer answer) {
		this.pending.clear(master.index());
		if (answer == Answer.YES) {
			this.yes.set(master.index());
		}
		else if (answer == Answer.NO) {
			this.no.set(master.index());
			if (!isRefused()) {
				this.onRefusal.accept(master);
			}
		}
		if (isAgreed()) {
			this.agreed.complete(this);
		}
		if (isAgreed() || isRefused() || this.pending.isEmpty()) {
			this.decided.complete(this);
		}
		if (this.pending.isEmpty()) {
			this.allAnswered.complete(this);
		}
	}

	public CompletableFuture<QuorumCall> decided() {
		return this.decided;
	}

	/**
	 * Return a future that completes if a majority agrees, even after the node timeout.
	 */
	public CompletableFuture<QuorumCall> agreed() {
		return this.agreed;
	}

	/**
	 * Return a future that completes once every master has answered or timed out.
	 */
	public CompletableFuture<QuorumCall> allAnswered() {
		return this.allAnswered;
	}

	public int yes() {
		return this.yes.cardinality();
	}

	public boolean isAgreed() {
		return yes() >= this.quorum.majority();
	}

	public boolean hasMajorityAnswered() {
		return yes() + this.no.cardinality() >= this.quorum.majority();
	}

	/**
	 * Return whether the refusals alone rule out a majority.
	 */
	public boolean isRefused() {
		return this.quorum.size() - this.no.cardinality() < this.quorum.majority();
	}

	/**
	 * Set the only handler of refusals. It receives those so far, and later ones as long
	 * as a majority can still agree.
	 */
	public void handleRefusals(Consumer<Master> handler) {
		this.onRefusal = handler;
		this.no.stream().mapToObj(this.quorum.masters()::get).forEach(handler);
	}

}
