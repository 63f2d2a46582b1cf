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

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.github.redlock.support.Loggers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;

/**
 * Closes a connection that receives nothing any more, not even the reply to a PING. An
 * error is a valid reply here, whereas Redisson's own pings close the connection on it.
 */
final class ConnectionWatch extends ChannelInboundHandlerAdapter {

	private static final Logger logger = Loggers.of(ConnectionWatch.class);

	private ConnectionWatch() {
	}

	/**
	 * Watch a connection.
	 * @param channel the connection, with Redisson's handlers
	 * @param silence the idle time after which a PING is sent, and again the time to wait
	 * for its reply before the connection is closed
	 */
	static void start(Channel channel, Duration silence) {
		channel.pipeline().addFirst(new IdleStateHandler(silence.toMillis(), 0, 0, TimeUnit.MILLISECONDS));
		MasterClient.handleErrors(channel, new ConnectionWatch());
		MasterClient.checkReplies(channel, new ProtocolCheck());
	}

	@Override
	public void userEventTriggered(ChannelHandlerContext context, Object event) {
		if (!(event instanceof IdleStateEvent idle)) {
			context.fireUserEventTriggered(event);
		}
		else if (idle.isFirst()) {
			MasterClient.ping(context.channel());
		}
		else {
			// during the handshake, it must not seem that the server has closed it
			MasterClient.failToConnect(context.channel(), new TimeoutException());
			context.close();
		}
	}

	// not logged while connecting, since the connection attempt reports the failure
	@Override
	public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
		boolean connecting = MasterClient.failToConnect(context.channel(), cause);
		if (!connecting && !(cause instanceof IOException)) {
			logger.log(Level.WARNING,
					"The connection to %s is closed: %s".formatted(context.channel().remoteAddress(), cause));
		}
		context.close();
	}

}
