/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.lang.reflect.RecordComponent;

import javax.net.ssl.SSLParameters;

import io.github.redlock.RedlockStatus;
import io.github.redlock.actuate.RedlockHealth;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.TypeReference;
import org.springframework.aot.hint.predicate.ReflectionHintsPredicates;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.config.Task;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link RedlockRuntimeHints}. */
class RedlockRuntimeHintsTests {

	private final ReflectionHintsPredicates reflection = RuntimeHintsPredicates.reflection();

	private final RuntimeHints hints = hints(getClass().getClassLoader());

	private static RuntimeHints hints(ClassLoader classLoader) {
		RuntimeHints hints = new RuntimeHints();
		new RedlockRuntimeHints().registerHints(hints, classLoader);
		return hints;
	}

	@ParameterizedTest
	@ValueSource(strings = { "redis.clients.jedis.Connection", "redis.clients.jedis.PushConsumer",
			"io.lettuce.core.RedisClient", "org.apache.commons.pool2.ObjectPool",
			"org.springframework.session.data.redis.RedisSessionRepository", "reactor.core.publisher.Flux",
			"kotlinx.coroutines.reactor.MonoKt", "org.hibernate.Session",
			"org.springframework.orm.jpa.EntityManagerHolder", "org.springframework.orm.jpa.JpaTransactionManager",
			"org.postgresql.PGConnection",
			"org.apache.shardingsphere.driver.jdbc.core.connection.ShardingSphereConnection",
			"org.springframework.data.redis.connection.RedisConnectionFactory" })
	void registersClassThatRevealsLibrary(String name) {
		assertThat(this.reflection.onType(TypeReference.of(name))).accepts(hints(new StubClassLoader(name)));
	}

	@Test
	void registersPrivateFieldsOfSpring() throws Exception {
		Class<?> taskWrapper = new Task(() -> {
		}).getRunnable().getClass();
		assertThat(this.reflection.onFieldAccess(taskWrapper.getDeclaredField("runnable"))
			.and(this.reflection.onFieldAccess(SimpleAsyncTaskExecutor.class, "taskDecorator"))
			.and(this.reflection.onFieldAccess(TransactionTemplate.class, "transactionManager"))
			.and(this.reflection.onFieldAccess(AbstractPlatformTransactionManager.class,
					"transactionExecutionListeners")))
			.accepts(this.hints);
	}

	@ParameterizedTest
	@ValueSource(classes = { RedlockProperties.class, RedlockProperties.Node.class, RedlockProperties.Ssl.class,
			RedlockProperties.Lock.Retries.class, RedlockProperties.Fencing.Jdbc.class, RedlockHealth.class })
	void registersRecordComponents(Class<?> type) {
		assertThat(type.getRecordComponents()).extracting(RecordComponent::getAccessor)
			.allMatch((accessor) -> this.reflection.onMethodInvocation(accessor).test(this.hints));
	}

	@ParameterizedTest
	@ValueSource(classes = { SSLParameters.class, Runnable.class, RedlockHealth.State.class,
			RedlockStatus.FailureReason.class })
	void registersPublicMethods(Class<?> type) {
		assertThat(this.reflection.onType(type).withMemberCategory(MemberCategory.INVOKE_PUBLIC_METHODS))
			.accepts(this.hints);
	}

	@ParameterizedTest
	@ValueSource(strings = { "io/github/redlock/jdbc/schema-mysql.sql", "redis/clients/jedis/pom.properties" })
	void registersResource(String name) {
		assertThat(getClass().getClassLoader().getResource(name)).isNotNull();
		assertThat(RuntimeHintsPredicates.resource().forResource(name)).accepts(this.hints);
	}

}
