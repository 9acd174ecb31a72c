/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.security;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import jakarta.annotation.security.PermitAll;
import jakarta.annotation.security.RolesAllowed;
import org.apache.shiro.authz.AuthorizationException;
import org.apache.shiro.authz.annotation.RequiresPermissions;
import org.apache.shiro.authz.annotation.RequiresRoles;
import org.apache.shiro.authz.annotation.RequiresUser;
import org.apache.shiro.mgt.DefaultSecurityManager;
import org.apache.shiro.mgt.SecurityManager;
import org.apache.shiro.realm.SimpleAccountRealm;
import org.apache.shiro.spring.security.interceptor.AuthorizationAttributeSourceAdvisor;
import org.apache.shiro.subject.ImmutablePrincipalCollection;
import org.apache.shiro.subject.Subject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ProxyType;
import org.springframework.context.annotation.Proxyable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.annotation.Secured;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.concurrent.DelegatingSecurityContextRunnable;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.core.context.SecurityContextImpl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests that a lock never lets a caller bypass Apache Shiro or Spring Security. Each bean
 * has the annotations of both, of which only one is enabled.
 */
class AuthorizationTests {

	private static final String CLERK = "clerk";

	private static final String IS_CLERK = "hasAuthority('clerk')";

	@ParameterizedTest
	@EnumSource
	void fallbackWithAnnotationAdmitsOnlyAuthorizedCaller(Setup setup) {
		setup.runner().withBean(Covered.class).run(fallbackAdmitsOnlyClerk(setup));
	}

	@ParameterizedTest
	@EnumSource(names = { "SHIRO_FIRST", "GLOBAL_METHOD_SECURITY_FIRST", "METHOD_SECURITY" })
	void authorizationBeforeLockCoversAnyFallback(Setup setup) {
		setup.runner().withBean(Uncovered.class).run(fallbackAdmitsOnlyClerk(setup));
		setup.runner().withBean(PrivateFallback.class).run(fallbackAdmitsOnlyClerk(setup));
		setup.runner()
			.withBean(Uncovered.class, Uncovered::new, (definition) -> definition.setLazyInit(true))
			.run(fallbackAdmitsOnlyClerk(setup));
	}

	@ParameterizedTest
	@EnumSource(names = { "SHIRO", "GLOBAL_METHOD_SECURITY" })
	void rejectsFallbackWithoutAnnotation(Setup setup) {
		setup.runner()
			.withBean(Uncovered.class)
			.run(failsWith("LockedReports.print()", "fallback = \"busy\"", "does not apply to the fallback",
					"annotation on the fallback", (setup == Setup.SHIRO) ? "setOrder(0)" : "order = 0"));
	}

	@ParameterizedTest
	@EnumSource(names = { "SHIRO", "GLOBAL_METHOD_SECURITY" })
	void annotationOfClassCoversFallbackUnlessMethodRequiresMore(Setup setup) {
		setup.runner().withBean(ForUsers.class).run(failsWith("applies only the annotations of the class"));
		setup.runner().withBean(ForClerks.class).run(fallbackAdmitsOnlyClerk(setup));
	}

	@ParameterizedTest
	@EnumSource(names = { "SHIRO", "GLOBAL_METHOD_SECURITY" })
	void rejectsFallbackOfClassWithOtherAnnotationsThanClassOfMethod(Setup setup) {
		setup.runner().withBean(FallbackInSubclass.class).run(failsWith("annotations of another class"));
		setup.runner().withBean(MethodInSubclass.class).run(failsWith("annotations of another class", "UserFallback"));
	}

	@ParameterizedTest
	@EnumSource(names = { "SHIRO", "GLOBAL_METHOD_SECURITY" })
	void rejectsFallbackIfAnotherClassHidesAnnotationThatMethodRepeats(Setup setup) {
		setup.runner().withBean(RelaxedByBean.class).run(failsWith("applies only the annotations of the class"));
		setup.runner().withBean(TightenedByBean.class).run(failsWith("applies only the annotations of the class"));
	}

	@ParameterizedTest
	@EnumSource(names = { "SHIRO", "GLOBAL_METHOD_SECURITY" })
	void acceptsHierarchyInWhichFallbackHasRuleOfMethod(Setup setup) {
		for (Class<?> type : List.of(AnnotatedFallbackInSubclass.class, BothInSubclass.class, RepeatedInSubclass.class,
				OverriddenFallback.class, SameAnnotationsInSubclass.class, UnannotatedSubclass.class)) {
			setup.runner().withBean(type).run(fallbackAdmitsOnlyClerk(setup));
		}
	}

	/** Shiro applies the annotations of the bean's class to inherited methods too. */
	@Test
	void acceptsFallbackOfUnannotatedSuperclassWithShiro() {
		Setup.SHIRO.runner().withBean(InheritedFallback.class).run(fallbackAdmitsOnlyClerk(Setup.SHIRO));
	}

	@ParameterizedTest
	@EnumSource(names = { "SHIRO", "GLOBAL_METHOD_SECURITY" })
	void acceptsProtectedFallbackOfLockedClass(Setup setup) {
		setup.runner().withBean(LockedClass.class).run(fallbackAdmitsOnlyClerk(setup));
	}

	@ParameterizedTest
	@EnumSource(names = { "SHIRO", "GLOBAL_METHOD_SECURITY" })
	void rejectsAnnotatedFallbackThatProxyCannotIntercept(Setup setup) {
		setup.runner().withBean(PrivateFallback.class).run(failsWith("cannot intercept the fallback"));
		setup.runner().withBean(FinalFallback.class).run(failsWith("cannot intercept the fallback"));
	}

	@ParameterizedTest
	@EnumSource(names = { "SHIRO", "GLOBAL_METHOD_SECURITY" })
	void checksLazyBeanAtStartup(Setup setup) {
		setup.runner()
			.withBean(Uncovered.class, Uncovered::new, (definition) -> definition.setLazyInit(true))
			.run(failsWith("does not apply to the fallback"));
		setup.runner()
			.withBean(FinalFallback.class, FinalFallback::new, (definition) -> definition.setLazyInit(true))
			.run(failsWith("cannot intercept the fallback"));
		setup.runner()
			.withBean(Covered.class, Covered::new, (definition) -> definition.setLazyInit(true))
			.run(fallbackAdmitsOnlyClerk(setup));
	}

	@Test
	void checksEachClassOfPrototype() {
		Iterator<Reports> instances = List.<Reports>of(new Uncovered(), new Covered()).iterator();
		Setup.GLOBAL_METHOD_SECURITY.runner()
			.withBean(Reports.class, instances::next, (definition) -> definition.setScope("prototype"))
			.withBean("first", Printer.class)
			.withBean("second", Printer.class)
			.run(failsWith("does not apply to the fallback"));
	}

	@Test
	void checksBeanInCircularReference() {
		Setup.GLOBAL_METHOD_SECURITY.runner()
			.withAllowCircularReferences(true)
			.withBean(SelfInjecting.class)
			.run(failsWith("does not apply to the fallback"));
	}

	@Test
	void recognizesSubclassOfAdvisor() {
		runner(Shiro.class).withBean(CustomAdvisor.class)
			.withBean(Uncovered.class)
			.run(failsWith("CustomAdvisor", "does not apply to the fallback"));
	}

	@ParameterizedTest
	@ValueSource(classes = { SecuredMethod.class, RolesAllowedMethod.class })
	void recognizesOtherAnnotationsOfSpringSecurity(Class<?> type) {
		Setup.GLOBAL_METHOD_SECURITY.runner()
			.withBean(type)
			.run(failsWith("applies only the annotations of the class"));
	}

	@ParameterizedTest
	@EnumSource(names = { "SHIRO_FIRST", "GLOBAL_METHOD_SECURITY_FIRST", "METHOD_SECURITY" })
	void authorizationBeforeLockCoversFallbackOfFuture(Setup setup) {
		setup.runner().withBean(Deferred.class).run((context) -> whileLocked(context, (lock) -> {
			Deferred deferred = context.getBean(Deferred.class);
			setup.as(CLERK, context, () -> assertThat(deferred.print().join()).isEqualTo("busy"));
			setup.as("driver", context, () -> assertRejected(deferred::print));
		}));
	}

	@Test
	void checksObjectThatIsCreatedAfterStartup() {
		Setup.SHIRO.runner()
			.run((context) -> assertThatThrownBy(
					() -> context.getAutowireCapableBeanFactory().createBean(Uncovered.class))
				.hasStackTraceContaining("does not apply to the fallback"));
	}

	@Test
	void rejectsFallbackThatIsMissingFromJdkProxy() {
		ApplicationContextRunner runner = Setup.GLOBAL_METHOD_SECURITY.runner()
			.withPropertyValues("spring.aop.proxy-target-class=false");
		runner.withBean(Covered.class).run(failsWith("cannot intercept the fallback", "in its interface"));
		runner.withBean(Covered.class, Covered::new, (definition) -> definition.setScope("prototype"))
			.withBean(Printer.class)
			.run(failsWith("cannot intercept the fallback"));
	}

	@ParameterizedTest
	@EnumSource
	void acceptsMethodsThatLackEitherFallbackOrAuthorization(Setup setup) {
		setup.runner().withBean(Separate.class).run((context) -> {
			Reports reports = context.getBean(Reports.class);
			setup.as(CLERK, context, () -> assertThat(reports.print()).isEqualTo("printed"));
			setup.as("driver", context, () -> assertRejected(reports::print));
		});
	}

	@Test
	void rejectsFinalClassWhoseInterfaceProxyHidesAnnotationsFromShiro() {
		Setup.SHIRO.runner()
			.withUserConfiguration(FinalThrottled.class)
			.run(failsWith("FinalThrottled", "hides", "'print'", "@Proxyable"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring.aop.auto=false", "spring.aop.proxy-target-class=false" })
	void rejectsJdkProxyOnlyIfItHidesAnnotationsFromShiro(String property) {
		ApplicationContextRunner runner = Setup.SHIRO.runner().withPropertyValues(property);
		runner.withBean(Throttled.class).run(failsWith("Throttled", "hides", "'print'", property));
		runner.withBean(StricterReports.class).run(failsWith("StricterReports", "hides"));
		runner.withBean(DefaultClerkReports.class).run((context) -> {
			Reports reports = context.getBean(Reports.class);
			Setup.SHIRO.as(CLERK, context, () -> assertThat(reports.print()).isEqualTo("reports"));
			Setup.SHIRO.as("driver", context, () -> assertRejected(reports::print));
		});
		Setup.GLOBAL_METHOD_SECURITY.runner()
			.withPropertyValues(property)
			.withBean(DefaultAdvisorAutoProxyCreator.class)
			.withBean(Throttled.class)
			.run((context) -> Setup.GLOBAL_METHOD_SECURITY.as("driver", context,
					() -> assertRejected(context.getBean(Reports.class)::print)));
	}

	/** Only the inner proxy locks such a method, so the outer one authorizes first. */
	@Test
	void acceptsFutureBehindTwoProxies() {
		Setup.SHIRO.runner().withBean(Deferred.class).run((context) -> {
			Deferred deferred = context.getBean(Deferred.class);
			whileLocked(context, (lock) -> Setup.SHIRO.as("driver", context, () -> assertRejected(deferred::print)));
		});
	}

	@ParameterizedTest
	@EnumSource
	void rejectedCallerStartsMinimumHoldOnlyIfAuthorizationRunsInsideLock(Setup setup) {
		setup.runner().withBean(Throttled.class).run((context) -> {
			setup.as("driver", context, () -> assertRejected(context.getBean(Reports.class)::print));
			assertThat(context.getBean(Redlock.class).inspect("reports").isPresent())
				.isEqualTo(setup == Setup.SHIRO || setup == Setup.GLOBAL_METHOD_SECURITY);
		});
	}

	static ApplicationContextRunner runner(Class<?> configuration) {
		return new ApplicationContextRunner().withPropertyValues("redlock.mode=in-memory")
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class,
					DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
			.withUserConfiguration(configuration);
	}

	private static ContextConsumer<AssertableApplicationContext> fallbackAdmitsOnlyClerk(Setup setup) {
		return (context) -> whileLocked(context, (lock) -> {
			Reports reports = context.getBean(Reports.class);
			setup.as(CLERK, context, () -> assertThat(reports.print()).isEqualTo("busy"));
			setup.as("driver", context, () -> assertRejected(reports::print));
		});
	}

	private static void whileLocked(ApplicationContext context, Consumer<LockHandle> action) {
		try (LockHandle lock = context.getBean(Redlock.class).acquireAsync("reports").join()) {
			action.accept(lock);
		}
	}

	private static void assertRejected(Runnable call) {
		assertThatThrownBy(call::run).isInstanceOfAny(AuthorizationException.class, AccessDeniedException.class);
	}

	static ContextConsumer<AssertableApplicationContext> failsWith(String... texts) {
		return (context) -> {
			assertThat(context).hasFailed();
			assertThat(NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure())).isInstanceOfSatisfying(
					RedlockConfigurationException.class,
					(ex) -> assertThat(ex.getMessage() + " " + ex.getAction()).contains(texts));
		};
	}

	enum Setup {

		SHIRO(ShiroLast.class), SHIRO_FIRST(ShiroFirst.class), GLOBAL_METHOD_SECURITY(GlobalMethodSecurity.class),
		GLOBAL_METHOD_SECURITY_FIRST(GlobalMethodSecurityFirst.class), METHOD_SECURITY(MethodSecurity.class);

		private final Class<?> configuration;

		Setup(Class<?> configuration) {
			this.configuration = configuration;
		}

		ApplicationContextRunner runner() {
			return AuthorizationTests.runner(this.configuration);
		}

		/** Run an action as a user whose name is also the name of the user's role. */
		void as(String user, ApplicationContext context, Runnable action) {
			if (Shiro.class.isAssignableFrom(this.configuration)) {
				new Subject.Builder(context.getBean(DefaultSecurityManager.class))
					.principals(ImmutablePrincipalCollection.ofSinglePrincipal(user, "staff"))
					.sessionCreationEnabled(false)
					.buildSubject()
					.execute(action);
			}
			else {
				new DelegatingSecurityContextRunnable(action,
						new SecurityContextImpl(new TestingAuthenticationToken(user, "unused", user)))
					.run();
			}
		}

	}

	/** The beans that Shiro's starter defines if the application lacks AspectJ. */
	static class Shiro {

		@Bean
		static DefaultAdvisorAutoProxyCreator creator() {
			return new DefaultAdvisorAutoProxyCreator();
		}

		@Bean
		static DefaultSecurityManager securityManager() {
			SimpleAccountRealm realm = new SimpleAccountRealm("staff");
			realm.addAccount(CLERK, "unused", CLERK);
			realm.addAccount("driver", "unused", "driver");
			return new DefaultSecurityManager(realm);
		}

	}

	static class ShiroLast extends Shiro {

		@Bean
		static AuthorizationAttributeSourceAdvisor authorizationAttributeSourceAdvisor() {
			return new AuthorizationAttributeSourceAdvisor();
		}

	}

	static class ShiroFirst extends Shiro {

		@Bean
		AuthorizationAttributeSourceAdvisor authorizationAttributeSourceAdvisor(SecurityManager securityManager) {
			AuthorizationAttributeSourceAdvisor advisor = new AuthorizationAttributeSourceAdvisor();
			advisor.setSecurityManager(securityManager);
			advisor.setOrder(0);
			return advisor;
		}

	}

	@SuppressWarnings("deprecation") // The deprecated annotation is the subject.
	@org.springframework.security.config.annotation.method.configuration.EnableGlobalMethodSecurity(
			prePostEnabled = true, securedEnabled = true, jsr250Enabled = true)
	static class GlobalMethodSecurity {

	}

	@SuppressWarnings("deprecation")
	@org.springframework.security.config.annotation.method.configuration.EnableGlobalMethodSecurity(
			prePostEnabled = true, order = 0)
	static class GlobalMethodSecurityFirst {

	}

	@EnableMethodSecurity
	static class MethodSecurity {

	}

	public interface Reports {

		String print();

	}

	public interface ClerkReports extends Reports {

		@Override
		@RequiresRoles(CLERK)
		String print();

	}

	static class DefaultClerkReports implements ClerkReports {

		@Override
		@DistributedLock("reports")
		public String print() {
			return CurrentLock.get().resources().get(0);
		}

	}

	static class StricterReports extends DefaultClerkReports {

		@Override
		@RequiresPermissions("reports:print")
		public String print() {
			return "printed";
		}

	}

	record Printer(Reports reports) {
	}

	/** The locked method of the classes that differ only in their fallback. */
	abstract static class LockedReports implements Reports {

		@Override
		@RequiresRoles(CLERK)
		@PreAuthorize(IS_CLERK)
		@DistributedLock(name = "reports", waitTime = 0, fallback = "busy")
		public String print() {
			return "printed";
		}

	}

	static class Covered extends LockedReports {

		@RequiresRoles(CLERK)
		@PreAuthorize(IS_CLERK)
		public String busy() {
			return "busy";
		}

	}

	static class Uncovered extends LockedReports {

		public String busy() {
			return "busy";
		}

	}

	static class SelfInjecting extends Uncovered {

		@Autowired
		SelfInjecting self;

	}

	static class CustomAdvisor extends AuthorizationAttributeSourceAdvisor {

		private static final long serialVersionUID = 1L;

	}

	@Secured("ROLE_USER")
	static class SecuredMethod {

		@Secured("ROLE_CLERK")
		@DistributedLock(fallback = "busy")
		public void print() {
		}

		public void busy() {
		}

	}

	@PermitAll
	static class RolesAllowedMethod {

		@RolesAllowed("CLERK")
		@DistributedLock(fallback = "busy")
		public void print() {
		}

		public void busy() {
		}

	}

	@RequiresUser
	@PreAuthorize("isAuthenticated()")
	static class ForUsers extends LockedReports {

		public String busy() {
			return "busy";
		}

	}

	@RequiresRoles(CLERK)
	@PreAuthorize(IS_CLERK)
	static class ForClerks extends LockedReports {

		public String busy() {
			return "busy";
		}

	}

	@RequiresRoles(CLERK)
	@PreAuthorize(IS_CLERK)
	abstract static class ClerkMethod implements Reports {

		@Override
		@DistributedLock(name = "reports", waitTime = 0, fallback = "busy")
		public String print() {
			return "printed";
		}

	}

	@RequiresRoles("user")
	@PreAuthorize("isAuthenticated()")
	static class FallbackInSubclass extends ClerkMethod {

		public String busy() {
			return "busy";
		}

	}

	@RequiresRoles("user")
	@PreAuthorize("isAuthenticated()")
	static class AnnotatedFallbackInSubclass extends ClerkMethod {

		@RequiresRoles(CLERK)
		@PreAuthorize(IS_CLERK)
		public String busy() {
			return "busy";
		}

	}

	static class OverriddenFallback extends AnnotatedFallbackInSubclass {

		@Override
		public String busy() {
			return "busy";
		}

	}

	@RequiresRoles(CLERK)
	@PreAuthorize(IS_CLERK)
	static class SameAnnotationsInSubclass extends ClerkMethod {

		public String busy() {
			return "busy";
		}

	}

	static class UnannotatedSubclass extends ClerkMethod {

		public String busy() {
			return "busy";
		}

	}

	abstract static class PlainFallback implements Reports {

		public String busy() {
			return "busy";
		}

	}

	@RequiresRoles(CLERK)
	@PreAuthorize(IS_CLERK)
	static class InheritedFallback extends PlainFallback {

		@Override
		@RequiresRoles(CLERK)
		@PreAuthorize(IS_CLERK)
		@DistributedLock(name = "reports", waitTime = 0, fallback = "busy")
		public String print() {
			return "printed";
		}

	}

	@RequiresRoles("user")
	@PreAuthorize("isAuthenticated()")
	abstract static class UserFallback implements Reports {

		public String busy() {
			return "busy";
		}

	}

	@RequiresRoles(CLERK)
	@PreAuthorize(IS_CLERK)
	static class MethodInSubclass extends UserFallback {

		@Override
		@DistributedLock(name = "reports", waitTime = 0, fallback = "busy")
		public String print() {
			return "printed";
		}

	}

	@RequiresRoles(CLERK)
	@PreAuthorize(IS_CLERK)
	static class BothInSubclass extends UserFallback {

		@Override
		@DistributedLock(name = "reports", waitTime = 0, fallback = "busy")
		public String print() {
			return "printed";
		}

		@Override
		public String busy() {
			return "busy";
		}

	}

	@RequiresRoles(CLERK)
	@PreAuthorize(IS_CLERK)
	static class RepeatedInSubclass extends UserFallback {

		@Override
		@RequiresRoles(CLERK)
		@PreAuthorize(IS_CLERK)
		@DistributedLock(name = "reports", waitTime = 0, fallback = "busy")
		public String print() {
			return "printed";
		}

		@Override
		public String busy() {
			return "busy";
		}

	}

	@RequiresRoles("user")
	@PreAuthorize("isAuthenticated()")
	static class RelaxedByBean extends RepeatedInSubclass {

	}

	@RequiresRoles(CLERK)
	@PreAuthorize(IS_CLERK)
	static class TightenedByBean extends ForUsers {

	}

	@DistributedLock(name = "reports", waitTime = 0, fallback = "busy")
	static class LockedClass implements Reports {

		@Override
		@RequiresRoles(CLERK)
		@PreAuthorize(IS_CLERK)
		public String print() {
			return "printed";
		}

		@RequiresRoles(CLERK)
		@PreAuthorize(IS_CLERK)
		protected String busy() {
			return "busy";
		}

	}

	static class PrivateFallback extends LockedReports {

		@RequiresRoles(CLERK)
		@PreAuthorize(IS_CLERK)
		@SuppressWarnings("unused") // Called as the fallback
		private String busy() {
			return "busy";
		}

	}

	static class FinalFallback extends LockedReports {

		@RequiresRoles(CLERK)
		@PreAuthorize(IS_CLERK)
		public final String busy() {
			return "busy";
		}

	}

	static class Separate implements Reports {

		@Override
		@RequiresRoles(CLERK)
		@PreAuthorize(IS_CLERK)
		@DistributedLock("reports")
		public String print() {
			return "printed";
		}

		@DistributedLock(name = "preview", fallback = "busy")
		public String preview() {
			return "preview";
		}

		String busy() {
			return "busy";
		}

	}

	static class Deferred {

		@RequiresRoles(CLERK)
		@PreAuthorize(IS_CLERK)
		@DistributedLock(name = "reports", waitTime = 0, fallback = "busy")
		public CompletableFuture<String> print() {
			return CompletableFuture.completedFuture("printed");
		}

		CompletableFuture<String> busy() {
			return CompletableFuture.completedFuture("busy");
		}

	}

	static class Throttled implements Reports {

		@Override
		@RequiresRoles(CLERK)
		@PreAuthorize(IS_CLERK)
		@DistributedLock(name = "reports", holdAtLeast = "1m")
		public String print() {
			return "printed";
		}

	}

	@Proxyable(ProxyType.INTERFACES)
	static final class FinalThrottled extends Throttled {

	}

}
