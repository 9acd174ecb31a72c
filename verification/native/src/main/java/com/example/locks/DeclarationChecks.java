/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.locks;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.concurrent.Callable;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.NativeDetector;
import org.springframework.core.annotation.AliasFor;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Checks the ways to declare a lock and its fallback. */
@Component
class DeclarationChecks extends Checks {

	@Autowired
	private ApplicationContext context;

	@Autowired
	private Service service;

	@Override
	void run() {
		returns("composed annotation", "composed:1", () -> this.service.composed(1));
		returns("repeated annotation", true, this.service::repeated);
		returns("inherited method", "inherited:1", () -> this.service.inherited(1));
		returns("annotation on the class", "class:1", () -> this.context.getBean(LockedClass.class).work(1));
		returns("annotation on the interface", "api:1", () -> this.context.getBean(Api.class).call(1));
		returns("@Bean that returns the class", "declared:1", () -> port("declared"));
		checkHidden("@Bean that returns an interface", "hidden", Hidden.class.getName());
		checkHidden("@Bean that returns an anonymous class", "anonymous", Ports.class.getName() + "$1");
		try (LockHandle busy = this.context.getBean(Redlock.class).acquire("taken")) {
			returns("private fallback", "private", () -> asOtherCaller(() -> this.service.withPrivateFallback(1)));
			returns("inherited fallback in a transaction", true,
					() -> asOtherCaller(() -> this.service.withInheritedFallback(1)));
		}
	}

	private void checkHidden(String name, String bean, String className) {
		Callable<String> call = () -> port(bean);
		if (NativeDetector.inNativeImage()) {
			fails(name + " is rejected", "no proxy for its class " + className, call);
		}
		else {
			returns(name, bean + ":1", call);
		}
	}

	private String port(String bean) {
		return this.context.getBean(bean, Port.class).work(1);
	}

	@Retention(RetentionPolicy.RUNTIME)
	@DistributedLock(name = "composed")
	@interface Composed {

		@AliasFor(annotation = DistributedLock.class)
		String[] key();

	}

	static class Base {

		@DistributedLock(name = "inherited", key = "#id")
		public String inherited(long id) {
			return held();
		}

		@Transactional
		public boolean inheritedFallback(long id) {
			return TransactionSynchronizationManager.isActualTransactionActive();
		}

	}

	@Component
	static class Service extends Base {

		@Autowired
		private Redlock redlock;

		@Composed(key = "#id")
		public String composed(long id) {
			return held();
		}

		@DistributedLock(name = "one")
		@DistributedLock(name = "two")
		public boolean repeated() {
			return this.redlock.inspect("one").isPresent() && this.redlock.inspect("two").isPresent();
		}

		@DistributedLock(name = "taken", waitTime = 0, fallback = "privateFallback")
		public String withPrivateFallback(long id) {
			return held();
		}

		private String privateFallback(long id, LockNotAcquiredException ex) {
			return "private";
		}

		@DistributedLock(name = "taken", waitTime = 0, fallback = "inheritedFallback")
		public boolean withInheritedFallback(long id) {
			return false;
		}

	}

	@Component
	@DistributedLock(name = "class", key = "#id")
	static class LockedClass {

		public String work(long id) {
			return held();
		}

	}

	interface Api {

		@DistributedLock(name = "api", key = "#id")
		String call(long id);

	}

	@Component
	static class ApiImplementation implements Api {

		@Override
		public String call(long otherName) {
			return held();
		}

	}

	interface Port {

		String work(long id);

	}

	static class Declared implements Port {

		@Override
		@DistributedLock(name = "declared", key = "#id")
		public String work(long id) {
			return held();
		}

	}

	static class Hidden implements Port {

		@Override
		@DistributedLock(name = "hidden", key = "#id")
		public String work(long id) {
			return held();
		}

	}

	/** The rejected beans are lazy, because they would otherwise stop the startup. */
	@Configuration(proxyBeanMethods = false)
	static class Ports {

		@Bean
		Declared declared() {
			return new Declared();
		}

		@Bean
		@Lazy
		Port hidden() {
			return new Hidden();
		}

		@Bean
		@Lazy
		Port anonymous() {
			return new Port() {

				@Override
				@DistributedLock(name = "anonymous", key = "#id")
				public String work(long id) {
					return held();
				}

			};
		}

	}

}
