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

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.github.redlock.autoconfigure.RedLockConnectionDetails.Cluster;
import io.github.redlock.autoconfigure.RedLockConnectionDetails.Node;
import io.github.redlock.autoconfigure.RedLockConnectionDetails.Sentinel;
import io.github.redlock.redisson.MasterAddress;
import io.github.redlock.redisson.MasterCredentials;
import io.github.redlock.redisson.MasterTls;
import io.github.redlock.redisson.SentinelGroup;
import io.github.redlock.redisson.Topology;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.util.StringUtils;

/**
 * Validates the settings of the masters, and creates their addresses.
 */
final class MasterAddresses {

	private static final Log logger = LogFactory.getLog(MasterAddresses.class);

	private static final Pattern ADDRESS = Pattern.compile("(?<scheme>rediss?|valkeys?)://"
			+ "((?<username>[^:@/]*):(?<password>[^@/]+)@)?(?<host>[\\w.-]+|\\[[\\da-fA-F:.]+]):(?<port>[1-9]\\d{0,4})/?");

	/** A query or a setting, as in the connection strings of other clients. */
	private static final Pattern PARAMETERS = Pattern.compile("(?<=[?=]).*");

	/** What follows a user name, unless it is a port or the rest of an IPv6 address. */
	private static final Pattern PASSWORD = Pattern
		.compile("(://:(?!:)|://[\\w.%-]+:(?!\\d*(/\\d*)?\\W*$|[\\p{XDigit}:]*:\\d+$)).*");

	private static final String MASK = "******";

	private static final int MAX_PORT = 65535;

	private MasterAddresses() {
	}

	/**
	 * Validate the settings of all masters, and create their addresses.
	 * @param nodes the settings
	 * @param bundles the SSL bundles
	 * @return the addresses
	 */
	static List<MasterAddress> of(List<Node> nodes, MasterBundles bundles) {
		Map<String, Integer> seen = new LinkedHashMap<>();
		List<MasterAddress> addresses = new ArrayList<>();
		for (int i = 0; i < nodes.size(); i++) {
			String property = propertyOf(nodes.get(i), i);
			MasterAddress address = address(property, nodes.get(i), bundles);
			for (String url : address.urls()) {
				SentinelGroup group = address.group();
				String server = url.substring(url.indexOf("://"));
				Integer same = seen.putIfAbsent((group != null) ? group.master() + server : server, i);
				if (same != null) {
					throw new InvalidRedLockPropertyException(property, (group != null) ? address.name() : url,
							"It is the same master as redlock.nodes[" + same + "], whose vote would count twice",
							"List every master once; all of them must be independent servers.");
				}
			}
			if (addresses.stream().map(MasterAddress::name).anyMatch(address.name()::equals)) {
				throw new InvalidRedLockPropertyException(property + ".name", address.name(),
						"Another master has that name", "Give each master a unique name, or none.");
			}
			addresses.add(address);
		}
		if (addresses.size() > 1 || addresses.getFirst().topology() == Topology.SERVER) {
			warnAboutCount(addresses.size());
		}
		return addresses;
	}

	private static String propertyOf(Node node, int index) {
		if (node instanceof DataRedisNode) {
			return "spring.data.redis";
		}
		return ((node instanceof RedLockProperties.Node) ? "redlock" : "RedLockConnectionDetails") + ".nodes[" + index
				+ "]";
	}

	private static void warnAboutCount(int size) {
		if (size == 1) {
			logger.info("Locks are kept on one Redis server: none can be acquired while it is down. To change that, "
					+ "add two independent servers to 'redlock.nodes', one per deployment.");
		}
		else if (size == 2) {
			logger.warn("redlock.nodes lists 2 masters: no lock can be acquired while one is down. Use an odd number, "
					+ "at least 3.");
		}
		else if (size % 2 == 0) {
			logger.warn(("redlock.nodes lists %d masters: they tolerate the loss of %d, as %d masters do, "
					+ "and can split a vote. Use an odd number.")
				.formatted(size, (size - 1) / 2, size - 1));
		}
	}

	private static MasterAddress address(String property, Node node, MasterBundles bundles) {
		if (node.getDatabase() < 0) {
			throw new InvalidRedLockPropertyException(property + ".database", node.getDatabase(), "It is negative",
					"Write the number of a database, such as 0.");
		}
		Sentinel sentinel = node.getSentinel();
		Cluster cluster = node.getCluster();
		if (sentinel != null) {
			requirePassword(property, node, node.getPassword());
			return GroupAddresses.address(property, node, sentinel, bundles);
		}
		if (cluster != null) {
			requirePassword(property, node, node.getPassword());
			return GroupAddresses.address(property, node, cluster, bundles);
		}
		String text = node.getAddress();
		if (!StringUtils.hasText(text)) {
			throw new InvalidRedLockPropertyException(property + ".address", text, "The address is missing",
					"Write one such as 'redis://10.0.0.1:6379'.");
		}
		Matcher parts = parts(text);
		if (parts == null) {
			throw new InvalidRedLockPropertyException(property, withoutPassword(text),
					"It is not the address of a master",
					"Write 'redis://host:port', or 'rediss://host:port' for TLS, such as 'redis://10.0.0.1:6379', "
							+ "and an IPv6 address in brackets, such as 'redis://[2001:db8::1]:6379'; set the "
							+ "database, the user name and the password in their own properties.");
		}
		MasterCredentials inAddress = credentials(property, text, parts);
		requirePassword(property, node, credentials(node, inAddress).password());
		String url = url(parts);
		String name = StringUtils.hasText(node.getName()) ? node.getName() : url;
		List<String> urls = List.of(url);
		return new MasterAddress(name, urls, node.isReplicated() ? Topology.REPLICATED : Topology.SERVER, null,
				() -> credentials(node, inAddress), node.getDatabase(), tls(property, node, urls, bundles));
	}

	private static void requirePassword(String property, Node node, @Nullable String password) {
		if (StringUtils.hasText(node.getUsername()) && password == null) {
			throw new InvalidRedLockPropertyException(property + ".username", node.getUsername(),
					"No password is set for that user",
					"Set '" + property + ".password' too, or remove the user name.");
		}
	}

	// special characters are encoded, as for spring.data.redis.url
	private static MasterCredentials credentials(String property, String text, Matcher address) {
		try {
			return new MasterCredentials(decode(address.group("username")), decode(address.group("password")));
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidRedLockPropertyException(property, withoutPassword(text),
					"Its user name or password contains a '%' that does not begin an encoded character",
					"Write '%25' instead, or set the user name and the password in their own properties.");
		}
	}

	private static @Nullable String decode(@Nullable String part) {
		return (part != null) ? StringUtils.uriDecode(part, StandardCharsets.UTF_8) : null;
	}

	private static MasterCredentials credentials(Node node, MasterCredentials inAddress) {
		String username = (node.getUsername() != null) ? node.getUsername() : inAddress.username();
		String password = (node.getPassword() != null) ? node.getPassword() : inAddress.password();
		return credentials(username, password);
	}

	// an empty password means none, as for spring.data.redis, but a user may have one
	static MasterCredentials credentials(@Nullable String username, @Nullable String password) {
		boolean named = StringUtils.hasText(username);
		return new MasterCredentials(named ? username : null,
				(named || StringUtils.hasLength(password)) ? password : null);
	}

	static @Nullable MasterTls tls(String property, Node node, List<String> urls, MasterBundles bundles) {
		if (node instanceof DataRedisNode known) {
			SslBundle configured = known.tls().get();
			return (configured != null)
					? MasterBundles.tls(configured, () -> Objects.requireNonNullElse(known.tls().get(), configured))
					: null;
		}
		String bundle = node.getSslBundle();
		return StringUtils.hasText(bundle) ? bundles.tls(property + ".ssl-bundle", bundle, urls) : null;
	}

	static @Nullable Matcher parts(String text) {
		Matcher parts = ADDRESS.matcher(text);
		return (parts.matches() && Integer.parseInt(parts.group("port")) <= MAX_PORT && isHost(parts.group("host")))
				? parts : null;
	}

	private static boolean isHost(String host) {
		try {
			return !host.startsWith("[") || host.equals(new URI("redis", host, null, null).getHost());
		}
		catch (URISyntaxException ex) {
			return false;
		}
	}

	static String url(Matcher parts) {
		return parts.group("scheme") + "://" + parts.group("host") + ":" + parts.group("port");
	}

	static String withoutPassword(String text) {
		int at = text.lastIndexOf('@');
		if (at < 0) {
			// a list may have been split at a comma in the password
			return PASSWORD.matcher(withoutParameters(text)).replaceFirst("$1" + MASK);
		}
		// the '@' may belong to a parameter
		return PARAMETERS.matcher(text.substring(0, at)).find() ? MASK : MASK + withoutParameters(text.substring(at));
	}

	private static String withoutParameters(String text) {
		return PARAMETERS.matcher(text).replaceFirst(MASK);
	}

}
