/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.List;

import javax.net.ssl.SSLParameters;

import io.github.redlock.RedlockStatus;
import io.github.redlock.actuate.RedlockHealth;
import io.github.redlock.internal.boot.aot.LockedMethodAotProcessor;
import io.github.redlock.internal.boot.diagnostics.LostConnectionCheck;
import io.github.redlock.internal.redis.driver.NodeDriver;
import io.github.redlock.internal.transaction.fencing.FencingTables;
import io.github.redlock.internal.transaction.fencing.Routing;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.config.Task;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/**
 * Registers the hints that the library's own code needs in a native image. Those for the
 * application's classes come from {@link LockedMethodAotProcessor}.
 */
final class RedlockRuntimeHints implements RuntimeHintsRegistrar {

	/**
	 * The classes by which the library detects optional libraries. An image reports a
	 * class without a hint as absent, which would silently disable a safeguard such as
	 * the guard of reactive transactions.
	 */
	private static final List<String> DETECTED_CLASSES = List.of(NodeDriver.JEDIS, NodeDriver.JEDIS_8,
			"io.lettuce.core.RedisClient", "org.apache.commons.pool2.ObjectPool", LostConnectionCheck.REDIS_SESSIONS,
			"reactor.core.publisher.Flux", "kotlinx.coroutines.reactor.MonoKt", "org.hibernate.Session",
			"org.springframework.orm.jpa.EntityManagerHolder", "org.springframework.orm.jpa.JpaTransactionManager",
			"org.postgresql.PGConnection",
			"org.apache.shardingsphere.driver.jdbc.core.connection.ShardingSphereConnection", NodeDriver.SPRING_DATA,
			"org.mybatis.spring.SqlSessionHolder");

	@Override
	public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		hints.resources().registerPattern("io/github/redlock/internal/redis/script/*.lua");
		hints.resources().registerPattern("io/github/redlock/jdbc/*.sql");
		for (List<String> names : List.of(DETECTED_CLASSES, Routing.DETECTED_CLASSES, FencingTables.SEATA)) {
			names.forEach((name) -> hints.reflection().registerTypeIfPresent(classLoader, name));
		}
		// Spring creates the predicate of @Retryable by reflection.
		hints.reflection()
			.registerTypeIfPresent(classLoader, "io.github.redlock.SafeToRetry",
					MemberCategory.INVOKE_DECLARED_CONSTRUCTORS);
		registerProperties(hints.reflection());
		registerConnections(hints);
		registerSpringInternals(hints.reflection());
		registerHealth(hints.reflection());
	}

	private static void registerProperties(ReflectionHints hints) {
		// The check for unknown properties lists the components of these records.
		new BindingReflectionHintsRegistrar().registerReflectionHints(hints, RedlockProperties.class);
		// Spring Boot finds this method by reflection, to bind
		// redlock.nodes=a:6379,b:6379.
		hints.registerMethod(ClassUtils.getMethod(RedlockProperties.Node.class, "of", String.class),
				ExecutableMode.INVOKE);
	}

	private static void registerConnections(RuntimeHints hints) {
		// ServerName copies these settings as bean properties. Without the hint, the copy
		// would lack all of them, including the verification of the host name.
		hints.reflection().registerType(SSLParameters.class, MemberCategory.INVOKE_PUBLIC_METHODS);
		// Jedis logs an error if it cannot read its version.
		hints.resources().registerPattern("redis/clients/jedis/pom.properties");
	}

	private static void registerSpringInternals(ReflectionHints hints) {
		// TransactionManagers reads these fields.
		hints.registerType(TransactionTemplate.class, (type) -> type.withField("transactionManager"));
		hints.registerType(AbstractPlatformTransactionManager.class,
				(type) -> type.withField("transactionExecutionListeners"));
		// ObservedCronTask unwraps a task, and names Runnable.run if it finds no method.
		for (Class<?> wrapper : Task.class.getDeclaredClasses()) {
			hints.registerType(wrapper, (type) -> type.withField("runnable"));
		}
		hints.registerType(Runnable.class, MemberCategory.INVOKE_PUBLIC_METHODS);
		// TriggeredRuns extends the decorator of a scheduler.
		hints.registerType(SimpleAsyncTaskExecutor.class, (type) -> type.withField("taskDecorator"));
	}

	private static void registerHealth(ReflectionHints hints) {
		// Jackson writes these values as health details.
		new BindingReflectionHintsRegistrar().registerReflectionHints(hints, RedlockHealth.class,
				RedlockHealth.State.class, RedlockStatus.FailureReason.class);
	}

}
