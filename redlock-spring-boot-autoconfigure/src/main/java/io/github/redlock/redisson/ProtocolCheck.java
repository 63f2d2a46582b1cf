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

import java.net.ProtocolException;
import java.nio.channels.ClosedChannelException;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;

/**
 * Watches a new connection until the first reply, and then removes itself. It fails the
 * attempt to connect in two cases:
 * <ul>
 * <li>The server does not speak the protocol of Redis, such as an HTTP server. Redisson
 * would log all that it sends, again and again.
 * <li>The connection ends, as with a proxy that has no server. Redisson would wait for
 * its timeout.
 * </ul>
 */
final class ProtocolCheck extends ChannelInboundHandlerAdapter {

	/** The first characters of all replies in both versions of the protocol. */
	private static final String REPLY_TYPES = "+-:$*_#,(!=%~>|";

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) {
		if (message instanceof ByteBuf bytes && bytes.isReadable()
				&& REPLY_TYPES.indexOf(bytes.getByte(bytes.readerIndex())) < 0) {
			ReferenceCountUtil.release(message);
			context.fireExceptionCaught(new ProtocolException());
			return;
		}
		context.pipeline().remove(this);
		context.fireChannelRead(message);
	}

	@Override
	public void channelInactive(ChannelHandlerContext context) {
		MasterClient.failToConnect(context.channel(), new ClosedChannelException());
		context.fireChannelInactive();
	}

}
