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

package io.github.redlock.benchmarks;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Forwards connections to local masters, and delays the data in both directions.
 */
final class DelayingProxy implements AutoCloseable {

	private static final int BUFFER_SIZE = 16 * 1024;

	private final ExecutorService readers = Executors.newCachedThreadPool();

	/** A single thread, so that the data keeps its order. */
	private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();

	private final List<ServerSocket> listeners = new ArrayList<>();

	/**
	 * Open a port for each master.
	 * @param nodes the addresses of the masters, separated by commas
	 * @param delay the delay in each direction
	 * @return the addresses to use instead
	 * @throws IOException if a port cannot be opened
	 */
	String forward(String nodes, Duration delay) throws IOException {
		List<String> addresses = new ArrayList<>();
		for (String node : nodes.split(",")) {
			ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
			this.listeners.add(listener);
			int port = URI.create(node.strip()).getPort();
			this.readers.submit(() -> accept(listener, port, delay));
			addresses.add("redis://127.0.0.1:" + listener.getLocalPort());
		}
		return String.join(",", addresses);
	}

	// ends with an exception when the listener is closed
	private Void accept(ServerSocket listener, int port, Duration delay) throws IOException {
		while (true) {
			Socket client = listener.accept();
			Socket master = new Socket(InetAddress.getLoopbackAddress(), port);
			this.readers.submit(() -> copy(client, master, delay));
			this.readers.submit(() -> copy(master, client, delay));
		}
	}

	private Void copy(Socket from, Socket to, Duration delay) throws IOException {
		try (from; to) {
			to.setTcpNoDelay(true);
			InputStream input = from.getInputStream();
			byte[] buffer = new byte[BUFFER_SIZE];
			for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
				byte[] data = Arrays.copyOf(buffer, count);
				this.writer.schedule(() -> {
					to.getOutputStream().write(data);
					return null;
				}, delay.toNanos(), TimeUnit.NANOSECONDS);
			}
		}
		return null;
	}

	@Override
	public void close() throws IOException {
		this.readers.shutdown();
		this.writer.shutdown();
		for (ServerSocket listener : this.listeners) {
			listener.close();
		}
	}

}
