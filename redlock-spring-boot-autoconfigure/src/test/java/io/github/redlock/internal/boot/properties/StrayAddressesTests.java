/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.github.redlock.RedlockConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.FileSystemResource;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Tests for {@link StrayAddresses}. In the test data, {@code N} is the property, and a
 * bar is a line break.
 */
class StrayAddressesTests {

	@ParameterizedTest
	@ValueSource(strings = { "N=redis1:6379|redis2:6379|redis3:6379", "N=redis1:7001|  redis2:7002",
			"N=redis1:6379,|  redis2:6379,|  redis3:6379", "N=redis1:6379,\\|  redis2:6379|  redis3:6379",
			"N=redis1:6379,\\ |  redis2:6379", "N=|  redis1:6379|  redis2:6379", "N=redis-a:7001|redis-b:7002",
			"N=redis1|redis2", "N=east.example.com:6380|west.example.com:6380", "N=10.0.0.1:7001|10.0.0.2:7002",
			"N=[::1]:7001|[::1]:7002", "N=redis://redis1|rediss://user:secret@redis2", "N=${FIRST}|${SECOND}",
			"a=b|N=redis1:6379||# second|redis2:6379", "N=redis1:6379|N=redis2:6379|N=redis3:6379" })
	void rejectsAddressOnSeparateLine(String file) {
		assertThatExceptionOfType(RedlockConfigurationException.class).isThrownBy(() -> check(file))
			.withMessageMatching("(?s)Line \\d of .* redlock.nodes would ignore.*")
			.withMessageNotContaining("secret");
	}

	@ParameterizedTest
	@ValueSource(strings = { "N=redis1:6379", "N=redis1:6379,\\|  redis2:6379,\\|  redis3:6379",
			"N=redis1:6379|server.port:8080", "N=redis1:6379|spring.data.redis.port:6379",
			"N=localhost:6379|redis.port=6379|redis.url=redis://redis2", "N=redis1:6379|  app.timeout 6379",
			"N=redis1:6379|debug.flag", "N=redis1:6379|redis2=6379", "N=redis1:6379|#redis2:6379",
			"N=redis1:6379|N=redis1:6379", "N=redis1:6379|#---|N=redis2:6379", "N=a,b,c|N=localhost:6379",
			"N=redis1:6379|a=b|redis2:6379", "N=redis1:7000|redlock.ttl:7000" })
	void acceptsOtherProperties(String file) {
		assertThatNoException().isThrownBy(() -> check(file));
	}

	@Test
	void acceptsYamlValueThatContinuesOnNextLine(@TempDir Path directory) throws IOException {
		Path file = Files.writeString(directory.resolve("application.yml"),
				"redlock.nodes: redis1:6379,\n  redis2:6379\n");
		MockEnvironment environment = new MockEnvironment();
		new YamlPropertySourceLoader().load("file", new FileSystemResource(file))
			.forEach(environment.getPropertySources()::addFirst);
		ConfigurationPropertySources.attach(environment);
		assertThatNoException().isThrownBy(() -> NodeListSources.check(environment, "redlock.nodes"));
	}

	private static void check(String file) throws IOException {
		String text = file.replace("N=", "redlock.nodes=").replace('|', '\n');
		MockEnvironment environment = new MockEnvironment();
		new PropertiesPropertySourceLoader()
			.load("file", new ByteArrayResource(text.getBytes(StandardCharsets.ISO_8859_1)))
			.forEach(environment.getPropertySources()::addFirst);
		ConfigurationPropertySources.attach(environment);
		NodeListSources.check(environment, "redlock.nodes");
	}

}
