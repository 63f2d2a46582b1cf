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

package io.github.redlock.autoconfigure;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.RedLockEvent;
import io.github.redlock.RedLockListener;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Publishes lock events to the application listeners that declare them. Catch-all
 * listeners do not receive them: if such a listener acquired a lock for each event, it
 * would trigger events endlessly, even from another thread.
 */
class EventPublishingListener
		implements RedLockListener, SmartInitializingSingleton, ApplicationListener<ContextRefreshedEvent> {

	private final LockEventMulticaster events;

	EventPublishingListener(ApplicationContext context) {
		this.events = new LockEventMulticaster(context);
	}

	@Override
	public void afterSingletonsInstantiated() {
		this.events.addApplicationListeners();
	}

	// some listeners are registered after the singletons have been instantiated
	@Override
	public void onApplicationEvent(ContextRefreshedEvent event) {
		this.events.addApplicationListeners();
	}

	@Override
	public void acquired(Lease lease) {
		this.events.publish(new RedLockEvent.Acquired(lease));
	}

	@Override
	public void busy(LockBusyException failure) {
		this.events.publish(new RedLockEvent.Busy(failure.getKeys(), failure.getHolder(), failure.getRemaining(),
				failure.getOthersWaiting()));
	}

	@Override
	public void released(Lease lease) {
		this.events.publish(new RedLockEvent.Released(lease));
	}

	@Override
	public void lost(Lease lease) {
		this.events.publish(new RedLockEvent.Lost(lease));
	}

}
