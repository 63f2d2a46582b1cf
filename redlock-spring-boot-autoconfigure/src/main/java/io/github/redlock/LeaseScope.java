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

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

/**
 * Makes a lease the {@linkplain Lease#current() current} one of a thread until the scope
 * is closed. Scopes nest, and the thread that opens a scope also closes it. A scope can
 * be resumed on another thread, where it keeps its surrounding leases.
 *
 * @since 0.1.0
 */
public final class LeaseScope implements AutoCloseable {

	private static final ThreadLocal<@Nullable LeaseScope> current = new ThreadLocal<>();

	/** Leases that belong to a thread, whatever its scopes are. */
	private static final ThreadLocal<@Nullable List<Lease>> bound = new ThreadLocal<>();

	/**
	 * The leases on which the work depends. In an entered scope, the first is current.
	 */
	private final List<Lease> leases;

	private final @Nullable LeaseScope outer;

	/** Whether the work may continue after the surrounding leases are released. */
	private final boolean asynchronous;

	/** Completes when an asynchronous task ends; {@code null} for other work. */
	private final @Nullable Future<?> task;

	/** The scope to restore, which belongs to this thread, unlike {@code outer}. */
	private final @Nullable LeaseScope previous;

	/** Bound to this thread by work with which this scope shares no lease. */
	private final List<Lease> hiddenBindings;

	private LeaseScope(List<Lease> leases, @Nullable LeaseScope outer, boolean asynchronous, @Nullable Future<?> task,
			@Nullable LeaseScope previous, List<Lease> hiddenBindings) {
		this.leases = leases;
		this.outer = outer;
		this.asynchronous = asynchronous;
		this.task = task;
		this.previous = previous;
		this.hiddenBindings = hiddenBindings;
	}

	private static LeaseScope enter(List<Lease> leases, @Nullable LeaseScope outer, boolean asynchronous,
			@Nullable Future<?> task, List<Lease> hiddenBindings) {
		LeaseScope scope = new LeaseScope(leases, outer, asynchronous, task, current.get(), hiddenBindings);
		current.set(scope);
		return scope;
	}

	/**
	 * Return the bindings to hide from a scope that continues on this thread. If it
	 * shares no lease with the work that it interrupts, it belongs to another call chain.
	 */
	private static List<Lease> bindingsHiddenFrom(@Nullable LeaseScope continued) {
		List<Lease> bindings = boundLeases();
		boolean sameChain = !bindings.isEmpty() && continued != null && continued.find(openLeases()::contains) != null;
		return sameChain ? bindingsHiddenNow() : bindings;
	}

	private static List<Lease> bindingsHiddenNow() {
		LeaseScope scope = current.get();
		return (scope != null) ? scope.hiddenBindings : List.of();
	}

	/**
	 * Open a scope on the current thread, nested in the current scope.
	 * @param lease the lease that is current until the scope is closed
	 * @return the scope, to be closed by the same thread
	 */
	public static LeaseScope open(Lease lease) {
		return open(List.of(lease));
	}

	/**
	 * Open a scope on the current thread, nested in the current scope, for work that
	 * depends on several leases.
	 * @param leases the lease that is current until the scope is closed, followed by the
	 * others
	 * @return the scope, to be closed by the same thread
	 */
	public static LeaseScope open(List<? extends Lease> leases) {
		return enter(List.copyOf(leases), current.get(), false, null, bindingsHiddenNow());
	}

	/**
	 * Open a scope on the current thread for an asynchronous task. Its caller may release
	 * the surrounding leases before the task ends.
	 * @param leases the lease that is current until the scope is closed, followed by the
	 * leases of the caller on which the task depends as well; may be empty
	 * @param outer the scope of the caller, open or closed, or {@code null} if there is
	 * none
	 * @param task a future that completes when the task ends
	 * @return the scope, to be closed by the same thread
	 */
	public static LeaseScope openAsync(List<? extends Lease> leases, @Nullable LeaseScope outer, Future<?> task) {
		return enter(List.copyOf(leases), withoutEnded(outer), true, task, bindingsHiddenFrom(outer));
	}

	/**
	 * Open a scope on the current thread for asynchronous work without a lease of its
	 * own, such as a subscriber. The leases of its caller cover their keys until they are
	 * released. Those that are {@linkplain #bind bound} to the thread may be hidden from
	 * it.
	 * @param outer the scope of the caller, open or closed, or {@code null} if there is
	 * none
	 * @return the scope, to be closed by the same thread
	 */
	public static LeaseScope openAsync(@Nullable LeaseScope outer) {
		return enter(List.of(), withoutEnded(outer), true, null, bindingsHiddenFrom(outer));
	}

	// tasks that start each other would otherwise keep all former leases
	private static @Nullable LeaseScope withoutEnded(@Nullable LeaseScope scope) {
		if (scope == null) {
			return null;
		}
		LeaseScope outer = withoutEnded(scope.outer);
		List<Lease> leases = scope.leases.stream().filter(Lease::isValid).toList();
		boolean ended = (scope.task != null) ? scope.task.isDone() : leases.isEmpty();
		return ended ? outer : new LeaseScope(leases, outer, scope.asynchronous, scope.task, null, List.of());
	}

	/**
	 * Resume a scope of another thread on the current thread.
	 * @param scope the scope, open or closed, or {@code null} to leave all scopes
	 * @return the resumed scope, to be closed by the same thread
	 */
	public static LeaseScope resume(@Nullable LeaseScope scope) {
		List<Lease> hidden = bindingsHiddenFrom(scope);
		return (scope != null) ? enter(scope.leases, scope.outer, scope.asynchronous, scope.task, hidden)
				: enter(List.of(), null, false, null, hidden);
	}

	/**
	 * Bind a lease to the current thread, for instance until its transaction has
	 * completed. It covers its keys for the call chain on that thread, even after the
	 * current scope is closed, but does not become the {@linkplain Lease#current()
	 * current} lease. It does not cover a scope that continues on the thread later,
	 * unless that shares a lease with the current work.
	 * @param lease the lease
	 * @return an action that removes the binding, on any thread
	 */
	public static Runnable bind(Lease lease) {
		List<Lease> leases = (bound.get() != null) ? bound.get() : new CopyOnWriteArrayList<>();
		leases.add(lease);
		bound.set(leases);
		return () -> {
			leases.remove(lease);
			if (leases.isEmpty() && bound.get() == leases) {
				bound.remove();
			}
		};
	}

	/**
	 * Return the leases that are bound to the current thread, such as those that have
	 * outlived their method until its transaction ends. Some may belong to another call
	 * chain.
	 * @return the leases, the oldest first
	 */
	public static List<Lease> boundLeases() {
		List<Lease> leases = bound.get();
		return (leases != null) ? List.copyOf(leases) : List.of();
	}

	/**
	 * Return the innermost scope of the current thread, with the leases that its call
	 * chain has bound to the thread.
	 * @return the scope, or {@code null} if there is neither
	 */
	public static @Nullable LeaseScope current() {
		LeaseScope scope = current.get();
		List<Lease> leases = boundLeases();
		if (scope != null && !scope.hiddenBindings.isEmpty()) {
			leases = leases.stream().filter(Predicate.not(scope.hiddenBindings::contains)).toList();
		}
		// never entered: it carries the bindings to whoever continues this scope
		return leases.isEmpty() ? scope : new LeaseScope(leases, scope, false, null, null, List.of());
	}

	/**
	 * Return the leases of the current scope and of all surrounding ones. The caller of
	 * an asynchronous task may have released its own.
	 * @return the leases, starting with the innermost scope
	 */
	public static List<Lease> openLeases() {
		return leases(false);
	}

	/**
	 * Return the leases that must be held until the current work ends. They include those
	 * of all callers that wait for it.
	 * @return the leases, starting with the innermost scope
	 */
	public static List<Lease> requiredLeases() {
		return leases(true);
	}

	private static List<Lease> leases(boolean onlyRequired) {
		List<Lease> leases = new ArrayList<>();
		LeaseScope scope = current();
		while (scope != null) {
			leases.addAll(scope.leases);
			scope = (onlyRequired && scope.asynchronous) ? null : scope.outer;
		}
		return leases;
	}

	/**
	 * Return the leases of the current scope and of all surrounding ones that cover keys.
	 * @param keys the keys
	 * @return the innermost lease on each key, without duplicates
	 */
	public static List<Lease> openLeases(Collection<String> keys) {
		LeaseScope scope = current();
		return (scope != null) ? keys.stream()
			.map((key) -> scope.find((lease) -> lease.keys().contains(key)))
			.filter(Objects::nonNull)
			.distinct()
			.toList() : List.of();
	}

	/**
	 * Return how many asynchronous tasks under a lock are nested in each other.
	 * @return the number of unfinished ones in this scope and the surrounding ones
	 */
	public int asynchronousDepth() {
		int depth = 0;
		for (LeaseScope scope = this; scope != null; scope = scope.outer) {
			depth += (scope.task != null && !scope.task.isDone()) ? 1 : 0;
		}
		return depth;
	}

	static @Nullable Lease currentLease() {
		LeaseScope scope = current.get();
		return (scope != null && !scope.leases.isEmpty()) ? scope.leases.getFirst() : null;
	}

	/**
	 * Find a lease in this scope and the surrounding ones.
	 * @param condition the condition that the lease must meet
	 * @return the innermost matching lease, or {@code null} if there is none
	 */
	public @Nullable Lease find(Predicate<? super Lease> condition) {
		for (LeaseScope scope = this; scope != null; scope = scope.outer) {
			for (Lease lease : scope.leases) {
				if (condition.test(lease)) {
					return lease;
				}
			}
		}
		return null;
	}

	/**
	 * Find the lease of this scope or a surrounding one that covers a key.
	 * @param key the key
	 * @param held the condition for a lease that is still held
	 * @return the innermost lease that covers the key, or {@code null} if there is none
	 */
	public @Nullable Lease covering(String key, Predicate<Lease> held) {
		return find((lease) -> lease.keys().contains(key) && held.test(lease));
	}

	@Override
	public void close() {
		// null retains nothing, and saves the next scope from creating an entry
		current.set(this.previous);
	}

}
