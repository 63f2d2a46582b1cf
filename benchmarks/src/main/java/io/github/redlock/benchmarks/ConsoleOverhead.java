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
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import com.baomidou.lock.spring.boot.autoconfigure.LockAutoConfiguration;
import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.test.RedisMasters;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/**
 * Measures the overhead of an open console for callers that acquire locks. Compares the
 * same calls with and without a page that polls every two seconds, while 5000 locks are
 * held.
 */
public final class ConsoleOverhead {

	private static final int HELD = 5000;

	/**
	 * The held locks are renewed once in each slice, so that all slices share that cost.
	 */
	private static final Duration LEASE = Duration.ofSeconds(3 * ObservationOverhead.SLICE_SECONDS);

	private ConsoleOverhead() {
	}

	/**
	 * Run the comparison and print it.
	 * @param args the seconds for each measurement, 60 by default
	 * @throws Exception if it is interrupted, or the console does not answer
	 */
	public static void main(String[] args) throws Exception {
		int seconds = (args.length > 0) ? Integer.parseInt(args[0]) : 60;
		List<Double> closed = new ArrayList<>();
		List<Double> open = new ArrayList<>();
		try (RedisMasters masters = RedisMasters.start(5);
				ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
					.properties("redlock.nodes=" + masters.nodes(), "server.port=0", "logging.level.root=warn",
							"spring.main.banner-mode=off", "management.endpoints.web.exposure.include=redlockconsole")
					.run()) {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			List<Lease> held = new ArrayList<>();
			for (int i = 0; i < HELD; i++) {
				held.add(redLock.lock("held:" + i).lease(LEASE).acquire());
			}
			URI state = URI.create("http://localhost:" + context.getEnvironment().getProperty("local.server.port")
					+ "/actuator/redlockconsole/state");
			ObservationOverhead.slice(redLock);
			for (int i = 0; i < seconds / ObservationOverhead.SLICE_SECONDS; i++) {
				closed.add(ObservationOverhead.slice(redLock));
				open.add(sliceWithOpenConsole(redLock, state));
			}
			held.forEach(Lease::closeAsync);
		}
		double without = Median.of(closed);
		double with = Median.of(open);
		System.out.printf("%d s each, alternating: %.1f us a call, with an open console %.1f us; added: %.1f %%%n",
				seconds, without, with, 100 * (with / without - 1));
	}

	private static double sliceWithOpenConsole(RedLockClient redLock, URI state) throws InterruptedException {
		try (ScheduledExecutorService page = Executors.newSingleThreadScheduledExecutor()) {
			Future<?> polling = page.scheduleAtFixedRate(() -> ask(state), 0, 2, TimeUnit.SECONDS);
			double micros = ObservationOverhead.slice(redLock);
			if (polling.isDone()) {
				throw new IllegalStateException("The console has failed", polling.exceptionNow());
			}
			return micros;
		}
	}

	private static void ask(URI state) {
		try {
			String answer = HttpClient.newHttpClient()
				.send(HttpRequest.newBuilder(state).build(), BodyHandlers.ofString())
				.body();
			if (!answer.contains("held:")) {
				throw new IllegalStateException("The console shows no locks: " + answer);
			}
		}
		catch (IOException ex) {
			throw new IllegalStateException(ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration(exclude = LockAutoConfiguration.class)
	static class Application {

	}

}
