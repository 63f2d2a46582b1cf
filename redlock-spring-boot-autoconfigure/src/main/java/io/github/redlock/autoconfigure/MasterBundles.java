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

import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

import io.github.redlock.redisson.MasterAddress;
import io.github.redlock.redisson.MasterTls;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;

/**
 * Looks up the SSL bundles of the masters.
 */
final class MasterBundles {

	private final @Nullable SslBundles bundles;

	MasterBundles(@Nullable SslBundles bundles) {
		this.bundles = bundles;
	}

	/**
	 * Return the TLS settings of an SSL bundle.
	 * @param property the name of the property that refers to the bundle
	 * @param name the name of the bundle
	 * @param urls the addresses that use the bundle
	 * @return the TLS settings
	 */
	MasterTls tls(String property, String name, List<String> urls) {
		if (urls.stream().noneMatch(MasterAddress::isForTls)) {
			throw new InvalidRedLockPropertyException(property, name,
					"Its address, " + urls.getFirst() + ", does not use TLS", "Use 'rediss://' in the address.");
		}
		SslBundle bundle = bundle(property, name);
		if (this.bundles != null) {
			// without a handler, Spring Boot warns that updates are ignored
			this.bundles.addBundleUpdateHandler(name, (updated) -> {
			});
		}
		return tls(bundle, () -> bundle(property, name));
	}

	/**
	 * Return the TLS settings of an SSL bundle.
	 * @param bundle the bundle, whose options apply to all connections
	 * @param current returns the bundle whose certificates apply to the next connection
	 */
	static MasterTls tls(SslBundle bundle, Supplier<SslBundle> current) {
		SslOptions options = bundle.getOptions();
		return new MasterTls(() -> current.get().getManagers().getTrustManagerFactory(),
				() -> current.get().getManagers().getKeyManagerFactory(), list(options.getEnabledProtocols()),
				list(options.getCiphers()));
	}

	private SslBundle bundle(String property, String name) {
		try {
			if (this.bundles != null) {
				return this.bundles.getBundle(name);
			}
		}
		catch (NoSuchSslBundleException ex) {
			// reported below
		}
		throw new InvalidRedLockPropertyException(property, name, "There is no SSL bundle with that name",
				"Define it, for example with 'spring.ssl.bundle.pem.%s.truststore.certificate'.".formatted(name));
	}

	private static List<String> list(String @Nullable [] values) {
		return (values != null) ? Arrays.asList(values) : List.of();
	}

}
