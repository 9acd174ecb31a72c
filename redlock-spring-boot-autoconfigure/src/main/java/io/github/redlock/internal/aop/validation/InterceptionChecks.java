/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.aop.key.AnnotatedMethod;
import io.github.redlock.internal.aop.key.MethodDescription;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/**
 * Rejects a locked method that no proxy can intercept, or that Spring would call without
 * its proxy because of a circular reference.
 */
final class InterceptionChecks {

	private static final String KOTLIN = " (in Kotlin, apply the kotlin-spring compiler plugin or declare it open)";

	private static final String PROXYABLE = ", on the @Bean method if there is one, and otherwise on the class."
			+ " Spring ignores that annotation after AOT processing";

	/** The listener annotations of JMS, Kafka and RabbitMQ have this meta-annotation. */
	private static final String MESSAGE_MAPPING = "org.springframework.messaging.handler.annotation.MessageMapping";

	/** Marks the listener of a dead-letter topic, and lacks that meta-annotation. */
	private static final String KAFKA_DLT_HANDLER = "org.springframework.kafka.annotation.DltHandler";

	private final ConfigurableListableBeanFactory beanFactory;

	private final ProxyTypes proxyTypes;

	InterceptionChecks(ConfigurableListableBeanFactory beanFactory) {
		this.beanFactory = beanFactory;
		this.proxyTypes = new ProxyTypes(beanFactory);
	}

	/** Reject a final class before Spring fails to create a subclass proxy for it. */
	void rejectFinalClass(Class<?> type, String beanName) {
		// Lambdas and existing JDK proxies are final but acceptable, because Spring
		// always wraps them in a JDK proxy instead of subclassing them.
		if (Modifier.isFinal(type.getModifiers()) && !type.isHidden() && !Proxy.isProxyClass(type)) {
			Set<Method> methods = LockAnnotations.lockedMethods(type);
			if (!methods.isEmpty() && this.proxyTypes.isSubclass(type, beanName)) {
				throw new MethodDescription(methods.iterator().next()).unsupported(
						"the class is final, so no proxy can extend it and intercept the method",
						"Remove the 'final' modifier" + KOTLIN
								+ ". Or declare the method in an interface, and use @Proxyable(INTERFACES)"
								+ PROXYABLE);
			}
		}
	}

	/**
	 * Reject a locked class that its bean definition does not name, as when a
	 * {@code @Bean} method returns an interface. A native image has only the proxies that
	 * Spring has generated for the declared types. Spring would fail next, without naming
	 * the class or the fix.
	 */
	void rejectUndeclaredClass(Class<?> type, String beanName) {
		Set<Method> methods = LockAnnotations.lockedMethods(type);
		if (methods.isEmpty() || !this.beanFactory.containsBeanDefinition(beanName)
				|| !this.proxyTypes.isSubclass(type, beanName)) {
			return;
		}
		Class<?> declared = this.beanFactory.getBeanDefinition(beanName).getResolvableType().resolve(type);
		if (!ClassUtils.getUserClass(declared).equals(type) && declared.isAssignableFrom(type)) {
			throw new MethodDescription(methods.iterator().next()).unsupported(
					"the bean '" + beanName + "' is declared as " + declared.getName()
							+ ", so the native image contains no proxy for its class " + type.getName(),
					"Declare that class as the return type of the @Bean method, and give it a name if it is anonymous");
		}
	}

	static void checkMethod(Method method, Class<?> type) {
		rejectGeneratedOverload(method);
		for (int modifier : new int[] { Modifier.PRIVATE, Modifier.STATIC, Modifier.FINAL }) {
			if ((method.getModifiers() & modifier) != 0) {
				throw new MethodDescription(method).unsupported(
						"the method is " + Modifier.toString(modifier)
								+ ", so no proxy can intercept it and it would run without the lock",
						"Remove the " + Modifier.toString(modifier) + " modifier"
								+ ((modifier == Modifier.FINAL) ? KOTLIN
										: " and move the method to a different bean from its callers")
								+ ", or remove the annotation");
			}
		}
		Class<?> declaring = method.getDeclaringClass();
		boolean packagePrivate = (method.getModifiers()
				& (Modifier.PUBLIC | Modifier.PROTECTED | Modifier.PRIVATE)) == 0;
		if (packagePrivate && (!declaring.getPackageName().equals(type.getPackageName())
				|| !Objects.equals(declaring.getClassLoader(), type.getClassLoader()))) {
			throw new MethodDescription(method).unsupported("the method is package-private and " + type.getName()
					+ " is in a different package, so no proxy can intercept it and it would run without the lock",
					"Make the method protected or public, or remove the annotation");
		}
	}

	/**
	 * Reject an overload that Kotlin has generated for {@code @JvmOverloads}, which is
	 * final even if its function is open. That annotation is not retained at runtime, so
	 * the overload is recognized by the open function that has more parameters.
	 */
	private static void rejectGeneratedOverload(Method method) {
		Class<?> declaring = method.getDeclaringClass();
		if (Modifier.isFinal(method.getModifiers()) && KotlinDetector.isKotlinType(declaring)
				&& LockAnnotations.lockedMethods(declaring)
					.stream()
					.anyMatch((other) -> other.getName().equals(method.getName())
							&& other.getParameterCount() > method.getParameterCount()
							&& !Modifier.isFinal(other.getModifiers()))) {
			throw new MethodDescription(method).unsupported(
					"this overload is final, as are all that @JvmOverloads generates, so no proxy can intercept it and it"
							+ " would run without the lock",
					"Remove @JvmOverloads. If Java code needs the overload, write it yourself as an open function with the"
							+ " same lock annotation");
		}
	}

	/**
	 * Check that one of the interfaces of the bean's JDK proxy declares the locked
	 * method.
	 */
	static void checkReachable(Object bean, Method method, Class<?> type) {
		if (Stream.of(bean.getClass().getInterfaces())
			.flatMap((each) -> Stream.of(each.getMethods()))
			.noneMatch((declared) -> AnnotatedMethod.isImplementedBy(declared, method, type))) {
			throw new MethodDescription(method).unsupported(
					"the bean uses a JDK proxy, and none of its interfaces declares the method",
					"Declare the method in an interface that the proxy exposes, or remove spring.aop.auto=false and"
							+ " spring.aop.proxy-target-class=false. Or use @Proxyable(TARGET_CLASS)" + PROXYABLE);
		}
	}

	/**
	 * Reject a locked job or message listener of a bean in a circular reference. If
	 * Spring needs a bean that it is still creating, it creates the proxy early, and
	 * later passes the bean without that proxy to the post-processors that register jobs
	 * and listeners. The scheduler or the listener container would therefore bypass the
	 * lock, although every injected reference is locked. Spring Framework 7.1.1 behaves
	 * this way if the bean is the first of the cycle.
	 * <p>
	 * Passing the proxy to those post-processors is no alternative, because other
	 * post-processors rely on receiving the plain object, for example to set its fields.
	 */
	static void rejectJobsInCircularReference(Object bean, String beanName) {
		for (Method method : LockAnnotations.lockedMethods(AopProxyUtils.ultimateTargetClass(bean))) {
			if (!LockAnnotations.schedules(method).isEmpty() || isMessageListener(method)) {
				throw new MethodDescription(method).unsupported(
						"the bean '" + beanName + "' is part of a circular reference, so Spring's scheduler or listener"
								+ " container would call the method without its proxy, and no lock would be acquired",
						"Move the method to a new bean that no other bean injects. Alternatively, add @Lazy wherever '"
								+ beanName
								+ "' is injected, and do not call or look up that bean while beans are created");
			}
		}
	}

	/**
	 * A direct {@code @MessageMapping} belongs to a controller, which Spring looks up by
	 * name and therefore calls through its proxy.
	 */
	private static boolean isMessageListener(Method method) {
		MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
		return annotations.stream(MESSAGE_MAPPING).anyMatch(MergedAnnotation::isMetaPresent)
				|| annotations.isPresent(KAFKA_DLT_HANDLER);
	}

}
