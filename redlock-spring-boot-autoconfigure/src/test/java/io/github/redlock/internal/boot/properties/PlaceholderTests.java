/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.MapPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a missing or badly written variable cannot move the locks of an instance.
 */
class PlaceholderTests {

	/** No server listens there, which does not fail the startup. */
	private static final String ADDRESS = "127.0.0.1:1";

	private static ApplicationContextRunner runner(Map<String, String> settings) {
		Map<String, Object> all = new HashMap<>(settings);
		for (String list : List.of("redlock.nodes", "redlock.sets.other.nodes")) {
			if (all.keySet().stream().noneMatch((name) -> name.startsWith(list))) {
				all.put(list, ADDRESS);
			}
		}
		return new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
			.withInitializer((context) -> context.getEnvironment()
				.getPropertySources()
				.addFirst(new MapPropertySource("test", all)));
	}

	private static void assertRejected(Map<String, String> settings, String... texts) {
		runner(settings).run((context) -> {
			assertThat(context).hasFailed();
			assertThat(Stream.iterate(context.getStartupFailure(), Objects::nonNull, Throwable::getCause))
				.filteredOn(RedlockConfigurationException.class::isInstance)
				.map(RedlockConfigurationException.class::cast)
				.singleElement()
				.satisfies((ex) -> assertThat(ex.getMessage() + " " + ex.getAction()).contains(texts));
		});
	}

	private static void assertStarts(Map<String, String> settings) {
		runner(settings).run((context) -> assertThat(context).hasNotFailed());
	}

	@ParameterizedTest
	@ValueSource(strings = { "redlock.key-prefix", "redlock.sets.other.key-prefix" })
	void rejectsPrefixIfItsVariableIsMissingOrHasLineBreak(String property) {
		assertRejected(Map.of(property, "shop-${app.env}:"), property + " = shop-${app.env}:", "has no value",
				"same value as on the other instances");
		assertRejected(Map.of(property, "shop-${app.env}:", "app.env", "production\n"),
				property + " = shop-production\\", "line break", "Remove that character");
	}

	@ParameterizedTest
	@ValueSource(strings = { "shop-${app.env}:", "shop-${app.region:eu}:", "{${app.env}}:", "", "$shop:", "my shop:",
			"shop#1:", "#shop:", "o'brien:" })
	void acceptsCorrectPrefix(String prefix) {
		assertStarts(
				Map.of("redlock.key-prefix", prefix, "redlock.sets.other.key-prefix", prefix, "app.env", "production"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "redlock.key-prefix", "redlock.sets.other.key-prefix" })
	void rejectsPrefixWithSpaceQuotesOrComment(String property) {
		Map.of("shop: ", "with a space", " shop:", "with a space", "shop:\u00a0", "with a space", "\"shop:\"", "quotes",
				"'shop:'", "quotes", "\"\"", "quotes", "shop: # production", "comment", "# none", "comment")
			.forEach((prefix, cause) -> assertRejected(Map.of(property, prefix), property + " = " + prefix, cause,
					"stop all of them first"));
	}

	@Test
	void builderKeepsPrefixThatPropertyCannotHave() {
		assertThat(new DefaultRedlockBuilder().keyPrefix("\"shop:\" ").keyPrefix()).isEqualTo("\"shop:\" ");
	}

	@Test
	void inMemoryLocksNeedNoVariable() {
		assertStarts(Map.of("redlock.key-prefix", "shop-${app.env}:", "redlock.mode", "in-memory"));
	}

	/**
	 * A name only labels a node. Wrong credentials or an unknown master make the node
	 * unavailable, which is reported, but do not lead to another server.
	 */
	@ParameterizedTest
	@MethodSource("textProperties")
	void rejectsPlaceholderInEachPropertyThatCanMoveLocks(String property) {
		Map<String, String> settings = new HashMap<>(prerequisites(property));
		settings.put(property, property.endsWith(".url") ? "redis://${missing}:1" : "${missing}");
		if (property.matches(".*\\.(name|username|password|master)")) {
			assertStarts(settings);
		}
		else {
			assertRejected(settings, property.replaceAll("\\.host$", ""));
		}
	}

	/** Return the other settings with which the given one is in use. */
	private static Map<String, String> prerequisites(String property) {
		String node = property.replaceAll("(?<=\\[0]).*", "");
		if (property.contains(".sentinel.")) {
			return Map.of(node + ".sentinel.master", "locks", node + ".sentinel.nodes", ADDRESS);
		}
		if (property.matches(".*\\[0]\\.(name|username|password|ssl.bundle)")) {
			return Map.of(node + ".url", "redis://" + ADDRESS, node + ".password", "secret");
		}
		if (property.startsWith("redlock.credentials")) {
			return Map.of("redlock.nodes[0].url", "redis://" + ADDRESS, "redlock.nodes[0].name", "other",
					"redlock.credentials.other.password", "secret");
		}
		return Map.of();
	}

	static Stream<String> textProperties() {
		return textProperties("redlock", ResolvableType.forClass(RedlockProperties.class));
	}

	private static Stream<String> textProperties(String name, ResolvableType type) {
		Class<?> raw = type.toClass();
		if (raw == Map.class) {
			return textProperties(name + ".other", type.getGeneric(1));
		}
		if (raw == List.class) {
			// Each list can also be written as comma-separated text.
			ResolvableType element = type.getGeneric();
			return Stream.concat(Stream.of(name),
					element.toClass().isRecord() ? textProperties(name + "[0]", element) : Stream.empty());
		}
		if (raw.isRecord()) {
			return Stream.of(raw.getRecordComponents())
				.flatMap((component) -> textProperties(
						name + "." + DataObjectPropertyName.toDashedForm(component.getName()),
						ResolvableType.forMethodReturnType(component.getAccessor())));
		}
		return (raw == String.class) ? Stream.of(name) : Stream.empty();
	}

}
