/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.nodes;

import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.internal.redis.ConfiguredNodes;
import io.github.redlock.support.LogCapture;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.boot.ssl.SslStoreBundle;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Tests for {@link CurrentNodeSettings}.
 */
class CurrentNodeSettingsTests {

	private final AtomicReference<Supplier<List<Node>>> details = new AtomicReference<>();

	private static Node node(String name, String password) {
		return node(name, password, null);
	}

	private static Node node(String name, String password, SslBundle bundle) {
		return new Node(name, name + ".invalid", 6379, "user", password, 0, bundle);
	}

	private void setNodes(Node... nodes) {
		this.details.set(() -> List.of(nodes));
	}

	private CurrentNodeSettings settings(Node... nodes) {
		setNodes(nodes);
		return new CurrentNodeSettings("redlock.nodes", () -> this.details.get().get(), List.of(nodes));
	}

	@Test
	void appliesChangedDetailsToNextConnection() {
		CurrentNodeSettings settings = settings(node("a", "one"), node("b", "other"));
		assertThat(settings.get("a").password()).isEqualTo("one");
		setNodes(node("b", "other"), new Node("a", "moved.invalid", 7000, "admin", "two", 0, null));
		assertThat(LogCapture.during(() -> {
			assertThat(settings.get("a")).isEqualTo(new Node("a", "moved.invalid", 7000, "admin", "two", 0, null));
			assertThat(settings.get("b").password()).isEqualTo("other");
		})).isEmpty();
	}

	@Test
	void removedNodeKeepsLastKnownSettings() {
		CurrentNodeSettings settings = settings(node("a", "one"), node("b", "one"));
		setNodes(node("a", "two"), node("b", "two"));
		settings.get("b");
		setNodes(node("a", "three"), node("c", "three"));
		assertThat(LogCapture.during(() -> {
			assertThat(settings.get("a").password()).isEqualTo("three");
			assertThat(settings.get("b").password()).isEqualTo("two");
			assertThat(settings.get("b").host()).isEqualTo("b.invalid");
		})).singleElement(as(InstanceOfAssertFactories.STRING))
			.contains("redlock.nodes")
			.contains("changed from [a, b] to [a, c]")
			.contains("restart the application to add or remove nodes")
			.doesNotContain("three");
	}

	@Test
	void warnsOncePerNodeListChange() {
		CurrentNodeSettings settings = settings(node("a", "one"));
		assertThat(LogCapture.during(() -> {
			setNodes(node("a", "one"), node("b", "one"));
			settings.get("a");
			settings.get("a");
		})).hasSize(1);
		assertThat(LogCapture.during(() -> {
			setNodes(node("a", "one"));
			settings.get("a");
		})).isEmpty();
		assertThat(LogCapture.during(() -> {
			setNodes(node("a", "one"), node("b", "one"));
			settings.get("a");
		})).hasSize(1);
	}

	@Test
	void usesLastKnownSettingsWhenConnectionDetailsThrowException() {
		CurrentNodeSettings settings = settings(node("a", "one"));
		setNodes(node("a", "two"));
		settings.get("a");
		this.details.set(() -> {
			throw new IllegalStateException("the vault is sealed");
		});
		assertThat(LogCapture.during(() -> assertThat(settings.get("a").password()).isEqualTo("two")))
			.singleElement(as(InstanceOfAssertFactories.STRING))
			.contains("Failed to read the connection details")
			.contains("the vault is sealed");
		setNodes(node("a", "three"));
		assertThat(settings.get("a").password()).isEqualTo("three");
	}

	@Test
	void rejectsChangeOfDatabaseOrTls() {
		CurrentNodeSettings settings = settings(node("a", "one"));
		for (Node changed : List.of(node("a", "one", SslBundle.of(SslStoreBundle.NONE)),
				new Node("a", "a.invalid", 6379, "user", "one", 1, null))) {
			setNodes(changed);
			assertThatIllegalStateException().isThrownBy(() -> settings.get("a")).withMessageContaining("restart");
			assertThatIllegalStateException().as("the next reconnection").isThrownBy(() -> settings.get("a"));
		}
	}

	@Test
	void rejectsUnsupportedTlsProtocolAtStartup() {
		Node node = node("a", "one", SslBundle.of(SslStoreBundle.NONE, null, SslOptions.of(null, Set.of("TLSv9"))));
		ConfiguredNodes nodes = new ConfiguredNodes("redlock.nodes");
		nodes.add(NodeTopology.of(node), () -> NodeTopology.of(node));
		assertThatExceptionOfType(RedlockConfigurationException.class).isThrownBy(() -> nodes.check())
			.withMessageContaining("TLSv9");
	}

}
