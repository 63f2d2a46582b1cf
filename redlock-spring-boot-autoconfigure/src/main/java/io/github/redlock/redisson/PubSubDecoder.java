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

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ReplayingDecoder;
import org.redisson.client.RedisException;

/**
 * Decodes what a server sends to a subscriber: published messages, and one reply for each
 * command, in the order of the commands. Redisson's decoder does not know to which
 * command an error belongs, and can lose a message that arrives in parts.
 *
 * @see <a href="https://redis.io/docs/latest/develop/reference/protocol-spec/">RESP</a>
 */
final class PubSubDecoder extends ReplayingDecoder<Void> {

	private final BiConsumer<String, String> onMessage;

	private final Supplier<CompletableFuture<?>> nextReply;

	/**
	 * Create a decoder.
	 * @param onMessage receives the channel and the text of each message
	 * @param nextReply removes the oldest unanswered command, and returns its future
	 */
	PubSubDecoder(BiConsumer<String, String> onMessage, Supplier<CompletableFuture<?>> nextReply) {
		this.onMessage = onMessage;
		this.nextReply = nextReply;
	}

	// if bytes are missing, reading aborts, and this method is called again later
	@Override
	protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
		Object value = read(in);
		if (value instanceof List<?> parts && parts.size() == 3 && parts.get(0).equals("message")) {
			this.onMessage.accept(parts.get(1).toString(), parts.get(2).toString());
		}
		else if (value instanceof RedisException error) {
			this.nextReply.get().completeExceptionally(error);
		}
		else {
			this.nextReply.get().complete(null);
		}
	}

	private static Object read(ByteBuf in) {
		byte type = in.readByte();
		String line = readText(in, in.bytesBefore((byte) '\r'));
		return switch (type) {
			case '*', '>' -> readList(in, Integer.parseInt(line));
			case '$' -> line.equals("-1") ? "" : readText(in, Integer.parseInt(line));
			case '-' -> new RedisException(line);
			default -> line;
		};
	}

	private static List<Object> readList(ByteBuf in, int size) {
		List<Object> parts = new ArrayList<>();
		while (parts.size() < size) {
			parts.add(read(in));
		}
		return parts;
	}

	private static String readText(ByteBuf in, int length) {
		String text = in.readCharSequence(length, StandardCharsets.UTF_8).toString();
		in.skipBytes("\r\n".length());
		return text;
	}

}
