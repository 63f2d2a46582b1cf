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

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;

import io.github.redlock.autoconfigure.RedLockConnectionDetails.Cluster;
import io.github.redlock.autoconfigure.RedLockConnectionDetails.Node;
import io.github.redlock.autoconfigure.RedLockConnectionDetails.Sentinel;
import io.github.redlock.redisson.MasterAddress;
import io.github.redlock.redisson.MasterCredentials;
import io.github.redlock.redisson.SentinelGroup;
import io.github.redlock.redisson.Topology;

import org.springframework.util.StringUtils;

/**
 * Validates the settings of masters that Sentinels or a cluster provide, and creates
 * their addresses.
 */
final class GroupAddresses {

	private GroupAddresses() {
	}

	/**
	 * Validate the settings of a master that is a cluster, and create its address.
	 * @param property the name of the property, for messages
	 * @param node the settings of the master
	 * @param cluster the settings of the cluster
	 * @param bundles the SSL bundles
	 * @return the address
	 */
	static MasterAddress address(String property, Node node, Cluster cluster, MasterBundles bundles) {
		requireNoAddress(property, node, "cluster", "The nodes of '" + property + ".cluster' are the master");
		if (node.getDatabase() != 0) {
			throw new InvalidRedLockPropertyException(property + ".database", node.getDatabase(),
					"Locks in a cluster use the database 0", "Remove the property.");
		}
		List<String> urls = urls(property + ".cluster.nodes", cluster.getNodes(), "node", "10.0.0.1:6379");
		String name = StringUtils.hasText(node.getName()) ? node.getName() : "cluster@" + urls.getFirst();
		return new MasterAddress(name, urls, Topology.CLUSTER, null, () -> credentials(node), 0,
				MasterAddresses.tls(property, node, urls, bundles));
	}

	private static void requireNoAddress(String property, Node node, String kind, String reason) {
		if (StringUtils.hasText(node.getAddress())) {
			throw new InvalidRedLockPropertyException(property + ".address",
					MasterAddresses.withoutPassword(node.getAddress()), reason,
					"Remove either the address, or all of '" + property + "." + kind + "'.");
		}
	}

	private static MasterCredentials credentials(Node node) {
		return MasterAddresses.credentials(node.getUsername(), node.getPassword());
	}

	/**
	 * Validate the settings of a master behind Sentinels, and create its address.
	 * @param property the name of the property, for messages
	 * @param node the settings of the master
	 * @param sentinel the settings of its Sentinel group
	 * @param bundles the SSL bundles
	 * @return the address
	 */
	static MasterAddress address(String property, Node node, Sentinel sentinel, MasterBundles bundles) {
		String master = sentinel.getMaster();
		requireNoAddress(property, node, "sentinel",
				"The Sentinels of '" + property + ".sentinel' provide the address of that master");
		if (!StringUtils.hasText(master)) {
			throw new InvalidRedLockPropertyException(property + ".sentinel.master", master,
					"The name of the group is missing",
					"Use the name from 'sentinel monitor' in sentinel.conf, such as 'mymaster'.");
		}
		List<String> urls = urls(property + ".sentinel.nodes", sentinel.getNodes(), "Sentinel",
				"10.0.0.1:26379, 10.0.0.2:26379, 10.0.0.3:26379");
		if (StringUtils.hasText(sentinel.getUsername()) && sentinel.getPassword() == null) {
			throw new InvalidRedLockPropertyException(property + ".sentinel.username", sentinel.getUsername(),
					"No password is set for that user",
					"Set '" + property + ".sentinel.password' too, or remove the user name.");
		}
		String name = StringUtils.hasText(node.getName()) ? node.getName() : master + "@" + urls.getFirst();
		MasterCredentials ofSentinels = MasterAddresses.credentials(sentinel.getUsername(), sentinel.getPassword());
		SentinelGroup group = new SentinelGroup(master, ofSentinels.username(), ofSentinels.password());
		return new MasterAddress(name, urls, Topology.SENTINELS, group, () -> credentials(node), node.getDatabase(),
				MasterAddresses.tls(property, node, urls, bundles));
	}

	private static List<String> urls(String property, List<String> texts, String kind, String example) {
		if (texts.isEmpty()) {
			throw new InvalidRedLockPropertyException(property, null, "No " + kind + " is configured",
					"List addresses, such as '" + example + "'.");
		}
		List<String> urls = new ArrayList<>();
		for (int i = 0; i < texts.size(); i++) {
			String url = url(property + "[" + i + "]", texts.get(i).trim(), kind);
			if (!url.startsWith(scheme(urls, url))) {
				throw new InvalidRedLockPropertyException(property + "[" + i + "]", url,
						"The first " + kind + " uses '" + scheme(urls, url) + "'",
						"Use the same scheme for all of them; it applies to the master, too.");
			}
			if (urls.contains(url)) {
				throw new InvalidRedLockPropertyException(property + "[" + i + "]", url,
						"It is the same " + kind + " as " + property + "[" + urls.indexOf(url) + "]",
						"List every " + kind + " once.");
			}
			urls.add(url);
		}
		return urls;
	}

	private static String scheme(List<String> urls, String otherwise) {
		String url = urls.isEmpty() ? otherwise : urls.getFirst();
		return url.substring(0, url.indexOf("://") + "://".length());
	}

	private static String url(String property, String text, String kind) {
		Matcher parts = MasterAddresses.parts(text.contains("://") ? text : "redis://" + text);
		if (parts == null || parts.group("password") != null) {
			throw new InvalidRedLockPropertyException(property, MasterAddresses.withoutPassword(text),
					"It is not the address of a " + kind,
					"Write 'host:port', or 'rediss://host:port' for TLS, such as '10.0.0.1:6379', "
							+ "and an IPv6 address in brackets, such as '[2001:db8::1]:6379'; set the user name "
							+ "and the password in their own properties.");
		}
		return MasterAddresses.url(parts);
	}

}
