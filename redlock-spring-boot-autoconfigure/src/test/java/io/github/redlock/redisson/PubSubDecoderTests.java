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

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link PubSubDecoder}.
 */
class PubSubDecoderTests {

	@ParameterizedTest(name = "lists begin with {0}")
	@ValueSource(strings = { "*", ">" })
	void reportsEachReplyAndMessageOnceHoweverTheBytesAreSplit(String list) {
		byte[] bytes = """
				%1$s3|$9|subscribe|$7|message|:1|\
				-NOPERM no access|\
				%1$s3|$7|message|$2|é|$4|a|b|\
				*2|$4|pong|$0||\
				%1$s3|$7|message|$1|c|$0||\
				%1$s3|$11|unsubscribe|$-1|:0|\
				+PONG|""".formatted(list).replace("|", "\r\n").getBytes(StandardCharsets.UTF_8);
		for (int size = 1; size <= bytes.length; size++) {
			assertThat(decode(bytes, size)).as("in parts of %d bytes", size)
				.containsExactly("reply", "NOPERM no access", "é: a\r\nb", "reply", "c: ", "reply", "reply");
		}
	}

	private static List<String> decode(byte[] bytes, int partSize) {
		List<String> events = new ArrayList<>();
		EmbeddedChannel connection = new EmbeddedChannel(
				new PubSubDecoder((channel, message) -> events.add(channel + ": " + message), () -> {
					CompletableFuture<?> reply = new CompletableFuture<>();
					reply.whenComplete((value, error) -> events.add((error != null) ? error.getMessage() : "reply"));
					return reply;
				}));
		for (int start = 0; start < bytes.length; start += partSize) {
			connection.writeInbound(Unpooled.copiedBuffer(bytes, start, Math.min(partSize, bytes.length - start)));
		}
		connection.finishAndReleaseAll();
		return events;
	}

}
