/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.nodes;

import java.util.Map;

import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockConnectionDetails;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.boot.diagnostics.RedlockConfigurationFailureAnalyzer;
import io.github.redlock.internal.core.node.LockNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

/**
 * Tests for binding and validating node lists. No Redis server is required.
 */
class NodeConfigurationTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner().withConfiguration(AutoConfigurations
		.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class, SslAutoConfiguration.class));

	/**
	 * Simulate a configuration file and environment variables. The environment variables
	 * take precedence over the file.
	 */
	private ApplicationContextRunner with(Map<String, Object> file, Map<String, Object> environment) {
		return this.runner.withInitializer((context) -> {
			context.getEnvironment().getPropertySources().addLast(new MapPropertySource("application.yml", file));
			context.getEnvironment()
				.getPropertySources()
				.replace("systemEnvironment", new SystemEnvironmentPropertySource("systemEnvironment", environment));
		});
	}

	private static final Map<String, Object> THREE_NODES = Map.of("redlock.nodes[0].host", "127.0.0.1",
			"redlock.nodes[0].port", "1", "redlock.nodes[0].name", "first", "redlock.nodes[1].host", "127.0.0.1",
			"redlock.nodes[1].port", "2", "redlock.nodes[1].name", "second-one", "redlock.nodes[2].host", "127.0.0.1",
			"redlock.nodes[2].port", "3");

	private static void assertRejected(ApplicationContextRunner runner, String... inMessage) {
		runner.run((context) -> {
			assertThat(context).hasFailed();
			FailureAnalysis analysis = new RedlockConfigurationFailureAnalyzer().analyze(context.getStartupFailure());
			assertThat(analysis).as("failure analysis of %s", context.getStartupFailure()).isNotNull();
			assertThat(analysis.getDescription() + " | " + analysis.getAction()).contains(inMessage);
		});
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|',
			value = { "localhost:7001,localhost:7002, localhost:7003|localhost:7001 localhost:7002 localhost:7003",
					"redis1,redis://redis2:7|redis1:6379 redis2:7", "[::1]:7001,::2|::1:7001 ::2:6379" })
	void bindsCommaSeparatedNodes(String nodes, String names) {
		this.runner.withPropertyValues("redlock.nodes=" + nodes)
			.run((context) -> assertThat(TestConnections.nodes(context).nodes()).extracting(LockNode::name)
				.containsExactly(names.split(" ")));
	}

	@Test
	void rejectsHostThatIncludesPort() {
		assertRejected(this.runner.withPropertyValues("redlock.nodes[0].host=localhost:7001"),
				"redlock.nodes[0].host must not include a port", "redlock.nodes[0].port");
	}

	@Test
	void rejectsMultipleUrlsInOneProperty() {
		assertRejected(
				this.runner.withPropertyValues("redlock.nodes[0].url=redis://user:secret@a:1,redis://user:secret@b:2"),
				"redlock.nodes[0].url", "more than one URL", "separate entry");
		this.runner.withPropertyValues("redlock.nodes[0].url=redis://user:secret@a:1,redis://user:secret@b:2")
			.run((context) -> assertThat(context.getStartupFailure()).message().doesNotContain("secret"));
	}

	@ParameterizedTest
	@CsvSource({ "REDLOCK_NODES_0_PASSWORD,secret", "REDLOCK_NODES_0_HOST,elsewhere" })
	void rejectsEnvironmentVariableThatShadowsNodeList(String variable, String value) {
		assertRejected(with(THREE_NODES, Map.of(variable, value)), "only 1 in systemEnvironment",
				"redlock.nodes lists 3 nodes in application.yml", "redlock.credentials.<name>.password");
	}

	@Test
	void shorterCommaSeparatedNodeListOverridesConfigurationFile() {
		with(THREE_NODES, Map.of("REDLOCK_NODES", "localhost:7001"))
			.run((context) -> assertThat(TestConnections.nodes(context).nodes()).extracting(LockNode::name)
				.containsExactly("localhost:7001"));
	}

	@Test
	void rejectsKubernetesServiceLinkVariable() {
		assertRejected(
				with(THREE_NODES,
						Map.of("REDLOCK_NODES_0_PORT", "tcp://10.0.0.1:6379", "REDLOCK_NODES_0_SERVICE_HOST",
								"10.0.0.1", "REDLOCK_NODES_0_PORT_6379_TCP_PROTO", "tcp")),
				"REDLOCK_NODES_0_PORT", "tcp://10.0.0.1:6379", "service named redlock-nodes-0",
				"enableServiceLinks: false");
	}

	@ParameterizedTest
	@CsvSource({ "redlock.node[0].host,redlock.nodes", "redlock.wait-tiem,redlock.wait-time",
			"redlock.nodes[0].pasword,redlock.nodes[0].password", "redlock.retry.cuont,redlock.retry.count" })
	void suggestsSimilarNameForMisspelledProperty(String misspelled, String suggestion) {
		assertRejected(this.runner.withPropertyValues("redlock.nodes[1].host=a", misspelled + "=1"),
				"Did you mean " + suggestion + "?");
	}

	@ParameterizedTest
	@CsvSource({ "redlock.password,redlock.nodes[0].password",
			"redlock.password,redlock.credentials.<node name>.password",
			"redlock.ssl.enabled,redlock.nodes[0].ssl.enabled",
			"redlock.sets.more.host,redlock.sets.more.nodes[0].host" })
	void namesPropertyOfNodeForMisplacedSetting(String misplaced, String suggestion) {
		assertRejected(this.runner.withPropertyValues("redlock.nodes[0].host=a", misplaced + "=1"), suggestion);
	}

	@Test
	void rejectsEnvironmentVariableThatShadowsNodeListOfSet() {
		assertRejected(
				with(Map.of("redlock.nodes", "a:1", "redlock.sets.more.nodes[0].host", "b",
						"redlock.sets.more.nodes[1].host", "c"),
						Map.of("REDLOCK_SETS_MORE_NODES_0_PASSWORD", "secret")),
				"redlock.sets.more.nodes lists 2 nodes in application.yml but only 1 in systemEnvironment");
	}

	@Test
	void completeNodeListInEnvironmentOverridesConfigurationFile() {
		with(THREE_NODES, Map.of("REDLOCK_NODES_0_HOST", "a", "REDLOCK_NODES_1_HOST", "b", "REDLOCK_NODES_2_HOST", "c"))
			.run((context) -> assertThat(TestConnections.nodes(context).nodes()).extracting(LockNode::name)
				.containsExactly("a:6379", "b:6379", "c:6379"));
	}

	@Test
	void rejectsEnvironmentVariableThatShadowsCommaSeparatedList() {
		assertRejected(with(Map.of("redlock.nodes", "a,b,c"), Map.of("REDLOCK_NODES_0_HOST", "d")),
				"redlock.nodes lists 3 nodes in application.yml but only 1 in systemEnvironment");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			redlock.nodes    | a         | redlock.nodes[0].database    | 3
			redlock.nodes    | a,b,c     | redlock.nodes[2].ssl.enabled | true
			redlock.nodes    | a,b       | redlock.nodes[2].host        | c
			redlock.nodes    | ''        | redlock.nodes[0].host        | a
			redlock.nodes    | ${NODES:} | redlock.nodes[0].host        | a
			redlock.nodes    | ''        | redlock.nodes[0]             | a
			redlock.nodes    | a         | redlock.nodes[1]             | b
			redlock.nodes[0] | a         | redlock.nodes[0].password    | secret
			""")
	void rejectsSettingThatPlainAddressWouldHide(String plain, String address, String setting, String value) {
		assertRejected(with(Map.of(plain, address, setting, value), Map.of()),
				setting + " would be ignored, because " + plain + " is a plain address");
	}

	@Test
	void rejectsEnvironmentVariableThatPlainAddressWouldHide() {
		assertRejected(with(Map.of(), Map.of("REDLOCK_NODES", "a", "REDLOCK_NODES_0_DATABASE", "3")),
				"redlock.nodes[0].database would be ignored");
	}

	@Test
	void acceptsEmptyAndUnrelatedVariablesAlongsidePlainAddresses() {
		with(THREE_NODES,
				Map.of("REDLOCK_NODES", "a", "REDLOCK_NODES_0_PASSWORD", "", "REDLOCK_NODES_0_EXTERNAL_SERVICE_HOST",
						"10.0.0.1", "REDLOCK_NODES_SERVICE_HOST", "10.0.0.2"))
			.run((context) -> assertThat(context).hasNotFailed());
		with(Map.of("redlock.nodes", "a", "redlock.nodes[0].password", "${REDIS_PASSWORD:}"), Map.of())
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void acceptsEmptyListThatOverridesAnotherSource() {
		with(Map.of("redlock.nodes", "${NODES:}", "redlock.nodes[0].host", "a"),
				Map.of("REDLOCK_NODES", "", "REDLOCK_MODE", "in-memory"))
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void acceptsPlainAddressesAlongsideOtherEntries() {
		with(Map.of("redlock.nodes[0]", "a", "redlock.nodes[1].host", "b", "redlock.nodes[1].database", "3",
				"redlock.nodes[2]", "c"), Map.of())
			.run((context) -> assertThat(context.getBean(RedlockConnectionDetails.class).getNodes())
				.extracting(Node::host, Node::database)
				.containsExactly(tuple("a", 0), tuple("b", 3), tuple("c", 0)));
	}

	@Test
	void acceptsPlainAddressThatOverridesAnotherFileOfCompositeSource() {
		CompositePropertySource files = new CompositePropertySource("application");
		files.addPropertySource(new MapPropertySource("local.properties", Map.of("redlock.nodes", "a")));
		files.addPropertySource(new MapPropertySource("defaults.properties", THREE_NODES));
		this.runner.withInitializer((context) -> context.getEnvironment().getPropertySources().addLast(files))
			.run((context) -> assertThat(context.getBean(RedlockConnectionDetails.class).getNodes())
				.extracting(Node::host)
				.containsExactly("a"));
	}

	@Test
	void acceptsCommaInPasswordButNotInHost() {
		this.runner.withPropertyValues("redlock.nodes[0].url=redis://user:a,b@host:1")
			.run((context) -> assertThat(context.getBean(RedlockConnectionDetails.class).getNodes())
				.extracting(Node::host, Node::password)
				.containsExactly(tuple("host", "a,b")));
		assertRejected(this.runner.withPropertyValues("redlock.nodes[0].url=redis://host:1,other:2"),
				"more than one URL");
	}

	@Test
	void doesNotApplyCredentialsToNodeWithSimilarName() {
		with(Map.of("redlock.nodes", "redis1:6379,redis:16379", "redlock.credentials[redis1:6379].password", "one"),
				Map.of())
			.run((context) -> assertThat(context.getBean(RedlockConnectionDetails.class).getNodes())
				.extracting(Node::name, Node::password)
				.containsExactly(tuple("redis1:6379", "one"), tuple("redis:16379", null)));
		assertRejected(this.runner.withPropertyValues("redlock.nodes[0].host=a", "redlock.nodes[0].name=node-1",
				"redlock.nodes[1].host=b", "redlock.nodes[1].name=no-de1", "redlock.credentials.node1.password=x"),
				"redlock.credentials.node1", "matches [node-1, no-de1]");
	}

	@Test
	void appliesCredentialsFromEnvironmentByNodeName() {
		with(THREE_NODES,
				Map.of("REDLOCK_CREDENTIALS_FIRST_PASSWORD", "one", "REDLOCK_CREDENTIALS_SECONDONE_PASSWORD", "two",
						"REDLOCK_CREDENTIALS_SECONDONE_USERNAME", "locker"))
			.run((context) -> assertThat(context.getBean(RedlockConnectionDetails.class).getNodes())
				.extracting(Node::username, Node::password)
				.containsExactly(tuple(null, "one"), tuple("locker", "two"), tuple(null, null)));
		assertRejected(with(THREE_NODES, Map.of("REDLOCK_CREDENTIALS_THIRD_PASSWORD", "secret")),
				"redlock.credentials.third", "matches none", "[first, second-one]");
	}

	@Test
	void rejectsUnknownSslBundle() {
		assertRejected(this.runner.withPropertyValues("redlock.nodes[0].host=a", "redlock.nodes[0].ssl.bundle=mine"),
				"redlock.nodes[0].ssl.bundle = \"mine\" is not defined", "spring.ssl.bundle");
	}

	@Test
	void bindsSentinelAndClusterNodes() {
		this.runner
			.withPropertyValues("redlock.nodes[0].sentinel.master=m", "redlock.nodes[0].sentinel.nodes=s1,s2:7",
					"redlock.nodes[1].sentinel.master=n", "redlock.nodes[1].sentinel.nodes=s1,s2:7",
					"redlock.nodes[2].cluster.nodes=c1,c2:8", "redlock.nodes[2].password=secret")
			.run((context) -> assertThat(context.getBean(RedlockConnectionDetails.class).getNodes()).satisfiesExactly(
					(first) -> assertThat(first.topology()).hasToString("Sentinel[master=m, nodes=[s1:26379, s2:7]]"),
					(second) -> assertThat(second.name()).isEqualTo("n@s1:26379"),
					(third) -> assertThat(third).hasToString("Node[name=cluster@c1:6379, host=c1, port=6379]")
						.extracting(Node::topology)
						.hasToString("Cluster[nodes=[c1:6379, c2:8]]")));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', value = {
			"redlock.nodes[0].sentinel.nodes=a | redlock.nodes[0].sentinel.master is not set",
			"redlock.nodes[0].sentinel.master=m | redlock.nodes[0].sentinel.nodes is not set",
			"redlock.nodes[0].sentinel.master=m;redlock.nodes[0].sentinel.nodes=a;redlock.nodes[0].host=b"
					+ " | both sentinel settings and a host",
			"redlock.nodes[0].cluster.nodes=a;redlock.nodes[0].url=redis://b | both cluster settings and a host",
			"redlock.nodes[0].cluster.nodes=a;redlock.nodes[0].database=1 | supports only database 0",
			"redlock.nodes[0].cluster.nodes=a:0 | redlock.nodes[0].cluster.nodes[0] is not a valid address",
			"redlock.nodes[0].cluster.nodes=a;redlock.nodes[0].sentinel.nodes=b;redlock.nodes[0].sentinel.master=m"
					+ " | both 'sentinel' and 'cluster' settings" })
	void rejectsIncompleteOrConflictingTopology(String properties, String problem) {
		assertRejected(this.runner.withPropertyValues(properties.split(";")), problem);
	}

	@Test
	void failsWhenConfiguredDriverIsMissing() {
		assertRejected(
				this.runner.withClassLoader(new FilteredClassLoader("io.lettuce"))
					.withPropertyValues("redlock.nodes[0].host=a", "redlock.client-type=LETTUCE"),
				"Lettuce is not on the classpath", "spring-boot-starter-data-redis");
	}

	@Test
	void acceptsRelaxedPropertyNames() {
		this.runner
			.withPropertyValues("redlock.mode=in-memory", "redlock.commandTimeout=1s", "redlock.key_prefix=a:",
					"redlock.sets[my.set].nodes[0].ssl.enabled=false", "redlock.sets[my.set].nodes[0].host=b",
					"redlock.auto-extend.after=0.5")
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@ParameterizedTest
	@CsvSource({ "redlock.class.name", "redlock.ttl.seconds", "redlock.nodes[0].pasword", "redlock.comand-timeout",
			"redlock.sets.more.key-prefx" })
	void rejectsUnknownProperty(String property) {
		assertRejected(
				this.runner.withPropertyValues("redlock.mode=in-memory", "redlock.nodes[0].host=a", property + "=1s"),
				"Unknown property " + property);
	}

}
