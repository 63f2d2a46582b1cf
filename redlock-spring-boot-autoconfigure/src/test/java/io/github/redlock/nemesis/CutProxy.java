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

package io.github.redlock.nemesis;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static org.awaitility.Awaitility.await;

/**
 * A proxy between a client and a master that simulates network faults.
 */
final class CutProxy implements AutoCloseable {

	private static final int BUFFER_SIZE = 16 * 1024;

	private final int port;

	private final int masterPort;

	// guarded by this
	private final List<Socket> sockets = new ArrayList<>();

	// guarded by this
	private LinkState state = LinkState.OPEN;

	// guarded by this
	private ServerSocket listening;

	CutProxy(int port, int masterPort) {
		this.port = port;
		this.masterPort = masterPort;
		this.listening = listen();
	}

	String address() {
		return "redis://127.0.0.1:" + this.port;
	}

	synchronized boolean isOpen() {
		return this.state == LinkState.OPEN;
	}

	/**
	 * Set the state of the link.
	 * @param next the new state
	 */
	synchronized void set(LinkState next) {
		LinkState last = this.state;
		this.state = next;
		if (next == LinkState.CUT) {
			closeQuietly(this.listening);
		}
		if (next == LinkState.CUT || last == LinkState.DEAF || last == LinkState.MUTE) {
			closeSockets();
		}
		if (last == LinkState.CUT && next != LinkState.CUT) {
			this.listening = listen();
		}
		notifyAll();
	}

	private ServerSocket listen() {
		// a closed socket keeps its port until its thread has returned from accept()
		ServerSocket socket = await().pollInSameThread()
			.pollDelay(Duration.ZERO)
			.ignoreException(BindException.class)
			.until(() -> new ServerSocket(this.port, 0, InetAddress.getLoopbackAddress()), ServerSocket::isBound);
		start(() -> accept(socket));
		return socket;
	}

	private void accept(ServerSocket socket) {
		while (!socket.isClosed()) {
			try {
				connect(socket.accept());
			}
			catch (IOException ex) {
				// the socket is closed
			}
		}
	}

	private void connect(Socket client) {
		Socket master = new Socket();
		try {
			client.setTcpNoDelay(true);
			master.setTcpNoDelay(true);
			master.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), this.masterPort));
			synchronized (this) {
				if (this.state == LinkState.CUT) {
					throw new IOException("cut meanwhile");
				}
				this.sockets.removeIf(Socket::isClosed);
				this.sockets.addAll(List.of(client, master));
			}
			start(() -> pass(client, master, false));
			start(() -> pass(master, client, true));
		}
		catch (IOException ex) {
			closeQuietly(client);
			closeQuietly(master);
		}
	}

	private void pass(Socket from, Socket to, boolean answers) {
		byte[] buffer = new byte[BUFFER_SIZE];
		try {
			InputStream in = from.getInputStream();
			OutputStream out = to.getOutputStream();
			for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
				if (passes(answers)) {
					out.write(buffer, 0, count);
				}
			}
		}
		catch (IOException | InterruptedException ex) {
			// one of the sockets is closed
		}
		closeQuietly(from);
		closeQuietly(to);
	}

	private synchronized boolean passes(boolean answers) throws InterruptedException {
		while (this.state == LinkState.SLOW) {
			wait();
		}
		return this.state == LinkState.OPEN || (this.state == LinkState.MUTE && !answers);
	}

	// called under the lock
	private void closeSockets() {
		this.sockets.forEach(CutProxy::closeQuietly);
		this.sockets.clear();
	}

	private static void closeQuietly(AutoCloseable socket) {
		try {
			socket.close();
		}
		catch (Exception ex) {
			// it is no longer needed
		}
	}

	private static void start(Runnable task) {
		Thread thread = new Thread(task, "proxy");
		thread.setDaemon(true);
		thread.start();
	}

	@Override
	public synchronized void close() {
		set(LinkState.CUT);
	}

	/**
	 * The state of the link.
	 */
	enum LinkState {

		/** Everything passes. */
		OPEN,

		/** Connections are closed, and new ones refused. */
		CUT,

		/** Data is held, and passes once the link is open again. */
		SLOW,

		/**
		 * Nothing passes. At the end, connections are closed, and the data is lost.
		 */
		DEAF,

		/** Requests pass, and answers are lost. At the end, connections are closed. */
		MUTE

	}

}
