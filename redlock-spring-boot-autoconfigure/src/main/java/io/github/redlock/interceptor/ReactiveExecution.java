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

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.Lease;
import io.github.redlock.LeaseScope;
import io.github.redlock.RedLockException;
import io.github.redlock.support.Futures;
import io.github.redlock.support.SkippableTask;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

import org.springframework.core.ReactiveAdapter;

/**
 * Runs a method that returns a reactive type, or a Kotlin suspending function, which
 * Spring's proxies adapt. Each subscription acquires the lock. This is the only class of
 * this package that requires Reactor.
 * <p>
 * A {@link Hold} acquires and releases the lock, and a {@link Receiver} stands between
 * the work and the caller. While the caller waits for the lock, a cancellation ends the
 * acquisition ({@link Hold#acquire}). Later, it first stops the work
 * ({@link Receiver#cancel}), and then releases the lock ({@link Hold#cancel}).
 */
final class ReactiveExecution implements Execution {

	private final @Nullable ReactiveAdapter adapter;

	private final boolean single;

	private final boolean checkResults;

	/**
	 * Create an execution for a return type.
	 * @param adapter converts from and to the type, or {@code null} for a suspending
	 * function
	 * @param single whether there is at most one element
	 * @param checkResults whether to check each element for unfinished work, since the
	 * type permits it
	 */
	ReactiveExecution(@Nullable ReactiveAdapter adapter, boolean single, boolean checkResults) {
		this.adapter = adapter;
		this.single = single;
		this.checkResults = checkResults;
	}

	@Override
	public Object run(LockedCall call) {
		Flux<Object> locked = Flux.deferContextual((context) -> {
			context.<RunningFallback>getOrEmpty(RunningFallback.class)
				.ifPresent((outer) -> outer.requireRoomFor(call.method()));
			return locked(call, new GuardedInvocation(call), callerScope(context));
		});
		// a single element is emitted at the end, when the lease is closed
		Publisher<Object> result = this.single ? locked.singleOrEmpty() : locked;
		return (this.adapter != null) ? this.adapter.fromPublisher(result) : result;
	}

	private Flux<Object> locked(LockedCall call, GuardedInvocation invocation, @Nullable LeaseScope callerScope) {
		Mono<Hold> lock = Mono.create((sink) -> new Hold(invocation, callerScope).acquire(sink));
		Disposable.Swap cancellation = Disposables.swap();
		// completed work releases the lock itself, so that a loss becomes an error
		return Flux
			.usingWhen(lock,
					(hold) -> separate(work(call, hold), callerScope, cancellation).concatWith(hold.complete()),
					(hold) -> Mono.empty(), Hold::fail, Hold::cancel)
			// usingWhen would only cancel synchronous work once that has ended
			.doOnCancel(cancellation::dispose)
			.onErrorResume(RedLockException.class,
					(refusal) -> (!invocation.isStarted() && call.handles(refusal))
							? separate(countedFallback(call, refusal, callerScope), callerScope, cancellation)
							: Flux.error(refusal));
	}

	/**
	 * Separate the work from the operators that follow it. These do not belong to it, and
	 * may continue after the release.
	 * @param callerScope the scope of these operators, or {@code null} if there is none
	 * @param cancellation receives the means to cancel the work, until that has ended
	 */
	private static Flux<Object> separate(Flux<Object> work, @Nullable LeaseScope callerScope,
			Disposable.Swap cancellation) {
		return Flux.from((subscriber) -> {
			Receiver receiver = new Receiver(Operators.toCoreSubscriber(subscriber), callerScope, cancellation);
			receiver.runOrAbort(() -> work.subscribe(receiver));
		});
	}

	// the subscribers of other libraries have no context; a coroutine may share its
	// thread with others
	private @Nullable LeaseScope callerScope(ContextView context) {
		return context.getOrDefault(LeaseScope.class, (this.adapter != null) ? LeaseScope.current() : null);
	}

	private Flux<Object> work(LockedCall call, Hold hold) {
		Flux<Object> work = Flux.defer(() -> begin(call, hold.invocation));
		if (this.checkResults) {
			work = work.doOnNext((element) -> UnfinishedWork.check(element, call.method()));
		}
		if (call.method().interruptWhenLost()) {
			CompletableFuture<?> loss = hold.loss();
			work = work.takeUntilOther(Mono.fromFuture(loss, true))
				.concatWith(
						Mono.defer(() -> loss.isDone() ? Mono.error(hold.invocation.lostException()) : Mono.empty()));
		}
		return (hold.context != null) ? work.contextWrite(hold.context) : work;
	}

	private Flux<Object> begin(LockedCall call, GuardedInvocation invocation) {
		try {
			Object result = invocation.call();
			return invocation.isInterrupted() ? Flux.error(invocation.lostException()) : publisher(call, result);
		}
		catch (Exception ex) {
			return Flux.error(ex);
		}
	}

	private Flux<Object> countedFallback(LockedCall call, RedLockException refusal, @Nullable LeaseScope callerScope) {
		return Flux.deferContextual((context) -> {
			RunningFallback running = new RunningFallback(context.getOrDefault(RunningFallback.class, null));
			return fallback(call, refusal, callerScope).contextWrite(Context.of(RunningFallback.class, running))
				.doFinally((signal) -> running.end());
		});
	}

	// the leases of the caller also cover the fallback
	private Flux<Object> fallback(LockedCall call, RedLockException refusal, @Nullable LeaseScope callerScope) {
		try (LeaseScope scope = LeaseScope.openAsync(callerScope)) {
			Object result = call.handle(refusal);
			Flux<Object> work = (result != null) ? publisher(call, result) : Flux.empty();
			// a caller without a context may release its leases before the fallback ends
			return work.contextWrite((context) -> (callerScope == null || context.hasKey(LeaseScope.class)) ? context
					: context.put(LeaseScope.class, scope));
		}
		catch (Exception ex) {
			return Flux.error(ex);
		}
	}

	private Flux<Object> publisher(LockedCall call, @Nullable Object result) {
		if (result == null) {
			throw new IllegalStateException("The @RedLocked method " + call.method()
					+ " returned null, so the end of its work is unknown; return a publisher");
		}
		return Flux.<Object>from((this.adapter != null) ? this.adapter.toPublisher(result) : (Publisher<?>) result)
			.doOnNext((element) -> rejectNull(element, call));
	}

	// a Kotlin Flow can emit null, which its collector would take for the end
	private static void rejectNull(@Nullable Object element, LockedCall call) {
		if (element == null) {
			throw new IllegalStateException("The @RedLocked method " + call.method()
					+ " emitted null, which Reactive Streams cannot carry; wrap the elements, or filter them");
		}
	}

	/**
	 * Emits the elements of the work outside the lease of the method. Those of the caller
	 * still cover their keys, but it may release them meanwhile.
	 */
	private static final class Receiver implements CoreSubscriber<Object> {

		private final CoreSubscriber<? super Object> caller;

		private final @Nullable LeaseScope callerScope;

		private final Disposable.Swap cancellation;

		/** Aborted work may still send signals. */
		private final AtomicBoolean terminated = new AtomicBoolean();

		private Receiver(CoreSubscriber<? super Object> caller, @Nullable LeaseScope callerScope,
				Disposable.Swap cancellation) {
			this.caller = caller;
			this.callerScope = callerScope;
			this.cancellation = cancellation;
		}

		private void runOrAbort(Runnable step) {
			try {
				step.run();
			}
			catch (Throwable ex) {
				abort(ex);
			}
		}

		/**
		 * Cancel and fail the work. Reactor throws fatal errors instead of signalling
		 * them, after which nobody would release the lock.
		 */
		private void abort(Throwable thrown) {
			this.cancellation.dispose();
			onError(thrown);
		}

		@Override
		public Context currentContext() {
			return this.caller.currentContext();
		}

		@Override
		public void onSubscribe(Subscription subscription) {
			// runs at once if the caller has already cancelled
			this.cancellation.replace(() -> cancel(subscription));
			this.caller.onSubscribe(new Subscription() {

				@Override
				public void request(long count) {
					runOrAbort(() -> subscription.request(count));
				}

				@Override
				public void cancel() {
					Receiver.this.cancellation.dispose();
				}

			});
		}

		private void cancel(Subscription subscription) {
			try {
				subscription.cancel();
			}
			catch (Throwable ex) {
				// otherwise, the lock would never be released
				Operators.onErrorDropped(ex, currentContext());
			}
		}

		@Override
		public void onNext(Object element) {
			if (this.terminated.get()) {
				Operators.onDiscard(element, currentContext());
				return;
			}
			try (LeaseScope _ = LeaseScope.openAsync(this.callerScope)) {
				this.caller.onNext(element);
			}
			catch (Throwable ex) {
				abort(ex);
				// a synchronous transaction ignores the cancellation, and would commit
				throw ex;
			}
		}

		@Override
		public void onError(Throwable failure) {
			if (tryTerminate()) {
				this.caller.onError(failure);
			}
			else {
				Operators.onErrorDropped(failure, currentContext());
			}
		}

		@Override
		public void onComplete() {
			if (tryTerminate()) {
				this.caller.onComplete();
			}
		}

		private boolean tryTerminate() {
			// a cancellation during the release must not reach work that has ended
			this.cancellation.replace(null);
			return this.terminated.compareAndSet(false, true);
		}

	}

	/**
	 * The lock during one subscription. It is released when the work has ended.
	 */
	private static final class Hold {

		private final GuardedInvocation invocation;

		private final @Nullable LeaseScope callerScope;

		/** The stage of {@code callAsync}, which releases the lock when this ends. */
		private final CompletableFuture<@Nullable Void> workEnded = new CompletableFuture<>();

		/** Completes after the release, and fails if the lock was lost. */
		private final CompletableFuture<@Nullable Void> released = new CompletableFuture<>();

		/** The context of the work, or {@code null} until the lock is acquired. */
		private volatile @Nullable Context context;

		/**
		 * Create a lock.
		 * @param callerScope the scope of the caller, or {@code null} if there is none
		 */
		private Hold(GuardedInvocation invocation, @Nullable LeaseScope callerScope) {
			this.invocation = invocation;
			this.callerScope = callerScope;
		}

		/**
		 * Acquire the lock, and emit this object while the lease is current. The work is
		 * subscribed to inside that call, so the lock is not released before it returns.
		 */
		private void acquire(MonoSink<Hold> sink) {
			CompletableFuture<@Nullable Void> result;
			try (LeaseScope _ = LeaseScope.resume(this.callerScope)) {
				result = this.invocation.lock().callAsync(new SkippableTask<>((lease) -> {
					this.context = Context.of(Lease.class, lease).putNonNull(LeaseScope.class, LeaseScope.current());
					sink.success(this);
					return this.workEnded;
				}, this.invocation::isStarted));
			}
			// also cancels workEnded, and so releases a lock that the sink has dropped
			sink.onCancel(() -> result.cancel(true));
			Futures.onComplete(result, (done, failure) -> {
				if (failure == null) {
					this.released.complete(null);
				}
				else {
					this.released.completeExceptionally(failure);
					// once the work has begun, complete() reports the failure
					if (this.context == null) {
						sink.error(failure);
					}
				}
			});
		}

		/**
		 * Observe the loss of the lock. Must be called while the lease is current.
		 * @return completes if the lock is lost before the work has ended
		 */
		private CompletableFuture<?> loss() {
			CompletableFuture<@Nullable Void> loss = new CompletableFuture<>();
			Runnable removal = this.invocation.onLost(() -> loss.complete(null));
			Futures.onComplete(this.workEnded, (done, failure) -> removal.run());
			return loss;
		}

		/**
		 * Release the lock, and fail if it was lost.
		 */
		private Mono<Void> complete() {
			return Mono.defer(() -> {
				this.workEnded.complete(null);
				return Mono.fromFuture(this.released, true);
			}).then();
		}

		private Mono<@Nullable Void> fail(Throwable failure) {
			this.workEnded.completeExceptionally(failure);
			return Mono.fromFuture(this.released, true).onErrorComplete();
		}

		private Mono<@Nullable Void> cancel() {
			this.workEnded.cancel(true);
			return Mono.fromFuture(this.released, true).onErrorComplete();
		}

	}

}
