/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.internal.redis.ConnectionPath.Settings;
import io.github.redlock.internal.redis.ConnectionPath.Source;
import io.github.redlock.internal.redis.driver.Topology;
import io.github.redlock.support.RedisReplica;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.SentinelProcess;
import io.github.redlock.support.TlsServers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.ClientKillParams;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslOptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * The safeguards of a connection, each of which must hold on every
 * {@link ConnectionPath}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
class ConnectionRulesIT {

	private static final String PROTOCOL = "TLSv1.2";

	private static final String CIPHER = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";

	private final Deque<AutoCloseable> opened = new ArrayDeque<>();

	private final Map<RedisServer, RedisServer> replicas = new HashMap<>();

	private Path directory;

	private TlsServers tls;

	/**
	 * The certificate of the client and of the genuine servers, which announce an IP
	 * address.
	 */
	private KeyStore certificate;

	private Servers plain;

	private Servers genuine;

	/** Masters with a trusted certificate for another host. Their Sentinel is genuine. */
	private Servers impostors;

	private SslBundle bundle;

	@BeforeAll
	void startServers(@TempDir Path directory) throws Exception {
		this.directory = directory;
		this.plain = new Servers(null);
		this.tls = new TlsServers(directory);
		this.certificate = this.tls.certificateFor("dns:" + Settings.HOST);
		KeyStore other = this.tls.certificateFor("dns:another.example.com");
		this.bundle = TlsServers.bundle(this.certificate, this.certificate);
		this.bundle.getStores().getTrustStore().setCertificateEntry("other", other.getCertificate("redis"));
		this.genuine = new Servers(this.certificate);
		this.impostors = new Servers(other);
		List.of(this.plain, this.genuine).forEach(Servers::awaitCluster);
		for (RedisServer master : List.of(this.plain.standalone, this.plain.cluster)) {
			// Use no proxy, because Sentinel would reconnect that replica in the middle
			// of a test.
			this.replicas.put(master, own(new RedisServer()));
			RedisReplica.follow(master, master.port(), this.replicas.get(master));
		}
	}

	@AfterAll
	void stopServers() throws Exception {
		for (AutoCloseable each : this.opened) {
			each.close();
		}
	}

	static Stream<ConnectionPath> all() {
		return ConnectionPath.all();
	}

	static Stream<ConnectionPath> listed() {
		return all().filter(ConnectionPath::isListed);
	}

	static Stream<ConnectionPath> withSslBundle() {
		return all().filter((path) -> path.source() != Source.BUILDER_URL);
	}

	@ParameterizedTest
	@MethodSource("all")
	void locksWithConfiguredUserDatabaseAndPrefix(ConnectionPath path) {
		int database = (path.topology() == Topology.CLUSTER) ? 0 : 3;
		path.run(this.plain.settings(path)
			.database(database)
			.global("key-prefix", Redlock.Builder::keyPrefix, "redlock:shop:"), (redlock) -> {
				try (LockHandle lock = redlock.acquire("a"); Jedis master = this.plain.master(path).connect()) {
					master.select(database);
					assertThat(master.get("redlock:shop:a")).isEqualTo(lock.value());
				}
			});
	}

	@Test
	void prefixOfNodeSetOverridesGlobalPrefix() {
		ConnectionPath path = new ConnectionPath(ClientType.JEDIS, Topology.DIRECT, Source.NODE_SET);
		path.run(this.plain.settings(path)
			.global("key-prefix", Redlock.Builder::keyPrefix, "redlock:shop:")
			.global("sets.other.key-prefix", Redlock.Builder::keyPrefix, "redlock:warehouse:"), (redlock) -> {
				try (LockHandle lock = redlock.acquire("a"); Jedis master = this.plain.master(path).connect()) {
					assertThat(master.get("redlock:warehouse:a")).isEqualTo(lock.value());
				}
			});
	}

	@ParameterizedTest
	@EnumSource
	void logsInWithCredentialsProviderOfLettuce(Topology topology) {
		ConnectionPath path = new ConnectionPath(ClientType.LETTUCE, topology, Source.SHARED_FACTORY);
		path.run(this.plain.settings(path).credentialsProvider(),
				(redlock) -> assertThat(redlock.acquire("a").release()).isTrue());
	}

	@ParameterizedTest
	@MethodSource("withSslBundle")
	void locksOverTlsWithClientCertificate(ConnectionPath path) {
		path.run(this.genuine.settings(path).tls(restrictTo(PROTOCOL, CIPHER)),
				(redlock) -> assertThat(redlock.acquire("a").release()).isTrue());
	}

	@ParameterizedTest
	@MethodSource("all")
	void rejectsUntrustedCertificate(ConnectionPath path) {
		assertUnavailable(path, this.genuine.settings(path).tls(null), "unable to find valid certification path");
	}

	@ParameterizedTest
	@MethodSource("withSslBundle")
	void rejectsCertificateForAnotherHost(ConnectionPath path) {
		assertUnavailable(path, this.impostors.settings(path).tls(this.bundle), "subject alternative");
	}

	@ParameterizedTest
	@MethodSource("withSslBundle")
	void usesOnlyPermittedProtocolsAndCiphers(ConnectionPath path) {
		assertUnavailable(path,
				this.genuine.settings(path).tls(restrictTo("TLSv1.3", CIPHER, "TLS_AES_128_GCM_SHA256")),
				"TLS handshake failed");
		assertUnavailable(path, this.genuine.settings(path).tls(restrictTo(PROTOCOL, CIPHER.replace("ECDSA", "RSA"))),
				"TLS handshake failed");
	}

	@ParameterizedTest
	@MethodSource("all")
	void acquisitionAndExtensionWaitForReplica(ConnectionPath path) {
		path.run(this.plain.settings(path), (redlock) -> {
			LockHandle lock = assertWaitsForReplica(path, () -> redlock.acquire("replicated"));
			assertThat(assertWaitsForReplica(path, lock::extend).release()).isTrue();
		});
	}

	@ParameterizedTest
	@MethodSource("all")
	void requiresConfiguredNumberOfReplicas(ConnectionPath path) {
		assertUnavailable(path, requiringReplicas(path, 2), "of 2 replica(s)");
	}

	@ParameterizedTest
	@MethodSource("listed")
	void numberOfReplicasOfNodeOverridesGlobalNumber(ConnectionPath path) {
		assertUnavailable(path, requiringReplicas(path, 0).nodeProperty("wait-for-replicas=2"), "of 2 replica(s)");
		path.run(requiringReplicas(path, 2).nodeProperty("wait-for-replicas=0"),
				(redlock) -> assertThat(redlock.acquire("a").release()).isTrue());
	}

	@ParameterizedTest
	@MethodSource("all")
	void quarantinesRecentlyStartedServer(ConnectionPath path) {
		Settings settings = this.plain.settings(path)
			.global("restart-quarantine", Redlock.Builder::restartQuarantine, Duration.ofHours(1));
		assertUnavailable(path, settings, "restarted recently");
	}

	@ParameterizedTest
	@MethodSource("all")
	void lockSurvivesClosedConnectionButNotDeletedKey(ConnectionPath path) {
		path.run(this.plain.settings(path), (redlock) -> {
			try (Jedis master = this.plain.master(path).connect()) {
				LockHandle lock = redlock.acquire("a");
				master.clientKill(new ClientKillParams().user(Settings.USER));
				master.scriptFlush();
				lock.extend();
				master.del("redlock:a");
				assertThat(lock.release()).isFalse();
			}
		});
	}

	private <T> T assertWaitsForReplica(ConnectionPath path, Supplier<T> request) {
		RedisServer replica = this.replicas.get(this.plain.master(path));
		replica.freeze();
		CompletableFuture<T> result = CompletableFuture.supplyAsync(request);
		try (Jedis master = this.plain.master(path).connect()) {
			await().pollInterval(Duration.ofMillis(5))
				.until(() -> result.isDone() || !master.info("clients").contains("blocked_clients:0"));
			assertThat(result).isNotDone();
		}
		finally {
			replica.thaw();
		}
		return result.join();
	}

	/** There is only one replica, so do not wait for the default timeout. */
	private Settings requiringReplicas(ConnectionPath path, int count) {
		return this.plain.settings(path)
			.global("wait-for-replicas", Redlock.Builder::waitForReplicas, count)
			.global("replica-timeout", Redlock.Builder::replicaTimeout, Duration.ofMillis(1));
	}

	private SslBundle restrictTo(String protocol, String... ciphers) {
		return SslBundle.of(this.bundle.getStores(), this.bundle.getKey(),
				SslOptions.of(Set.of(ciphers), Set.of(protocol)));
	}

	private static void assertUnavailable(ConnectionPath path, Settings settings, String reason) {
		path.run(settings,
				(redlock) -> assertThatExceptionOfType(NoQuorumException.class)
					.isThrownBy(() -> redlock.tryAcquire(UUID.randomUUID().toString()))
					.withMessageContaining(reason));
	}

	private <T extends AutoCloseable> T own(T resource) {
		this.opened.push(resource);
		return resource;
	}

	/**
	 * A standalone master, a Sentinel that names it, and a cluster of one shard. All
	 * require a login.
	 */
	private final class Servers {

		private final KeyStore keys;

		private final RedisServer standalone;

		private final RedisServer cluster;

		private final int sentinelPort;

		/**
		 * Start masters with the given certificate or, if it is {@code null}, without
		 * TLS.
		 */
		private Servers(KeyStore keys) throws Exception {
			this.keys = keys;
			this.cluster = startMaster("clusterlocker", "--cluster-enabled", "yes", "--cluster-announce-ip",
					"127.0.0.1", "--cluster-config-file",
					ConnectionRulesIT.this.directory.resolve(UUID.randomUUID() + ".conf").toString());
			try (Jedis jedis = connect(this.cluster)) {
				jedis.clusterAddSlots(IntStream.range(0, 16_384).toArray());
			}
			this.standalone = startMaster("locker");
			this.sentinelPort = startSentinel();
		}

		private RedisServer startMaster(String documentedUser, String... more) throws Exception {
			// Redis checks the timeout of a WAIT command only so many times per second.
			List<String> arguments = new ArrayList<>(List.of("--hz", "200"));
			arguments.addAll(List.of(more));
			if (this.keys != null) {
				arguments.addAll(List.of("--tls-cluster", "yes", "--tls-protocols", PROTOCOL, "--tls-auth-clients",
						"yes", "--tls-ca-cert-file", genuineFile().toString()));
			}
			String[] all = arguments.toArray(String[]::new);
			RedisServer server = own(
					(this.keys != null) ? ConnectionRulesIT.this.tls.start(this.keys, all) : new RedisServer(all));
			try (Jedis jedis = connect(server)) {
				jedis.aclSetUser(Settings.USER, RedisServer.documentedAclRules(documentedUser).toArray(String[]::new));
				requireLogin(jedis, Settings.USER, Settings.PASSWORD);
			}
			return server;
		}

		private int startSentinel() throws Exception {
			int tlsPort = TlsServers.freePort();
			String[] arguments = (this.keys != null) ? RedisServer.tlsArguments(tlsPort, genuineFile(), genuineFile())
					: new String[0];
			SentinelProcess sentinel = own(new SentinelProcess(this.standalone.port(), arguments));
			try (Jedis jedis = sentinel.connect()) {
				jedis.aclSetUser(Settings.SENTINEL_USER, "+@all");
				requireLogin(jedis, Settings.SENTINEL_USER, Settings.SENTINEL_PASSWORD);
			}
			return (this.keys != null) ? tlsPort : sentinel.port();
		}

		private Path genuineFile() throws Exception {
			return ConnectionRulesIT.this.tls.keyFile(ConnectionRulesIT.this.certificate);
		}

		private void requireLogin(Jedis server, String user, String password) {
			server.aclSetUser(user, "on", ">" + password);
			server.aclSetUser("default", ">unknown");
		}

		private void awaitCluster() {
			try (Jedis jedis = connect(this.cluster)) {
				await().until(() -> jedis.clusterInfo().contains("cluster_state:ok"));
			}
		}

		private Jedis connect(RedisServer server) {
			return TlsServers.connect(server.port(),
					(this.keys != null) ? ConnectionRulesIT.this.bundle.createSslContext() : null);
		}

		private RedisServer master(ConnectionPath path) {
			return (path.topology() == Topology.CLUSTER) ? this.cluster : this.standalone;
		}

		private Settings settings(ConnectionPath path) {
			return new Settings(switch (path.topology()) {
				case DIRECT, CLUSTER -> master(path).port();
				case SENTINEL -> this.sentinelPort;
			});
		}

	}

}
