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

package io.github.redlock.scenarios;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.github.redlock.test.RedisMaster;
import org.jspecify.annotations.Nullable;

/**
 * A proxy to a master that can delay messages, and break a connection so that a request
 * arrives late.
 */
public final class Wire implements AutoCloseable {

	private static final int BUFFER_SIZE = 1 << 16;

	/** The start of a command in RESP: an array of bulk strings. */
	private static final Pattern COMMAND_START = Pattern.compile("(?=\\*\\d+\r\n\\$)");

	private final int masterPort;

	private final ServerSocket listening;

	private final Collection<Closeable> open = new ConcurrentLinkedQueue<>();

	private volatile Duration delay = Duration.ZERO;

	private volatile Duration requestDelay = Duration.ZERO;

	private volatile @Nullable Delayed pending;

	public Wire(RedisMaster master) {
		this.masterPort = master.port();
		try {
			this.listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		this.open.add(this.listening);
		start(this::accept);
	}

	public String address() {
		return "redis://127.0.0.1:" + this.listening.getLocalPort();
	}

	/**
	 * Delay every answer of the master.
	 * @param delay the additional delay
	 */
	public void delayAnswers(Duration delay) {
		this.delay = delay;
	}

	/**
	 * Delay every request to the master.
	 * @param delay the additional delay
	 */
	void delayRequests(Duration delay) {
		this.requestDelay = delay;
	}

	/**
	 * Break the connection of the next request that contains some texts, before the
	 * request reaches the master.
	 * @param texts the texts
	 * @return the request, which has not arrived yet
	 */
	Delayed breakBefore(String... texts) {
		Delayed delayed = new Delayed(List.of(texts));
		this.pending = delayed;
		return delayed;
	}

	private void accept() throws IOException {
		for (;;) {
			Socket client = this.listening.accept();
			Socket master = new Socket(InetAddress.getLoopbackAddress(), this.masterPort);
			client.setTcpNoDelay(true);
			master.setTcpNoDelay(true);
			this.open.add(client);
			this.open.add(master);
			Link link = new Link(client, master);
			start(link::passRequests);
			start(link::passAnswers);
		}
	}

	private static void start(Transfer transfer) {
		Thread thread = new Thread(() -> {
			try {
				transfer.run();
			}
			catch (IOException | InterruptedException ex) {
				// one of the sockets is closed
			}
		}, "wire");
		thread.setDaemon(true);
		thread.start();
	}

	@Override
	public void close() {
		for (Closeable each : this.open) {
			try {
				each.close();
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}
	}

	/**
	 * A request whose connection broke before it reached the master.
	 */
	static final class Delayed {

		private final List<String> texts;

		private final CompletableFuture<Arrival> arrival = new CompletableFuture<>();

		private volatile String command = "";

		private Delayed(List<String> texts) {
			this.texts = texts;
		}

		// the bytes may also contain a later command, which would undo this one
		private @Nullable String findIn(byte[] received) {
			return COMMAND_START.splitAsStream(new String(received, StandardCharsets.ISO_8859_1))
				.filter((command) -> this.texts.stream().allMatch(command::contains))
				.findFirst()
				.orElse(null);
		}

		boolean contains(String text) {
			return this.command.contains(text);
		}

		boolean isUnderWay() {
			return this.arrival.isDone();
		}

		/**
		 * Deliver the request.
		 * @return the answer of the master, which the client does not receive
		 * @throws IOException if the master does not accept it
		 */
		String arrive() throws IOException {
			return this.arrival.join().arrive().orTimeout(10, TimeUnit.SECONDS).join();
		}

	}

	/**
	 * One connection.
	 */
	private final class Link {

		private final Socket client;

		private final Socket master;

		private final CompletableFuture<String> lateAnswer = new CompletableFuture<>();

		private volatile boolean broken;

		private volatile boolean late;

		Link(Socket client, Socket master) {
			this.client = client;
			this.master = master;
		}

		void passRequests() throws IOException, InterruptedException {
			byte[] buffer = new byte[BUFFER_SIZE];
			InputStream in = this.client.getInputStream();
			for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
				byte[] request = Arrays.copyOf(buffer, n);
				Delayed delayed = Wire.this.pending;
				String command = (delayed != null) ? delayed.findIn(request) : null;
				if (delayed != null && command != null) {
					delayed.command = command;
					Wire.this.pending = null;
					// the other commands in this read are lost with the connection
					this.broken = true;
					this.client.close();
					delayed.arrival.complete(() -> arrive(command.getBytes(StandardCharsets.ISO_8859_1)));
					return;
				}
				Thread.sleep(Wire.this.requestDelay.toMillis());
				this.master.getOutputStream().write(request);
			}
			this.master.close();
		}

		private CompletableFuture<String> arrive(byte[] request) throws IOException {
			this.late = true;
			this.master.getOutputStream().write(request);
			return this.lateAnswer;
		}

		void passAnswers() throws IOException, InterruptedException {
			byte[] buffer = new byte[BUFFER_SIZE];
			InputStream in = this.master.getInputStream();
			for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
				if (this.late) {
					this.lateAnswer.complete(new String(buffer, 0, n, StandardCharsets.UTF_8));
				}
				Thread.sleep(Wire.this.delay.toMillis());
				if (!this.broken) {
					this.client.getOutputStream().write(buffer, 0, n);
				}
			}
			this.client.close();
		}

	}

	private interface Arrival {

		CompletableFuture<String> arrive() throws IOException;

	}

	private interface Transfer {

		void run() throws IOException, InterruptedException;

	}

}
