/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.util.Objects;

import javax.sql.DataSource;

import io.github.redlock.annotation.DistributedLock;
import jakarta.persistence.EntityManagerFactory;
import org.aopalliance.intercept.MethodInterceptor;

import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/**
 * Starts the {@link Bank} with either library. It declares its own JPA beans, because
 * Spring Boot's starter would also give the other benchmarks a data source.
 */
@EnableTransactionManagement
@EnableJpaRepositories(considerNestedRepositories = true)
@Import({ Bank.class, Bank.Service.class })
class BankApplication {

	/** Start an application that sets only its node. */
	static ConfigurableApplicationContext withLibrary(DataSource pool, Nodes nodes) {
		return builder(pool).sources(StartupTime.Application.class).run(nodes.properties().toArray(String[]::new));
	}

	/** Start an application in which a minimal aspect locks the annotated methods. */
	static ConfigurableApplicationContext withPeer(DataSource pool, Contender peer) {
		DefaultPointcutAdvisor advisor = new DefaultPointcutAdvisor(
				AnnotationMatchingPointcut.forMethodAnnotation(DistributedLock.class), (MethodInterceptor) (call) -> {
					Object lock = Objects.requireNonNull(peer.lock("peer:account:" + call.getArguments()[0]));
					try {
						return call.proceed();
					}
					finally {
						peer.unlock(lock);
					}
				});
		advisor.setOrder(Ordered.HIGHEST_PRECEDENCE);
		return builder(pool)
			.initializers((GenericApplicationContext context) -> context.registerBean(Advisor.class, () -> advisor,
					(bean) -> bean.setRole(BeanDefinition.ROLE_INFRASTRUCTURE)))
			.run();
	}

	private static SpringApplicationBuilder builder(DataSource pool) {
		return new SpringApplicationBuilder(BankApplication.class).web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.initializers((context) -> context.getBeanFactory().registerSingleton("dataSource", pool));
	}

	@Bean
	JdbcTemplate jdbcTemplate(DataSource dataSource) {
		return new JdbcTemplate(dataSource);
	}

	@Bean
	LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
		LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
		factory.setDataSource(dataSource);
		factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
		factory.setManagedTypes(PersistenceManagedTypes.of(Bank.Account.class.getName()));
		return factory;
	}

	@Bean
	JpaTransactionManager transactionManager(EntityManagerFactory factory) {
		return new JpaTransactionManager(factory);
	}

	@Bean(name = Bank.JDBC_MANAGER, defaultCandidate = false)
	JdbcTransactionManager jdbcTransactionManager(DataSource dataSource) {
		return new JdbcTransactionManager(dataSource);
	}

}
