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

package io.github.redlock.console;

import io.github.redlock.RedLockClient;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.master.Masters;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the console.
 *
 * @since 0.1.0
 */
@AutoConfiguration(after = RedLockAutoConfiguration.class)
@ConditionalOnBean({ QuorumLocks.class, Masters.class })
@ConditionalOnMissingBean(RedLockConsoleEndpoint.class)
@ConditionalOnAvailableEndpoint(endpoint = RedLockConsoleEndpoint.class)
public final class RedLockConsoleAutoConfiguration {

	@Bean
	Timeline redLockConsoleTimeline() {
		return new Timeline();
	}

	@Bean
	RedLockConsoleEndpoint redLockConsoleEndpoint(QuorumLocks locks, Masters masters, RedLockClient client,
			Timeline timeline, ObjectProvider<PathMappedEndpoints> paths,
			ObjectProvider<EndpointAccessResolver> access) {
		return new RedLockConsoleEndpoint(new ConsoleState(locks, masters, client, timeline), paths, access);
	}

}
