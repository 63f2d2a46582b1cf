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

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.Reserved;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Why a {@link Round} has not acquired its lock. The verdict is fixed, but replies that
 * arrive after it may still reveal the holder.
 *
 * @param verdict the reason
 * @param request what the round has requested
 * @param startNanos when it began, by the monotonic clock
 * @param replies the replies so far
 * @param allReplied completes once every master has replied, timed out or been skipped
 */
public record LostRound(Verdict verdict, LockRequest request, long startNanos, Replies replies,
		CompletableFuture<?> allReplied) {

	/**
	 * Return whether the reason also applies to another request. A missing quorum affects
	 * all keys, and a holder affects every request for its key.
	 */
	public boolean appliesTo(Set<String> keys) {
		Busy holder = confirmedHolder();
		if (holder != null) {
			return keys.contains(keyOf(holder));
		}
		return this.verdict.isWithoutQuorum() || keys.containsAll(this.request.keys());
	}

	/**
	 * Return the key that a reply to this round describes.
	 */
	public String keyOf(Busy reply) {
		return this.request.keys().get(reply.keyIndex());
	}

	/**
	 * Return the holder, if a majority names the same one. Foreign holders of the same
	 * key count as one.
	 */
	public @Nullable Busy confirmedHolder() {
		return hasConfirmedHolder() ? this.replies.mostNamedHolder() : null;
	}

	public boolean hasConfirmedHolder() {
		return this.verdict.isContended() && this.replies.isHeldOnMajority();
	}

	/**
	 * Return a future that completes once no further reply is likely to change
	 * {@link #confirmedHolder()}, which may remain {@code null}. If the lock may be held,
	 * but no majority names the holder yet, that takes all replies.
	 */
	public CompletableFuture<?> holderSettled() {
		boolean mayBeHeld = this.verdict == Verdict.BUSY || this.verdict == Verdict.SPLIT;
		return (mayBeHeld && !hasConfirmedHolder()) ? this.allReplied : Futures.done();
	}

	/**
	 * Return whether the masters will probably keep refusing until a holder releases a
	 * lock. Unlike {@link #confirmedHolder()}, this needs no proof.
	 */
	public boolean lastsUntilRelease() {
		return this.verdict == Verdict.BUSY || this.replies.isHeldOnMajority() || isReservedForBlockedProcess();
	}

	/**
	 * Return whether a majority reserves the lock for a process that needs further keys.
	 */
	public boolean isReservedForBlockedProcess() {
		return this.replies
			.isMajority(this.replies.count((reply) -> reply instanceof Reserved reserved && reserved.isBlocked()));
	}

	/**
	 * Return the longest time that is left of a reservation with a known end, or zero.
	 */
	public Duration longestReservation() {
		return Duration.ofNanos(this.replies.max(LostRound::reservedNanos));
	}

	private static long reservedNanos(AcquireReply reply) {
		return (reply instanceof Reserved reserved && reserved.remaining() != null) ? reserved.remaining().toNanos()
				: 0;
	}

}
