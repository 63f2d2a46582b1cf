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

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.github.redlock.quorum.master.ErrorReplyException;
import org.redisson.client.RedisAskException;
import org.redisson.client.RedisMovedException;
import org.redisson.client.RedisOutOfMemoryException;

/**
 * Extracts the text of a server's error reply, and adds advice for the operator.
 */
final class ServerError {

	/** Redisson appends the channel and the whole command. */
	private static final Pattern COMMAND = Pattern.compile("\\. channel: (?s:.*)");

	/** Up to version 6, Redis puts the position in the script before the error. */
	private static final Pattern BEFORE = Pattern
		.compile("(ERR Error running script \\(call to \\w+\\): )?(@user_script: ?\\d+: )*-?");

	/** Since version 7, Redis puts it after the error. Valkey 9.1 omits the digest. */
	private static final Pattern AFTER = Pattern.compile(" script: (\\w+, )?on @user_script:\\d+(?s:.*)");

	/** Redis quotes the whole script. */
	private static final Pattern ARGUMENTS = Pattern.compile(", with args beginning with(?s:.*)");

	private static final Pattern FURTHER_SENTENCES = Pattern.compile("\\.( (?s:.*))?$");

	private ServerError() {
	}

	/**
	 * Return the first sentence of an error.
	 * @param failure the error as Redisson reports it
	 * @return the original text of the server
	 */
	static String text(Throwable failure) {
		if (failure instanceof RedisAskException) {
			return "ASK: the cluster is moving the locks to another shard";
		}
		if (failure instanceof RedisMovedException) {
			return "MOVED: another shard of the cluster has the locks";
		}
		String text = String.valueOf(failure.getMessage());
		return text((failure instanceof RedisOutOfMemoryException) ? "OOM " + text : text);
	}

	private static String text(String error) {
		String text = error.strip();
		for (Pattern added : new Pattern[] { COMMAND, AFTER, ARGUMENTS, FURTHER_SENTENCES }) {
			text = added.matcher(text).replaceFirst("");
		}
		Matcher before = BEFORE.matcher(text);
		return before.lookingAt() ? text.substring(before.end()) : text;
	}

	/**
	 * Return an error with advice.
	 * @param failure the error as Redisson reports it
	 * @return the original text of the server, followed by the advice in parentheses if
	 * there is any
	 */
	static String textWithAdvice(Throwable failure) {
		return textWithAdvice(text(failure));
	}

	/**
	 * Return the exception for an error.
	 * @param error the text of the error, for instance as a script has caught it
	 */
	static ErrorReplyException toException(String error) {
		String text = text(error);
		boolean writeRejected = Stream.of("OOM", "MISCONF", "NOREPLICAS").anyMatch(text::startsWith);
		return new ErrorReplyException(textWithAdvice(text), writeRejected);
	}

	private static String textWithAdvice(String text) {
		String advice = advice(text);
		return advice.isEmpty() ? text : text + " (" + advice + ")";
	}

	private static String advice(String text) {
		if (isDenial(text)) {
			return "grant the user the permissions listed in docs/operations.md";
		}
		if (isMissingCommand(text)) {
			return "the server must have all commands listed in docs/operations.md; check 'rename-command'";
		}
		return switch (text.replaceFirst(" (?s:.*)", "")) {
			case "OOM" -> "raise 'maxmemory'; do not delete keys of locks";
			case "MISCONF" -> "the server cannot save its data; correct the reason in its log, and do not restart it";
			case "READONLY" ->
				"the server has become a replica; unless another one has taken over, make it a primary again with 'REPLICAOF NO ONE'";
			case "NOREPLICAS" ->
				"too few replicas are connected; if the server should have none, set 'min-replicas-to-write 0'";
			case "BUSY" -> "a script of another client blocks the server; end it with 'SCRIPT KILL'";
			case "LOADING" -> "the server is still loading its data; wait";
			case "NOAUTH", "WRONGPASS" -> "correct 'username' and 'password' of that element of 'redlock.nodes'";
			default -> "";
		};
	}

	/**
	 * Return whether an error says that another server is the primary.
	 * @param failure the error as Redisson reports it
	 * @return whether it does
	 */
	static boolean isMisdirected(Throwable failure) {
		return failure instanceof RedisMovedException || String.valueOf(failure.getMessage()).contains("READONLY");
	}

	/**
	 * Return whether an error says that the user lacks a permission. Inside a script, the
	 * text differs between versions of Redis.
	 * @param text the error
	 * @return whether it does
	 */
	static boolean isDenial(String text) {
		return text.startsWith("NOPERM") || text.contains("-NOPERM") || text.contains("ACL failure in script")
				|| text.contains("The user executing the script can't");
	}

	/**
	 * Return whether an error says that the server lacks a command. Inside a script, the
	 * text differs between Redis and Valkey.
	 * @param text the error
	 * @return whether it does
	 */
	static boolean isMissingCommand(String text) {
		return text.startsWith("ERR unknown command") || text.contains("Unknown Redis command called from")
				|| text.contains("Unknown command called from")
				|| text.startsWith("ERR This instance has cluster support disabled");
	}

}
