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

package io.github.redlock.autoconfigure.endpoint;

import java.security.Principal;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.github.redlock.KeyRules;
import io.github.redlock.LockHolder;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.quorum.HeldLock;
import io.github.redlock.quorum.LockWaiter;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.master.MasterStatus;
import io.github.redlock.quorum.round.Inspection.BrokenLock;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.boot.actuate.audit.AuditEvent;
import org.springframework.boot.actuate.audit.listener.AuditApplicationEvent;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * {@link Endpoint @Endpoint} that shows the masters, the locks that this instance holds
 * or waits for, and who holds any given lock. With
 * {@code management.endpoint.redlock.access=unrestricted}, it can also break a stuck
 * lock. An {@link AuditEvent} then records who did so.
 *
 * @since 0.1.0
 */
@Endpoint(id = "redlock", defaultAccess = Access.READ_ONLY)
public class RedLockEndpoint {

	private static final Log logger = LogFactory.getLog(RedLockEndpoint.class);

	/** The type of the audit event. */
	static final String LOCK_BROKEN = "REDLOCK_BROKEN";

	/** The same for an attempt that too few masters have answered. */
	static final String BREAK_FAILED = "REDLOCK_BREAK_FAILED";

	private final QuorumLocks locks;

	private final ApplicationEventPublisher events;

	/**
	 * Create the endpoint.
	 * @param locks the locks of this instance
	 * @param events the publisher for audit events
	 */
	public RedLockEndpoint(QuorumLocks locks, ApplicationEventPublisher events) {
		this.locks = locks;
		this.events = events;
	}

	/**
	 * Return the state of this instance, or of one lock. A request parameter can contain
	 * any key, whereas servers change some slashes in a path.
	 * @param key the key without the prefix, or {@code null} or empty for this instance
	 * @return the result of {@link #inspect}, or else that of {@link #describe}
	 */
	@ReadOperation
	@RegisterReflectionForBinding(Description.class)
	// Spring Boot 3 knows only the first annotation, the metadata of 4 only the second
	@SuppressWarnings({ "deprecation", "MultipleNullnessAnnotations" })
	public OperationResponseBody read(@org.springframework.lang.Nullable @Nullable String key) {
		// some JMX clients cannot send null
		return (key != null && !key.isEmpty()) ? inspect(key) : describe();
	}

	/**
	 * Return the state of the masters, and the locks that this instance holds or waits
	 * for.
	 * @return the description, once the masters have replied or the node timeout has
	 * elapsed
	 */
	public Description describe() {
		List<MasterStatus> masters = this.locks.checkMasters().join();
		List<HeldLock> held = this.locks.held().stream().filter((lock) -> !lock.remaining().isZero()).toList();
		return new Description(this.locks.instanceName(),
				new QuorumDescription(masters.size(), MasterStatus.countVoting(masters), this.locks.majority()),
				masters, held, this.locks.waiting());
	}

	/**
	 * Ask the masters who holds a lock, on any instance.
	 * @param key the key without the prefix
	 * @return the state of the lock
	 */
	@ReadOperation
	public LockDescription inspect(@Selector String key) {
		String name = checked(key);
		LockHolder holder = await(this.locks.inspect(name));
		return (holder != null) ? new LockDescription(name, true, holder.instance(), holder.since(), holder.remaining(),
				holder.waiting()) : new LockDescription(name, false, null, null, null, null);
	}

	/**
	 * Break a lock, regardless of its holder. The holder detects the loss at its next
	 * renewal, or when its lease expires.
	 * @param key the key without the prefix; it must not contain a slash
	 * @param security the security context of the request
	 * @return who held the lock, and how many masters stored it
	 */
	@DeleteOperation
	public Broken breakLock(@Selector String key, SecurityContext security) {
		return breakAnyLock(key, security);
	}

	/**
	 * Break a lock, regardless of its holder, as {@link #breakLock} does. A request
	 * parameter can contain any key, whereas servers change some slashes in a path.
	 * @param key the key without the prefix
	 * @param security the security context of the request
	 * @return who held the lock, and how many masters stored it
	 */
	@DeleteOperation
	public Broken breakAnyLock(String key, SecurityContext security) {
		String name = checked(key);
		Principal principal = security.getPrincipal();
		String user = (principal != null) ? principal.getName() : "anonymous";
		Broken broken = breakOrFail(name, user);
		Map<String, Object> data = new LinkedHashMap<>(Map.of("key", name, "masters", broken.masters()));
		if (broken.holder() != null) {
			data.put("holder", broken.holder());
		}
		logger.warn(message(broken, KeyRules.printable(user)));
		this.events.publishEvent(new AuditApplicationEvent(user, LOCK_BROKEN, data));
		return broken;
	}

	private Broken breakOrFail(String key, String user) {
		try {
			BrokenLock broken = await(this.locks.breakLock(key));
			LockHolder holder = broken.holder();
			return (holder != null) ? new Broken(key, broken.masters(), holder.instance(), holder.remaining())
					: new Broken(key, broken.masters(), null, null);
		}
		catch (NoQuorumException ex) {
			logger.warn("%s has failed to break the lock on '%s'. %s".formatted(KeyRules.printable(user), key,
					ex.getMessage()));
			this.events.publishEvent(new AuditApplicationEvent(user, BREAK_FAILED, Map.of("key", key)));
			throw ex;
		}
	}

	private static String message(Broken broken, String user) {
		if (broken.masters() == 0) {
			return "There is no lock on '%s', which %s wanted to break".formatted(broken.key(), user);
		}
		String left = (broken.remaining() != null) ? ", with " + broken.remaining().toMillis() + " ms left" : "";
		return "The lock on '%s' was broken by %s; masters that had it: %d; holder: %s".formatted(broken.key(), user,
				broken.masters(), Objects.requireNonNullElse(broken.holder(), "unknown") + left);
	}

	private static <T extends @Nullable Object> T await(CompletableFuture<T> result) {
		try {
			return result.join();
		}
		catch (CompletionException ex) {
			throw (ex.getCause() instanceof QuorumUnavailableException unavailable) ? new NoQuorumException(unavailable)
					: ex;
		}
	}

	private static String checked(String name) {
		if (name.isBlank()) {
			throw new InvalidEndpointRequestException("The request does not name a lock", "Name the lock");
		}
		try {
			return KeyRules.check(name);
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidEndpointRequestException(String.valueOf(ex.getMessage()), "No lock has such a key");
		}
	}

	/**
	 * Causes the status 503. Without Spring Web, the annotation is ignored.
	 */
	@ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
	static final class NoQuorumException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		NoQuorumException(QuorumUnavailableException cause) {
			super(cause.getMessage(), cause);
		}

	}

	/**
	 * The state of the masters and of the locks of this instance.
	 *
	 * @param instance the name of this instance, as the others report it
	 * @param quorum the state of the quorum
	 * @param masters the masters in the configured order
	 * @param held the locks that this instance holds
	 * @param waiting the callers of this instance that wait for a lock
	 */
	public record Description(String instance, QuorumDescription quorum, List<MasterStatus> masters,
			List<HeldLock> held, List<LockWaiter> waiting) implements OperationResponseBody {

	}

	/**
	 * The state of the quorum.
	 *
	 * @param masters the number of masters
	 * @param voting the number of masters that vote
	 * @param required the number of masters that must grant a lock
	 */
	public record QuorumDescription(int masters, long voting, int required) {

	}

	/**
	 * The state of one lock, according to the masters. {@link LockHolder} explains the
	 * values, and when they are {@code null} although the lock is held.
	 *
	 * @param key the key, without the prefix
	 * @param held whether the lock is held
	 * @param holder the name of the holder's instance
	 * @param acquiredAt when the lock was acquired
	 * @param remaining the time until the lock expires unless it is renewed
	 * @param waiting the number of instances that wait for the lock
	 */
	public record LockDescription(String key, boolean held, @Nullable String holder, @Nullable Instant acquiredAt,
			@Nullable Duration remaining, @Nullable Integer waiting) implements OperationResponseBody {

	}

	/**
	 * The result of breaking a lock.
	 *
	 * @param key the key, without the prefix
	 * @param masters the number of masters that stored the lock
	 * @param holder the name of the instance that held it, or {@code null} if it is
	 * unknown
	 * @param remaining the time that its lease had left, or {@code null} if it is unknown
	 * or unlimited
	 */
	public record Broken(String key, int masters, @Nullable String holder,
			@Nullable Duration remaining) implements OperationResponseBody {

	}

}
