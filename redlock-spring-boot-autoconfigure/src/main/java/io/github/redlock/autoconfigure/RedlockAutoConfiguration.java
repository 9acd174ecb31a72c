package io.github.redlock.autoconfigure;

import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockProperties.Mode;
import io.github.redlock.internal.concurrent.SystemTimeSource;
import io.github.redlock.internal.lock.DefaultRedlock;
import io.github.redlock.internal.memory.InMemoryNodes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/**
 * Auto-configuration of the nodes and the {@link Redlock} bean. It backs off if the
 * application has a {@link Redlock} of its own.
 *
 * @since 0.1.0
 */
@AutoConfiguration(afterName = { "org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration",
		"org.springframework.boot.autoconfigure.data.redis.RedisAutoConfiguration",
		"org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration" })
@ConditionalOnClass(RedisConnectionFactory.class)
@ConditionalOnBooleanProperty(name = "redlock.enabled", matchIfMissing = true)
@EnableConfigurationProperties(RedlockProperties.class)
@Import({ RedlockAutoConfiguration.InMemory.class, RedlockAutoConfiguration.PrimaryLock.class, NodeSetRegistrar.class })
@ImportRuntimeHints(RedlockRuntimeHints.class)
public final class RedlockAutoConfiguration {

	private static final Logger logger = LoggerFactory.getLogger(RedlockAutoConfiguration.class);

	/**
	 * Made by Spring Boot.
	 */
	public RedlockAutoConfiguration() {
	}

	/**
	 * Before any bean can complain of what a misspelt property has left out.
	 */
	@Bean
	static BeanFactoryPostProcessor redlockPropertyNames(Environment environment) {
		return (beanFactory) -> UnknownProperties.check(environment);
	}

	@Bean
	RedlockFactory redlockFactory(RedlockProperties properties, ObjectProvider<InMemoryNodes> inMemoryNodes,
			Environment environment, BeanFactory beanFactory) {
		RedlockSettingsValidator.checkUnits(environment);
		RedlockSettingsValidator.check(properties);
		return new RedlockFactory(properties, environment, beanFactory, inMemoryNodes.getIfAvailable());
	}

	@Bean
	RedlockEventPublisher redlockEventPublisher(ApplicationEventPublisher eventPublisher,
			RedlockProperties properties) {
		return new RedlockEventPublisher(eventPublisher, properties.lockEvents());
	}

	@Bean
	RedlockLifecycle redlockLifecycle(ConfigurableApplicationContext context,
			RedlockEventPublisher redlockEventPublisher, RedlockFactory redlockFactory) {
		return new RedlockLifecycle(context, redlockEventPublisher, redlockFactory);
	}

	/**
	 * The lock on {@code redlock.nodes}.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnMissingBean(Redlock.class)
	static final class PrimaryLock {

		@Bean
		@ConditionalOnMissingBean(RedlockConnectionDetails.class)
		PropertiesRedlockConnectionDetails redlockConnectionDetails(ObjectProvider<SslBundles> sslBundles,
				Environment environment) {
			return new PropertiesRedlockConnectionDetails("redlock.nodes", environment, RedlockProperties::currentNodes,
					sslBundles);
		}

		@Bean(destroyMethod = "close")
		DefaultRedlock redlock(RedlockFactory redlockFactory) {
			return redlockFactory.createPrimary();
		}

	}

	/**
	 * Locks that only this application sees.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnMode(Mode.IN_MEMORY)
	@ConditionalOnMissingBean(InMemoryNodes.class)
	static final class InMemory {

		@Bean(destroyMethod = "close")
		SystemTimeSource redlockTime() {
			return new SystemTimeSource();
		}

		@Bean
		InMemoryNodes inMemoryNodes(SystemTimeSource redlockTime, RedlockProperties properties) {
			logger.warn(
					"redlock.mode is in-memory: locks exclude nobody outside this application context. Use it for tests"
							+ " only.");
			return new InMemoryNodes(redlockTime::nanoTime);
		}

	}

}
