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

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import com.jayway.jsonpath.JsonPath;
import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.interceptor.RedLockedAdvisor;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/**
 * Tests for {@link RedLockProperties}.
 */
@EmbeddedRedLock
@ExtendWith(OutputCaptureExtension.class)
class RedLockPropertiesTests {

	private static final String NODES = "redlock.nodes=redis://127.0.0.1:1,redis://127.0.0.1:2,redis://127.0.0.1:3";

	static Stream<Arguments> invalidProperties() {
		return Stream.of(
				Arguments.of(new String[] {}, "The property 'redlock.nodes' is not set", "redlock.nodes=redis://"),
				Arguments.of(new String[] { "redlock.nodes=redis://a:1,redis://b:1,redis://a:1" },
						"'redlock.nodes[2]' has the value 'redis://a:1'", "List every master once"),
				Arguments.of(new String[] { "redlock.nodes[0].url=redis://a:1" }, "no property 'redlock.nodes[0].url'",
						"address, "),
				Arguments.of(new String[] { "redlock.nodes=redis://a:1,localhost:6379" },
						"'redlock.nodes[1]' has the value 'localhost:6379'", "Write 'redis://host:port'"),
				Arguments.of(new String[] { "redlock.nodes[0].address=http://me:s3cr3t@a:1" },
						"'redlock.nodes[0]' has the value '******@a:1'", "Write 'redis://host:port'"),
				Arguments.of(new String[] { "redlock.nodes=redis://me:s3cr3t,more@a:1" },
						"'redlock.nodes[0]' has the value 'redis://me:******'", "the password in their own properties"),
				Arguments.of(new String[] { "redlock.nodes=redis://a:1?password=s3cr3t" },
						"'redlock.nodes[0]' has the value 'redis://a:1?******'",
						"the password in their own properties"),
				Arguments.of(new String[] { "redlock.nodes=redis://a:1,password=s3cr3t" },
						"'redlock.nodes[1]' has the value 'password=******'", "the password in their own properties"),
				Arguments.of(new String[] { "redlock.nodes=redis://me:100%@a:1" },
						"'redlock.nodes[0]' has the value '******@a:1'", "Write '%25' instead"),
				Arguments.of(new String[] { "redlock.nodes=redis://redis_1:6379,redis://[::1]:6379,redis://a:0" },
						"'redlock.nodes[2]' has the value 'redis://a:0'", "Write 'redis://host:port'"),
				Arguments.of(new String[] { "redlock.nodes=redis://[fe80::1]:6379,redis://::1:6379" },
						"'redlock.nodes[1]' has the value 'redis://::1:6379'", "an IPv6 address in brackets"),
				Arguments.of(new String[] { "redlock.nodes=redis://me:s3cr3t@[2001:db8::1]:6379,redis://[::1]" },
						"'redlock.nodes[1]' has the value 'redis://[::1]'", "an IPv6 address in brackets"),
				Arguments.of(new String[] { "redlock.nodes=redis://[::ffff:10.0.0.1]:6379,redis://[1::2::3]:6379" },
						"'redlock.nodes[1]' has the value 'redis://[1::2::3]:6379'", "an IPv6 address in brackets"),
				Arguments.of(new String[] { "redlock.nodes=redis://[10.0.0.1]:6379" },
						"'redlock.nodes[0]' has the value 'redis://[10.0.0.1]:6379'", "Write 'redis://host:port'"),
				Arguments.of(
						new String[] { "redlock.nodes[0].address=redis://a:1", "redlock.nodes[0].name=x",
								"redlock.nodes[1].address=redis://b:1", "redlock.nodes[1].name=x" },
						"'redlock.nodes[1].name' has the value 'x'", "a unique name"),
				Arguments.of(
						new String[] { "redlock.nodes[0].address=redis://me:s3cr3t@a:1",
								"redlock.nodes[0].sentinel.master=g" },
						"'redlock.nodes[0].address' has the value '******@a:1'", "Remove either the address"),
				Arguments.of(new String[] { "redlock.nodes[0].sentinel.nodes=a:1,b:1" },
						"'redlock.nodes[0].sentinel.master' is not set", "such as 'mymaster'"),
				Arguments.of(new String[] { "redlock.nodes[0].sentinel.master=g" },
						"'redlock.nodes[0].sentinel.nodes' is not set", "10.0.0.1:26379"),
				Arguments.of(
						new String[] { "redlock.nodes[0].sentinel.master=g",
								"redlock.nodes[0].sentinel.nodes=a:1,me:s3cr3t@b:1" },
						"'redlock.nodes[0].sentinel.nodes[1]' has the value '******@b:1'", "Write 'host:port'"),
				Arguments.of(
						new String[] { "redlock.nodes[0].sentinel.master=g",
								"redlock.nodes[0].sentinel.nodes=a:1,a:99999" },
						"'redlock.nodes[0].sentinel.nodes[1]' has the value 'a:99999'", "Write 'host:port'"),
				Arguments.of(
						new String[] { "redlock.nodes[0].sentinel.master=g",
								"redlock.nodes[0].sentinel.nodes=[::1]:1,[fe80::1]:1,rediss://[::1]:1" },
						"'redlock.nodes[0].sentinel.nodes[2]' has the value 'rediss://[::1]:1'", "the same scheme"),
				Arguments.of(
						new String[] { "redlock.nodes[0].sentinel.master=g",
								"redlock.nodes[0].sentinel.nodes=[::1]:1,::1:1" },
						"'redlock.nodes[0].sentinel.nodes[1]' has the value '::1:1'", "an IPv6 address in brackets"),
				Arguments.of(
						new String[] { "redlock.nodes[0].sentinel.master=g",
								"redlock.nodes[0].sentinel.nodes=[::1]:1,[:::1]:1" },
						"'redlock.nodes[0].sentinel.nodes[1]' has the value '[:::1]:1'", "an IPv6 address in brackets"),
				Arguments.of(
						new String[] { "redlock.nodes[0].sentinel.master=g",
								"redlock.nodes[0].sentinel.nodes=a:1,redis://a:1" },
						"'redlock.nodes[0].sentinel.nodes[1]' has the value 'redis://a:1'", "List every Sentinel once"),
				Arguments.of(
						new String[] { "redlock.nodes[0].sentinel.master=g",
								"redlock.nodes[0].sentinel.nodes=a:1,rediss://b:1" },
						"'redlock.nodes[0].sentinel.nodes[1]' has the value 'rediss://b:1'", "the same scheme"),
				Arguments.of(
						new String[] { "redlock.nodes[0].sentinel.master=g", "redlock.nodes[0].sentinel.nodes=a:1",
								"redlock.nodes[0].sentinel.username=me" },
						"'redlock.nodes[0].sentinel.username' has the value 'me'", "sentinel.password' too"),
				Arguments.of(
						new String[] { "redlock.nodes[0].sentinel.master=g", "redlock.nodes[0].sentinel.nodes=a:1,b:1",
								"redlock.nodes[1].sentinel.master=other", "redlock.nodes[1].sentinel.nodes=a:1,b:1",
								"redlock.nodes[2].sentinel.master=g", "redlock.nodes[2].sentinel.nodes=b:1,c:1" },
						"'redlock.nodes[2]' has the value 'g@redis://b:1'", "List every master once"),
				Arguments.of(new String[] { "redlock.mode=lokal" }, "'redlock.mode' has the value 'lokal'",
						"It is not one of 'redis', 'local'"),
				Arguments.of(new String[] { "redlock.mode=local", "redlock.key-prefix=redlock:x" },
						"'redlock.key-prefix' has the value 'redlock:x'", "Write another prefix"),
				Arguments.of(new String[] { NODES, "redlock.key-prefix=${NO_SUCH_TENANT}:" },
						"'redlock.key-prefix' has the value '${NO_SUCH_TENANT}:'", "Define the property"),
				Arguments.of(new String[] { NODES, "redlock.instance-name=${NO_SUCH_POD}" },
						"'redlock.instance-name' has the value '${NO_SUCH_POD}'", "Define the property"),
				Arguments.of(new String[] { NODES, "redlock.recovery.quarantine=-1s" },
						"'redlock.recovery.quarantine' has the value", "Remove it"),
				Arguments.of(new String[] { NODES, "redlock.connect-timeout=30d" },
						"'redlock.connect-timeout' has the value", "such as '1s'"),
				Arguments.of(new String[] { "redlock.nodes[0].name=x" }, "'redlock.nodes[0].address' is not set",
						"redis://10.0.0.1:6379"),
				Arguments.of(new String[] { NODES, "redlock.lease=10x" }, "'redlock.lease' has the value '10x'",
						"Write a number with a unit"),
				Arguments.of(new String[] { NODES, "redlock.retry.min-delay=soon" },
						"'redlock.retry.min-delay' has the value 'soon'", "Write a number with a unit"),
				Arguments.of(new String[] { NODES, "redlock.lease=0s" }, "'redlock.lease' has the value '0ms'",
						"Write a duration"),
				Arguments.of(new String[] { NODES, "redlock.lease=2m" }, "'redlock.lease' has the value '120000ms'",
						"Lower it"),
				Arguments.of(new String[] { NODES, "redlock.lease=10ms" }, "'redlock.lease' has the value '10ms'",
						"Raise it"),
				Arguments.of(new String[] { NODES, "redlock.max-lease=10ms" },
						"'redlock.max-lease' has the value '10ms'", "Raise it"),
				Arguments.of(new String[] { NODES, "redlock.max-lease=2d" }, "'redlock.max-lease' has the value",
						"Lower it"),
				Arguments.of(new String[] { NODES, "redlock.retry.min-delay=1s" },
						"'redlock.retry.min-delay' has the value '1000ms'", "Lower it"),
				Arguments.of(new String[] { NODES, "redlock.lease=10" }, "'redlock.lease' has the value '10'", "'10s'"),
				Arguments.of(new String[] { NODES, "redlock.lease=${seconds}", "seconds=10" },
						"'redlock.lease' has the value", "'10s'"),
				Arguments.of(new String[] { NODES, "redlock.retry.minDelay=20" },
						"'redlock.retry.min-delay' has the value '20'", "'10s'"),
				Arguments.of(new String[] { NODES, "redlock.recovery.quarantine=61" },
						"'redlock.recovery.quarantine' has the value '61'", "'10s'"),
				Arguments.of(new String[] { NODES, "redlock.max-lease=0s" }, "'redlock.max-lease' has the value '0ms'",
						"Write a duration"),
				Arguments.of(new String[] { NODES, "redlock.max-lease=1ms" }, "'redlock.max-lease' has the value '1ms'",
						"a few seconds"),
				Arguments.of(new String[] { "redlock.nodes[0].address=redis://a:1", "redlock.nodes[0].username=me" },
						"'redlock.nodes[0].username' has the value 'me'", "'redlock.nodes[0].password' too"),
				Arguments.of(new String[] { NODES, "redlock.enabled=nope" }, "'redlock.enabled' has the value 'nope'",
						"Write 'true' or 'false'"),
				Arguments.of(new String[] { NODES, "redlock.enabled=" }, "'redlock.enabled' has the value",
						"Write 'true' or 'false'"),
				Arguments.of(new String[] { NODES, "redlock.transaction.commit-guard=nope" },
						"'redlock.transaction.commit-guard' has the value 'nope'", "Write 'true' or 'false'"),
				Arguments.of(new String[] { NODES, "redlock.wait-for=-1s" }, "'redlock.wait-for' has the value",
						"Write '0s' to not wait for a lock that is held"),
				Arguments.of(new String[] { NODES, "redlock.node-timeout=40s" },
						"'redlock.node-timeout' has the value '40000ms'", "Lower it"),
				Arguments.of(new String[] { NODES, "redlock.retry.max-delay=1ms" },
						"'redlock.retry.max-delay' has the value", "Raise it"),
				Arguments.of(new String[] { NODES, "redlock.transaction.on-active=later" },
						"The property 'redlock.transaction.on-active' has the value 'later'", "'after-completion'"),
				Arguments.of(new String[] { NODES, "redlock.key-prefix=redlock" },
						"'redlock.key-prefix' has the value 'redlock'", "Write another prefix"),
				Arguments.of(new String[] { NODES, "redlock.key-prefix=redlock:x" },
						"'redlock.key-prefix' has the value 'redlock:x'", "Write another prefix"));
	}

	@ParameterizedTest
	@MethodSource("invalidProperties")
	void reportsTheInvalidValueAndItsCorrection(String[] properties, String description, String action,
			CapturedOutput output) {
		assertThatException().isThrownBy(() -> run(properties));
		assertThat(output).contains("APPLICATION FAILED TO START").contains(description).contains(action);
		assertThat(output).doesNotContain("s3cr3t");
	}

	@ParameterizedTest
	@ValueSource(strings = { "redlock.nodes[0].password=x", "redlock.nodes[1].username=x", "redlock.nodes[0].name=x" })
	void reportsAListThatReplacesAnother(String property, CapturedOutput output) {
		SpringApplication application = application();
		application.setDefaultProperties(Map.of("redlock.nodes[0].address", "redis://127.0.0.1:1",
				"redlock.nodes[1].address", "redis://127.0.0.1:2"));
		assertThatException().isThrownBy(() -> application.run("--" + property));
		assertThat(output).contains("'redlock.nodes' in 'commandLineArgs' replaces the list in 'defaultProperties'")
			.contains("password: ${REDIS_1_PASSWORD}");
	}

	@Test
	void doesNotMentionAReplacedListIfThereIsOnlyOne(CapturedOutput output) {
		assertThatException().isThrownBy(() -> run("redlock.nodes[0].password=x"));
		assertThat(output).contains("'redlock.nodes[0].address' is not set").doesNotContain("replaces the list");
	}

	@Test
	void zeroNeedsNoUnit() {
		run("redlock.mode=local", "redlock.wait-for=0").close();
	}

	@Test
	void startsWithAListOfAddresses(RedisMasters masters, CapturedOutput output) {
		try (ConfigurableApplicationContext context = run("redlock.nodes[0]=" + masters.get(0).address(),
				"redlock.nodes[1].address=" + masters.get(1).address(), "redlock.nodes[1].name=second",
				"redlock.nodes[2].address=" + masters.get(2).address())) {
			context.getBean(RedLockClient.class).lock("a").run(() -> {
			});
		}
		assertThat(output).doesNotContain("Use an odd number");
	}

	@Test
	void warnsOnceAboutAnEvenNumberOfMasters(RedisMasters masters, CapturedOutput output) {
		try (ConfigurableApplicationContext context = run(
				"redlock.nodes=" + masters.get(0).address() + "," + masters.get(1).address())) {
			context.getBean(RedLockClient.class).lock("a").run(() -> {
			});
		}
		assertThat(output.toString().split("Use an odd number", -1)).hasSize(2);
	}

	@Test
	void warnsIfTokensExpireTooEarly(RedisMasters masters, CapturedOutput output) {
		String nodes = "redlock.nodes=" + masters.nodes();
		run(nodes, "redlock.max-lease=30s", "redlock.fencing.retention=1m").close();
		assertThat(output).doesNotContain("redlock.fencing.retention");
		run(nodes, "redlock.max-lease=30s", "redlock.fencing.retention=30s").close();
		assertThat(output).contains("redlock.fencing.retention is 30000 ms").contains("Use at least 30302 ms");
	}

	@Test
	void warnsIfLeasesCanOutliveTheQuarantine(RedisMasters masters, CapturedOutput output) {
		String nodes = "redlock.nodes=" + masters.nodes();
		run(nodes, "redlock.max-lease=30s", "redlock.recovery.quarantine=31s").close();
		assertThat(output).doesNotContain("redlock.recovery.quarantine");
		run(nodes, "redlock.max-lease=30s", "redlock.recovery.quarantine=0s").close();
		assertThat(output).contains("redlock.recovery.quarantine is 0 ms").contains("Use at least 30302 ms");
	}

	@Test
	void defaultLeaseDoesNotExceedTheMaximum(RedisMasters masters) {
		try (ConfigurableApplicationContext context = run("redlock.nodes=" + masters.nodes(), "redlock.max-lease=10s");
				Lease lease = context.getBean(RedLockClient.class).lock("a").acquire()) {
			assertThat(lease.remaining()).isBetween(Duration.ofSeconds(5), Duration.ofSeconds(10));
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "false", "FALSE", "off", "no", "0" })
	void backsOffWhenDisabled(String disabled) {
		try (ConfigurableApplicationContext context = run("redlock.enabled=" + disabled)) {
			assertThat(context.getBeanProvider(RedLockClient.class).getIfAvailable()).isNull();
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "true", "TRUE", "on", "yes", "1" })
	void doesNotBackOffWhenEnabled(String enabled) {
		try (ConfigurableApplicationContext context = run("redlock.enabled=" + enabled, "redlock.mode=Local",
				"redlock.transaction.commit-guard=" + enabled, "redlock.aspect.mode=Proxy")) {
			assertThat(context.getBeanProvider(RedLockClient.class).getIfAvailable()).isNotNull();
			assertThat(context.getBeanProvider(RedLockedAdvisor.class).getIfAvailable()).isNotNull();
			assertThat(context.containsBean("redLockCommitGuardRegistrar")).isTrue();
		}
	}

	@Test
	void everyPropertyHasADescriptionAndADefault() throws IOException {
		List<Map<String, Object>> properties = metadata("$.properties");
		assertThat(properties).hasSizeGreaterThan(10)
			.allSatisfy((property) -> assertThat(property).containsKeys("description", "defaultValue"));
	}

	@Test
	void everyEnumeratedPropertyHasAHintForEachValue() throws IOException {
		List<Map<String, Object>> properties = metadata("$.properties[?(@.name =~ /redlock\\..*/)]");
		Set<String> expected = new TreeSet<>();
		for (Map<String, Object> property : properties) {
			String type = ((String) property.get("type")).replaceFirst("<.*", "");
			Object[] constants = ClassUtils.resolveClassName(type, null).getEnumConstants();
			for (Object value : (constants != null) ? constants : new Object[0]) {
				expected.add(property.get("name") + "=" + value.toString().toLowerCase(Locale.ROOT).replace('_', '-'));
			}
		}
		assertThat(expected).contains("redlock.mode=redis", "redlock.mode=local");
		Set<String> hinted = new TreeSet<>();
		List<Map<String, Object>> hints = metadata("$.hints[?(@.name =~ /redlock\\..*/)]");
		for (Map<String, Object> hint : hints) {
			List<Map<String, Object>> values = JsonPath.read(hint, "$.values");
			assertThat(values).allSatisfy((value) -> assertThat(value).containsKeys("value", "description"));
			values.forEach((value) -> hinted.add(hint.get("name") + "=" + value.get("value")));
		}
		assertThat(hinted).isEqualTo(expected);
	}

	static List<Map<String, Object>> metadata(String path) throws IOException {
		URL library = RedLockProperties.class.getProtectionDomain().getCodeSource().getLocation();
		URL location = URI.create(library + "META-INF/spring-configuration-metadata.json").toURL();
		try (InputStream metadata = location.openStream()) {
			return JsonPath.read(new String(metadata.readAllBytes(), StandardCharsets.UTF_8), path);
		}
	}

	private static ConfigurableApplicationContext run(String... properties) {
		String[] arguments = Stream.of(properties).map((property) -> "--" + property).toArray(String[]::new);
		return application().run(arguments);
	}

	private static SpringApplication application() {
		SpringApplication application = new SpringApplication(Application.class);
		application.setWebApplicationType(WebApplicationType.NONE);
		return application;
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration(RedLockAutoConfiguration.class)
	static class Application {

	}

}
