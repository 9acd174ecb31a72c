/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.topology;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;

import io.github.redlock.Redlock;
import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests {@link DnsCacheBypass} with the real cache. That takes another JVM, because a
 * hosts file can be selected only at startup.
 */
class DnsCacheBypassIT {

	@Test
	void reachesServerWhoseCachedAddressIsOutdated(@TempDir Path directory) throws Exception {
		Path output = directory.resolve("output");
		try (RedisServer server = new RedisServer()) {
			Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
					"-XX:TieredStopAtLevel=1", "-Djdk.net.hosts.file=" + directory.resolve("hosts"), "-cp",
					System.getProperty("java.class.path"), Application.class.getName(), String.valueOf(server.port()))
				.redirectErrorStream(true)
				.redirectOutput(output.toFile())
				.start();
			try {
				assertThat(process.onExit()).succeedsWithin(Duration.ofMinutes(1));
				assertThat(process.exitValue()).as(Files.readString(output)).isZero();
			}
			finally {
				process.destroyForcibly();
			}
		}
	}

	static final class Application {

		public static void main(String[] arguments) throws IOException {
			Security.setProperty("networkaddress.cache.ttl", "-1");
			Path hosts = Path.of(System.getProperty("jdk.net.hosts.file"));
			Files.writeString(hosts, "127.0.0.2 db");
			InetAddress outdated = InetAddress.getByName("db");
			// Unlike DNS, the JDK's hosts file is case-sensitive.
			Files.writeString(hosts, "127.0.0.1 db Db dB DB");
			assertThat(InetAddress.getByName("db")).isEqualTo(outdated);
			try (Redlock redlock = Redlock.builder().node("redis://db:" + arguments[0]).build()) {
				assertThat(redlock.acquire("report").release()).isTrue();
			}
		}

	}

}
