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

package io.github.redlock.autoconfigure;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Collectors;

import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;

/**
 * Inspects a master over its own connection, without the library.
 */
public final class MasterProbe {

	private final int port;

	private MasterProbe(int port) {
		this.port = port;
	}

	/**
	 * Create a probe for a master.
	 * @param master the master
	 * @return the probe
	 */
	public static MasterProbe of(RedisMaster master) {
		return at(master.port());
	}

	static MasterProbe at(int port) {
		return new MasterProbe(port);
	}

	/**
	 * Return how many running masters store a key.
	 * @param masters the masters
	 * @param key the key as it is stored
	 * @return the number of masters
	 */
	public static long holders(RedisMasters masters, String key) {
		long holders = 0;
		for (RedisMaster master : masters) {
			if (master.isRunning() && of(master).command("EXISTS", key).equals(":1")) {
				holders++;
			}
		}
		return holders;
	}

	/**
	 * Make a majority of the masters forget a lock.
	 * @param masters the masters
	 * @param key the key as it is stored
	 */
	public static void forget(RedisMasters masters, String key) {
		int majority = masters.size() / 2 + 1;
		// twice, since a renewal in between restores the lock on the first masters
		for (int i = 0; i < 2 * majority; i++) {
			of(masters.get(i % majority)).command("DEL", key);
		}
	}

	/**
	 * Wait until all masters that answer have executed all requests of a client. A call
	 * returns as soon as a majority has decided, when the others may not have read its
	 * request yet.
	 * @param client the client
	 */
	public static void awaitAll(QuorumLocks client) {
		// each master executes the requests of a client in order
		client.checkMasters().join();
	}

	/**
	 * Return the time to live of a key.
	 * @param key the key as it is stored
	 * @return milliseconds, -1 if never, -2 if there is no such key
	 */
	public long ttl(String key) {
		return Long.parseLong(command("PTTL", key).substring(1));
	}

	/**
	 * Return the owners of a lock.
	 * @param key the key as it is stored
	 * @return the owners, separated by commas; empty if there is no such key
	 */
	public String owners(String key) {
		return command("EVAL", "return table.concat(redis.call('hkeys', KEYS[1]), ',')", "1", key);
	}

	/**
	 * Return the number of channels with subscribers.
	 * @param pattern the pattern of their names, as for {@code PUBSUB CHANNELS}
	 * @return the number of channels
	 */
	public long channels(String pattern) {
		return Long
			.parseLong(command("EVAL", "return #redis.call('pubsub', 'channels', ARGV[1])", "0", pattern).substring(1));
	}

	/**
	 * Return how many processes have subscribed to announcements.
	 * @return the number of their channels
	 */
	public long subscribedProcesses() {
		return channels("{redlock}:process:????????????");
	}

	/**
	 * Return whether a process waits for a key, and would be notified of its release.
	 * @param key the key as it is stored
	 * @return whether the first process in its queue has subscribed on this server
	 */
	public boolean hasSubscribedWaiter(String key) {
		return command("EVAL", """
				local first = redis.call('zrange', KEYS[1], 0, 0)[1]
				return first and redis.call('pubsub', 'numsub', '{redlock}:process:' .. first)[2]""", "1",
				"redlock:queue:" + key)
			.equals(":1");
	}

	/**
	 * Return how many processes wait for a key.
	 * @param key the key as it is stored
	 * @return the length of its queue
	 */
	public long waiting(String key) {
		return Long.parseLong(command("ZCARD", "redlock:queue:" + key).substring(1));
	}

	/**
	 * Return how often this master has executed a command since its start.
	 * @param name the command
	 * @return the number of calls
	 */
	public long calls(String name) {
		return statistic(name, "calls");
	}

	/**
	 * Return how often this master has rejected a command since its start.
	 * @param name the command
	 * @return the number of rejected calls
	 */
	long rejectedCalls(String name) {
		return statistic(name, "rejected_calls");
	}

	private long statistic(String name, String field) {
		return command("INFO", "commandstats").lines()
			.filter((line) -> line.startsWith("cmdstat_" + name + ":"))
			.mapToLong((line) -> Long.parseLong(line.replaceAll(".*[:,]" + field + "=(\\d+),.*", "$1")))
			.sum();
	}

	/**
	 * Return how many lock commands this master has executed: acquisitions, also of a
	 * lock that is held, and releases. The regular checks of each process are not
	 * counted.
	 * @return the number of commands
	 */
	public long lockCommands() {
		return calls("hset") + calls("hdel") + calls("hexists");
	}

	/**
	 * Return how long this master has been running.
	 * @return the time since its start, in whole seconds of its clock
	 */
	Duration uptime() {
		return Duration.ofSeconds(Long.parseLong(
				command("EVAL", "return string.match(redis.call('info', 'server'), 'uptime_in_seconds:(%d+)')", "0")));
	}

	/**
	 * Return when the quarantine of this master ends.
	 * @return the end of the quarantine by the clock of the master
	 */
	Instant endOfQuarantine() {
		String end = command("GET", "redlock:recovery").split(" ")[1];
		return Instant.EPOCH.plus(Long.parseLong(end), ChronoUnit.MICROS);
	}

	/**
	 * Return the number of connections to this master, including that of this probe.
	 * @return the number of clients
	 */
	public long clients() {
		return command("CLIENT", "LIST").lines().count();
	}

	/**
	 * Return the number of connections to all masters, excluding those of probes.
	 * @param masters the masters
	 * @return the number of clients
	 */
	static long connections(RedisMasters masters) {
		long connections = 0;
		for (RedisMaster master : masters) {
			connections += of(master).clients() - 1;
		}
		return connections;
	}

	/**
	 * Execute a command.
	 * @param words the command and its arguments
	 * @return the first line of the reply, or the text of a bulk string
	 */
	public String command(String... words) {
		try (Socket socket = connect()) {
			StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
			for (String word : words) {
				request.append("$").append(word.length()).append("\r\n").append(word).append("\r\n");
			}
			socket.getOutputStream().write(request.toString().getBytes(StandardCharsets.UTF_8));
			InputStream reply = socket.getInputStream();
			String line = line(reply);
			return line.startsWith("$") ? new String(reply.readNBytes(Math.max(0, Integer.parseInt(line.substring(1)))),
					StandardCharsets.UTF_8) : line;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Return what the access control of this master has denied.
	 * @return the unparsed reply, {@code *0} if there is nothing
	 */
	String denials() {
		try (Socket socket = connect()) {
			// the second reply marks the end of the first one
			socket.getOutputStream().write("ACL LOG\r\nPING\r\n".getBytes(StandardCharsets.UTF_8));
			return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)).lines()
				.takeWhile((line) -> !line.equals("+PONG"))
				.collect(Collectors.joining(" "));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private Socket connect() throws IOException {
		Socket socket = new Socket(InetAddress.getLoopbackAddress(), this.port);
		socket.setSoTimeout(3000);
		return socket;
	}

	private static String line(InputStream reply) throws IOException {
		StringBuilder line = new StringBuilder();
		for (int c = reply.read(); c != '\r' && c != -1; c = reply.read()) {
			line.append((char) c);
		}
		reply.read();
		return line.toString();
	}

}
