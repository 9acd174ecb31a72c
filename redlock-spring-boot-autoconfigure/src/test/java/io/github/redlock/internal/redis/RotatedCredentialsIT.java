/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockConnectionDetails;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Address;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Cluster;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Sentinel;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Server;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Topology;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisCluster;
import io.github.redlock.support.RedisSentinel;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.TlsServers;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.params.ClientKillParams;
import redis.clients.jedis.params.SetParams;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.DataAccessResourceFailureException;

import static io.github.redlock.autoconfigure.TestConnections.trustBundle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for passwords, certificates and addresses that change while the application is
 * running.
 */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("long")
class RotatedCredentialsIT {

	private static final Duration TTL = Duration.ofSeconds(30);

	/**
	 * Lock options with a long wait time. The wait gives the client enough time to detect
	 * that a node is available again.
	 */
	private static final LockOptions LONG_WAIT = LockOptions.builder().waitTime(Duration.ofSeconds(20)).build();

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final AtomicReference<Node> current = new AtomicReference<>();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
		.withBean(RedlockConnectionDetails.class, () -> () -> List.of(this.current.get()));

	@TempDir
	private Path directory;

	private TlsServers tls() {
		return new TlsServers(this.directory);
	}

	private void setConnectionDetails(RedisServer server, String user, String password, SslBundle bundle) {
		this.current.set(new Node("rotating", "127.0.0.1", server.port(), user, password, 0, bundle));
	}

	private static Jedis administrator(RedisServer server, SslBundle bundle) {
		return TlsServers.connect(server.port(), (bundle != null) ? bundle.createSslContext() : null);
	}

	private static void killConnections(Jedis administrator) {
		for (ClientType type : List.of(ClientType.NORMAL, ClientType.PUBSUB)) {
			administrator.clientKill(new ClientKillParams().type(type).skipMe(ClientKillParams.SkipMe.YES));
		}
	}

	private static void assertCanLock(Redlock redlock) {
		LockHandle lock = redlock.acquire("a", LONG_WAIT.withTtl(TTL));
		assertThat(lock.release()).isTrue();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void usesRotatedAclUserPassword(boolean encrypted) throws Exception {
		KeyStore keyStore = tls().certificateFor("ip:127.0.0.1");
		RedisServer server = this.opened.add(encrypted ? tls().start(keyStore) : new RedisServer());
		SslBundle bundle = encrypted ? trustBundle(keyStore) : null;
		Jedis administrator = this.opened.add(administrator(server, bundle));
		administrator.aclSetUser("app", "on", ">one", "~*", "&*", "+@all");
		setConnectionDetails(server, "app", "one", bundle);
		this.runner.run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			assertCanLock(redlock);
			administrator.aclSetUser("app", "resetpass", ">two");
			setConnectionDetails(server, "app", "two", bundle);
			assertCanLock(redlock);
			killConnections(administrator);
			assertCanLock(redlock);
			assertSubscribesAs(redlock, administrator, "app");
		});
	}

	@ParameterizedTest
	@CsvSource({ "lettuce,server", "jedis,sentinel", "lettuce,sentinel", "jedis,cluster", "lettuce,cluster" })
	void usesRotatedPasswordWithEveryDriverAndTopology(String driver, String kind) {
		List<RedisServer> servers = new ArrayList<>();
		Topology topology = start(kind, servers);
		Consumer<String> rotate = (password) -> {
			this.current
				.set(new Node("rotating", "127.0.0.1", servers.get(0).port(), "app", password, 0, null, topology));
			for (RedisServer server : servers) {
				try (Jedis jedis = server.connect()) {
					jedis.aclSetUser("app", "on", "resetpass", ">" + password, "~*", "&*", "+@all");
					jedis.clientKill(new ClientKillParams().user("app"));
				}
			}
		};
		rotate.accept("one");
		this.runner.withPropertyValues("redlock.client-type=" + driver).run((context) -> {
			LockHandle lock = context.getBean(Redlock.class).acquire("a", LONG_WAIT.withTtl(TTL));
			rotate.accept("two");
			assertThat(lock.extend().release()).isTrue();
		});
	}

	private Topology start(String kind, List<RedisServer> servers) {
		if (kind.equals("sentinel")) {
			RedisSentinel sentinel = this.opened.add(new RedisSentinel());
			servers.add(sentinel.first());
			return new Sentinel(RedisSentinel.MASTER, List.of(new Address("127.0.0.1", sentinel.port())), null, null);
		}
		if (kind.equals("cluster")) {
			RedisCluster cluster = this.opened.add(new RedisCluster());
			servers.addAll(List.of(cluster.server(0), cluster.server(1), cluster.server(2)));
			return new Cluster(List.of(new Address("127.0.0.1", cluster.server(0).port())));
		}
		servers.add(this.opened.add(new RedisServer()));
		return new Server();
	}

	/** Assert that the pub/sub connection also uses the current credentials. */
	private static void assertSubscribesAs(Redlock redlock, Jedis administrator, String user) throws Exception {
		administrator.set("redlock:b", "other-client", SetParams.setParams().px(TTL.toMillis()));
		CompletableFuture<LockHandle> waiting = redlock.acquireAsync(List.of("b"), LONG_WAIT.withTtl(TTL));
		Awaitility.await()
			.atMost(Duration.ofSeconds(20))
			.until(() -> administrator.clientList(ClientType.PUBSUB).contains("user=" + user));
		administrator.del("redlock:b");
		assertThat(waiting.get(20, TimeUnit.SECONDS).release()).isTrue();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void usesRotatedServerPassword(boolean encrypted) throws Exception {
		KeyStore keyStore = tls().certificateFor("ip:127.0.0.1");
		RedisServer server = this.opened.add(encrypted ? tls().start(keyStore) : new RedisServer());
		SslBundle bundle = encrypted ? trustBundle(keyStore) : null;
		Jedis administrator = this.opened.add(administrator(server, bundle));
		administrator.configSet("requirepass", "one");
		setConnectionDetails(server, null, "one", bundle);
		this.runner.run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			assertCanLock(redlock);
			administrator.configSet("requirepass", "two");
			setConnectionDetails(server, null, "two", bundle);
			killConnections(administrator);
			assertCanLock(redlock);
		});
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void usesChangedAddressAndServerCertificate(boolean encrypted) throws Exception {
		KeyStore before = tls().certificateFor("ip:127.0.0.1");
		KeyStore after = tls().newCertificateFor("ip:127.0.0.1");
		RedisServer first = this.opened.add(encrypted ? tls().start(before) : new RedisServer());
		RedisServer second = this.opened.add(encrypted ? tls().start(after) : new RedisServer());
		setConnectionDetails(first, null, null, encrypted ? trustBundle(before) : null);
		// The second server lacks the data of the first one, so it would pause.
		this.runner.withPropertyValues("redlock.restart-quarantine=0").run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			assertCanLock(redlock);
			setConnectionDetails(second, null, null, encrypted ? trustBundle(after) : null);
			first.kill();
			assertCanLock(redlock);
		});
	}

	/** Spring Boot reloads the SSL bundle when the certificate file is replaced. */
	@Test
	void usesRotatedClientCertificate() throws Exception {
		KeyStore serverKeyStore = tls().certificateFor("ip:127.0.0.1");
		KeyStore before = tls().certificateFor("dns:client");
		KeyStore after = tls().newCertificateFor("dns:client");
		RedisServer server = this.opened.add(tls().start(serverKeyStore, "--tls-auth-clients", "yes",
				"--tls-ca-cert-file", tls().certificateFile(before).toString()));
		Jedis administrator = this.opened.add(administrator(server, TlsServers.bundle(serverKeyStore, before)));
		Path file = tls().keyFile(before);
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, SslAutoConfiguration.class))
			.withPropertyValues("redlock.nodes[0].host=127.0.0.1", "redlock.nodes[0].port=" + server.port(),
					"redlock.nodes[0].ssl.bundle=client", "spring.ssl.bundle.pem.client.keystore.certificate=" + file,
					"spring.ssl.bundle.pem.client.keystore.private-key=" + file,
					"spring.ssl.bundle.pem.client.truststore.certificate=" + tls().certificateFile(serverKeyStore),
					"spring.ssl.bundle.pem.client.reload-on-update=true",
					"spring.ssl.bundle.watch.file.quiet-period=100ms")
			.run((context) -> {
				Redlock redlock = context.getBean(Redlock.class);
				assertCanLock(redlock);
				administrator.configSet("tls-ca-cert-file", tls().certificateFile(after).toString());
				killConnections(administrator);
				assertThatExceptionOfType(NoQuorumException.class).isThrownBy(() -> redlock.acquire("a", TTL))
					.withCauseInstanceOf(DataAccessResourceFailureException.class);
				Files.move(tls().keyFile(after), file, StandardCopyOption.ATOMIC_MOVE);
				assertCanLock(redlock);
				assertSubscribesAs(redlock, administrator, "default");
			});
	}

	@Test
	void reusesOneTlsConnectionAndClosesItOnShutdown() throws Exception {
		KeyStore keyStore = tls().certificateFor("ip:127.0.0.1");
		RedisServer server = this.opened.add(tls().start(keyStore));
		Jedis administrator = this.opened.add(administrator(server, trustBundle(keyStore)));
		setConnectionDetails(server, null, null, trustBundle(keyStore));
		this.runner.run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			for (int i = 0; i < 5; i++) {
				assertCanLock(redlock);
			}
			assertThat(administrator.clientList(ClientType.NORMAL)).containsOnlyOnce("name=redlock");
		});
		Awaitility.await()
			.atMost(Duration.ofSeconds(20))
			.until(() -> !administrator.clientList(ClientType.NORMAL).contains("name=redlock"));
	}

}
