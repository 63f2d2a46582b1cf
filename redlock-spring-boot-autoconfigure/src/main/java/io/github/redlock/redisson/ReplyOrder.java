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

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Passes on the replies of a group in the order in which its primary executed the
 * scripts. A vote first waits for a replica, so later replies would overtake it. The
 * engine would then see the clock of the primary go back, or count a grant after it has
 * heard of the quarantine that followed it.
 */
final class ReplyOrder {

	// written on the thread of the connections, unless a caller sends on another one
	private volatile @Nullable Last last;

	/**
	 * Pass on a reply after those that the same connection has received before.
	 * @param connection where the script has just been answered; an earlier connection
	 * may never complete its replies
	 * @param reply completes when the reply may be passed on
	 * @param recipient receives the reply, or its failure
	 */
	<R> void deliver(LockScript.Sender connection, CompletionStage<R> reply,
			BiConsumer<R, @Nullable Throwable> recipient) {
		Last previous = this.last;
		CompletableFuture<?> turn = (previous != null && previous.connection == connection) ? previous.delivered
				: Futures.done();
		this.last = new Last(connection,
				turn.thenCompose((ready) -> reply).whenComplete(recipient).handle((value, failure) -> null));
	}

	private record Last(LockScript.Sender connection, CompletableFuture<?> delivered) {
	}

}
