/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.LongStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockListener;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockConnectionDetails;
import io.github.redlock.event.NodeErrorEvent;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeNodes;
import io.github.redlock.support.ShortShutdown;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Verifies the examples and claims of the migration page for node-redlock. */
class MigrationTests {

	private final FakeCluster cluster = new FakeCluster(3);

	private final List<String> updated = new ArrayList<>();

	private final List<String> failedNodes = new ArrayList<>();

	private final RedlockListener listener = (event) -> {
		if (event instanceof NodeErrorEvent error) {
			this.failedNodes.add(error.node());
		}
	};

	private final Redlock redlock = this.cluster.client((builder) -> builder.listener(this.listener));

	@Test
	void callbackExampleRunsAndReleasesLocks() {
		assertThat(callbackExample()).isEqualTo("done");
		assertThat(this.updated).containsExactly("foo", "bar")
			.allSatisfy((resource) -> assertThat(this.cluster.holding(resource)).isZero());
	}

	@Test
	void defaultRetryCountAllowsFourAttempts() {
		holdWithOtherLibrary("a");
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> this.redlock.acquire("a"))
			.satisfies((ex) -> assertThat(ex.getAttempts()).hasSize(4));
	}

	@Test
	void nodeErrorIsPublishedAlthoughLockIsGranted() {
		this.cluster.node(0).failWith(new IllegalStateException("broken"));
		assertThat(this.redlock.acquire("a").release()).isTrue();
		this.cluster.time().advance(Duration.ofSeconds(1));
		assertThat(this.failedNodes).containsOnly("node0");
	}

	@Test
	void nodeErrorIsNotPublishedForContention() {
		holdWithOtherLibrary("a");
		assertThat(this.redlock.tryAcquire("a")).isEmpty();
		this.cluster.time().advance(Duration.ofSeconds(1));
		assertThat(this.failedNodes).isEmpty();
	}

	@Test
	void configurationExampleMatchesNodeRedlockDefaults() throws IOException {
		String yaml = Document.of("docs/reference/migration/README.md").blocks("yaml").get(0);
		PropertySource<?> source = new YamlPropertySourceLoader()
			.load("example", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
			.get(0);
		ApplicationContextRunner runner = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withInitializer((context) -> context.getEnvironment().getPropertySources().addFirst(source));
		runner.run((context) -> assertThat(context.getBean(RedlockConnectionDetails.class).getNodes()).hasSize(3));
		FakeNodes.apply(runner, this.cluster).with(ShortShutdown::apply).run((context) -> {
			Redlock configured = context.getBean(Redlock.class);
			// The drift is 1% of the TTL, plus 2ms.
			Duration validity = configured.using("a", Duration.ofSeconds(10), LockHandle::remainingValidity);
			assertThat(validity).hasMillis(9898);
			holdWithOtherLibrary("a");
			// Ten retries follow after 200ms each, give or take 100ms.
			LongSummaryStatistics waits = LongStream.generate(() -> millisUntilFailure(configured))
				.limit(100)
				.summaryStatistics();
			assertThat(waits.getAverage()).isBetween(1850.0, 2150.0);
			assertThat(waits.getMin()).isBetween(1000L, 1900L);
			assertThat(waits.getMax()).isLessThanOrEqualTo(3000L);
		});
	}

	private long millisUntilFailure(Redlock configured) {
		Duration start = this.cluster.time().elapsed();
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> configured.acquire("a"));
		return this.cluster.time().elapsed().minus(start).toMillis();
	}

	private String callbackExample() {
		return this.redlock.using(List.of("foo", "bar"), LockOptions.defaults().withTtl(Duration.ofSeconds(5)),
				(lock) -> {
					update("foo");
					lock.ensureValid();
					update("bar");
					return "done";
				});
	}

	private void update(String resource) {
		this.updated.add(resource);
	}

	private void holdWithOtherLibrary(String resource) {
		this.cluster.nodes().forEach((node) -> node.hold(resource, "other", Duration.ofMinutes(10)));
	}

}
