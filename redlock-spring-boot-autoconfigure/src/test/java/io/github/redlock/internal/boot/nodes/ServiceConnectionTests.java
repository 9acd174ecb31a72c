/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.nodes;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockConnectionDetails;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.support.FakeContainer;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.testcontainers.containers.GenericContainer;
import org.yaml.snakeyaml.Yaml;

import org.springframework.beans.BeanUtils;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.docker.compose.core.ConnectionPorts;
import org.springframework.boot.docker.compose.core.ImageReference;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.lifecycle.DockerComposeServicesReadyEvent;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/**
 * Tests for Testcontainers and Docker Compose service connections. The services are
 * simulated, so Docker is not required.
 */
class ServiceConnectionTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner().withConfiguration(
			AutoConfigurations.of(ServiceConnectionAutoConfiguration.class, RedlockAutoConfiguration.class));

	@Configuration(proxyBeanMethods = false)
	static class Containers {

		@Bean
		@ServiceConnection("redlock")
		GenericContainer<?> firstNode() {
			return new FakeContainer("redis:8");
		}

		@Bean
		@ServiceConnection("redlock")
		GenericContainer<?> secondNode() {
			return new FakeContainer("redis:8");
		}

		@Bean
		@ServiceConnection("redlock")
		GenericContainer<?> thirdNode() {
			return new FakeContainer("valkey/valkey:9");
		}

	}

	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "The containers start Redis servers")
	void usesContainerBeansAsNodes() {
		this.runner.withUserConfiguration(Containers.class)
			.withPropertyValues("redlock.nodes=elsewhere:1")
			.run((context) -> {
				assertThat(context).hasSingleBean(RedlockConnectionDetails.class);
				assertThat(context.getBean(RedlockConnectionDetails.class).getNodes()).extracting(Node::port)
					.containsExactlyInAnyOrderElementsOf(context.getBeansOfType(FakeContainer.class)
						.values()
						.stream()
						.map((container) -> container.getMappedPort(6379))
						.toList());
				assertThat(TestConnections.nodes(context).nodes()).extracting((node) -> node.name())
					.containsExactly("redlock-1", "redlock-2", "redlock-3");
			});
	}

	@Test
	void usesLabeledComposeServicesAsNodes() {
		this.runner
			.withInitializer((context) -> start(context, service("shop-redlock-3-1", 7003, "redlock"),
					service("shop-redlock-1-1", 7001, "redlock"), service("shop-redlock-2-1", 7002, "redlock"),
					service("shop-cache-1", 7004, null), service("shop-other-1", 7005, "redis")))
			.withPropertyValues("redlock.nodes=elsewhere:1")
			.run((context) -> {
				assertThat(context.getBeansOfType(RedlockConnectionDetails.class)).hasSize(3);
				assertThat(TestConnections.nodes(context).nodes()).extracting((node) -> node.name())
					.containsExactly("shop-redlock-1-1", "shop-redlock-2-1", "shop-redlock-3-1");
				assertThat(context.getBeansOfType(RedlockConnectionDetails.class)
					.values()
					.stream()
					.flatMap((details) -> details.getNodes().stream())).extracting(Node::port)
					.containsExactlyInAnyOrder(7001, 7002, 7003);
			});
	}

	@Test
	@SuppressWarnings("unchecked")
	void documentedComposeFileDefinesThreeNodes() throws IOException {
		Map<String, Object> file = new Yaml().load(Files.readString(Path.of("../docs/guide/compose.yaml")));
		List<RunningService> services = new ArrayList<>();
		((Map<String, Map<String, Object>>) file.get("services")).forEach((name, service) -> {
			List<String> ports = (List<String>) service.get("ports");
			assertThat(ports).singleElement(InstanceOfAssertFactories.STRING).endsWith(":6379");
			assertThat(service.get("image")).isEqualTo("redis:8");
			services.add(new Service(name, Integer.parseInt(ports.get(0).split(":")[1]),
					(Map<String, String>) service.get("labels")));
		});
		this.runner.withInitializer((context) -> start(context, services.toArray(RunningService[]::new)))
			.run((context) -> assertThat(TestConnections.nodes(context).nodes()).extracting((node) -> node.name())
				.containsExactly("redlock-1", "redlock-2", "redlock-3"));
	}

	@Test
	void loadsSslBundleFromServiceLabels() {
		Map<String, String> labels = Map.of("org.springframework.boot.service-connection", "redlock",
				"org.springframework.boot.sslbundle.pem.truststore.certificate", "classpath:missing.pem");
		this.runner.withInitializer((context) -> start(context, new Service("node", 7001, labels)))
			.run((context) -> assertThat(context).getFailure().rootCause().hasMessageContaining("missing.pem"));
	}

	@Test
	void rejectsServiceConnectionsMixedWithCustomDetailsUnlessOneBeanIsPrimary() {
		RedlockConnectionDetails custom = () -> List.of(new Node("custom", "localhost", 1, null, null, 0, null));
		ApplicationContextRunner both = this.runner
			.withInitializer((context) -> start(context, service("shop-redlock-1-1", 7001, "redlock")));
		both.withBean("custom", RedlockConnectionDetails.class, () -> custom)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.isInstanceOf(RedlockConfigurationException.class)
				.hasMessageContaining("2 beans of type RedlockConnectionDetails"));
		both.withBean("custom", RedlockConnectionDetails.class, () -> custom,
				(definition) -> definition.setPrimary(true))
			.run((context) -> assertThat(TestConnections.nodes(context).nodes()).extracting((node) -> node.name())
				.containsExactly("custom"));
	}

	@Test
	void startsWithoutTestcontainersAndDockerCompose() {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withClassLoader(new FilteredClassLoader("org.testcontainers", "org.springframework.boot.testcontainers",
					"org.springframework.boot.docker"))
			.withPropertyValues("redlock.nodes=localhost:1,localhost:2,localhost:3")
			.run((context) -> assertThat(TestConnections.nodes(context).nodes()).hasSize(3));
	}

	private static Service service(String name, int port, @Nullable String connection) {
		return new Service(name, port,
				(connection != null) ? Map.of("org.springframework.boot.service-connection", connection) : Map.of());
	}

	/**
	 * Notify Spring Boot's listener that the Docker Compose services are ready.
	 */
	@SuppressWarnings("unchecked")
	static void start(ApplicationContext context, RunningService... services) {
		try {
			Constructor<DockerComposeServicesReadyEvent> event = DockerComposeServicesReadyEvent.class
				.getDeclaredConstructor(ApplicationContext.class, List.class);
			Class<?> listener = Class.forName("org.springframework.boot.docker.compose.service.connection"
					+ ".DockerComposeServiceConnectionsApplicationListener");
			((ApplicationListener<DockerComposeServicesReadyEvent>) BeanUtils.instantiateClass(listener))
				.onApplicationEvent(BeanUtils.instantiateClass(event, context, List.of(services)));
		}
		catch (ReflectiveOperationException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * A simulated Docker Compose service.
	 */
	record Service(String name, int port, Map<String, String> labels) implements RunningService {

		@Override
		public ImageReference image() {
			return ImageReference.of("valkey/valkey:9");
		}

		@Override
		public String host() {
			return "127.0.0.1";
		}

		@Override
		public ConnectionPorts ports() {
			return mock(ConnectionPorts.class, (call) -> {
				assertThat(call.getMethod().isAnnotationPresent(Deprecated.class)).isFalse();
				assertThat(call.getArguments()).containsExactly(6379);
				return this.port;
			});
		}

		@Override
		public Map<String, @Nullable String> env() {
			return Map.of();
		}

	}

}
