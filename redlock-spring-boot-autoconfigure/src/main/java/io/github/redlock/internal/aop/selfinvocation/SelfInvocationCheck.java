/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.selfinvocation;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.aop.LifecycleMethods;
import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.aop.selfinvocation.SelfCalls.Body;
import io.github.redlock.internal.aop.selfinvocation.SelfCalls.Call;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/**
 * Rejects a bean that calls one of its own locked methods, which bypasses the proxy. The
 * check starts at each <em>entry</em>, which is a method that can be called from outside,
 * with the locks that the entry declares, and follows its {@link SelfCalls}.
 * <p>
 * A call is accepted if the entry declares the same lock, unless both keys are parameters
 * and the call passes another one than the entry has locked. It causes only a warning if
 * the class does not show whether the call is wrong:
 * <ul>
 * <li>The caller has compared those two parameters, so they may be equal.</li>
 * <li>A lock on the way could be the same one, because it has an unknown key or is
 * programmatic.</li>
 * <li>The bean also calls the entry under such a lock, so it may have no other caller.
 * </li>
 * <li>The entry is a fallback or an initializer, which can be meant to run unlocked.</li>
 * <li>The caller is inherited from Spring or the JDK, and may never run.</li>
 * </ul>
 */
public final class SelfInvocationCheck {

	static final String LOGGER_NAME = "io.github.redlock.selfinvocation";

	private static final Logger logger = LoggerFactory.getLogger(LOGGER_NAME);

	private static final String ACTION = "Move the locked method to another bean, or call it through a reference to this"
			+ " bean that is injected with @Lazy. If the caller already holds the lock, or needs none, move the work to a"
			+ " private method, and call that from both methods. A caller that needs several keys can lock them together, as in"
			+ " key = { \"#from\", \"#to\" }";

	/** The annotations of methods that Spring calls from outside, without any lock. */
	private static final List<String> HANDLERS = List.of("org.springframework.context.event.EventListener",
			"org.springframework.messaging.handler.annotation.MessageMapping",
			"org.springframework.web.bind.annotation.RequestMapping");

	private final Class<?> beanClass;

	private final BeanDefinition definition;

	private final BeanMethods methods;

	/** The methods that the bean calls itself, with the locks that it may hold then. */
	private final Map<String, Set<KnownLock>> reached = new HashMap<>();

	private final List<Bypass> bypasses = new ArrayList<>();

	private SelfInvocationCheck(Class<?> beanClass, BeanDefinition definition, UnaryOperator<String> placeholders) {
		this.beanClass = beanClass;
		this.definition = definition;
		this.methods = new BeanMethods(beanClass, placeholders);
	}

	/**
	 * Check the classes of beans, and warn about the calls that may be correct.
	 * @throws RedlockConfigurationException if a call runs without its lock
	 */
	public static void check(Map<Class<?>, BeanDefinition> beans, UnaryOperator<String> placeholders) {
		rejectWrongCalls(beans, placeholders).forEach((call) -> logger.warn(
				"{} on the same object. Self-invocation bypasses the proxy, so that call acquires no lock. {}", call,
				ACTION));
	}

	/**
	 * Check the classes of beans. A class whose file cannot be read passes.
	 * @param placeholders resolves the placeholders whose values are known
	 * @return the descriptions of the calls that may be correct
	 * @throws RedlockConfigurationException if a call runs without its lock
	 */
	public static Set<String> rejectWrongCalls(Map<Class<?>, BeanDefinition> beans,
			UnaryOperator<String> placeholders) {
		Set<String> wrong = new LinkedHashSet<>();
		Set<String> doubtful = new LinkedHashSet<>();
		beans.forEach((type, definition) -> {
			try {
				// In a default method of a JDK proxy, "this" is the proxy itself.
				if (!type.isInterface()) {
					SelfInvocationCheck check = new SelfInvocationCheck(type, definition, placeholders);
					check.run().forEach((bypass) -> (check.isWrong(bypass) ? wrong : doubtful).add(bypass.description));
				}
			}
			catch (RuntimeException | LinkageError ex) {
				logger.debug("Cannot check {} for self-invocation", type.getName(), ex);
			}
		});
		if (!wrong.isEmpty()) {
			throw new RedlockConfigurationException("Self-invocation bypasses the proxy, so no lock would be acquired: "
					+ String.join("; ", wrong) + ".", ACTION + ".");
		}
		return doubtful;
	}

	private List<Bypass> run() {
		this.methods.written()
			.filter((body) -> !body.is(Opcodes.ACC_PRIVATE) && !this.methods.isOverridden(body))
			.forEach(this::enter);
		// The container can call an annotated private method too, such as a scheduled
		// one.
		this.methods.written()
			.filter((body) -> body.is(Opcodes.ACC_PRIVATE) && !this.reached.containsKey(body.id()))
			.filter((body) -> this.methods.method(body).filter((each) -> each.getAnnotations().length > 0).isPresent())
			.forEach(this::enter);
		return this.bypasses;
	}

	private void enter(Body entry) {
		new Walk(entry).follow(entry, entry, 0, this.methods.locksOf(entry),
				PassedParameters.all(Type.getArgumentTypes(entry.descriptor()).length));
	}

	private boolean isWrong(Bypass bypass) {
		Method entry = this.methods.method(bypass.entry).orElse(null);
		if (entry == null || LifecycleMethods.isInitializer(entry, this.beanClass, this.definition) || isFallback(entry)
				|| isInheritedFromFramework(bypass.entry) || isInheritedFromFramework(bypass.source)) {
			return false;
		}
		Set<KnownLock> possible = new HashSet<>(bypass.held);
		if (!isHandler(entry)) {
			possible.addAll(this.reached.getOrDefault(bypass.entry.id(), Set.of()));
		}
		return possible.stream().noneMatch((lock) -> lock.mayCover(bypass.needed));
	}

	private boolean isFallback(Method entry) {
		return LockAnnotations.lockedMethods(this.beanClass)
			.stream()
			.flatMap((method) -> LockAnnotations.findEffective(method, this.beanClass).stream())
			.anyMatch((annotation) -> annotation.getString("fallback").equals(entry.getName()));
	}

	private boolean isInheritedFromFramework(Body body) {
		return this.methods.method(body)
			.map(Method::getDeclaringClass)
			// The packages of an application can also start with that of Spring.
			.filter((type) -> !type.equals(this.beanClass) && LockAnnotations.lockedMethods(type).isEmpty())
			.filter((type) -> type.getName().startsWith("org.springframework.") || type.getClassLoader() == null
					|| type.getClassLoader().equals(ClassLoader.getPlatformClassLoader()))
			.isPresent();
	}

	private static boolean isHandler(Method entry) {
		return !LockAnnotations.schedules(entry).isEmpty()
				|| HANDLERS.stream().anyMatch(MergedAnnotations.from(entry, SearchStrategy.TYPE_HIERARCHY)::isPresent);
	}

	/**
	 * A call of a locked method with a lock that is not known to be held.
	 *
	 * @param source the method in the source code that contains the call
	 * @param held the locks on the way from the entry, except those with another key
	 * @param needed that lock of the called method
	 */
	private record Bypass(Body entry, Body source, Set<KnownLock> held, KnownLock needed, String description) {
	}

	/** Follows the calls of one entry. */
	private final class Walk {

		private final BeanMethods methods = SelfInvocationCheck.this.methods;

		private final Set<List<Object>> visited = new HashSet<>();

		private final Body entry;

		Walk(Body entry) {
			this.entry = entry;
		}

		/**
		 * Check the calls of a method.
		 * @param source the method in the source code that the body belongs to
		 * @param sourceLine the line that has called the body, which a stub reports as
		 * its own
		 * @param parameters the parameters of the entry that the body has received
		 */
		void follow(Body body, Body source, int sourceLine, Set<KnownLock> heldByCaller, PassedParameters parameters) {
			boolean stub = body.is(Opcodes.ACC_BRIDGE) || body.name().endsWith("$default")
					|| body.name().startsWith("access$");
			if (!this.visited
				.add(List.of(stub ? body.id() + source.id() + sourceLine : body.id(), heldByCaller, parameters))) {
				return;
			}
			Set<KnownLock> held = new HashSet<>(heldByCaller);
			if (this.methods.locksProgrammatically(body)) {
				held.add(KnownLock.PROGRAMMATIC);
			}
			for (Call call : body.calls()) {
				for (Body target : this.methods.targets(call)) {
					check(target, source, stub ? sourceLine : call.line(), held,
							parameters.followedBy(call.arguments()));
				}
			}
		}

		private void check(Body target, Body source, int line, Set<KnownLock> held, PassedParameters arguments) {
			SelfInvocationCheck.this.reached.computeIfAbsent(target.id(), (_) -> new HashSet<>()).addAll(held);
			List<KnownLock> missing = this.methods.locksOf(target)
				.stream()
				.filter((needed) -> held.stream()
					.noneMatch((lock) -> lock.covers(needed) && !lock.hasOtherKey(needed, arguments)))
				.toList();
			if (missing.isEmpty()) {
				boolean written = !target.isGenerated() && this.methods.method(target).isPresent();
				follow(target, written ? target : source, line, held, arguments);
				return;
			}
			String description = ClassUtils.convertResourcePathToClassName(source.owner()) + "." + source.name()
					+ ((line > 0) ? " (line " + line + ")" : "") + " calls the locked method "
					+ new MethodDescription(this.methods.method(target).orElseThrow());
			for (KnownLock needed : missing) {
				Set<KnownLock> possible = new HashSet<>(held);
				boolean otherKey = possible.removeIf(
						(lock) -> lock.hasOtherKey(needed, arguments) && !lock.mayHaveEqualKey(needed, arguments));
				SelfInvocationCheck.this.bypasses.add(new Bypass(this.entry, source, possible, needed,
						description + (otherKey ? " with a key that it has not locked" : "")));
			}
		}

	}

}
