/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.security;

import java.util.List;

import cn.dev33.satoken.annotation.SaCheckLogin;
import cn.dev33.satoken.annotation.SaCheckRole;
import cn.dev33.satoken.annotation.SaIgnore;
import cn.dev33.satoken.annotation.handler.SaAnnotationHandlerInterface;
import cn.dev33.satoken.aop.SaAopPointcutAdvisorBeanRegister;
import cn.dev33.satoken.aop.SaAroundAnnotationMethodInterceptor;
import cn.dev33.satoken.aop.SaAroundAnnotationPointcutAdvisor;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.internal.aop.DistributedLockAdvisor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanDefinitionCustomizer;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.context.support.GenericApplicationContext;

import static io.github.redlock.security.AuthorizationTests.failsWith;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests that the startup rejects a fallback that Sa-Token's advisor does not cover. */
class SaTokenTests {

	private final ApplicationContextRunner runner = AuthorizationTests.runner(SaToken.class);

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void rejectsFallbackWithoutAnnotation(boolean lazy) {
		this.runner.withBean(Uncovered.class, Uncovered::new, (definition) -> definition.setLazyInit(lazy))
			.run(failsWith("SaAroundAnnotationPointcutAdvisor", "does not apply to the fallback",
					"getBeanDefinition(\"saAroundAnnotationHandlePointcutAdvisor\")"));
	}

	@ParameterizedTest
	@ValueSource(classes = { ForUsers.class, Overriding.class })
	void rejectsFallbackThatHasOnlyWeakerAnnotationOfClass(Class<?> type) {
		this.runner.withBean(type).run(failsWith("applies only the annotations of the class"));
	}

	@ParameterizedTest
	@ValueSource(classes = { Covered.class, WithoutFallback.class })
	void acceptsFallbackWithAnnotationAndMethodWithoutFallback(Class<?> type) {
		this.runner.withBean(type).run((context) -> assertThat(context).hasNotFailed());
	}

	@ParameterizedTest
	@ValueSource(classes = { OpenMethod.class, OpenMethodForUsers.class, OpenClass.class })
	void acceptsFallbackOfOpenMethod(Class<?> type) {
		for (boolean lazy : new boolean[] { false, true }) {
			this.runner
				.withInitializer((context) -> ((GenericApplicationContext) context).registerBean(type,
						(BeanDefinitionCustomizer) (definition) -> definition.setLazyInit(lazy)))
				.run((context) -> assertThat(context).hasNotFailed());
		}
	}

	@Test
	void rejectsFallbackOfProtectedMethodThatOverridesOpenOne() {
		this.runner.withBean(ClosedAgain.class).run(failsWith("does not apply to the fallback"));
	}

	/** A JDK proxy shows Sa-Token the method of the interface. */
	@Test
	void rejectsFallbackOfOpenMethodWhoseInterfaceIsProtected() {
		this.runner.withBean(OpenPrinter.class).run(failsWith("would run without the method's authorization"));
	}

	@Test
	void rejectsFallbackThatIsDeclaredInOpenClass() {
		this.runner.withBean(OpenFallback.class).run(failsWith("skips the fallback", "@SaIgnore"));
	}

	@Test
	void documentedOrderRunsAuthorizationBeforeLock() {
		this.runner.withUserConfiguration(AuthorizationFirst.class)
			.withBean(Uncovered.class)
			.run((context) -> assertThat(((Advised) context.getBean(Uncovered.class)).getAdvisors())
				.hasExactlyElementsOfTypes(SaAroundAnnotationPointcutAdvisor.class, DistributedLockAdvisor.class));
	}

	/**
	 * Defines Sa-Token's advisor under its own name. Only the pointcut is replaced,
	 * because the original needs AspectJ.
	 */
	static class SaToken extends SaAopPointcutAdvisorBeanRegister {

		@Bean
		@Override
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		public SaAroundAnnotationPointcutAdvisor saAroundAnnotationHandlePointcutAdvisor(
				List<SaAnnotationHandlerInterface<?>> handlers) {
			SaAroundAnnotationPointcutAdvisor advisor = new SaAroundAnnotationPointcutAdvisor();
			advisor
				.setPointcut(new ComposablePointcut(AnnotationMatchingPointcut.forClassAnnotation(SaCheckLogin.class))
					.union(AnnotationMatchingPointcut.forMethodAnnotation(SaCheckRole.class))
					.union(AnnotationMatchingPointcut.forClassAnnotation(SaIgnore.class))
					.union(AnnotationMatchingPointcut.forMethodAnnotation(SaIgnore.class)));
			advisor.setAdvice(new SaAroundAnnotationMethodInterceptor());
			return advisor;
		}

	}

	static class AuthorizationFirst {

		@Bean
		static BeanFactoryPostProcessor saTokenAdvisorOrder() {
			return (beanFactory) -> beanFactory.getBeanDefinition("saAroundAnnotationHandlePointcutAdvisor")
				.getPropertyValues()
				.add("order", 0);
		}

	}

	static class Uncovered {

		@SaCheckRole("clerk")
		@DistributedLock(fallback = "busy")
		public void print() {
		}

		public void busy() {
		}

	}

	static class Covered extends Uncovered {

		@Override
		@SaCheckRole("clerk")
		public void busy() {
		}

	}

	@SaCheckLogin
	static class ForUsers extends Uncovered {

		@Override
		public void busy() {
		}

	}

	/** Sa-Token ignores the annotation of an overridden method. */
	@SaCheckLogin
	static class Overriding extends Covered {

		@Override
		public void busy() {
		}

	}

	static class OpenMethod {

		@SaIgnore
		@DistributedLock(fallback = "busy")
		public void print() {
		}

		public void busy() {
		}

	}

	@SaCheckLogin
	static class OpenMethodForUsers extends OpenMethod {

	}

	static class ClosedAgain extends OpenMethod {

		@Override
		@SaCheckRole("clerk")
		public void print() {
		}

	}

	@SaIgnore
	static class OpenClass {

		@DistributedLock(fallback = "hidden")
		public void print() {
		}

		final void hidden() {
		}

		@SaCheckRole("clerk")
		public void busy() {
		}

	}

	static class OpenFallback extends OpenClass {

		@SaCheckRole("clerk")
		@DistributedLock(fallback = "busy")
		public void export() {
		}

	}

	static class WithoutFallback {

		@SaCheckRole("clerk")
		@DistributedLock
		public void print() {
		}

	}

	interface Printer {

		@SaCheckRole("clerk")
		void print();

	}

	static class OpenPrinter extends OpenMethod implements Printer {

	}

}
