/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.List;

import javax.sql.DataSource;

import io.github.redlock.Redlock;
import io.github.redlock.database.WiringIT.Call;
import io.github.redlock.database.WiringIT.Shop;
import io.github.redlock.test.InMemoryLocks;
import jakarta.persistence.EntityManagerFactory;
import org.mockito.AdditionalAnswers;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.batch.infrastructure.support.transaction.ResourcelessTransactionManager;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Role;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.transaction.interceptor.MatchAlwaysTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/** The application configurations of {@link WiringIT}. */
final class Wirings {

	private Wirings() {
	}

	static void inTransaction(PlatformTransactionManager manager, Runnable work) {
		new TransactionTemplate(manager).executeWithoutResult((status) -> work.run());
	}

	private static Call lockedTransaction(Shop shop, PlatformTransactionManager manager) {
		return (work) -> shop.locked(() -> inTransaction(manager, work));
	}

	private static Advisor advisorOfLockedMethod(TransactionManager manager) {
		NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor(
				new TransactionInterceptor(manager, new MatchAlwaysTransactionAttributeSource()));
		advisor.setMappedName("locked");
		return advisor;
	}

	private static PlatformTransactionManager proxyWithoutListeners(Object manager, boolean opaque) {
		ProxyFactory factory = new ProxyFactory(manager);
		factory.setInterfaces(ResourceTransactionManager.class);
		factory.setOpaque(opaque);
		return (PlatformTransactionManager) factory.getProxy();
	}

	static class Plain {

		@Bean
		@Primary
		JdbcTransactionManager transactionManager(DataSource dataSource) {
			return new JdbcTransactionManager(dataSource);
		}

	}

	/** Spring creates the manager before it has registered all post-processors. */
	static class Configurer implements TransactionManagementConfigurer {

		@Autowired
		private PlatformTransactionManager manager;

		@Override
		public TransactionManager annotationDrivenTransactionManager() {
			return this.manager;
		}

	}

	static class TransactionAdvisor {

		@Bean
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		Advisor advisor(TransactionManager manager) {
			return advisorOfLockedMethod(manager);
		}

		@Bean
		Call call(Shop shop) {
			return shop::locked;
		}

	}

	static class EarlyManager {

		@Bean
		static OrderedProcessor needsManager(PlatformTransactionManager manager) {
			return (bean, name) -> bean;
		}

	}

	@Import(EarlyManager.class)
	static class EarlyManagerAndCall {

		@Bean
		InitializingBean callDuringStartup(BeanFactory beans, Shop shop, PlatformTransactionManager manager) {
			return () -> assertThat(WiringIT.isFenced(beans, lockedTransaction(shop, manager))).isTrue();
		}

	}

	/** A parent context that does not use the library. */
	@Import(Plain.class)
	static class Parent {

		@Bean
		EmbeddedDatabase dataSource() {
			return new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2).generateUniqueName(true).build();
		}

	}

	static class ManagerOfTemplate {

		@Bean
		TransactionTemplate template(DataSource dataSource) {
			return new TransactionTemplate(new JdbcTransactionManager(dataSource));
		}

		@Bean
		Call call(Shop shop, TransactionTemplate template) {
			return lockedTransaction(shop, template.getTransactionManager());
		}

	}

	static class ManagerOfInterceptor {

		@Bean
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		Advisor advisor(DataSource dataSource) {
			return advisorOfLockedMethod(new JdbcTransactionManager(dataSource));
		}

		@Bean
		Call call(Shop shop) {
			return shop::locked;
		}

	}

	@Import(Plain.class)
	static class TwoNames {

		@Bean
		PlatformTransactionManager other(JdbcTransactionManager manager) {
			return manager;
		}

	}

	static class ReplacedListeners {

		@Bean
		@DependsOn({ "transactionTemplate", "shop" })
		InitializingBean replace(ConfigurableTransactionManager manager) {
			return () -> manager.setTransactionExecutionListeners(List.of());
		}

	}

	@Import(Plain.class)
	static class DecoratedByPostProcessor {

		@Bean
		static OrderedProcessor decorate() {
			return (bean, name) -> name.equals("transactionManager")
					? mock(PlatformTransactionManager.class, AdditionalAnswers.delegatesTo(bean)) : bean;
		}

		@Bean
		JdbcTransactionManager other(DataSource dataSource) {
			return new JdbcTransactionManager(dataSource);
		}

	}

	/** A post-processor adds a listener that must run before the token is stored. */
	static class PreparingListener {

		@Bean
		static OrderedProcessor prepare() {
			return (bean, name) -> {
				if (bean instanceof JdbcTransactionManager manager) {
					manager.addListener(new FirstStatement(new JdbcTemplate(manager.getDataSource())));
				}
				return bean;
			};
		}

	}

	@Import({ PreparingListener.class, Configurer.class })
	static class EarlyManagerWithPreparingListener {

	}

	static class Scopes {

		@Bean
		static BeanFactoryPostProcessor scopes() {
			return (beans) -> beans.registerScope("thread", new SimpleThreadScope());
		}

	}

	@Import({ Plain.class, Scopes.class })
	static class UnusedManagers {

		@Bean
		@Lazy
		JdbcTransactionManager lazy() {
			throw new IllegalStateException("The database is down");
		}

		@Bean
		@Scope(value = "thread", proxyMode = ScopedProxyMode.INTERFACES)
		JdbcTransactionManager scoped() {
			throw new IllegalStateException("The database is down");
		}

		@Bean
		TransactionTemplate template(@Qualifier("scoped") PlatformTransactionManager manager) {
			return new TransactionTemplate(manager);
		}

	}

	@Import(Scopes.class)
	static class ScopedManager {

		@Bean
		@Scope(value = "thread", proxyMode = ScopedProxyMode.INTERFACES)
		JdbcTransactionManager transactionManager(DataSource dataSource) {
			return new JdbcTransactionManager(dataSource);
		}

	}

	static class ProxyThatHidesListeners {

		@Bean
		static OrderedProcessor proxy() {
			return (bean, name) -> (bean instanceof PlatformTransactionManager) ? proxyWithoutListeners(bean, true)
					: bean;
		}

	}

	static class ProxyOfHiddenBean {

		@Bean(defaultCandidate = false)
		JdbcTransactionManager target(DataSource dataSource) {
			return new JdbcTransactionManager(dataSource);
		}

		@Bean
		@Primary
		PlatformTransactionManager transactionManager(@Qualifier("target") JdbcTransactionManager target) {
			return proxyWithoutListeners(target, false);
		}

	}

	/** A batch step, whose manager is not a bean, runs a query before the call. */
	static class InsideOtherManager {

		@Bean
		Call call(Shop shop, DataSource dataSource) {
			return (work) -> inTransaction(new ResourcelessTransactionManager(), () -> {
				new JdbcTemplate(dataSource).execute("SELECT 1");
				shop.book(work);
			});
		}

	}

	static class InsideSupports {

		@Bean
		Call call(Shop shop, DataSource dataSource, PlatformTransactionManager manager) {
			TransactionTemplate supports = new TransactionTemplate(manager);
			supports.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS);
			return (work) -> supports.executeWithoutResult((status) -> {
				new JdbcTemplate(dataSource).execute("SELECT 1");
				shop.book(work);
			});
		}

	}

	@Import(Plain.class)
	static class OtherManagerInside {

		@Bean
		ResourcelessTransactionManager other() {
			return new ResourcelessTransactionManager();
		}

		@Bean
		Call call(Shop shop, ResourcelessTransactionManager other) {
			return (work) -> shop.book(() -> inTransaction(other, work));
		}

	}

	@Import(Plain.class)
	static class CallOfOther {

		@Bean
		Call call(Shop shop, @Qualifier("other") PlatformTransactionManager other) {
			return lockedTransaction(shop, other);
		}

	}

	@Import(CallOfOther.class)
	static class SecondPool {

		@Bean
		JdbcTransactionManager other(DataSource dataSource) {
			return new JdbcTransactionManager(new DelegatingDataSource(dataSource));
		}

	}

	@Import(SecondPool.class)
	static class SecondPoolAfterCommit {

		@Bean
		@Primary
		Call afterCommit(@Qualifier("call") Call call, PlatformTransactionManager manager) {
			return (work) -> inTransaction(manager,
					() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

						@Override
						public void afterCommit() {
							call.accept(work);
						}

					}));
		}

	}

	@Import(CallOfOther.class)
	static class CopiedListeners {

		@Bean
		JdbcTransactionManager other(JdbcTransactionManager first) {
			JdbcTransactionManager other = new SecondPool().other(first.getDataSource());
			other.setTransactionExecutionListeners(first.getTransactionExecutionListeners());
			return other;
		}

	}

	/** Only a client that knows of the table warns about the second manager. */
	@Import(UnsynchronizedSecondManager.class)
	static class EarlyClient {

		@Bean
		static OrderedProcessor needsClient(Redlock redlock) {
			return (bean, name) -> bean;
		}

	}

	@Import(UnsynchronizedSecondManager.class)
	static class ReplacedClient {

		@Bean
		InMemoryLocks replacement() {
			return InMemoryLocks.create();
		}

		@Bean
		static OrderedProcessor replace(InMemoryLocks replacement) {
			return (bean, name) -> (bean instanceof Redlock) ? replacement.getRedlock() : bean;
		}

	}

	@Import(UnsynchronizedSecondManager.class)
	static class ProxiedClient {

		@Bean
		static OrderedProcessor proxy() {
			return (bean, name) -> (bean instanceof Redlock) ? new ProxyFactory(bean).getProxy() : bean;
		}

	}

	static class JpaWithoutVendorAdapter {

		@Bean
		JpaTransactionManager transactionManager(DataSource dataSource) {
			JpaTransactionManager manager = new JpaTransactionManager(mock(EntityManagerFactory.class));
			manager.setDataSource(dataSource);
			return manager;
		}

	}

	static class Unsynchronized {

		@Bean
		JdbcTransactionManager transactionManager(DataSource dataSource) {
			JdbcTransactionManager manager = new JdbcTransactionManager(dataSource);
			manager.setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER);
			return manager;
		}

	}

	@Import(CallOfOther.class)
	static class UnsynchronizedSecondManager {

		@Bean
		JdbcTransactionManager other(DataSource dataSource) {
			return new Unsynchronized().transactionManager(dataSource);
		}

	}

	/** A post-processor that is ordered, as those of libraries usually are. */
	interface OrderedProcessor extends BeanPostProcessor, Ordered {

		@Override
		Object postProcessAfterInitialization(Object bean, String beanName);

		@Override
		default int getOrder() {
			return 0;
		}

	}

	private record FirstStatement(JdbcTemplate jdbc) implements TransactionExecutionListener {

		@Override
		public void afterBegin(TransactionExecution transaction, Throwable failure) {
			assertThat(WiringIT.hasToken(this.jdbc)).as("token before the application's listener").isFalse();
		}

	}

}
