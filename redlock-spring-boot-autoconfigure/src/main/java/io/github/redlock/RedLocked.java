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

package io.github.redlock;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.aot.hint.annotation.Reflective;
import org.springframework.core.annotation.AliasFor;

/**
 * Runs a method while holding a distributed lock, so that calls with the same key do not
 * overlap on any instance. The method starts once a majority of the Redis masters has
 * granted the lock.
 * <p>
 * The annotation applies to:
 * <ul>
 * <li>a method of a class or an interface
 * <li>a class: all methods that it or a subclass declares, except private and static
 * ones, and injection methods such as those with {@code @Autowired}. Methods inherited
 * from a superclass without the annotation are not locked.
 * <li>an interface: its methods, except private, static and injection methods
 * <li>a custom annotation, whose attributes can be {@linkplain AliasFor aliases} of these
 * </ul>
 * If several annotations cover a method, the closest one applies.
 * <p>
 * The lock is held until the work is done:
 * <ul>
 * <li>until the method returns
 * <li>for a {@link java.util.concurrent.CompletionStage} or
 * {@link java.util.concurrent.CompletableFuture}, until it completes
 * <li>for a reactive type or a suspending function of Kotlin, from each subscription
 * until it terminates or is cancelled
 * </ul>
 * In the last two cases, no thread is blocked while waiting for the lock, and the method
 * may run on another thread. Keys that the call chain already holds are not requested
 * again, see {@link RedLockClient.LockSpec}.
 * <p>
 * Durations are strings: {@code "10s"}, {@code "PT10S"}, or a placeholder such as
 * {@code "${orders.lease}"}. An empty string selects the default.
 *
 * <pre class="code">
 * &#064;RedLocked(key = "#order.id", lease = "10s")
 * public Receipt pay(Order order) { ... }
 * </pre>
 *
 * @since 0.1.0
 * @see RedLockClient
 */
@Target({ ElementType.TYPE, ElementType.METHOD })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
public @interface RedLocked {

	/**
	 * Alias for {@link #key()}.
	 * @return the key expressions
	 */
	@AliasFor("key")
	String[] value() default {};

	/**
	 * SpEL expressions for the keys to lock. They can refer to parameters as
	 * {@code #name}, {@code #p0} or {@code #a0}, to {@code #root.target},
	 * {@code #root.method} and {@code #root.args}, and to beans as {@code @bean}.
	 * <p>
	 * Several expressions, or one that returns a collection or an array, lock several
	 * keys, all or none. A null or empty key is an error.
	 * <p>
	 * By default, all calls of the method share one lock.
	 * @return the key expressions
	 */
	@AliasFor("value")
	String[] key() default {};

	/**
	 * The name that precedes each key. Methods with the same name exclude each other for
	 * the same key. The default is the simple class name, a dot and the method name.
	 * @return the name, or empty for the default
	 */
	String name() default "";

	/**
	 * How long a master holds the lock without a renewal. With {@link #renew()}, this is
	 * how long the lock outlives a crashed process. Without it, this is how long the
	 * method may run.
	 * <p>
	 * The default is the property {@code redlock.lease}.
	 * @return the lease duration
	 */
	String lease() default "";

	/**
	 * The maximum time to wait for a lock that is held elsewhere, or for a quorum of
	 * masters. {@code "0s"} does not wait for a lock that is held.
	 * <p>
	 * The default is the property {@code redlock.wait-for}.
	 * @return the maximum wait time
	 */
	String waitFor() default "";

	/**
	 * The minimum time the lock is held, even if the method ends earlier. Use it for
	 * short scheduled jobs on instances whose clocks differ.
	 * <p>
	 * By default, there is no minimum.
	 * @return the minimum hold time
	 */
	String atLeast() default "";

	/**
	 * The maximum time the lock is held. If the method runs longer, the lock is lost.
	 * Leave a margin: the time can count from the request to the masters. If another
	 * thread passes the lock on to the method, that request may be 100 ms old.
	 * <p>
	 * By default, there is no maximum.
	 * @return the maximum hold time
	 */
	String maxHold() default "";

	/**
	 * Whether the lease is renewed while the method runs. The default is {@code true}.
	 * @return whether to renew the lease
	 */
	boolean renew() default true;

	/**
	 * What to do if the lock is still held or reserved elsewhere after the maximum wait
	 * time. The default is to throw {@link LockBusyException}.
	 * @return the action for a busy lock
	 */
	WhenBusy whenBusy() default WhenBusy.THROW;

	/**
	 * The method of the same bean to call if the lock is busy for the maximum wait time,
	 * or if too few masters answer. It is not called once the locked method has started.
	 * <p>
	 * The fallback has the same parameters and return type. It can declare the exception
	 * as an additional last parameter, whose type selects the failures:
	 * {@link LockBusyException}, {@link QuorumUnavailableException}, or
	 * {@link RedLockException} for both. An annotation on the class does not lock the
	 * fallback.
	 * <p>
	 * By default, there is no fallback, and the exception reaches the caller.
	 * @return the name of the fallback method
	 */
	String fallback() default "";

	/**
	 * What to do if the lock is lost while the method runs. This happens if the lease
	 * expires before it is renewed, or if a majority of the masters no longer holds the
	 * lock.
	 * <p>
	 * The caller then receives a {@link LeaseLostException}. If the method itself fails,
	 * the caller receives the exception of the method instead, with the
	 * {@code LeaseLostException} as a suppressed exception. By default, nothing else
	 * happens.
	 * @return the action for a lost lock
	 */
	WhenLost whenLost() default WhenLost.THROW;

	/**
	 * Actions for a lock that is held elsewhere.
	 */
	enum WhenBusy {

		/**
		 * Throw {@link LockBusyException}.
		 */
		THROW,

		/**
		 * Skip the method. The result is {@code null}, an empty
		 * {@link java.util.Optional}, {@link java.util.OptionalInt OptionalInt},
		 * {@link java.util.OptionalLong OptionalLong} or {@link java.util.OptionalDouble
		 * OptionalDouble}, a future completed with {@code null}, or an empty publisher.
		 * Primitive return types are rejected at startup.
		 */
		SKIP

	}

	/**
	 * Actions for a lock that is lost while the method runs.
	 */
	enum WhenLost {

		/**
		 * Let the method continue. Its caller receives {@link LeaseLostException} when it
		 * ends.
		 */
		THROW,

		/**
		 * Interrupt the thread that runs the method, once, and then proceed as for
		 * {@link #THROW}. If the method has already returned a future or a publisher, it
		 * is cancelled, and the caller receives {@code LeaseLostException} immediately.
		 * <p>
		 * The thread is never interrupted after the method has ended, and a remaining
		 * interrupt is cleared at that point. If the method throws an
		 * {@link InterruptedException} because of the interrupt, the caller receives
		 * {@code LeaseLostException}, with the {@code InterruptedException} as a
		 * suppressed exception.
		 * <p>
		 * Other code may interrupt the same thread. Its interrupt is preserved if it
		 * occurs before the loss. If it occurs after the loss, it cannot be distinguished
		 * from this one and is cleared as well.
		 */
		INTERRUPT

	}

}
