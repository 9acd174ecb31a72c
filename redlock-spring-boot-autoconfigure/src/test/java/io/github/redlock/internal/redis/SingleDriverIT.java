/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockBuilderCustomizer;
import io.github.redlock.support.ContextClassLoader;
import io.github.redlock.support.RedisServer;
import org.aopalliance.intercept.Joinpoint;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Jedis;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.Lifecycle;
import org.springframework.data.redis.connection.DefaultStringRedisConnection;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests each driver while the other, or Spring Data Redis, is missing from the classpath.
 * The JVM can load a class merely to verify another, so the architecture tests cannot
 * show this.
 * <p>
 * The thread's class loader sees neither driver, as on the common pool in a packaged JAR.
 */
class SingleDriverIT {

	@ParameterizedTest
	@CsvSource({ "WithJedis, (lettuce|netty|reactor)-.*", "WithLettuce, (jedis|commons-pool2)-.*",
			"WithStarterAlone, (lettuce|netty|reactor|commons-pool2|spring-data|spring-boot-data|spring-context-support)-.*" })
	void locksWithoutOtherDriver(String application, String missingJars) throws Exception {
		List<URL> classpath = new ArrayList<>();
		String[] entries = StringUtils.tokenizeToStringArray(System.getProperty("java.class.path"), File.pathSeparator);
		for (String entry : entries) {
			File file = new File(entry);
			if (!file.getName().matches(missingJars)) {
				classpath.add(file.toURI().toURL());
			}
		}
		assertThat(classpath).hasSizeLessThan(entries.length);
		try (RedisServer server = new RedisServer();
				URLClassLoader loader = new URLClassLoader(classpath.toArray(URL[]::new),
						ClassLoader.getPlatformClassLoader())) {
			Class<?> type = loader.loadClass(getClass().getName() + "$" + application);
			ContextClassLoader
				.outsideApplication(() -> BeanUtils.instantiateClass(type, IntConsumer.class).accept(server.port()));
		}
	}

	/** Locks on the server with the given port, in each way of connecting to it. */
	abstract static class Application<F extends RedisConnectionFactory & Lifecycle> implements IntConsumer {

		abstract F createFactory(RedisStandaloneConfiguration server);

		@Override
		public void accept(int port) {
			lock(Redlock.builder().node("redis://127.0.0.1:" + port));
			F factory = createFactory(new RedisStandaloneConfiguration("127.0.0.1", port));
			factory.start();
			try {
				lock(Redlock.builder().node("node", factory));
				lock(Redlock.builder().node("node", wrap(factory, Joinpoint::proceed)));
				lock(Redlock.builder().node("node", wrap(factory, Application::wrapConnection)));
			}
			finally {
				factory.stop();
			}
		}

		private static RedisConnectionFactory wrap(RedisConnectionFactory factory, MethodInterceptor interceptor) {
			ProxyFactory proxy = new ProxyFactory(RedisConnectionFactory.class, interceptor);
			proxy.setTarget(factory);
			return (RedisConnectionFactory) proxy.getProxy(Application.class.getClassLoader());
		}

		private static Object wrapConnection(MethodInvocation call) throws Throwable {
			Object result = call.proceed();
			return (result instanceof RedisConnection connection) ? new DefaultStringRedisConnection(connection)
					: result;
		}

		private static void lock(Redlock.Builder builder) {
			try (Redlock redlock = builder.build()) {
				assertThat(redlock.acquire("report").release()).isTrue();
			}
		}

	}

	/** Uses the builder and the annotation without Spring Data Redis. */
	static class WithStarterAlone implements IntConsumer {

		@Override
		public void accept(int port) {
			try (Redlock redlock = Redlock.builder().node("redis://127.0.0.1:" + port).build()) {
				assertThat(redlock.acquire("report").release()).isTrue();
			}
			// Spring Boot looks for its classes with the thread's class loader.
			Thread.currentThread().setContextClassLoader(getClass().getClassLoader());
			new ApplicationContextRunner()
				.withConfiguration(
						AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
				.withPropertyValues("redlock.nodes=127.0.0.1:" + port)
				.withBean(RedlockBuilderCustomizer.class, () -> (set, builder) -> builder.keyPrefix("redlock:shop:"))
				.withBean(Report.class)
				.run((context) -> assertThat(context.getBean(Report.class).isLockedIn(port)).isTrue());
		}

	}

	static class Report {

		@DistributedLock("report")
		boolean isLockedIn(int port) {
			try (Jedis jedis = new Jedis("127.0.0.1", port)) {
				return jedis.get("redlock:shop:report") != null;
			}
		}

	}

	static class WithJedis extends Application<JedisConnectionFactory> {

		@Override
		JedisConnectionFactory createFactory(RedisStandaloneConfiguration server) {
			return new JedisConnectionFactory(server);
		}

	}

	static class WithLettuce extends Application<LettuceConnectionFactory> {

		@Override
		LettuceConnectionFactory createFactory(RedisStandaloneConfiguration server) {
			return new LettuceConnectionFactory(server);
		}

	}

}
