/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.UUID;
import java.util.stream.IntStream;

import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.TlsServers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Jedis;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Tests for TLS clusters that announce IP addresses. */
@Tag("long")
@Timeout(120)
class AnnouncedAddressNodeIT {

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	/** The seed is listed as {@code localhost}, and the other server has all slots. */
	@ParameterizedTest
	@CsvSource({ "dns:localhost, '', true", "ip:127.0.0.1, '', true", "dns:shard.example.com, shard.example.com, true",
			"dns:shard.example.com, '', false" })
	void acceptsOnlyCertificateForAddressOrKnownName(String subject, String announced, boolean accepted,
			@TempDir Path directory) throws Exception {
		TlsServers tls = new TlsServers(directory);
		KeyStore seedCertificate = tls.certificateFor("dns:localhost");
		KeyStore shardCertificate = tls.certificateFor(subject);
		Path trusted = Files.writeString(directory.resolve("trusted.pem"),
				Files.readString(tls.certificateFile(seedCertificate))
						+ Files.readString(tls.certificateFile(shardCertificate)));
		RedisServer seed = start(tls, seedCertificate, trusted);
		RedisServer shard = start(tls, shardCertificate, trusted);
		Jedis first = this.opened.add(TlsServers.connect(seed.port(), TlsServers.clientContext(seedCertificate)));
		Jedis second = this.opened.add(TlsServers.connect(shard.port(), TlsServers.clientContext(shardCertificate)));
		if (!announced.isEmpty()) {
			assumeTrue(!second.configGet("cluster-announce-hostname").isEmpty(), "requires Redis 7.0");
			second.configSet("cluster-announce-hostname", announced);
		}
		second.clusterAddSlots(IntStream.range(0, 16_384).toArray());
		second.clusterMeet("127.0.0.1", seed.port());
		await().until(() -> first.clusterInfo().contains("cluster_state:ok") && first.clusterNodes().contains(announced)
				&& second.clusterInfo().contains("cluster_state:ok"));
		for (ClientType client : ClientType.values()) {
			new ApplicationContextRunner()
				.withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class, RedlockAutoConfiguration.class))
				.withPropertyValues("redlock.client-type=" + client,
						"spring.ssl.bundle.pem.redis.truststore.certificate=file:" + trusted,
						"redlock.nodes[0].ssl.bundle=redis", "redlock.nodes[0].cluster.nodes=localhost:" + seed.port())
				.run((context) -> {
					Redlock redlock = context.getBean(Redlock.class);
					if (accepted) {
						assertThat(redlock.acquire("a").release()).isTrue();
					}
					else {
						assertThatExceptionOfType(NoQuorumException.class).isThrownBy(() -> redlock.acquire("a"))
							.withMessageContaining("subject alternative names");
					}
				});
		}
	}

	private RedisServer start(TlsServers tls, KeyStore certificate, Path trusted) throws Exception {
		return this.opened.add(tls.start(certificate, "--cluster-enabled", "yes", "--tls-cluster", "yes",
				"--tls-ca-cert-file", trusted.toString(), "--cluster-config-file",
				trusted.resolveSibling(UUID.randomUUID() + ".conf").toString()));
	}

}
