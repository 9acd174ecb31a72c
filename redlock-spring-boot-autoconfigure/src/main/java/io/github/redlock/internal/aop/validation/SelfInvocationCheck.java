/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.LockMode;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.aop.validation.SelfCalls.Body;
import io.github.redlock.internal.aop.validation.SelfCalls.Call;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * Warns if a bean calls one of its own locked methods, which bypasses the proxy. The
 * check starts at each method that can be called from outside, with the locks that the
 * method declares, and follows its {@link SelfCalls} through private and generated
 * methods.
 */
final class SelfInvocationCheck {

	private static final Logger logger = LoggerFactory.getLogger("io.github.redlock.selfinvocation");

	private final Class<?> beanClass;

	private final SelfCalls reader;

	/** The methods of all types of the bean, in the order in which they are looked up. */
	private final List<Body> bodies = new ArrayList<>();

	private final Map<Body, Method> methods = new HashMap<>();

	/** The methods that have been followed, with the locks that were held each time. */
	private final Map<String, Set<Set<Lock>>> visited = new HashMap<>();

	private final Set<String> mistakes = new LinkedHashSet<>();

	private SelfInvocationCheck(Class<?> beanClass) {
		this.beanClass = beanClass;
		this.reader = new SelfCalls(beanClass);
	}

	/** Log the mistakes of the given bean classes. This method does not throw. */
	static void warn(Collection<Class<?>> beanClasses) {
		if (!logger.isWarnEnabled()) {
			return;
		}
		Set<String> mistakes = new LinkedHashSet<>();
		for (Class<?> type : beanClasses) {
			try {
				mistakes.addAll(new SelfInvocationCheck(type).run());
			}
			catch (RuntimeException | LinkageError ex) {
				logger.debug("Cannot check {} for self-invocation", type.getName(), ex);
			}
		}
		mistakes
			.forEach((mistake) -> logger.warn("{} on the same object. Self-invocation bypasses the proxy, so no lock is"
					+ " acquired. Move the locked method to another bean, or call it through a reference to this bean that is"
					+ " injected with @Lazy", mistake));
	}

	private Set<String> run() {
		for (Class<?> type : this.reader.types()) {
			Map<String, Method> declared = Stream.of(type.getDeclaredMethods())
				.collect(Collectors.toMap((method) -> method.getName() + Type.getMethodDescriptor(method),
						(method) -> method));
			for (Body body : read(Type.getInternalName(type))) {
				this.bodies.add(body);
				Optional.ofNullable(declared.get(body.signature()))
					.ifPresent((method) -> this.methods.put(body, method));
			}
		}
		List<Body> written = this.bodies.stream()
			.filter((body) -> !isGenerated(body) && !body.is(Opcodes.ACC_STATIC))
			.toList();
		written.stream()
			.filter((body) -> !body.is(Opcodes.ACC_PRIVATE) && !isOverridden(body))
			.forEach((body) -> follow(body, body, 0, locksOf(body)));
		// The container can call an annotated private method too, such as a scheduled
		// one.
		written.stream()
			.filter((body) -> body.is(Opcodes.ACC_PRIVATE) && !this.visited.containsKey(id(body)) && isAnnotated(body))
			.forEach((body) -> follow(body, body, 0, Set.of()));
		return this.mistakes;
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

	/**
	 * Check the calls of a method.
	 * @param source the method in the source code that the body belongs to
	 * @param sourceLine the line that has called the body, which a stub reports as its
	 * own
	 */
	private void follow(Body body, Body source, int sourceLine, Set<Lock> held) {
		boolean stub = body.is(Opcodes.ACC_BRIDGE) || body.name().endsWith("$default")
				|| body.name().startsWith("access$");
		String visit = stub ? id(body) + id(source) + sourceLine : id(body);
		if (!this.visited.computeIfAbsent(visit, (key) -> new HashSet<>()).add(held)) {
			return;
		}
		for (Call call : body.calls()) {
			int line = stub ? sourceLine : call.line();
			if (!call.createsAnonymousClass()) {
				resolve(call).ifPresent((target) -> check(call, target, source, line, held));
			}
			else if (call.onThis()) {
				read(call.owner()).forEach((method) -> follow(method, source, line, held));
			}
		}
	}

	private void check(Call call, Body target, Body source, int line, Set<Lock> held) {
		boolean helper = target.is(Opcodes.ACC_PRIVATE) && !target.is(Opcodes.ACC_STATIC);
		if (!call.onThis() && !helper) {
			return;
		}
		if (!locksOf(target).stream().allMatch((lock) -> held.contains(lock) || held.contains(lock.exclusive()))) {
			this.mistakes.add(ClassUtils.convertResourcePathToClassName(source.owner()) + "." + source.name()
					+ ((line > 0) ? " (line " + line + ")" : "") + " calls the locked method "
					+ new MethodDescription(Objects.requireNonNull(this.methods.get(target))));
		}
		else if (helper || isGenerated(target) || target.is(Opcodes.ACC_STATIC) || isOverridden(target)) {
			follow(target, isGenerated(target) ? source : target, line, held);
		}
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
	private boolean isOverridden(Body body) {
		// A bridge with a super call only makes the method of a package-private class
		// public.
		return this.methods.containsKey(body)
				&& implementation(body.signature()).filter((first) -> !first.owner().equals(body.owner()))
					.filter((first) -> !first.is(Opcodes.ACC_BRIDGE) || first.calls().stream().anyMatch(Call::virtual))
					.isPresent();
	}

	/** Kotlin does not mark all of its generated methods as synthetic. */
	private static boolean isGenerated(Body body) {
		return body.is(Opcodes.ACC_SYNTHETIC) || body.name().contains("$lambda");
	}

	private boolean isAnnotated(Body body) {
		Method method = this.methods.get(body);
		return method != null && method.getAnnotations().length > 0;
	}

	private static String id(Body body) {
		return body.owner() + "." + body.signature();
	}

	private Set<Lock> locksOf(Body body) {
		Method method = this.methods.get(body);
		if (method == null || isGenerated(body) || body.is(Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC)) {
			return Set.of();
		}
		return LockAnnotations.findEffective(method, isOverridden(body) ? method.getDeclaringClass() : this.beanClass)
			.stream()
			.flatMap((annotation) -> Lock.of(annotation.synthesize(), method))
			.collect(Collectors.toSet());
	}

	/**
	 * What makes two declarations the same lock. The values of keys are not known.
	 *
	 * @param nodeSet the name of the node set, or an empty string for the default one
	 * @param name the lock name, or else one key, or else the name of the method
	 */
	private record Lock(String nodeSet, String name, LockMode mode) {

		static Stream<Lock> of(DistributedLock annotation, Method method) {
			String nodeSet = annotation.redlock().equals(DefaultRedlockBuilder.DEFAULT_NAME) ? ""
					: annotation.redlock();
			Stream<String> names = !annotation.name().isEmpty() ? Stream.of(annotation.name())
					: (annotation.key().length > 0) ? Stream.of(annotation.key()) : Stream.of(method.getName());
			return names.map((name) -> new Lock(nodeSet, name, annotation.mode()));
		}

		Lock exclusive() {
			return new Lock(this.nodeSet, this.name, LockMode.EXCLUSIVE);
		}

	}

}
