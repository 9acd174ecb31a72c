/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.selfinvocation;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.aop.key.AnnotatedMethod;
import io.github.redlock.internal.aop.selfinvocation.SelfCalls.Body;
import io.github.redlock.internal.aop.selfinvocation.SelfCalls.Call;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/** The methods of all types of a bean, with their {@link SelfCalls} and their locks. */
final class BeanMethods {

	private static final Logger logger = LoggerFactory.getLogger(SelfInvocationCheck.LOGGER_NAME);

	private final Class<?> beanClass;

	private final UnaryOperator<String> placeholders;

	private final SelfCalls reader;

	/** The methods in the order in which they are looked up. */
	private final List<Body> bodies = new ArrayList<>();

	private final Map<String, Method> methods = new HashMap<>();

	private final Map<String, List<Body>> anonymousClasses = new HashMap<>();

	private final Map<String, Set<KnownLock>> locks = new HashMap<>();

	BeanMethods(Class<?> beanClass, UnaryOperator<String> placeholders) {
		this.beanClass = beanClass;
		this.placeholders = placeholders;
		this.reader = new SelfCalls(beanClass);
		for (Class<?> type : this.reader.types()) {
			String owner = Type.getInternalName(type);
			for (Method method : type.getDeclaredMethods()) {
				this.methods.put(owner + "." + method.getName() + Type.getMethodDescriptor(method), method);
			}
			this.bodies.addAll(read(owner));
		}
	}

	private List<Body> read(String internalName) {
		try {
			return internalName.startsWith("java/") ? List.of() : this.reader.read(internalName);
		}
		catch (IOException | RuntimeException ex) {
			logger.debug("Cannot check {} for self-invocation", internalName, ex);
			return List.of();
		}
	}

	/** Return the instance methods and constructors that the source code declares. */
	Stream<Body> written() {
		return this.bodies.stream().filter((body) -> !body.isGenerated() && !body.is(Opcodes.ACC_STATIC));
	}

	/** Return the method of a body, unless that is a constructor or in an inner class. */
	Optional<Method> method(Body body) {
		return Optional.ofNullable(this.methods.get(body.id()));
	}

	/** Return the methods that a call can run without passing through the proxy. */
	List<Body> targets(Call call) {
		if (call.createsAnonymousClass()) {
			return call.onThis() ? this.anonymousClasses.computeIfAbsent(call.owner(), this::read) : List.of();
		}
		return resolve(call)
			.filter((target) -> call.onThis() || (target.is(Opcodes.ACC_PRIVATE) && !target.is(Opcodes.ACC_STATIC)))
			.filter((target) -> !isInterceptedBeanMethod(target))
			.stream()
			.toList();
	}

	/** A configuration class leaves a call of its own bean method to the container. */
	private boolean isInterceptedBeanMethod(Body body) {
		Configuration configuration = AnnotatedElementUtils.findMergedAnnotation(this.beanClass, Configuration.class);
		return configuration != null && configuration.proxyBeanMethods()
				&& method(body).filter((method) -> AnnotatedElementUtils.hasAnnotation(method, Bean.class)).isPresent();
	}

	private Optional<Body> resolve(Call call) {
		Optional<Body> named = this.bodies.stream()
			.dropWhile((body) -> !body.owner().equals(call.owner()))
			.filter((body) -> body.signature().equals(call.signature()))
			.findFirst();
		return (call.virtual() && named.filter((body) -> body.is(Opcodes.ACC_PRIVATE)).isEmpty())
				? implementation(call.signature()) : named;
	}

	private Optional<Body> implementation(String signature) {
		return this.bodies.stream()
			.filter((body) -> body.signature().equals(signature)
					&& !body.is(Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_ABSTRACT))
			.findFirst();
	}

	/** Return whether only a {@code super} call can reach a method. */
	boolean isOverridden(Body body) {
		// A bridge with a super call only makes the method of a package-private class
		// public.
		return this.methods.containsKey(body.id())
				&& implementation(body.signature()).filter((first) -> !first.owner().equals(body.owner()))
					.filter((first) -> !first.is(Opcodes.ACC_BRIDGE) || first.calls().stream().anyMatch(Call::virtual))
					.isPresent();
	}

	/**
	 * Return the locks that the proxy acquires. A default name is that of the override.
	 */
	Set<KnownLock> locksOf(Body body) {
		Method method = this.methods.get(body.id());
		if (method == null || body.isGenerated() || body.is(Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC)) {
			return Set.of();
		}
		return this.locks.computeIfAbsent(body.id(),
				(_) -> LockAnnotations
					.findEffective(method, isOverridden(body) ? method.getDeclaringClass() : this.beanClass)
					.stream()
					.flatMap((annotation) -> KnownLock.of(annotation.synthesize(),
							AnnotatedMethod.of(annotation, ClassUtils.getMostSpecificMethod(method, this.beanClass),
									this.beanClass),
							this.placeholders))
					.collect(Collectors.toSet()));
	}

	/** Return whether a method, or an unlocked one that it calls, uses a lock's API. */
	boolean locksProgrammatically(Body body) {
		return locksProgrammatically(body, new HashSet<>());
	}

	private boolean locksProgrammatically(Body body, Set<String> seen) {
		return seen.add(body.id()) && (this.reader.usesLockApi(body) || body.calls()
			.stream()
			.flatMap((call) -> targets(call).stream())
			.anyMatch((target) -> locksOf(target).isEmpty() && locksProgrammatically(target, seen)));
	}

}
