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

import java.util.Arrays;
import java.util.Collection;
import java.util.Enumeration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.BaseStream;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.http.HttpEntity;
import org.springframework.util.ClassUtils;

/**
 * Detects results whose work continues, or only starts, after the method has returned:
 * futures, functions, streams, publishers, and responses that Spring writes later.
 */
final class UnfinishedWork {

	private static final ClassLoader CLASS_LOADER = UnfinishedWork.class.getClassLoader();

	private static final boolean SPRING_WEB_PRESENT = ClassUtils.isPresent("org.springframework.http.HttpEntity",
			CLASS_LOADER);

	private static final List<Class<?>> TYPES = Stream
		.concat(Stream.of(CompletionStage.class, Future.class, Callable.class, Runnable.class, Flow.Publisher.class,
				BaseStream.class, Iterator.class, Spliterator.class, Enumeration.class),
				Stream
					.of("org.reactivestreams.Publisher", "org.springframework.web.context.request.async.DeferredResult",
							"org.springframework.web.context.request.async.WebAsyncTask",
							"org.springframework.web.servlet.function.ServerResponse",
							"org.springframework.web.reactive.function.server.ServerResponse",
							"org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
							"org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody",
							"jakarta.ws.rs.core.StreamingOutput", "kotlin.Function", "kotlin.Lazy",
							"kotlin.sequences.Sequence", "kotlinx.coroutines.Job",
							"kotlinx.coroutines.channels.ReceiveChannel", "kotlinx.coroutines.flow.Flow")
					.filter((name) -> ClassUtils.isPresent(name, CLASS_LOADER))
					.map((name) -> ClassUtils.resolveClassName(name, CLASS_LOADER)))
		.toList();

	private static final ClassValue<Boolean> KNOWN = new ClassValue<>() {

		@Override
		protected Boolean computeValue(Class<?> type) {
			return isFunction(type) || TYPES.stream().anyMatch((each) -> each.isAssignableFrom(type))
					|| ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
		}

	};

	/** The maximum depth to which nested collections are searched. */
	private static final int MAX_DEPTH = 8;

	private UnfinishedWork() {
	}

	/**
	 * Return whether a type represents unfinished work.
	 * @param type the type
	 * @return whether it does
	 */
	static boolean is(Class<?> type) {
		return KNOWN.get(type);
	}

	// a class that implements a functional interface may be a value, such as LocalDate
	private static boolean isFunction(Class<?> type) {
		if (ClassUtils.isLambdaClass(type) || type.isAnonymousClass()) {
			return Arrays.stream(type.getInterfaces()).anyMatch(UnfinishedWork::isFunction);
		}
		return type.isAnnotationPresent(FunctionalInterface.class) && !Iterable.class.isAssignableFrom(type);
	}

	/**
	 * Return whether a type contains unfinished work, such as an {@code Optional} of a
	 * future.
	 * @param type the result type of a method
	 * @return whether a type argument or an element type represents such work, at any
	 * depth
	 */
	static boolean isInside(ResolvableType type) {
		return inside(type).anyMatch((each) -> anyMatch(each, UnfinishedWork::is, new HashSet<>()));
	}

	/**
	 * Return whether a type is too general to rule out unfinished work.
	 * @param type the result type of a method
	 * @return whether it contains {@code Object}, a wildcard or a type variable
	 */
	static boolean canBeInside(ResolvableType type) {
		return anyMatch(type, (each) -> each == Object.class, new HashSet<>());
	}

	private static boolean anyMatch(ResolvableType type, Predicate<Class<?>> condition, Set<Object> seen) {
		// the same type variable may stand for different classes
		return seen.add(List.of(type.getType(), type.toClass()))
				&& (condition.test(type.toClass()) || inside(type).anyMatch((each) -> anyMatch(each, condition, seen)));
	}

	private static Stream<ResolvableType> inside(ResolvableType type) {
		if (type.isArray()) {
			return Stream.of(type.getComponentType());
		}
		if (type.toClass() == Class.class) {
			return Stream.empty();
		}
		// a subclass of a collection may have no type arguments of its own
		return Stream.of(type, type.as(Iterable.class), type.asMap())
			.map(ResolvableType::getGenerics)
			.flatMap(Arrays::stream);
	}

	/**
	 * Reject a result that is, or contains, unfinished work.
	 * @param result the result of a method whose type permits such work
	 * @param method the method
	 * @throws IllegalStateException if the result contains unfinished work
	 */
	static void check(@Nullable Object result, LockedMethod method) {
		Object found = find(result, 0);
		if (found != null) {
			throw new IllegalStateException("The @RedLocked method " + method + " returned a "
					+ found.getClass().getName()
					+ ", whose work continues without the lock: return the result itself, or declare a CompletableFuture or a reactive type");
		}
	}

	private static @Nullable Object find(@Nullable Object result, int depth) {
		if (result == null || depth > MAX_DEPTH) {
			return null;
		}
		if (is(result.getClass())) {
			return result;
		}
		for (Object element : elements(result)) {
			Object found = find(element, depth + 1);
			if (found != null) {
				return found;
			}
		}
		return null;
	}

	private static Collection<?> elements(Object result) {
		if (result instanceof Optional<?> optional) {
			return optional.stream().toList();
		}
		if (result instanceof Object[] array) {
			return Arrays.asList(array);
		}
		if (SPRING_WEB_PRESENT && result instanceof HttpEntity<?> entity) {
			return Arrays.asList(entity.getBody());
		}
		// others may load their elements now, such as those of an entity after its
		// session
		boolean loaded = result.getClass().getName().startsWith("java.");
		if (loaded && result instanceof Map<?, ?> map) {
			return map.values();
		}
		return (loaded && result instanceof Collection<?> collection) ? collection : List.of();
	}

}
