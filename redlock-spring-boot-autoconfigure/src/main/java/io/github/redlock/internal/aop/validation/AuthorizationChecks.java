/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.aop.DistributedLockAdvisor;
import io.github.redlock.internal.aop.DistributedLockAttributes;
import io.github.redlock.internal.aop.FallbackMethod;
import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.client.Proxies;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Rejects a lock that would let a caller bypass an authorization check.
 * <p>
 * The advisors of Apache Shiro, Sa-Token and {@code @EnableGlobalMethodSecurity} have the
 * lowest precedence by default, so they run inside the lock. A call that does not get the
 * lock never reaches them, and goes to the fallback method instead. Such an advisor must
 * therefore also apply to the fallback. The advisors are recognized by their class names,
 * because the library does not depend on them.
 * <p>
 * The lock advice must run outside the transaction advice, so that the commit precedes
 * the release. These advisors have the same precedence as a transaction, so no order of
 * the lock could be both after them and before the transaction.
 */
final class AuthorizationChecks {

	private static final List<Library> LIBRARIES = List.of(
			new Library("org.apache.shiro.spring.security.interceptor.AuthorizationAttributeSourceAdvisor",
					List.of("org.apache.shiro.authz.annotation."), SearchStrategy.TYPE_HIERARCHY,
					"define the AuthorizationAttributeSourceAdvisor bean yourself, and call its setOrder(0)"),
			new Library("org.springframework.security.access.intercept.aopalliance.MethodSecurityMetadataSourceAdvisor",
					List.of("org.springframework.security.access.", "jakarta.annotation.security."),
					SearchStrategy.TYPE_HIERARCHY, "set order = 0 in @EnableGlobalMethodSecurity"),
			new Library("cn.dev33.satoken.aop.SaAroundAnnotationPointcutAdvisor",
					List.of("cn.dev33.satoken.annotation."), SearchStrategy.DIRECT,
					"in a static BeanFactoryPostProcessor bean, call beanFactory.getBeanDefinition("
							+ "\"saAroundAnnotationHandlePointcutAdvisor\").getPropertyValues().add(\"order\", 0)"));

	/** Disables Sa-Token's checks, although its advisor still applies. */
	private static final String SA_IGNORE = "cn.dev33.satoken.annotation.SaIgnore";

	private final ListableBeanFactory beanFactory;

	/** Looked up once, because the lookup inspects every bean. */
	private final SingletonSupplier<List<Authorization>> declared = SingletonSupplier.of(this::findDeclared);

	AuthorizationChecks(ListableBeanFactory beanFactory) {
		this.beanFactory = beanFactory;
	}

	/**
	 * Check a bean that has no proxy yet, such as a lazy one, by the order values of the
	 * advisors. The proxy is checked again when it is created.
	 */
	void checkClass(Class<?> type, DistributedLockAdvisor lock) {
		for (Authorization authorization : this.declared.obtain()) {
			for (Method method : LockAnnotations.lockedMethods(type)) {
				if (authorization.order() >= lock.getOrder() && authorization.appliesTo(method, type)) {
					checkFallbacks(method, type, lock, authorization, AuthorizationChecks::ifOverridable);
				}
			}
		}
	}

	private static @Nullable Method ifOverridable(FallbackMethod fallback) {
		int modifiers = fallback.method().getModifiers();
		return ((modifiers & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) == 0) ? fallback.method() : null;
	}

	/** Check a bean by the actual sequence of the advisors in all of its proxies. */
	void checkProxy(Advised bean, Class<?> type) {
		List<Advised> proxies = Proxies.nested(bean);
		for (Authorization authorization : Authorization
			.among(proxies.stream().flatMap((proxy) -> Stream.of(proxy.getAdvisors())))) {
			for (Method method : LockAnnotations.lockedMethods(type)) {
				if (authorization.appliesTo(method, type)) {
					checkIfLockComesFirst(proxies, method, type, authorization);
				}
			}
		}
		Advised innermost = proxies.getLast();
		if (AopUtils.isJdkDynamicProxy(innermost)
				&& Stream.of(innermost.getAdvisors()).anyMatch(DistributedLockAdvisor.class::isInstance)) {
			checkHiddenAnnotations(innermost, type);
		}
	}

	/**
	 * Reject a JDK proxy that hides the annotations of its class. Without AspectJ, Shiro
	 * has an auto-proxy creator of its own, which receives only the proxy that Spring's
	 * creator has built for the lock. Adding a lock to one method would thus disable the
	 * annotations of the whole class.
	 */
	private void checkHiddenAnnotations(Advised proxy, Class<?> type) {
		for (Authorization authorization : this.declared.obtain()) {
			if (proxy.indexOf(authorization.advisor) >= 0 || this.beanFactory
				.getBeanNamesForType(DefaultAdvisorAutoProxyCreator.class, true, false).length == 0) {
				continue;
			}
			Stream.of(proxy.getProxiedInterfaces())
				.flatMap((each) -> Stream.of(each.getMethods()))
				.filter((method) -> authorization.isHidden(method, type, proxy.getClass()))
				.findFirst()
				.ifPresent((method) -> {
					throw new RedlockConfigurationException(
							"Cannot lock the methods of " + type.getName() + ": the JDK proxy for its locks hides the"
									+ " authorization annotation of '" + method.getName()
									+ "' from a second auto-proxy creator, such as Apache Shiro's.",
							"Remove spring.aop.auto=false, spring.aop.proxy-target-class=false and any @Proxyable that selects"
									+ " interfaces, or move the class's authorization annotations to the methods of its interface.");
				});
		}
	}

	private static void checkIfLockComesFirst(List<Advised> proxies, Method method, Class<?> type,
			Authorization authorization) {
		for (Advised proxy : proxies) {
			for (Advisor advisor : proxy.getAdvisors()) {
				if (advisor.equals(authorization.advisor)) {
					return;
				}
				if (advisor instanceof DistributedLockAdvisor lock
						&& !lock.leavesLockToInnerProxy(proxy, method, type)) {
					checkFallbacks(method, type, lock, authorization, (fallback) -> fallback.advisedBy(proxy));
					return;
				}
			}
		}
	}

	/**
	 * Check the fallbacks of a method whose authorization runs inside the lock.
	 * @param intercepted returns the method through which the proxy calls a fallback, or
	 * {@code null} if the fallback is called without the proxy
	 */
	private static void checkFallbacks(Method method, Class<?> type, DistributedLockAdvisor lock,
			Authorization authorization, Function<FallbackMethod, @Nullable Method> intercepted) {
		for (DistributedLockAttributes attributes : lock.attributes(method, type)) {
			FallbackMethod fallback = attributes.policies().fallback();
			if (fallback == null || authorization.ignores(method, type)) {
				continue;
			}
			Method called = intercepted.apply(fallback);
			String gap = (called != null) ? authorization.findGap(method, called, type)
					: "the proxy cannot intercept the fallback";
			if (gap != null) {
				throw attributes.description()
					.invalid("fallback", fallback.method().getName(),
							"would run without the method's authorization, because " + authorization
									+ " runs inside the lock advice (order " + lock.getOrder() + ") and " + gap,
							"Put the method's authorization annotation on the fallback too. Make the fallback public, or protected"
									+ " if the class has the lock annotation, and not final. If the bean has a JDK proxy, also"
									+ " declare the fallback in its interface."
									+ " Alternatively, run the authorization before the lock by giving its advisor the order 0: "
									+ authorization.library.reordering
									+ ". The lock advice must keep a higher order. Prefer this fix if the method returns a future or a"
									+ " publisher, because its fallback can run on a thread that has no user");
			}
		}
	}

	/** Return the known advisors among the beans, without creating any other advisor. */
	private List<Authorization> findDeclared() {
		return Authorization.among(Stream
			.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(this.beanFactory, Advisor.class, true, false))
			.filter((name) -> Library.of(this.beanFactory.getType(name, false)).isPresent())
			.map(this.beanFactory::getBean));
	}

	/**
	 * A library for authorization.
	 *
	 * @param advisorClass the name of its advisor's class
	 * @param annotationPackages the prefixes of the names of its annotations
	 * @param methodSearch where the library looks for the annotations of a method
	 * @param reordering how an application gives that advisor the order 0
	 */
	private record Library(String advisorClass, List<String> annotationPackages, SearchStrategy methodSearch,
			String reordering) {

		/** Return the library of an advisor's class or superclass, if it is known. */
		static Optional<Library> of(@Nullable Class<?> advisorClass) {
			return (advisorClass == null) ? Optional.empty()
					: LIBRARIES.stream()
						.filter((library) -> library.advisorClass.equals(advisorClass.getName()))
						.findFirst()
						.or(() -> of(advisorClass.getSuperclass()));
		}

		/**
		 * Return this library's annotations on the given methods or classes, including
		 * inherited ones. They are returned as text, because a native image may be unable
		 * to synthesize a meta-annotation.
		 */
		Set<String> annotationsOn(AnnotatedElement... elements) {
			return Stream.of(elements)
				.flatMap((element) -> find(element, SearchStrategy.TYPE_HIERARCHY))
				.map(Library::describe)
				.collect(Collectors.toSet());
		}

		/**
		 * Return the annotations that a class and each of its supertypes declare, nearest
		 * first. A type is omitted if it has none, or the same as a nearer type.
		 */
		List<Set<String>> annotationsOfEachType(Class<?> type) {
			return find(type, SearchStrategy.TYPE_HIERARCHY)
				.collect(Collectors.groupingBy(MergedAnnotation::getAggregateIndex, TreeMap::new,
						Collectors.mapping(Library::describe, Collectors.toSet())))
				.values()
				.stream()
				.distinct()
				.toList();
		}

		/** Return whether this library finds one of its annotations on a method. */
		boolean isAnnotated(Method method) {
			return find(method, this.methodSearch).findAny().isPresent();
		}

		private Stream<MergedAnnotation<Annotation>> find(AnnotatedElement element, SearchStrategy search) {
			return MergedAnnotations.from(element, search)
				.stream()
				.filter((annotation) -> this.annotationPackages.stream()
					.anyMatch(annotation.getType().getName()::startsWith));
		}

		private static String describe(MergedAnnotation<?> annotation) {
			return annotation.getType().getName() + annotation.asAnnotationAttributes();
		}

	}

	/** An advisor of a known library. */
	private record Authorization(PointcutAdvisor advisor, Library library) {

		static List<Authorization> among(Stream<?> advisors) {
			return advisors
				.flatMap((advisor) -> Library.of(advisor.getClass())
					.map((library) -> new Authorization((PointcutAdvisor) advisor, library))
					.stream())
				.toList();
		}

		int order() {
			return ((Ordered) this.advisor).getOrder();
		}

		boolean appliesTo(Method method, Class<?> type) {
			return this.advisor.getPointcut().getMethodMatcher().matches(method, type);
		}

		/**
		 * Return whether this advisor lets every caller of a method pass. A JDK proxy
		 * shows it the method of an interface instead of the implementation.
		 */
		boolean ignores(Method method, Class<?> type) {
			return isOpen(AopUtils.getMostSpecificMethod(method, type))
					&& ClassUtils.getAllInterfacesForClassAsSet(type)
						.stream()
						.flatMap((each) -> Stream.of(each.getMethods()))
						.filter((declared) -> declared.getName().equals(method.getName()))
						.allMatch((declared) -> isOpen(declared)
								|| this.library.annotationsOn(declared, declared.getDeclaringClass()).isEmpty());
		}

		private boolean isOpen(Method method) {
			return isIgnored(method) || isIgnored(method.getDeclaringClass());
		}

		private boolean isIgnored(AnnotatedElement element) {
			return this.library.find(element, SearchStrategy.DIRECT)
				.anyMatch((each) -> each.isDirectlyPresent() && each.getType().getName().equals(SA_IGNORE));
		}

		/**
		 * Return why a fallback may be less protected than its method, or {@code null}.
		 * The advisor also applies to a fallback that has only the annotations of a
		 * class, but these can be weaker in two ways:
		 * <ul>
		 * <li>The class requires only authentication, and the method a role.</li>
		 * <li>A class and its subclass require different roles, and each declares one of
		 * the two methods.</li>
		 * </ul>
		 * The libraries disagree on whether the bean's class or the declaring class
		 * counts, so a fallback must be covered either way.
		 */
		@Nullable String findGap(Method method, Method fallback, Class<?> type) {
			if (!appliesTo(fallback, type)) {
				return "does not apply to the fallback";
			}
			Method implementation = AopUtils.getMostSpecificMethod(fallback, type);
			Class<?> declaring = implementation.getDeclaringClass();
			if (isIgnored(declaring)) {
				return "skips the fallback, because " + declaring.getName() + " has @SaIgnore";
			}
			if (this.library.isAnnotated(implementation)) {
				return null;
			}
			Set<String> ofBean = nearestAnnotations(type).orElse(Set.of());
			Set<String> required = this.library.annotationsOn(method);
			if (!ofBean.containsAll(required) || !nearestAnnotations(declaring).orElse(ofBean).containsAll(required)) {
				return "applies only the annotations of the class to the fallback";
			}
			if (!declaring.equals(AopUtils.getMostSpecificMethod(method, type).getDeclaringClass())
					&& this.library.annotationsOfEachType(type).size() > 1) {
				return "can apply the annotations of another class to the fallback, which " + declaring.getName()
						+ " declares";
			}
			return null;
		}

		private Optional<Set<String>> nearestAnnotations(Class<?> type) {
			return this.library.annotationsOfEachType(type).stream().findFirst();
		}

		/** Return whether a JDK proxy lacks an annotation that its target has. */
		boolean isHidden(Method method, Class<?> type, Class<?> proxyClass) {
			return !annotationsFor(method, proxyClass).containsAll(annotationsFor(method, type));
		}

		private Set<String> annotationsFor(Method method, Class<?> type) {
			return this.library.annotationsOn(ClassUtils.getMostSpecificMethod(method, type), type);
		}

		@Override
		public String toString() {
			return this.advisor.getClass().getSimpleName() + " (order " + order() + ")";
		}

	}

}
