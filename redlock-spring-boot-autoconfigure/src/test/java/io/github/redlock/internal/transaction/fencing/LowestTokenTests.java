/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests a fencing table that another instance has created again. */
class LowestTokenTests {

	private final EmbeddedDatabase database = new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
		.generateUniqueName(true)
		.build();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				TransactionAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory")
		.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(this.database));

	@AfterEach
	void close() {
		this.database.shutdown();
	}

	@Test
	void retrySucceedsIfClockOfCreatorWasFast() {
		long bound = recreate(Duration.ofHours(1));
		this.runner.run((context) -> {
			assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(() -> commit(context));
			assertThat(commit(context)).isGreaterThanOrEqualTo(bound);
		});
	}

	@Test
	void firstCallSucceedsIfClockOfCreatorWasCorrect() {
		long bound = recreate(Duration.ZERO);
		this.runner.run((context) -> assertThat(commit(context)).isBetween(bound, micros(Duration.ofMinutes(1))));
	}

	private long recreate(Duration skew) {
		FencingTable table = FencingTable.open(this.database, FencingTableName.DEFAULT, (_) -> true);
		new JdbcTemplate(this.database).execute("DROP TABLE redlock_fence");
		long bound = micros(skew);
		table.checkAgain((_) -> true, bound);
		return bound;
	}

	private static long micros(Duration ahead) {
		return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now().plus(ahead));
	}

	/** Commit a locked transaction, and return its token. */
	private static long commit(BeanFactory beans) {
		TransactionTemplate transaction = new TransactionTemplate(beans.getBean(JdbcTransactionManager.class));
		return beans.getBean(Redlock.class).using("a", (lock) -> transaction.execute((_) -> lock.fencingToken()));
	}

}
