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

package io.github.redlock.interceptor;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.RedLocked;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.Resource;
import org.springframework.data.domain.Page;
import org.springframework.data.util.Streamable;
import org.springframework.http.HttpEntity;
import org.springframework.http.ResponseEntity;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.context.request.async.WebAsyncTask;
import org.springframework.web.servlet.function.ServerResponse;
import org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Tests for results whose work continues after the method has returned. The return type
 * is rejected, or the result itself if the type is not specific.
 */
class UnfinishedWorkTests {

	private static final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	@BeforeAll
	static void start() {
		TestPropertyValues.of("redlock.mode=local").applyTo(context);
		context.register(Locks.class, Open.class);
		context.refresh();
	}

	@AfterAll
	static void stop() {
		context.close();
	}

	@TestFactory
	Stream<DynamicTest> rejectsTheReturnType() {
		return methodsOf(Refused.class).map((method) -> DynamicTest.dynamicTest(name(method),
				() -> assertThatIllegalArgumentException()
					.isThrownBy(() -> ReturnTypes.executionOf(method, ReturnTypes.of(method, Refused.class)))
					.withMessageStartingWith("Return ")
					.withMessageEndingWith(".")));
	}

	@TestFactory
	Stream<DynamicTest> acceptsTheReturnType() {
		return methodsOf(Accepted.class)
			.map((method) -> DynamicTest.dynamicTest(name(method), () -> assertThatNoException()
				.isThrownBy(() -> ReturnTypes.executionOf(method, ReturnTypes.of(method, Accepted.class)))));
	}

	@TestFactory
	Stream<DynamicTest> rejectsTheResult() {
		FutureTask<String> task = new FutureTask<>(() -> "");
		StreamingResponseBody body = (out) -> {
		};
		Map<String, Object> map = new HashMap<>();
		map.put("none", null);
		map.put("future", task);
		return Stream
			.of(task, body, Mono.just(""), Stream.of(""), (Supplier<String>) () -> "", new Thread(),
					new DeferredResult<String>(), Optional.of(task), List.of("", task), new Object[] { "", task }, map,
					List.of(Map.of("", Optional.of(task))), ResponseEntity.ok(body), ResponseEntity.ok(Flux.just("")))
			.flatMap((result) -> openMethods()
				.map((method) -> DynamicTest.dynamicTest(method.getName() + " " + result.getClass().getSimpleName(),
						() -> assertThat(failure(method, result)).isInstanceOf(IllegalStateException.class)
							.hasMessageStartingWith(
									"The @RedLocked method " + Open.class.getName() + "." + method.getName())
							.hasMessageContaining("whose work continues without the lock"))));
	}

	@TestFactory
	Stream<DynamicTest> returnsTheResult() {
		return Stream
			.of("a", 1, LocalDate.EPOCH, List.of("a", 1), Optional.of("a"), Optional.empty(), Map.of("a", 1),
					new int[1], ResponseEntity.ok("a"), ResponseEntity.noContent().build(), Streamable.of("a"),
					new Unloaded())
			.flatMap((result) -> openMethods()
				.map((method) -> DynamicTest.dynamicTest(method.getName() + " " + result.getClass().getSimpleName(),
						() -> assertThat(result(method, result)).isSameAs(result))));
	}

	private static Stream<Method> openMethods() {
		return methodsOf(Open.class);
	}

	private static Stream<Method> methodsOf(Class<?> type) {
		return Arrays.stream(type.getDeclaredMethods()).filter((method) -> !method.isSynthetic());
	}

	private static String name(Method method) {
		return method.getGenericReturnType().getTypeName().replaceAll("[a-z]+\\.", "");
	}

	private static Throwable failure(Method method, Object result) {
		try {
			throw new AssertionError("returned " + result(method, result));
		}
		catch (IllegalStateException ex) {
			return ex;
		}
	}

	private static Object result(Method method, Object result) {
		Object returned = ReflectionUtils.invokeMethod(method, context.getBean(Open.class), result);
		return (returned instanceof CompletableFuture<?> future) ? Mono.fromFuture(future).block()
				: (returned instanceof Publisher<?> publisher) ? Flux.from(publisher).blockLast() : returned;
	}

	/**
	 * A collection whose elements can no longer be loaded.
	 */
	static class Unloaded extends AbstractList<String> {

		@Override
		public String get(int index) {
			throw new IllegalStateException("no session");
		}

		@Override
		public int size() {
			throw new IllegalStateException("no session");
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration(RedLockAutoConfiguration.class)
	static class Locks {

	}

	public static class Open {

		@RedLocked
		public Object object(Object result) {
			return result;
		}

		@RedLocked
		public <T> T variable(T result) {
			return result;
		}

		@RedLocked
		public CompletableFuture<?> future(Object result) {
			return CompletableFuture.completedFuture(result);
		}

		@RedLocked
		public Mono<Object> mono(Object result) {
			return Mono.just(result);
		}

		@RedLocked
		public Flux<?> flux(Object result) {
			return Flux.just(result);
		}

	}

	interface Job extends Runnable {

	}

	interface Refused {

		DeferredResult<String> deferredResult();

		WebAsyncTask<String> webAsyncTask();

		ResponseBodyEmitter emitter();

		SseEmitter sseEmitter();

		StreamingResponseBody streamingResponseBody();

		ServerResponse serverResponse();

		Mono<ServerResponse> monoOfServerResponse();

		ResponseEntity<StreamingResponseBody> responseWithStreamingBody();

		ResponseEntity<Mono<String>> responseWithMono();

		Mono<ResponseEntity<Flux<String>>> monoOfResponseWithFlux();

		Optional<CompletableFuture<String>> optionalFuture();

		List<Future<String>> futures();

		Batch subtypeOfList();

		Batches nestedSubtypeOfList();

		BatchesByName subtypeOfMap();

		Map<String, List<? extends Future<?>>> futuresInMap();

		CompletableFuture<Stream<String>> futureStream();

		CompletableFuture<CompletableFuture<String>> futureFuture();

		CompletionStage<Supplier<String>> stageOfFunction();

		Flux<Flux<String>> fluxes();

		Future<String>[] array();

		<T extends Future<String>> T variable();

		List<? super Callable<String>> wildcard();

		Runnable runnable();

		Job subtypeOfRunnable();

		Thread thread();

		Callable<String> callable();

		Supplier<String> supplier();

		Comparator<String> comparator();

		Iterator<String> iterator();

		Stream<String> stream();

	}

	interface Batch extends List<Future<String>> {

	}

	interface Batches extends List<Batch> {

	}

	interface BatchesByName extends Map<String, Batch> {

	}

	interface Accepted {

		Path iterableOfItself();

		void nothing();

		int primitive();

		String text();

		Object object();

		LocalDate date();

		Iterable<String> iterable();

		Collection<? extends Comparable<?>> comparables();

		Page<String> page();

		Streamable<String> streamable();

		Resource resource();

		HttpEntity<Resource> entity();

		ResponseEntity<?> response();

		@SuppressWarnings("rawtypes")
		ResponseEntity rawResponse();

		Class<? extends Runnable> type();

		<T extends Comparable<T>> T recursive();

		<E extends Enum<E>> List<E> enums();

		CompletableFuture<Void> future();

		CompletableFuture<ResponseEntity<List<String>>> futureResponse();

		Mono<Void> mono();

		Flux<List<String>> flux();

	}

}
