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

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.LeaseScope;
import io.github.redlock.LockBusyException;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLocked;
import io.github.redlock.RedLocked.WhenLost;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Maybe;
import io.reactivex.rxjava3.core.Observable;
import io.reactivex.rxjava3.core.Single;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SignalType;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for locked methods that return reactive types.
 */
@EmbeddedRedLock
@TestInstance(Lifecycle.PER_CLASS)
class ReactiveTests {

	private static final Duration SOON = Duration.ofSeconds(5);

	private final LockedApplication application;

	private final Jobs jobs;

	private final RedLockClient redLock;

	ReactiveTests(RedisMasters masters) {
		this.application = new LockedApplication(masters, Jobs.class);
		this.jobs = this.application.bean(Jobs.class);
		this.redLock = this.application.redLock();
	}

	@AfterEach
	void leavesNoLockBehind() {
		await().untilAsserted(() -> assertThat(this.application.locks()).isZero());
	}

	@AfterAll
	void close() {
		this.application.close();
	}

	@Test
	void nestedMethodOfAnotherLibrarySharesTheLock() {
		assertThat(this.jobs.nested(this.jobs).timeout(2, TimeUnit.SECONDS).blockingGet()).isEqualTo("jobs");
	}

	@Test
	void locksOnceForEachSubscription() {
		AtomicInteger calls = new AtomicInteger();
		Mono<Long> mono = this.jobs.mono(() -> {
			calls.incrementAndGet();
			return Mono.deferContextual((context) -> Mono.just(context.get(Lease.class).token()));
		});
		assertThat(calls).hasValue(0);
		Long first = mono.block(SOON);
		Long second = mono.block(SOON);
		assertThat(second).isGreaterThan(first);
		assertThat(calls).hasValue(2);
	}

	@Test
	void emitsTheElementOnlyAfterTheLockIsReleased() {
		assertThat(this.jobs.mono(() -> Mono.just("a")).map((value) -> this.application.isLocked("jobs")).block(SOON))
			.isFalse();
	}

	@Test
	void holdsTheLockWhileElementsAreEmitted() {
		StepVerifier.create(this.jobs.flux(() -> Flux.just("a", "b")).map((value) -> this.application.isLocked("jobs")))
			.expectNext(true, true)
			.expectComplete()
			.verify(SOON);
	}

	@Test
	void propagatesDemand() {
		List<Long> requests = new CopyOnWriteArrayList<>();
		StepVerifier.create(this.jobs.flux(() -> Flux.range(1, 5).map(String::valueOf).doOnRequest(requests::add)), 2)
			.expectNext("1", "2")
			.then(() -> assertThat(requests).containsExactly(2L))
			.thenRequest(3)
			.expectNext("3", "4", "5")
			.expectComplete()
			.verify(SOON);
	}

	@Test
	void releasesTheLockOnError() {
		StepVerifier.create(this.jobs.flux(() -> Flux.concat(Flux.just("a"), Flux.error(new IOException("disk")))))
			.expectNext("a")
			.expectErrorMessage("disk")
			.verify(SOON);
		assertThat(this.application.isLocked("jobs")).isFalse();
	}

	@Test
	void releasesTheLockIfTheMethodThrowsOrReturnsNull() {
		StepVerifier.create(this.jobs.mono(() -> {
			throw new IllegalArgumentException("wrong");
		})).expectErrorMessage("wrong").verify(SOON);
		StepVerifier.create(this.jobs.mono(() -> null))
			.expectErrorSatisfies((ex) -> assertThat(ex).hasMessageContaining("Jobs.mono returned null"))
			.verify(SOON);
		assertThat(this.application.isLocked("jobs")).isFalse();
	}

	@Test
	void releasesTheLockOnCancellation() {
		AtomicBoolean cancelled = new AtomicBoolean();
		AtomicBoolean requested = new AtomicBoolean();
		Flux<String> work = Flux.<String>never().doOnRequest((count) -> requested.set(true));
		Disposable subscription = this.jobs.flux(() -> work.doOnCancel(() -> cancelled.set(true))).subscribe();
		await().until(() -> this.application.holders("jobs") == 3);
		await().untilTrue(requested);
		subscription.dispose();
		assertThat(cancelled).isTrue();
		await().until(() -> this.application.holders("jobs") == 0);
	}

	@Test
	void releasesTheLockOnceEnoughElementsAreTaken() {
		StepVerifier.create(this.jobs.flux(() -> Flux.interval(Duration.ofMillis(5)).map(String::valueOf)).take(2))
			.expectNext("0", "1")
			.expectComplete()
			.verify(SOON);
	}

	@Test
	void operatorThatCancelsStopsSynchronousWork() {
		AtomicInteger last = new AtomicInteger();
		Flux<String> work = Flux.range(1, 1000).doOnNext(last::set).map(String::valueOf);
		assertThat(this.jobs.flux(() -> work).next().block(SOON)).isEqualTo("1");
		leavesNoLockBehind();
		assertThat(last).hasValue(1);
	}

	@ParameterizedTest
	@MethodSource("lockedCalls")
	void cancellationByAnotherThreadStopsSynchronousWork(Function<Flux<String>, Publisher<String>> call) {
		AtomicInteger last = new AtomicInteger();
		CompletableFuture<Void> cancelled = new CompletableFuture<>();
		Flux<String> work = workBlockedUntil(cancelled, last);
		Disposable subscription = Flux.from(call.apply(work)).subscribe();
		await().until(() -> last.get() == 1);
		subscription.dispose();
		cancelled.complete(null);
		leavesNoLockBehind();
		assertThat(last).hasValue(1);
	}

	private static Flux<String> workBlockedUntil(CompletableFuture<Void> resumed, AtomicInteger last) {
		return Flux.range(1, 1000).doOnNext(last::set).doOnNext((i) -> resumed.join()).map(String::valueOf);
	}

	List<Named<Function<Flux<String>, Publisher<String>>>> lockedCalls() {
		return List.of(Named.of("flux", (work) -> this.jobs.flux(() -> work)),
				Named.of("mono", (work) -> this.jobs.mono(work::last)),
				Named.of("interruptible", (work) -> this.jobs.interrupted(() -> work)),
				Named.of("reentrant", (work) -> this.jobs.flux(() -> this.jobs.flux(() -> work))),
				Named.of("nested", (work) -> this.jobs.mono(() -> this.jobs.brief(work::last))));
	}

	@Test
	void lossOfAnOuterLockStopsSynchronousWorkUnderAnInnerOne() {
		AtomicInteger last = new AtomicInteger();
		CompletableFuture<Void> reported = new CompletableFuture<>();
		Flux<String> work = workBlockedUntil(reported, last);
		StepVerifier.create(this.jobs.interrupted(() -> this.jobs.flux(() -> work))).then(() -> {
			await().until(() -> last.get() == 1);
			loseLock("interrupted");
		}).expectError(LeaseLostException.class).verify(SOON);
		reported.complete(null);
		leavesNoLockBehind();
		assertThat(last).hasValue(1);
	}

	@Test
	void cancellationDuringTheReleaseDoesNotReachCompletedWork() {
		AtomicBoolean cancelled = new AtomicBoolean();
		CompletableFuture<Void> completed = new CompletableFuture<>();
		CompletableFuture<Void> release = new CompletableFuture<>();
		Disposable subscription = this.jobs.flux(() -> {
			Lease.current().deferRelease(release);
			return Flux.just("a")
				.doAfterTerminate(() -> completed.complete(null))
				.doOnCancel(() -> cancelled.set(true));
		}).subscribe();
		assertThat(completed).succeedsWithin(SOON);
		subscription.dispose();
		release.complete(null);
		assertThat(cancelled).isFalse();
	}

	@Test
	void releasesTheLockEvenIfTheCancellationFails() {
		AtomicBoolean requested = new AtomicBoolean();
		Disposable subscription = this.jobs.flux(() -> Flux.<String>create((sink) -> sink.onCancel(() -> {
			throw new IllegalStateException("the connection is broken");
		}).onRequest((count) -> requested.set(true)))).subscribe();
		await().until(() -> this.application.isLocked("jobs"));
		await().untilTrue(requested);
		subscription.dispose();
		await().until(() -> !this.application.isLocked("jobs"));
	}

	@Test
	void cancellationEndsAPendingAcquisition() {
		AtomicBoolean called = new AtomicBoolean();
		try (Lease lease = this.redLock.lock("jobs").acquire()) {
			Disposable subscription = this.jobs.patient(() -> {
				called.set(true);
				return Mono.empty();
			}).subscribe();
			assertThat(subscription.isDisposed()).isFalse();
			subscription.dispose();
			lease.close();
			this.redLock.lock("jobs").waitFor(SOON).acquire().close();
		}
		assertThat(called).isFalse();
	}

	@Test
	void failsWhenBusy() {
		try (Lease lease = this.redLock.lock("jobs").acquire()) {
			StepVerifier.create(this.jobs.mono(() -> Mono.just("a"))).expectError(LockBusyException.class).verify(SOON);
		}
	}

	@Test
	void failsIfTheKeyIsInvalid() {
		StepVerifier.create(this.jobs.keyed("")).expectError(IllegalArgumentException.class).verify(SOON);
	}

	@Test
	void failsOnCompletionIfTheLockWasLost() {
		Sinks.One<String> work = Sinks.one();
		StepVerifier.create(this.jobs.brief(work::asMono)).then(() -> {
			loseLock("brief");
			work.tryEmitValue("done");
		}).expectError(LeaseLostException.class).verify(SOON);
	}

	@Test
	void addsTheLossToItsOwnFailure() {
		Sinks.One<String> work = Sinks.one();
		StepVerifier.create(this.jobs.brief(work::asMono)).then(() -> {
			loseLock("brief");
			work.tryEmitError(new IOException("disk"));
		})
			.expectErrorSatisfies((ex) -> assertThat(ex).isInstanceOf(IOException.class)
				.satisfies(
						(own) -> assertThat(own.getSuppressed()).hasAtLeastOneElementOfType(LeaseLostException.class)))
			.verify(SOON);
	}

	@Test
	void cancelsTheSubscriptionOnLossIfConfigured() {
		AtomicBoolean cancelled = new AtomicBoolean();
		StepVerifier
			.create(this.jobs.interrupted(
					() -> Flux.concat(Flux.just("a"), Flux.<String>never()).doOnCancel(() -> cancelled.set(true))))
			.expectNext("a")
			.then(() -> loseLock("interrupted"))
			.expectErrorSatisfies((ex) -> assertThat(ex).isInstanceOf(LeaseLostException.class)
				.hasMessageContaining("Jobs.interrupted"))
			.verify(SOON);
		await().untilTrue(cancelled);
	}

	@Test
	void stopsSynchronousWorkOnLossIfConfigured() {
		AtomicInteger last = new AtomicInteger();
		CompletableFuture<SignalType> end = new CompletableFuture<>();
		StepVerifier.create(this.jobs.interrupted(() -> Flux.range(1, 1000).doFinally(end::complete).doOnNext((i) -> {
			last.set(i);
			if (i == 3) {
				loseLock("interrupted");
				end.orTimeout(SOON.toMillis(), TimeUnit.MILLISECONDS).join();
			}
		}).map(String::valueOf)).last()).expectError(LeaseLostException.class).verify(SOON);
		assertThat(end).succeedsWithin(SOON).isEqualTo(SignalType.CANCEL);
		assertThat(last).hasValue(3);
	}

	@Test
	void releasesTheLockOnAFatalError() {
		StepVerifier.create(this.jobs.flux(() -> Flux.just("a").map((element) -> {
			throw new StackOverflowError();
		}))).expectError(StackOverflowError.class).verify(SOON);
	}

	@Test
	void fatalErrorDuringTheSubscriptionCancelsTheRestOfTheWork() {
		AtomicBoolean cancelled = new AtomicBoolean();
		Flux<String> rest = Flux.<String>never().doOnCancel(() -> cancelled.set(true));
		StepVerifier
			.create(this.jobs.flux(() -> Flux.merge(rest, Flux.just("a", "b").hide().map(ReactiveTests::failFatally))))
			.expectError(NoClassDefFoundError.class)
			.verify(SOON);
		assertThat(cancelled).isTrue();
	}

	@Test
	void releasesTheLockOnAFatalErrorInALaterRequest() {
		CompletableFuture<Void> subscribed = new CompletableFuture<>();
		Flux<String> work = Flux.from((subscriber) -> {
			Flux.just("a", "b").map(ReactiveTests::failFatally).subscribe(subscriber);
			subscribed.complete(null);
		});
		StepVerifier.create(this.jobs.flux(() -> work), 0)
			.then(() -> await().until(subscribed::isDone))
			.thenRequest(1)
			.expectError(NoClassDefFoundError.class)
			.verify(SOON);
	}

	@Test
	void releasesTheLockOnAFatalErrorInALaterOperator() {
		Flux<String> locked = this.jobs.flux(() -> Flux.interval(Duration.ofMillis(5)).map(String::valueOf));
		StepVerifier.create(locked.map(ReactiveTests::failFatally))
			.expectError(NoClassDefFoundError.class)
			.verify(SOON);
	}

	@Test
	void timeoutReleasesTheLockAfterAFatalErrorThatSendsNoSignal() {
		Mono<String> work = Mono.just("a").publishOn(Schedulers.parallel()).map(ReactiveTests::failFatally);
		StepVerifier.create(this.jobs.mono(() -> work.timeout(Duration.ofMillis(200))))
			.expectError(TimeoutException.class)
			.verify(SOON);
	}

	@Test
	void fatalErrorInALaterOperatorEndsWorkThatIgnoresTheCancellation() {
		AtomicInteger last = new AtomicInteger();
		// as a transaction does, which would go on to commit
		Flux<String> work = Flux.usingWhen(Mono.just("resource").hide(),
				(resource) -> Flux.range(1, 3).doOnNext(last::set).map(String::valueOf), (resource) -> Mono.empty());
		StepVerifier.create(this.jobs.flux(() -> work).map(ReactiveTests::failFatally))
			.expectError(NoClassDefFoundError.class)
			.verify(SOON);
		assertThat(last).hasValue(1);
	}

	@Test
	void fatalErrorInANestedFallbackReleasesTheOuterLock() {
		try (Lease lease = this.redLock.lock("busy").acquire()) {
			StepVerifier.create(this.jobs.mono(this.jobs::busy)).expectError(NoClassDefFoundError.class).verify(SOON);
		}
	}

	private static String failFatally(String element) {
		throw new NoClassDefFoundError(element);
	}

	@Test
	void signalsALossAfterTheCurrentElement() {
		List<String> signals = new CopyOnWriteArrayList<>();
		this.jobs.interrupted(() -> Flux.concat(Flux.just("a"), Flux.never())).subscribe((element) -> {
			loseLock("interrupted");
			await().during(Duration.ofMillis(200)).until(signals::isEmpty);
			signals.add(element);
		}, (failure) -> signals.add("lost"));
		await().untilAsserted(() -> assertThat(signals).containsExactly("a", "lost"));
	}

	@Test
	void exposesItsLeaseInTheReactorContextAndOnTheSubscribingThread() {
		AtomicReference<Lease> called = new AtomicReference<>();
		AtomicReference<Lease> subscribed = new AtomicReference<>();
		Lease lease = this.jobs.mono(() -> {
			called.set(Lease.current());
			return Mono.defer(() -> {
				subscribed.set(Lease.current());
				return Mono.delay(Duration.ofMillis(5))
					.then(Mono.deferContextual((context) -> Mono.just(context.get(Lease.class))));
			});
		}).block(SOON);
		assertThat(lease).isNotNull().isSameAs(called.get()).isSameAs(subscribed.get());
	}

	@Test
	void laterOperatorsAreNotUnderItsLease() {
		StepVerifier.create(this.jobs.flux(() -> Flux.just("a")).map((element) -> LeaseScope.openLeases()))
			.expectNext(List.of())
			.expectComplete()
			.verify(SOON);
		Mono<String> later = Mono.delay(Duration.ofMillis(50))
			.map((tick) -> "locked: " + this.application.isLocked("jobs"));
		StepVerifier.create(this.jobs.flux(() -> Flux.just("a")).flatMap((element) -> this.jobs.patient(() -> later)))
			.expectNext("locked: true")
			.expectComplete()
			.verify(SOON);
	}

	@Test
	void supportsEveryTypeOfTheReactiveAdapterRegistry() {
		StepVerifier.create(this.jobs.publisher()).expectNext("jobs").expectComplete().verify(SOON);
		this.jobs.flowable().test().awaitDone(5, TimeUnit.SECONDS).assertResult("jobs");
		this.jobs.observable().test().awaitDone(5, TimeUnit.SECONDS).assertResult("jobs");
		assertThat(this.jobs.single().blockingGet()).isEqualTo("jobs");
		assertThat(this.jobs.maybe().blockingGet()).isEqualTo("jobs");
		this.jobs.completable().blockingAwait();
	}

	private void loseLock(String key) {
		// the method may not have started yet
		await().ignoreException(NullPointerException.class)
			.until(() -> this.application.holders(key) == 3 && this.jobs.held().isValid());
		AtomicBoolean lost = new AtomicBoolean();
		this.jobs.held().onLost(() -> lost.set(true));
		this.application.forget(key);
		await().untilTrue(lost);
	}

	static class Jobs {

		private volatile @Nullable Lease lease;

		Lease held() {
			return Objects.requireNonNull(this.lease);
		}

		@RedLocked(name = "jobs")
		<T> Mono<T> mono(Supplier<Mono<T>> work) {
			return work.get();
		}

		@RedLocked(name = "jobs")
		Flux<String> flux(Supplier<Flux<String>> work) {
			return work.get();
		}

		@RedLocked(name = "jobs", waitFor = "10s")
		Mono<String> patient(Supplier<Mono<String>> work) {
			return work.get();
		}

		@RedLocked(name = "brief", lease = "1500ms")
		Mono<String> brief(Supplier<Mono<String>> work) {
			this.lease = Lease.current();
			return work.get();
		}

		@RedLocked(name = "interrupted", lease = "1500ms", whenLost = WhenLost.INTERRUPT)
		Flux<String> interrupted(Supplier<Flux<String>> work) {
			this.lease = Lease.current();
			return work.get();
		}

		@RedLocked(name = "busy", waitFor = "50ms", fallback = "brokenFallback")
		Mono<String> busy() {
			return Mono.empty();
		}

		Mono<String> brokenFallback() {
			return Mono.just(failFatally("fallback"));
		}

		@RedLocked("#key")
		Mono<String> keyed(String key) {
			return Mono.just(key);
		}

		@RedLocked(name = "jobs")
		Publisher<String> publisher() {
			return Mono.fromSupplier(Jobs::key);
		}

		@RedLocked(name = "jobs")
		Flowable<String> flowable() {
			return Flowable.fromSupplier(Jobs::key);
		}

		@RedLocked(name = "jobs")
		Observable<String> observable() {
			return Observable.fromSupplier(Jobs::key);
		}

		@RedLocked(name = "jobs")
		Single<String> nested(Jobs jobs) {
			return jobs.single();
		}

		@RedLocked(name = "jobs")
		Single<String> single() {
			return Single.fromSupplier(Jobs::key);
		}

		@RedLocked(name = "jobs")
		Maybe<String> maybe() {
			return Maybe.fromSupplier(Jobs::key);
		}

		@RedLocked(name = "jobs")
		Completable completable() {
			return Completable.fromRunnable(Jobs::key);
		}

		private static String key() {
			return Lease.current().keys().get(0);
		}

	}

}
