/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

import org.springframework.boot.SpringBootVersion;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Records the dependency versions under test so that {@code run.sh} can print them in its
 * summary table.
 */
class VersionTests {

	private static String versionOfJar(String className) {
		if (!ClassUtils.isPresent(className, null)) {
			return "-";
		}
		Class<?> type = ClassUtils.resolveClassName(className, null);
		Path jar = Path.of(type.getProtectionDomain().getCodeSource().getLocation().getPath());
		return jar.getParent().getFileName().toString();
	}

	private static String server() {
		try (RedisServer server = new RedisServer(); Jedis jedis = server.connect()) {
			return jedis.info("server")
				.lines()
				.filter((line) -> line.startsWith("redis_version:") || line.startsWith("valkey_version:"))
				.reduce((first, second) -> second.startsWith("valkey") ? second : first)
				.orElseThrow()
				.replace("redis_version:", "Redis ")
				.replace("valkey_version:", "Valkey ");
		}
	}

	@Test
	void recordsTestedVersions() throws Exception {
		String versions = Stream
			.of(SpringBootVersion.getVersion(), Integer.toString(Runtime.version().feature()),
					versionOfJar("org.springframework.data.redis.connection.RedisConnectionFactory"),
					versionOfJar("redis.clients.jedis.Jedis"), versionOfJar("io.lettuce.core.RedisClient"), server())
			.collect(Collectors.joining(" | "));
		assertThat(versions).doesNotContain("null");
		String file = System.getProperty("versions.file");
		if (file != null) {
			Files.writeString(Path.of(file), versions);
		}
	}

}
