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

package com.example.consumer;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;

import com.example.consumer.ConsumerApplication.Till;
import io.github.redlock.integration.RedLockRegistry;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.task.AsyncTaskExecutor;

import static org.assertj.core.api.Assertions.assertThat;

@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = { "management.endpoint.health.show-details=always",
		"management.endpoints.web.exposure.include=*", "management.health.redis.enabled=false", "spring.threads.virtual.enabled=true",
		"redlock.node-timeout=1s", "redlock.wait-for=60s" })
@EmbeddedRedLock
class ConsumerApplicationTests {

	@Value("${local.server.port}")
	private int port;

	@Test
	void pays(@Autowired Till till) {
		long first = till.pay(7);
		assertThat(till.pay(7)).isGreaterThan(first);
	}

	/**
	 * The threads are virtual if the JDK has them.
	 */
	@Test
	void servesManyCallersAtOnce(@Autowired Till till,
			@Autowired @Qualifier("applicationTaskExecutor") AsyncTaskExecutor executor) {
		List<CompletableFuture<Long>> tokens = Stream.generate(() -> executor.submitCompletable(() -> till.pay(10)))
			.limit(2000)
			.toList();
		assertThat(tokens).map(CompletableFuture::join).doesNotHaveDuplicates();
	}

	@Test
	void isHealthyAndMeasured(@Autowired Till till) throws Exception {
		till.pay(8);
		assertThat(get("health")).contains("\"quorum\":{", "\"voting\":3");
		assertThat(get("redlock")).contains("\"required\":2");
		assertThat(get("redlock/orders:8")).contains("\"held\":false");
		assertThat(get("redlock?key=orders/8")).contains("\"held\":false");
		assertThat(get("metrics/redlock.acquire")).contains("\"statistic\":\"COUNT\"");
	}

	@Test
	void servesTheConsole() throws Exception {
		assertThat(get("redlockconsole")).contains("<title>");
		assertThat(get("redlockconsole/console.js")).contains("function ");
		assertThat(get("redlockconsole/state")).contains("\"voting\":3");
	}

	private String get(String endpoint) throws IOException, InterruptedException {
		URI uri = URI.create("http://localhost:" + this.port + "/actuator/" + endpoint);
		return HttpClient.newHttpClient().send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body();
	}

	@Test
	void locksForShedLock(@Autowired Till till) {
		till.close();
		till.close();
		assertThat(till.closed()).isOne();
	}

	@Test
	void locksForSpringIntegration(@Autowired RedLockRegistry registry) {
		Lock lock = registry.obtain("7");
		lock.lock();
		assertThat(CompletableFuture.supplyAsync(lock::tryLock).join()).isFalse();
		lock.unlock();
	}

	@Test
	void startsOnTheRedisOfSpringData(@Autowired RedisMasters masters) {
		try (ConfigurableApplicationContext context = new SpringApplicationBuilder(ConsumerApplication.class).run(
				"--redlock.nodes=data-redis", "--server.port=0", "--spring.data.redis.port=" + masters.get(0).port())) {
			assertThat(context.getBean(Till.class).pay(9)).isPositive();
		}
	}

}
