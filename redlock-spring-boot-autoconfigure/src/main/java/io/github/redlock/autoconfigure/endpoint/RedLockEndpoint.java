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
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

import io.github.redlock.KeyRules;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.quorum.HeldLock;
import io.github.redlock.quorum.LockWaiter;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.master.MasterStatus;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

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
 * {@link Endpoint @Endpoint} that shows the masters, and the locks that this instance
 * holds or waits for. With {@code management.endpoint.redlock.access=unrestricted}, it
 * can also break a stuck lock. An {@link AuditEvent} then records who did so.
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
	 * Return the state of the masters, and the locks that this instance holds or waits
	 * for.
	 * @return the description, once the masters have replied or the node timeout has
	 * elapsed
	 */
	@ReadOperation
	public Description describe() {
		List<MasterStatus> masters = this.locks.checkMasters().join();
		List<HeldLock> held = this.locks.held().stream().filter((lock) -> !lock.remaining().isZero()).toList();
		return new Description(
				new QuorumDescription(masters.size(), MasterStatus.countVoting(masters), this.locks.majority()),
				masters, held, this.locks.waiting());
	}

	/**
	 * Break a lock, regardless of its holder. The holder detects the loss at its next
	 * renewal, or when its lease expires.
	 * @param key the key without the prefix; it must not contain a slash
	 * @param security the security context of the request
	 * @return the number of masters that stored the lock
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
	 * @return the number of masters that stored the lock
	 */
	@DeleteOperation
	public Broken breakAnyLock(String key, SecurityContext security) {
		String name = checked(key);
		Principal principal = security.getPrincipal();
		String user = (principal != null) ? principal.getName() : "anonymous";
		int masters = breakOrFail(name, user);
		if (masters > 0) {
			logger.warn("The lock on '%s' was broken by %s; masters that had it: %d".formatted(name,
					KeyRules.printable(user), masters));
		}
		else {
			logger.warn("There is no lock on '%s', which %s wanted to break".formatted(name, KeyRules.printable(user)));
		}
		this.events.publishEvent(new AuditApplicationEvent(user, LOCK_BROKEN, Map.of("key", name, "masters", masters)));
		return new Broken(name, masters);
	}

	private int breakOrFail(String key, String user) {
		try {
			return this.locks.breakLock(key).join();
		}
		catch (CompletionException ex) {
			if (!(ex.getCause() instanceof QuorumUnavailableException unavailable)) {
				throw ex;
			}
			logger.warn("%s has failed to break the lock on '%s'. %s".formatted(KeyRules.printable(user), key,
					unavailable.getMessage()));
			this.events.publishEvent(new AuditApplicationEvent(user, BREAK_FAILED, Map.of("key", key)));
			throw new NoQuorumException(unavailable);
		}
	}

	private static String checked(String name) {
		if (name.isBlank()) {
			throw new InvalidEndpointRequestException("The request does not name the lock to break", "Name the lock");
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
	 * @param quorum the state of the quorum
	 * @param masters the masters in the configured order
	 * @param held the locks that this instance holds
	 * @param waiting the callers of this instance that wait for a lock
	 */
	public record Description(QuorumDescription quorum, List<MasterStatus> masters, List<HeldLock> held,
			List<LockWaiter> waiting) implements OperationResponseBody {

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
	 * The result of breaking a lock.
	 *
	 * @param key the key, without the prefix
	 * @param masters the number of masters that stored the lock
	 */
	public record Broken(String key, int masters) implements OperationResponseBody {

	}

}
