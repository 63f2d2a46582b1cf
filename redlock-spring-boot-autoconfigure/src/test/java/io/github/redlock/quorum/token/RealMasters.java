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

package io.github.redlock.quorum.token;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.redisson.MasterAddress;
import io.github.redlock.redisson.RedissonMasters;
import io.github.redlock.redisson.RedissonSettings;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.redisson.Redisson;
import org.redisson.api.RScript;
import org.redisson.api.RScript.Mode;
import org.redisson.api.RScript.ReturnType;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/**
 * Real masters that are set to the states of the model, and called with the scripts of
 * this library. The numbers of the model count from the time of the last
 * {@link #rebase()}.
 */
final class RealMasters implements AutoCloseable {

	private static final String LOCK = "lock:key";

	private static final List<Object> KEYS = List.of(LOCK, "redlock:token:" + LOCK, "redlock:member",
			"redlock:recovery");

	private static final String PUT = """
			redis.call('del', unpack(KEYS))
			local run_id = string.match(redis.call('info', 'server'), 'run_id:(%w+)')
			if ARGV[1] ~= '0' then
			  redis.call('hset', KEYS[1], ARGV[1], 1)
			  redis.call('pexpire', KEYS[1], 60000)
			end
			if ARGV[2] ~= '0' then
			  redis.call('set', KEYS[2], ARGV[2])
			end
			if ARGV[4] == '1' then
			  redis.call('set', KEYS[3], run_id)
			end
			if ARGV[3] ~= '0' then
			  redis.call('set', KEYS[4], run_id .. ' ' .. ARGV[3])
			end
			return 1
			""";

	private static final String GET = """
			return {redis.call('get', KEYS[2]) or '0', redis.call('hkeys', KEYS[1])[1] or '0'}
			""";

	private final RedisMasters masters;

	private final RedissonMasters scripts;

	private final List<RedissonClient> clients = new ArrayList<>();

	/** The minimum number that is proposed to each master. */
	private final int[] floors;

	private long base;

	RealMasters(int count) {
		this.floors = new int[count];
		this.masters = RedisMasters.start(count);
		List<MasterAddress> addresses = new ArrayList<>();
		for (RedisMaster master : this.masters) {
			addresses.add(new MasterAddress(master.address(), master.address(), null, null, 0));
			Config config = new Config();
			config.setCodec(StringCodec.INSTANCE);
			config.useSingleServer()
				.setAddress(master.address())
				.setConnectionMinimumIdleSize(1)
				.setConnectionPoolSize(1);
			this.clients.add(Redisson.create(config));
		}
		this.scripts = new RedissonMasters(addresses, new RedissonSettings("lock:", Duration.ofSeconds(5),
				Duration.ofHours(1), Duration.ofMinutes(1), Duration.ofSeconds(1), false, "test"));
	}

	/**
	 * Let the numbers of the model start at the current time.
	 */
	void rebase() {
		this.base = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
	}

	long real(int number) {
		return (number != 0) ? this.base + number : 0;
	}

	/**
	 * Return the proposal to a master. After its quarantine, the time of the masters has
	 * passed the number that it has forgotten.
	 * @param master the master
	 * @param number the proposal of the model
	 * @param tokens the number of requested tokens
	 * @return the real proposal
	 */
	long proposal(int master, int number, int tokens) {
		int floor = this.floors[master];
		return real((floor != 0) ? Math.max(number, floor + tokens) : number);
	}

	int modelled(long number) {
		return (number != 0) ? Math.toIntExact(number - this.base) : 0;
	}

	LockNode node(int master) {
		return this.scripts.nodes().get(master);
	}

	static LockRequest request(int owner) {
		return new LockRequest(List.of("key"), Integer.toString(owner), Duration.ofSeconds(30));
	}

	/**
	 * Set the state of a master.
	 * @param master the master
	 * @param state the state
	 */
	void put(int master, ModelMaster state) {
		this.floors[master] = state.floor();
		long recovery = state.voting() ? 0 : this.base + TimeUnit.MINUTES.toMicros(10);
		Object put = raw(master, PUT, ReturnType.LONG, KEYS, Integer.toString(state.holder()),
				Long.toString(real(state.stored())), Long.toString(recovery), state.voting() ? "1" : "0");
		if (!Long.valueOf(1).equals(put)) {
			throw new IllegalStateException("The state " + state + " was not taken: " + put);
		}
	}

	/**
	 * Read the state of a master for the key.
	 * @param master the master
	 * @param before the state that provides the other values
	 * @return the state
	 */
	ModelMaster get(int master, ModelMaster before) {
		List<Object> values = raw(master, GET, ReturnType.LIST, KEYS);
		return new ModelMaster(modelled(Long.parseLong(values.get(0).toString())), before.floor(),
				Integer.parseInt(values.get(1).toString()), before.voting());
	}

	/**
	 * Return the time to live of the token on a master.
	 * @param master the master
	 * @return milliseconds, -1 if it does not expire, -2 if there is none
	 */
	long tokenRetention(int master) {
		return MasterProbe.of(this.masters.get(master)).ttl("redlock:token:" + LOCK);
	}

	/**
	 * Write a token back, with the script of the library or without one of its
	 * conditions.
	 * @param master the master
	 * @param owner the owner
	 * @param token the token
	 * @param rule the rule, which determines the conditions
	 * @return whether the master acknowledged
	 */
	boolean confirm(int master, int owner, int token, TokenRule rule) {
		String script = script();
		if (!rule.checksTheHolder()) {
			script = without(script, "is_owner(KEYS[i], owner) ~= 1");
		}
		if (!rule.checksTheBound()) {
			script = without(script, "tonumber(call('get', 'redlock:token:' .. KEYS[i]) or 0) > tonumber(token)");
		}
		return execute(master, script, owner, "confirm", Long.toString(real(token)), "60000");
	}

	/**
	 * Repair a lock, with the script of the library or without one of its conditions.
	 * @param master the master
	 * @param owner the owner
	 * @param token the token
	 * @param rule the rule, which determines the conditions
	 * @return whether the master accepted it
	 */
	boolean repair(int master, int owner, int token, TokenRule rule) {
		String script = script();
		if (rule.repairsInQuarantine()) {
			script = without(script, "not admitted");
		}
		return execute(master, script, owner, "acquire", "60000", Long.toString(real(token)), "60000", "0", "0");
	}

	private boolean execute(int master, String script, int owner, String operation, String... arguments) {
		List<Object> keys = List.of(LOCK, "redlock:member", "redlock:replication");
		String words = String.join("\0", operation, "1", Integer.toString(owner), String.join("\0", arguments))
				+ "\0".repeat(6 - arguments.length);
		String lines = raw(master, script, ReturnType.VALUE, keys, words, "test", "run_id 60000 60000 1 0");
		return lines.endsWith("\n1") || lines.contains("\ngranted");
	}

	private static String script() {
		try (InputStream resource = RedissonMasters.class.getResourceAsStream("locks.lua")) {
			if (resource == null) {
				throw new IllegalStateException("There is no script");
			}
			return new String(resource.readAllBytes(), StandardCharsets.UTF_8);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static String without(String script, String condition) {
		if (!script.contains(condition)) {
			throw new IllegalStateException("The script does not ask whether " + condition);
		}
		return script.replace(condition, "false");
	}

	private <R> R raw(int master, String script, ReturnType type, List<Object> keys, Object... arguments) {
		RScript scripts = this.clients.get(master).getScript(StringCodec.INSTANCE);
		return scripts.eval(Mode.READ_WRITE, script, type, keys, arguments);
	}

	static <T> T await(CompletionStage<T> stage) {
		return stage.toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join();
	}

	@Override
	public void close() {
		this.scripts.close();
		this.clients.forEach(RedissonClient::shutdown);
		this.masters.close();
	}

}
