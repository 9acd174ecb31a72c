/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import ch.qos.logback.classic.Level;
import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.aop.DistributedLockAdvisor;
import io.github.redlock.internal.boot.diagnostics.RedlockConfigurationFailureAnalyzer;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.redis.driver.NodeDriver;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeNodes;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.ShortShutdown;
import org.apache.commons.logging.LogFactory;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;

import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/**
 * Tests for {@link RedlockAutoConfiguration}. No Redis server is required.
 */
class RedlockAutoConfigurationTests {

	private static final String[] THREE_NODES = { "redlock.nodes[0].host=127.0.0.1", "redlock.nodes[0].port=1",
			"redlock.nodes[1].host=127.0.0.1", "redlock.nodes[1].port=2", "redlock.nodes[2].host=127.0.0.1",
			"redlock.nodes[2].port=3" };

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				SslAutoConfiguration.class, AopAutoConfiguration.class));

	private static FailureAnalysis analysis(AssertableApplicationContext context) {
		assertThat(context).hasFailed();
		FailureAnalysis analysis = new RedlockConfigurationFailureAnalyzer().analyze(context.getStartupFailure());
		assertThat(analysis).as("failure analysis of %s", context.getStartupFailure()).isNotNull();
		return analysis;
	}

	private void assertRejected(String property, String... inMessage) {
		this.runner.withPropertyValues(THREE_NODES).withPropertyValues(property).run((context) -> {
			FailureAnalysis analysis = analysis(context);
			assertThat(analysis.getDescription()).contains(inMessage);
			assertThat(analysis.getAction()).isNotBlank();
		});
	}

	@Test
	void createsRedlockFromConfiguredNodes() {
		this.runner.withPropertyValues(THREE_NODES).run((context) -> {
			assertThat(context).hasSingleBean(Redlock.class);
			assertThat(TestConnections.nodes(context).nodes()).extracting(LockNode::name)
				.containsExactly("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3");
			assertThat(context.getBean(DefaultRedlock.class).defaultOptions().ttl().orElseThrow())
				.isEqualTo(Duration.ofSeconds(30));
		});
	}

	/**
	 * Spring logs a warning for each bean that is created before all post-processors are
	 * registered.
	 */
	@Test
	void doesNotInitializeBeansBeforePostProcessors() {
		assertThat(LogCapture.during("org.springframework", Level.WARN,
				() -> this.runner.withPropertyValues(THREE_NODES)
					.withBean("bean", Object.class)
					.run((context) -> assertThat(context).hasNotFailed())))
			.isEmpty();
	}

	@Test
	void doesNotExposeNodeConnectionFactoriesAsBeans() {
		this.runner.withPropertyValues(THREE_NODES)
			.run((context) -> assertThat(context).doesNotHaveBean(RedisConnectionFactory.class));
	}

	@Test
	void doesNotReplaceApplicationConnectionFactory() {
		this.runner.withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class))
			.withPropertyValues(THREE_NODES)
			.withPropertyValues("spring.data.redis.port=7777", "spring.data.redis.client-type=jedis")
			.run((context) -> {
				assertThat(context).hasSingleBean(RedisConnectionFactory.class).hasSingleBean(Redlock.class);
				assertThat(context.getBean(JedisConnectionFactory.class).getPort()).isEqualTo(7777);
				assertThat(TestConnections.nodes(context).nodes()).hasSize(3);
			});
	}

	@Test
	void usesApplicationConnectionWhenNoNodesAreConfigured() {
		this.runner.withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class))
			.withPropertyValues("spring.data.redis.client-type=jedis")
			.run((context) -> assertThat(TestConnections.nodes(context).nodes()).singleElement()
				.extracting(LockNode::name)
				.isEqualTo("spring.data.redis"));
		assertThat(LogCapture
			.during(() -> this.runner.withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class))
				.withPropertyValues("spring.data.redis.client-type=jedis")
				.run((context) -> assertThat(context).hasNotFailed())))
			.noneMatch((warning) -> warning.contains("even number"));
	}

	@Test
	void failureAnalysisShowsExampleWhenNoRedisIsConfigured() {
		this.runner.run((context) -> {
			FailureAnalysis analysis = analysis(context);
			assertThat(analysis.getDescription()).contains("redlock.nodes is empty").contains("no Redis connection");
			assertThat(analysis.getAction()).contains("redlock:\n")
				.contains("nodes:")
				.contains("redlock.mode=in-memory");
		});
	}

	@Test
	void failsWithMultipleConnectionFactoriesAndNoPrimary() {
		this.runner.withUserConfiguration(TwoConnectionFactoriesConfiguration.class)
			.run((context) -> assertThat(analysis(context).getDescription()).contains("several Redis connections"));
	}

	@Test
	void failureAnalyzersAreRegistered() {
		assertThat(SpringFactoriesLoader.forDefaultResourceLocation()
			.load(FailureAnalyzer.class, SpringFactoriesLoader.FailureHandler.logging(LogFactory.getLog(getClass()))))
			.hasAtLeastOneElementOfType(RedlockConfigurationFailureAnalyzer.class);
	}

	@Test
	void toleratesEnabledPropertyThatIsTrue() {
		this.runner.withPropertyValues("redlock.mode=in-memory", "redlock.enabled=true")
			.run((context) -> assertThat(context).hasSingleBean(Redlock.class));
	}

	@Test
	void refusesToRunWithoutLocks() {
		Stream
			.of(this.runner.withPropertyValues("redlock.enabled=false"),
					this.runner.withPropertyValues("redlock.enabled=off"),
					this.runner.withPropertyValues("redlock.enabled="),
					this.runner.withSystemProperties("redlock.enabled=false"))
			.forEach((each) -> each
				.run((context) -> assertThat(analysis(context).getAction()).contains("redlock.mode=in-memory")));
	}

	@Test
	void backsOffWhenRedlockBeanIsDefined() {
		this.runner.with(ShortShutdown::apply)
			.withUserConfiguration(CustomRedlockConfiguration.class)
			.run((context) -> {
				assertThat(context).hasSingleBean(Redlock.class);
				assertThat(context).hasSingleBean(DistributedLockAdvisor.class);
			});
	}

	@Test
	void connectionDetailsBeanOverridesNodeProperties() {
		this.runner.withUserConfiguration(CustomConnectionDetailsConfiguration.class)
			.withPropertyValues(THREE_NODES)
			.run((context) -> assertThat(TestConnections.nodes(context).nodes()).singleElement()
				.extracting(LockNode::name)
				.isEqualTo("container"));
	}

	/** Replaces the bean with a mock, as {@code @MockitoBean} does. */
	@Test
	void startsWhenRedlockIsReplacedByMock() {
		this.runner.withPropertyValues(THREE_NODES)
			.withInitializer((context) -> context.addBeanFactoryPostProcessor((beanFactory) -> {
				BeanDefinitionRegistry registry = (BeanDefinitionRegistry) beanFactory;
				registry.removeBeanDefinition("redlock");
				registry.registerBeanDefinition("redlock",
						new RootBeanDefinition(Redlock.class, () -> Mockito.mock(Redlock.class)));
			}))
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void builderCustomizerOverridesProperties() {
		this.runner.withPropertyValues(THREE_NODES)
			.withPropertyValues("redlock.ttl=10s")
			.withBean(RedlockBuilderCustomizer.class, () -> (set, builder) -> builder.ttl(Duration.ofSeconds(5)))
			.run((context) -> assertThat(context.getBean(DefaultRedlock.class).defaultOptions().ttl().orElseThrow())
				.isEqualTo(Duration.ofSeconds(5)));
	}

	@Test
	void lastValueOfEachDefaultOptionWins() {
		Duration five = Duration.ofSeconds(5);
		LockOptions options = LockOptions.builder().ttl(Duration.ofSeconds(9)).retryCount(7).build();
		for (RedlockBuilderCustomizer customizer : List.<RedlockBuilderCustomizer>of(
				(set, builder) -> builder.defaultOptions(options).ttl(five).defaultOptions(LockOptions.defaults()),
				(set, builder) -> builder.ttl(Duration.ofSeconds(9)).defaultOptions(options.withTtl(five)))) {
			this.runner
				.withPropertyValues("redlock.mode=in-memory", "redlock.wait-time=2s", "redlock.max-hold=1m",
						"redlock.retry.count=1", "redlock.retry.delay=1s")
				.withBean(RedlockBuilderCustomizer.class, () -> customizer)
				.run((context) -> {
					LockOptions merged = context.getBean(DefaultRedlock.class).defaultOptions();
					assertThat(merged.ttl()).hasValue(five);
					assertThat(merged.retryCount()).hasValue(7);
					assertThat(merged.waitTime()).hasValue(Duration.ofSeconds(2));
					assertThat(merged.maxHold()).hasValue(Duration.ofMinutes(1));
					assertThat(merged.retryDelay()).hasValue(Duration.ofSeconds(1));
				});
		}
	}

	@Test
	void builderCustomizerReceivesNameOfEachNodeSet() {
		this.runner.withPropertyValues("redlock.mode=in-memory", "redlock.sets.other.key-prefix=other:")
			.withBean(RedlockBuilderCustomizer.class,
					() -> (set, builder) -> builder.defaultOptions(LockOptions.builder().label(set).build()))
			.run((context) -> {
				assertThat(context.getBean(DefaultRedlock.class).defaultOptions().label()).hasValue("redlock");
				assertThat(context.getBean("otherRedlock", DefaultRedlock.class).defaultOptions().label())
					.hasValue("other");
			});
	}

	@ParameterizedTest
	@ValueSource(strings = { "redlock.nodes=", "redlock.client-type=lettuce" })
	void namesStarterIfSpringDataRedisIsNeeded(String property) {
		this.runner.withPropertyValues("redlock.nodes=127.0.0.1:1", property)
			.withClassLoader(new FilteredClassLoader(RedisConnectionFactory.class))
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContaining("Spring Data Redis")
				.hasStackTraceContaining("spring-boot-starter-data-redis"));
	}

	@Test
	void fallsBackToLettuceWithoutJedis() {
		this.runner.withPropertyValues(THREE_NODES)
			.withClassLoader(new FilteredClassLoader("redis.clients.jedis"))
			.run((context) -> assertThat(context).hasNotFailed().hasSingleBean(Redlock.class));
	}

	@Test
	void failsWhenNoDriverIsOnClasspath() {
		this.runner.withPropertyValues(THREE_NODES)
			.withClassLoader(new FilteredClassLoader("redis.clients.jedis", "io.lettuce"))
			.run((context) -> {
				assertThat(context).hasFailed();
				assertThat(context.getStartupFailure()).hasRootCauseInstanceOf(RedlockConfigurationException.class)
					.hasStackTraceContaining("Jedis is not on the classpath")
					.hasStackTraceContaining("test scope");
			});
	}

	@Test
	void rejectsOldJedisOnlyIfListedNodesUseIt() {
		ApplicationContextRunner old = this.runner.withClassLoader(new FilteredClassLoader(NodeDriver.JEDIS_8));
		old.withPropertyValues(THREE_NODES)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.isInstanceOf(RedlockConfigurationException.class)
				.hasMessageContaining("Jedis 8.0 or later"));
		old.withPropertyValues(THREE_NODES)
			.withPropertyValues("redlock.client-type=lettuce")
			.run((context) -> assertThat(context).hasNotFailed());
		old.withBean(JedisConnectionFactory.class,
				() -> new JedisConnectionFactory(new RedisStandaloneConfiguration("127.0.0.1", 1)))
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void appliesLockProperties() {
		FakeCluster cluster = new FakeCluster(3);
		FakeNodes.apply(this.runner, cluster)
			.with(ShortShutdown::apply)
			.withPropertyValues("redlock.ttl=10s", "redlock.drift-factor=0.1", "redlock.retry.count=1",
					"redlock.retry.delay=50ms", "redlock.retry.jitter=0ms", "redlock.command-timeout=70ms",
					"redlock.auto-extend.after=0.5")
			.run((context) -> {
				Redlock redlock = context.getBean(Redlock.class);
				LockHandle lock = redlock.acquire("a");
				assertThat(lock.remainingValidity()).isEqualTo(Duration.ofMillis(10_000 - 1000 - 2));

				Duration start = cluster.time().elapsed();
				LockNotAcquiredException held = catchThrowableOfType(LockNotAcquiredException.class,
						() -> redlock.acquire("a"));
				assertThat(held.getAttempts()).hasSize(2);
				assertThat(cluster.time().elapsed().minus(start)).isEqualTo(Duration.ofMillis(50));
				lock.release();
				redlock.using("b", Duration.ofSeconds(10), (used) -> {
					cluster.clearLogs();
					cluster.time().advance(Duration.ofMillis(5000 - 5000 / 32));
					assertThat(cluster.node(0).log()).isEmpty();
					cluster.time().advance(Duration.ofMillis(5000 / 32));
					assertThat(cluster.node(0).log()).containsExactly("extend [b]");
					return "";
				});
				cluster.node(0).freeze();
				cluster.node(1).freeze();
				start = cluster.time().elapsed();
				assertThat(catchThrowable(() -> redlock.tryAcquire("c"))).isNotNull();
				assertThat(cluster.time().elapsed().minus(start)).isEqualTo(Duration.ofMillis(70));
			});
	}

	@Test
	void appliesWaitTime() {
		FakeCluster cluster = new FakeCluster(3);
		FakeNodes.apply(this.runner, cluster)
			.with(ShortShutdown::apply)
			.withPropertyValues("redlock.wait-time=3s")
			.run((context) -> {
				Redlock redlock = context.getBean(Redlock.class);
				cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
				Duration start = cluster.time().elapsed();
				assertThat(catchThrowable(() -> redlock.acquire("a"))).isNotNull();
				assertThat(cluster.time().elapsed().minus(start)).isEqualTo(Duration.ofSeconds(3));

			});
	}

	@Test
	void passesEachClientPropertyToItsOwnSetting() {
		List<Redlock.Builder> builders = new ArrayList<>();
		this.runner
			.withPropertyValues("redlock.mode=in-memory", "redlock.connect-timeout=2s", "redlock.replica-timeout=3s",
					"redlock.fail-fast-after=4s", "redlock.on-conflicting-nodes=warn", "redlock.owner-in-values=false")
			.withBean(RedlockBuilderCustomizer.class, () -> (set, builder) -> builders.add(builder))
			.run((context) -> assertThat(context.getBean(DefaultRedlock.class).defaultOptions().failFastAfter())
				.hasValue(Duration.ofSeconds(4)));
		assertThat(builders.get(0)).extracting("connectTimeout", "replicaTimeout", "failOnConflict", "owner")
			.containsExactly(Duration.ofSeconds(2), Duration.ofSeconds(3), false, "");
	}

	@Test
	void appliesBuilderCustomizersInTheirOrder() {
		List<Integer> applied = new ArrayList<>();
		ApplicationContextRunner runner = this.runner.withPropertyValues("redlock.mode=in-memory");
		for (int order : List.of(2, 1, 3)) {
			runner = runner.withBean("customizer" + order, RedlockBuilderCustomizer.class,
					() -> (set, builder) -> applied.add(order),
					(definition) -> definition.setAttribute(AbstractBeanDefinition.ORDER_ATTRIBUTE, order));
		}
		runner.run((context) -> assertThat(applied).containsExactly(1, 2, 3));
	}

	@Test
	void acceptsBoundaryValues() {
		this.runner.withPropertyValues(THREE_NODES)
			.withPropertyValues("redlock.ttl=10s", "redlock.retry.count=-1", "redlock.retry.delay=0ms",
					"redlock.retry.jitter=0ms", "redlock.drift-factor=0", "redlock.wait-time=0s",
					"redlock.connect-timeout=100ms", "redlock.command-timeout=50ms", "redlock.auto-extend.after=0.5",
					"redlock.key-prefix=")
			.run((context) -> assertThat(context.getBean(DefaultRedlock.class).defaultOptions().ttl().orElseThrow())
				.isEqualTo(Duration.ofSeconds(10)));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', value = { "redlock.ttl=0s|redlock.ttl = 0s", "redlock.ttl=-1s|redlock.ttl = -1s",
			"redlock.ttl=500us|whole number of milliseconds", "redlock.ttl=2ms|leaves no validity",
			"redlock.ttl=4000d|longer than", "redlock.drift-factor=NaN|redlock.drift-factor = NaN",
			"redlock.drift-factor=-0.1|redlock.drift-factor = -0.1",
			"redlock.drift-factor=0.6|redlock.drift-factor = 0.6", "redlock.retry.count=-2|redlock.retry.count = -2",
			"redlock.retry.delay=-1ms|redlock.retry.delay = -1ms",
			"redlock.retry.jitter=-1ms|redlock.retry.jitter = -1ms", "redlock.wait-time=-1s|redlock.wait-time = -1s",
			"redlock.connect-timeout=0s|redlock.connect-timeout = 0s",
			"redlock.command-timeout=0s|redlock.command-timeout = 0s",
			"redlock.auto-extend.after=0|redlock.auto-extend.after = 0.0",
			"redlock.auto-extend.after=0.95|redlock.auto-extend.after = 0.95",
			"redlock.key-prefix=a{b|redlock.key-prefix = a{b contains a '{' that does not start a valid hash tag",
			"redlock.sets.x.key-prefix={}|redlock.sets.x.key-prefix = {} contains a '{' that does not start a valid hash tag",
			"redlock.command-timeout=2d|longer than 1d" })
	void rejectsInvalidPropertyValue(String property, String inMessage) {
		assertRejected(property, inMessage);
	}

	@Test
	void warnsAboutShortTtl() {
		List<String> warnings = LogCapture.during(() -> this.runner.withPropertyValues(THREE_NODES)
			.withPropertyValues("redlock.ttl=500ms")
			.run((context) -> assertThat(context).hasNotFailed()));
		assertThat(warnings).anyMatch((warning) -> warning.contains("TTL 500ms is less than 600ms"));
	}

	@Test
	void warnsAboutEvenNumberOfNodes() {
		List<String> warnings = LogCapture.during(() -> this.runner.withPropertyValues(Arrays.copyOf(THREE_NODES, 4))
			.run((context) -> assertThat(context).hasSingleBean(Redlock.class)));
		assertThat(warnings).anyMatch((warning) -> warning.contains("even number"));
	}

	@Test
	void singleNodeCausesNoWarning() {
		List<String> warnings = LogCapture.during(() -> this.runner.withPropertyValues(Arrays.copyOf(THREE_NODES, 2))
			.run((context) -> assertThat(context).hasSingleBean(Redlock.class)));
		assertThat(warnings).noneMatch((warning) -> warning.contains("redlock.nodes"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "127.0.0.1", "localhost", "LOCALHOST", "::1" })
	void rejectsDuplicateAddress(String host) {
		this.runner.withPropertyValues(THREE_NODES)
			.withPropertyValues("redlock.nodes[2].host=" + host, "redlock.nodes[2].port=1")
			.run((context) -> assertThat(analysis(context).getDescription()).contains(host + ":1 twice"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "redlock.nodes=app:s3cret@127.0.0.1:1",
			"redlock.nodes=127.0.0.1:1,password=s3cret,ssl=False", "redlock.nodes[0].host=redis://:s3cret@127.0.0.1:1",
			"redlock.nodes[0].host=app:s3cret", "redlock.nodes[0].cluster.nodes=s3cret@127.0.0.1:1" })
	void rejectsMalformedAddressWithoutRepeatingIt(String property) {
		this.runner.withPropertyValues(property).run((context) -> {
			assertThat(analysis(context).getDescription()).contains("redlock.nodes[", "valid");
			assertThat(context.getStartupFailure())
				.satisfies((failure) -> assertThat(Throwables.getStackTrace(failure)).doesNotContain("s3cret"));
		});
	}

	@Test
	void rejectsDuplicateAddressInUrl() {
		this.runner
			.withPropertyValues("redlock.nodes[0].host=redis.example.com",
					"redlock.nodes[1].url=redis://REDIS.example.com:6379/3")
			.run((context) -> assertThat(analysis(context).getDescription()).contains("twice"));
	}

	@Test
	void rejectsDuplicateNodeName() {
		this.runner.withPropertyValues(THREE_NODES)
			.withPropertyValues("redlock.nodes[0].name=one", "redlock.nodes[1].name=one")
			.run((context) -> assertThat(analysis(context).getDescription()).contains("name one twice"));
	}

	private List<RedlockConnectionDetails.Node> nodes(String... properties) {
		List<RedlockConnectionDetails.Node> nodes = new ArrayList<>();
		this.runner.withPropertyValues(properties)
			.run((context) -> nodes.addAll(context.getBean(RedlockConnectionDetails.class).getNodes()));
		return nodes;
	}

	@Test
	void usesDefaultPortAndNodeName() {
		assertThat(nodes("redlock.nodes[0].host=a.invalid")).singleElement()
			.satisfies((node) -> assertThat(node.port()).isEqualTo(6379))
			.satisfies((node) -> assertThat(node.name()).isEqualTo("a.invalid:6379"))
			.satisfies((node) -> assertThat(node.sslBundle()).isNull());
	}

	@Test
	void parsesAllUrlComponents() {
		assertThat(nodes("redlock.nodes[0].url=rediss://us%40er:p%3Ass@a.invalid:7000/5")).singleElement()
			.satisfies((node) -> {
				assertThat(node.host()).isEqualTo("a.invalid");
				assertThat(node.port()).isEqualTo(7000);
				assertThat(node.username()).isEqualTo("us@er");
				assertThat(node.password()).isEqualTo("p:ss");
				assertThat(node.database()).isEqualTo(5);
				assertThat(node.sslBundle()).isNotNull();
				assertThat(node.toString()).doesNotContain("p:ss");
			});
	}

	@ParameterizedTest
	@CsvSource({ "redis://a.invalid, , ", "redis://:secret@a.invalid, , secret", "redis://secret@a.invalid, , secret",
			"redis://user:secret@a.invalid/, user, secret", "redis://user:a+b@a.invalid, user, a+b" })
	void parsesUrlWithPartialUserInfo(String url, String username, String password) {
		assertThat(nodes("redlock.nodes[0].url=" + url)).singleElement().satisfies((node) -> {
			assertThat(node.username()).isEqualTo(username);
			assertThat(node.password()).isEqualTo(password);
			assertThat(node.port()).isEqualTo(6379);
		});
	}

	@Test
	void parsesUrlWithIpv6Address() {
		assertThat(nodes("redlock.nodes[0].url=redis://[::1]:7000")).singleElement()
			.satisfies((node) -> assertThat(node.host()).isEqualTo("::1"));
	}

	@Test
	void bindsAllNodeProperties() {
		assertThat(nodes("redlock.nodes[0].host=a.invalid", "redlock.nodes[0].port=7000",
				"redlock.nodes[0].username=user", "redlock.nodes[0].password=secret", "redlock.nodes[0].database=4",
				"redlock.nodes[0].ssl.enabled=true", "redlock.nodes[0].name=first"))
			.singleElement()
			.satisfies((node) -> {
				assertThat(node.name()).isEqualTo("first");
				assertThat(node.port()).isEqualTo(7000);
				assertThat(node.username()).isEqualTo("user");
				assertThat(node.password()).isEqualTo("secret");
				assertThat(node.database()).isEqualTo(4);
				assertThat(node.sslBundle()).isNotNull();
			});
	}

	@Test
	void combinesUrlWithPasswordProperty() {
		assertThat(nodes("redlock.nodes[0].url=redis://a.invalid", "redlock.nodes[0].password=secret")).singleElement()
			.satisfies((node) -> assertThat(node.password()).isEqualTo("secret"));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|',
			value = { "http://a.invalid|must start with redis://", "a.invalid:6379|must start with redis://",
					"redis://|not a valid URL", "redis:///3|has no valid host", "redis://a_b.invalid|has no valid host",
					"redis://a.invalid/three|not a database index", "redis://a.invalid?x=1|query",
					"redis://user:s3cr3t @a.invalid|not a valid URL",
					"redis://user:s3cr3t@a.invalid/x|not a database" })
	void rejectsInvalidUrlWithoutRevealingPassword(String url, String inMessage) {
		this.runner.withPropertyValues("redlock.nodes[0].url=" + url).run((context) -> {
			FailureAnalysis analysis = analysis(context);
			assertThat(analysis.getDescription()).contains("redlock.nodes[0].url").contains(inMessage);
			assertThat(context.getStartupFailure()).satisfies((failure) -> {
				StringWriter trace = new StringWriter();
				failure.printStackTrace(new PrintWriter(trace));
				assertThat(trace.toString()).doesNotContain("s3cr3t");
			});
		});
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', value = {
			"redlock.nodes[0].url=redis://a.invalid;redlock.nodes[0].host=a|both a URL and a host",
			"redlock.nodes[0].url=redis://a.invalid;redlock.nodes[0].port=1|both a URL and a port",
			"redlock.nodes[0].password=x|neither a host nor a URL",
			"redlock.nodes[0].host=a;redlock.nodes[0].port=70000|redlock.nodes[0].port = 70000",
			"redlock.nodes[0].host=a;redlock.nodes[0].database=-1|redlock.nodes[0].database = -1",
			"redlock.nodes[0].url=redis://:x@a;redlock.nodes[0].password=y|conflicts with another value",
			"redlock.nodes[0].url=rediss://a;redlock.nodes[0].ssl.enabled=false|begins with rediss",
			"redlock.nodes[0].host=a;redlock.nodes[0].ssl.bundle=b;redlock.nodes[0].ssl.enabled=false|ssl.bundle is set",
			"redlock.nodes[0].host=a;redlock.nodes[0].ssl.bundle=none|\"none\" is not defined" })
	void rejectsInvalidOrConflictingNodeProperties(String properties, String inMessage) {
		this.runner.withPropertyValues(properties.split(";"))
			.run((context) -> assertThat(analysis(context).getDescription()).contains("redlock.nodes[0]")
				.contains(inMessage));
	}

	@Configuration(proxyBeanMethods = false)
	static class TwoConnectionFactoriesConfiguration {

		@Bean
		JedisConnectionFactory first() {
			return new JedisConnectionFactory();
		}

		@Bean
		JedisConnectionFactory second() {
			return new JedisConnectionFactory();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class CustomRedlockConfiguration {

		@Bean
		DefaultRedlock custom() {
			return new FakeCluster(3).client();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class CustomConnectionDetailsConfiguration {

		@Bean
		RedlockConnectionDetails custom() {
			return () -> List.of(new RedlockConnectionDetails.Node("container", "127.0.0.1", 1, null, null, 0, null));
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class ConnectionFactoryConfiguration {

		@Bean
		RedisConnectionFactory client() {
			return new JedisConnectionFactory();
		}

	}

	@AutoConfiguration(after = RedlockAutoConfiguration.class)
	static class LateConnectionFactoryAutoConfiguration {

		@Bean
		RedisConnectionFactory lateClient() {
			return new JedisConnectionFactory();
		}

	}

	@Test
	void findsConnectionFactoryInUserConfigurationOrLaterAutoConfiguration() {
		for (ApplicationContextRunner each : List.of(
				this.runner.withUserConfiguration(ConnectionFactoryConfiguration.class),
				this.runner.withConfiguration(AutoConfigurations.of(LateConnectionFactoryAutoConfiguration.class)))) {
			each.run((context) -> assertThat(TestConnections.nodes(context).nodes()).extracting(LockNode::name)
				.containsExactly("spring.data.redis"));
		}
	}

}
