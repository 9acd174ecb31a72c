/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import io.github.redlock.DistributedSemaphore;
import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.LockReleaseException;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.actuate.RedlockHealth;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.TlsServers;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Provokes failures on real servers and checks what an operator reads. */
@Timeout(120)
class RuntimeMessagesIT {

	private static final LockOptions ONCE = LockOptions.builder().waitTime(Duration.ZERO).build();

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServer server = this.opened.add(new RedisServer());

	private void run(String driver, String url, Consumer<Redlock> test) {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.client-type=" + driver, "redlock.nodes[0].name=first",
					"redlock.nodes[0].url=" + url)
			.run((context) -> test.accept(context.getBean(Redlock.class)));
	}

	private String url() {
		return "redis://127.0.0.1:" + this.server.port();
	}

	private static void assertMessage(Class<? extends Throwable> type, ThrowingCallable call, String... parts) {
		await().atMost(Duration.ofSeconds(20))
			.untilAsserted(() -> assertThatThrownBy(call).isInstanceOf(type)
				.message()
				.contains(parts)
				.doesNotContain("Exception")
				.hasSizeLessThan(300));
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void outageNamesTheCauseAndIsLoggedOnce(String driver) {
		run(driver, url(), (redlock) -> {
			LockHandle lock = redlock.acquire("held", Duration.ofHours(1));
			List<String> log = LogCapture.during(() -> {
				this.server.close();
				assertMessage(NoQuorumException.class, () -> redlock.acquire("a"), "(first: cannot connect: ",
						"). Check the Redis servers");
				assertMessage(RedlockException.class, () -> redlock.inspect("a"), "first: cannot connect");
				assertMessage(LockReleaseException.class, lock::release, "first: cannot connect",
						"No action is needed");
			});
			assertThat(log).hasSizeLessThan(5).noneMatch((line) -> line.contains("Exception"));
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	@Tag("long")
	void tlsMismatchIsNamed(String driver, @TempDir Path directory) throws Exception {
		TlsServers tls = new TlsServers(directory);
		run(driver, url().replace("redis:", "rediss:"), (redlock) -> assertMessage(NoQuorumException.class,
				() -> redlock.acquire("a", ONCE), "a port without TLS can also stay silent"));
		run(driver, "redis://127.0.0.1:" + this.opened.add(tls.start(tls.certificateFor("ip:127.0.0.1"))).port(),
				(redlock) -> assertMessage(NoQuorumException.class, () -> redlock.acquire("a", ONCE),
						"if the server requires TLS, use rediss://"));
	}

	@ParameterizedTest
	@CsvSource({ "jedis,redis", "jedis,rediss", "lettuce,redis", "lettuce,rediss" })
	void silentServerIsNotBlamedOnCertificatesOrMissingTls(String driver, String scheme) {
		this.server.freeze();
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.client-type=" + driver,
					"redlock.nodes[0].url=" + url().replace("redis:", scheme + ":"))
			// The test waits for this timeout.
			.withPropertyValues("redlock.connect-timeout=100ms")
			.run((context) -> assertThatExceptionOfType(NoQuorumException.class)
				.isThrownBy(() -> context.getBean(Redlock.class).acquire("a", ONCE))
				.withMessageContaining("no response in time")
				.withMessageNotContainingAny("certificate", "rediss://"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void wrongAddressIsNotMistakenForTlsMismatch(String driver) {
		run(driver, url() + "/99", (redlock) -> assertMessage(NoQuorumException.class, () -> redlock.acquire("a", ONCE),
				"(first: ERR DB index is out of range)"));
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	@Tag("long")
	void reconnectionAttemptsDoNotFillLogWithNettyErrors(CapturedOutput output) {
		run("lettuce", url(), (redlock) -> {
			redlock.acquire("a").release();
			this.server.close();
			assertMessage(NoQuorumException.class, () -> redlock.acquire("a", ONCE), "cannot connect");
			await().during(Duration.ofSeconds(2)).until(() -> !output.toString().contains("RejectedExecution"));
		});
	}

	@Test
	void contentionNamesTheKindOfLock() {
		run("jedis", url(), (redlock) -> {
			DistributedSemaphore semaphore = redlock.getSemaphore("partner", 2, ONCE);
			List<LockHandle> held = List.of(semaphore.acquire(), semaphore.acquire(), redlock.acquire("a"));
			assertMessage(LockContentionException.class, semaphore::acquire, "all 2 permits are in use", "Retry later");
			assertMessage(LockContentionException.class, () -> redlock.acquire("a", ONCE), "it is held by");
			assertThat(redlock.forceRelease("a")).isTrue();
			assertMessage(LockLostException.class, held.get(2)::extend, "first: key missing", "forced release");
			held.forEach(LockHandle::release);
		});
	}

	@Test
	void firstHealthCheckReportsHungNode() {
		run("jedis", url(), (redlock) -> {
			await().until(() -> RedlockHealth.of(redlock).up());
			this.server.freeze();
			RedlockHealth health = RedlockHealth.of(redlock);
			this.server.thaw();
			assertThat(health.up()).isFalse();
			assertThat(health.details().toString()).contains("no response");
		});
	}

}
