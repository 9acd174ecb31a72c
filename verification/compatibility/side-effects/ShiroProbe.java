/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example;

import org.apache.shiro.authz.AuthorizationException;
import org.apache.shiro.authz.annotation.RequiresRoles;
import org.apache.shiro.mgt.SecurityManager;
import org.apache.shiro.realm.Realm;
import org.apache.shiro.realm.SimpleAccountRealm;
import org.apache.shiro.spring.web.config.DefaultShiroFilterChainDefinition;
import org.apache.shiro.spring.web.config.ShiroFilterChainDefinition;
import org.apache.shiro.subject.ImmutablePrincipalCollection;
import org.apache.shiro.subject.Subject;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.transaction.annotation.Transactional;

/** Adds Apache Shiro's authorization to {@link Probe}, and prints whether a caller without the role is rejected. */
@Configuration(proxyBeanMethods = false)
public class ShiroProbe {

	/** Shiro's starter enforces a matching strategy for paths that Spring Boot rejects, with or without this library. */
	@Bean
	static BeanFactoryPostProcessor withoutShiroProperties(ConfigurableEnvironment environment) {
		return (_) -> environment.getPropertySources().remove("shiro");
	}

	@Bean
	static Staff staff() {
		return new DefaultStaff();
	}

	/** Shiro creates its realm, and thus the injected service, while Spring is still creating the post-processors. */
	@Bean
	static Realm realm(Staff staff) {
		SimpleAccountRealm realm = new SimpleAccountRealm("staff");
		realm.addAccount("ann", "unused", "clerk");
		realm.addAccount("bob", "unused", "driver");
		return realm;
	}

	@Bean
	static ShiroFilterChainDefinition filterChains() {
		DefaultShiroFilterChainDefinition chains = new DefaultShiroFilterChainDefinition();
		chains.addPathDefinition("/**", "authc");
		return chains;
	}

	@Bean
	Reports reports() {
		return new Reports();
	}

	@Bean
	ApplicationRunner print(Reports reports, SecurityManager securityManager) {
		return (arguments) -> {
			subject("ann", securityManager).execute(reports::print);
			try {
				subject("bob", securityManager).execute(reports::print);
			}
			catch (AuthorizationException ex) {
				System.out.println("rejected the caller without the role");
			}
		};
	}

	private static Subject subject(String user, SecurityManager securityManager) {
		return new Subject.Builder(securityManager).principals(ImmutablePrincipalCollection.ofSinglePrincipal(user, "staff"))
			.authenticated(true)
			.sessionCreationEnabled(false)
			.buildSubject();
	}

	interface Staff {

		void hire();

	}

	static class DefaultStaff implements Staff {

		@Override
		@Transactional
		public void hire() {
		}

	}

	static class Reports {

		@RequiresRoles("clerk")
		public void print() {
		}

	}

}
