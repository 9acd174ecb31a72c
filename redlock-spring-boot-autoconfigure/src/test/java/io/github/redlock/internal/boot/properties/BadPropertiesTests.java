/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.redis.driver.RedisUrl;
import io.github.redlock.support.FuzzInput;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Fuzz tests for configuration properties. Any value must either be accepted or cause an
 * error that names the property and does not reveal a password.
 */
@Tag("long")
class BadPropertiesTests {

	private static final String PASSWORD = "Secret-No.1";

	private static final List<String> PROPERTIES = List.of("redlock.ttl", "redlock.wait-time",
			"redlock.command-timeout", "redlock.connect-timeout", "redlock.replica-timeout", "redlock.retry.count",
			"redlock.retry.delay", "redlock.retry.jitter", "redlock.drift-factor", "redlock.auto-extend.after",
			"redlock.key-prefix", "redlock.nodes[0].host", "redlock.nodes[0].port", "redlock.nodes[0].url",
			"redlock.nodes[0].name", "redlock.nodes[0].database");

	@Test
	void parsesOrRejectsAnyUrlWithoutRevealingPassword() {
		FuzzInput.forSeeds(5000, (input) -> {
			String text = input.anyOf(List.of("", "redis://", "rediss://", "redis:")) + input.text()
					+ input.anyOf(List.of("", "user:", ":")) + PASSWORD + input.anyOf(List.of("@", "@host", "@h:1/"))
					+ input.text();
			try {
				RedisUrl url = RedisUrl.parse("redlock.nodes[0].url", text);
				assertThat(url.host()).isNotBlank();
				assertThat(url.toString()).doesNotContain(PASSWORD);
			}
			catch (RedlockConfigurationException ex) {
				assertThat(ex).hasMessageContaining("redlock.nodes[0].url").hasNoCause();
				assertThat(ex.getMessage() + ex.getAction()).doesNotContain(PASSWORD);
			}
		});
	}

	@Test
	void eitherAcceptsValueOrReportsPropertyNameInError() {
		ApplicationContextRunner runner = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.nodes[0].host=127.0.0.1", "redlock.nodes[0].port=1");
		FuzzInput.forSeeds(300, (input) -> {
			String property = input.anyOf(PROPERTIES);
			String value = input.random().nextBoolean() ? input.text().strip() : input.duration().toString();
			if (value.contains("${")) {
				return;
			}
			runner
				.withInitializer((context) -> context.getEnvironment()
					.getPropertySources()
					.addFirst(new MapPropertySource("input", Map.of(property, value))))
				.run((context) -> {
					Throwable failure = context.getStartupFailure();
					if (failure == null) {
						return;
					}
					List<Throwable> causes = new ArrayList<>();
					for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
						causes.add(cause);
					}
					assertThat(causes).as("%s = %s: %s", property, value, failure)
						.anyMatch((cause) -> cause instanceof RedlockConfigurationException
								|| cause instanceof BindException);
					String key = property.replaceAll("\\[.*", "").replaceAll(".*\\.", "");
					assertThat(causes.toString().replace("-", "").toLowerCase(Locale.ROOT))
						.contains(key.replace("-", ""));
				});
		});
	}

}
