/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.internal.aop.key.AnnotatedMethod;
import io.github.redlock.internal.aop.key.MethodDescription;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/**
 * Finds {@link DistributedLock} annotations on methods, classes and their supertypes.
 */
public final class LockAnnotations {

	private static final List<String> FRAMEWORK = Stream
		.of("aop", "beans", "boot", "context", "core", "data", "http", "scheduling", "security", "transaction", "web")
		.map((name) -> "org.springframework." + name + ".")
		.toList();

	private static final Map<Class<?>, Boolean> ANNOTATED_TYPES = new ConcurrentReferenceHashMap<>();

	/**
	 * The result depends only on the class, so all contexts can share it. As in Spring's
	 * own caches, the entries are soft references, so a class loader can be collected.
	 */
	private static final Map<Class<?>, Set<Method>> LOCKED_METHODS = new ConcurrentReferenceHashMap<>();

	private LockAnnotations() {
	}

	/**
	 * Return whether a class could have a lock annotation. Spring's own classes are
	 * skipped to speed up startup. Spring's packages are listed individually, because
	 * application packages may also start with {@code org.springframework}.
	 */
	public static boolean isCandidate(Class<?> type) {
		return FRAMEWORK.stream().noneMatch(type.getName()::startsWith)
				&& AnnotationUtils.isCandidateClass(type, DistributedLock.class);
	}

	/**
	 * Return whether a lock annotation is present anywhere in the type hierarchy. Most
	 * classes have no lock annotations. For those classes, this cached check avoids a
	 * much slower annotation search on every method.
	 */
	private static boolean hasAnnotations(Class<?> type) {
		return ANNOTATED_TYPES.computeIfAbsent(type, LockAnnotations::searchHierarchy);
	}

	private static boolean searchHierarchy(@Nullable Class<?> type) {
		if (type == null || !AnnotationUtils.isCandidateClass(type, DistributedLock.class)) {
			return false;
		}
		return isAnnotated(type)
				|| Stream.of(ReflectionUtils.getDeclaredMethods(type)).anyMatch(LockAnnotations::isAnnotated)
				|| searchHierarchy(type.getSuperclass())
				|| Stream.of(type.getInterfaces()).anyMatch(LockAnnotations::searchHierarchy);
	}

	private static boolean isAnnotated(AnnotatedElement element) {
		return MergedAnnotations.from(element).isPresent(DistributedLock.class);
	}

	/**
	 * Return each method of the given class that is covered by a lock annotation.
	 */
	public static Set<Method> lockedMethods(Class<?> type) {
		return (isCandidate(type) && hasAnnotations(type))
				? LOCKED_METHODS.computeIfAbsent(type, LockAnnotations::selectLockedMethods) : Set.of();
	}

	private static Set<Method> selectLockedMethods(Class<?> type) {
		return Collections.unmodifiableSet(
				MethodIntrospector.selectMethods(type, (MethodFilter) (method) -> !find(method, type).isEmpty()));
	}

	/**
	 * Return all lock annotations that apply to a method, most specific first. The result
	 * includes inherited, composed and type-level annotations.
	 */
	public static List<MergedAnnotation<DistributedLock>> find(Method method, Class<?> targetClass) {
		if (!hasAnnotations(targetClass) && !hasAnnotations(method.getDeclaringClass())) {
			return List.of();
		}
		Method specific = specific(method, targetClass);
		// Search the interfaces of the target class explicitly, because the
		// implementation may be inherited from a superclass that does not implement the
		// annotated interface.
		Stream<Method> declared = ClassUtils.getAllInterfacesForClassAsSet(targetClass)
			.stream()
			.flatMap((type) -> Stream.of(type.getMethods()))
			.filter((each) -> AnnotatedMethod.isImplementedBy(each, specific, targetClass));
		return Stream
			.concat(Stream.concat(Stream.of(specific), declared).flatMap(LockAnnotations::findOwn),
					findOnClass(specific, targetClass))
			.toList();
	}

	/**
	 * Return the lock annotations that take effect for a method. Duplicates are omitted.
	 * An annotation is also omitted if a more specific annotation declares the same lock.
	 * @throws io.github.redlock.RedlockConfigurationException if declarations conflict
	 */
	public static List<MergedAnnotation<DistributedLock>> findEffective(Method method, Class<?> targetClass) {
		List<MergedAnnotation<DistributedLock>> all = find(method, targetClass);
		Map<List<Object>, MergedAnnotation<DistributedLock>> effective = new LinkedHashMap<>();
		for (MergedAnnotation<DistributedLock> each : all) {
			if (all.stream().noneMatch((other) -> identity(other).equals(identity(each)) && overrides(other, each))) {
				MergedAnnotation<DistributedLock> earlier = effective
					.putIfAbsent(List.of(identity(each), each.getString("condition")), each);
				if (earlier != null
						&& !Arrays.deepEquals(earlier.asMap().values().toArray(), each.asMap().values().toArray())) {
					throw new MethodDescription(method)
						.unsupported(
								"the same lock is declared with different attributes on " + earlier.getSource()
										+ " and on " + each.getSource(),
								"Declare the lock once, on the implementing method");
				}
			}
		}
		return List.copyOf(effective.values());
	}

	private static List<Object> identity(MergedAnnotation<DistributedLock> annotation) {
		return List.of(annotation.getString("redlock"), annotation.getString("name"),
				List.of(annotation.getStringArray("key")));
	}

	private static boolean overrides(MergedAnnotation<?> first, MergedAnnotation<?> second) {
		if ((first.getSource() instanceof Method) != (second.getSource() instanceof Method)) {
			return first.getSource() instanceof Method;
		}
		Class<?> type = declaringType(first);
		Class<?> other = declaringType(second);
		return !type.equals(other) && (other.isAssignableFrom(type) || (other.isInterface() && !type.isInterface()));
	}

	private static Class<?> declaringType(MergedAnnotation<?> annotation) {
		Object source = Objects.requireNonNull(annotation.getSource());
		return (source instanceof Method method) ? method.getDeclaringClass() : (Class<?>) source;
	}

	/**
	 * Find the type-level annotations that apply to a method. A type-level annotation
	 * applies to the public methods of the annotated type and its subtypes. The
	 * annotation does not apply to methods that the annotated class inherits from a
	 * superclass.
	 */
	private static Stream<MergedAnnotation<DistributedLock>> findOnClass(Method method, Class<?> targetClass) {
		boolean eligible = Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers())
				&& !method.isSynthetic() && !ReflectionUtils.isObjectMethod(method);
		return MergedAnnotations.from(targetClass, SearchStrategy.TYPE_HIERARCHY)
			.stream(DistributedLock.class)
			.filter((annotation) -> eligible && annotation.getSource() instanceof Class<?> annotated
					&& (annotated.isAssignableFrom(method.getDeclaringClass()) || (annotated.isInterface() && Stream
						.of(annotated.getMethods())
						.anyMatch((declared) -> AnnotatedMethod.isImplementedBy(declared, method, targetClass)))));
	}

	/**
	 * Return the implementation of the given method in the target class. If the target
	 * class is a JDK proxy class, return the given method unchanged, because proxy
	 * methods have no annotations or parameter names.
	 */
	static Method specific(Method method, Class<?> targetClass) {
		return Proxy.isProxyClass(targetClass) ? method : AopUtils.getMostSpecificMethod(method, targetClass);
	}

	public static Stream<MergedAnnotation<DistributedLock>> findOwn(Method method) {
		return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).stream(DistributedLock.class);
	}

	/**
	 * Return the {@code @Scheduled} annotations of a method, including inherited ones.
	 */
	public static Set<Scheduled> schedules(Method method) {
		return AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class);
	}

}
