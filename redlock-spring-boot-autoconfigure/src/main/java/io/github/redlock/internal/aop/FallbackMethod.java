/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.reflect.Method;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.client.Proxies;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The method to call if the lock is not acquired. The fallback method is called through
 * the bean's proxy when possible, so that transactions and other advice apply.
 *
 * @param method the fallback method
 * @param exceptionIndex the index of the exception parameter, or -1 if there is none
 * @param takesArguments whether the method receives the arguments of the call
 */
public record FallbackMethod(Method method, int exceptionIndex, boolean takesArguments) {

	/**
	 * Find a fallback method that has the given name and whose signature is compatible
	 * with the locked method. An overload with a {@link LockNotAcquiredException}
	 * parameter is preferred, and one that takes only the exception comes last.
	 * @param thrown the type of the exceptions that the method must accept
	 * @throws io.github.redlock.RedlockConfigurationException if no method matches
	 */
	static FallbackMethod find(String name, Method locked, Class<?> targetClass, Class<?> thrown) {
		List<Method> named = Stream
			.concat(Arrays.stream(ReflectionUtils.getAllDeclaredMethods(targetClass)),
					Arrays.stream(targetClass.getMethods()))
			.filter((method) -> method.getName().equals(name) && !method.isBridge() && !method.equals(locked))
			.distinct()
			.toList();
		int exceptionIndex = KotlinDetector.isSuspendingFunction(locked) ? locked.getParameterCount() - 1
				: locked.getParameterCount();
		Stream<FallbackMethod> withArguments = Stream.of(exceptionIndex, -1)
			.flatMap((at) -> named.stream().map((method) -> new FallbackMethod(method, at, true)));
		return Stream.concat(withArguments, named.stream().map((method) -> new FallbackMethod(method, 0, false)))
			.filter((fallback) -> fallback.hasParametersOf(locked, thrown)
					&& fallback.returnsSameAs(locked, targetClass))
			.findFirst()
			.orElseThrow(() -> new MethodDescription(locked).invalid(
					"fallback", name,
					(named.isEmpty() ? "is not a method of " + targetClass.getName() : "has an incompatible signature: "
							+ named.stream().map(MethodDescription::new).toList()) + kotlinHint(name, targetClass),
					"Declare a method '" + name + "' in " + targetClass.getSimpleName()
							+ " that has the same parameters, optionally followed by a LockNotAcquiredException,"
							+ " or only that exception, and returns " + locked.getGenericReturnType().getTypeName()
							+ (locked.getName().equals(name)
									? ". If this method is itself the fallback, make it protected to exclude it"
											+ " from the class-level annotation"
									: "")));
	}

	private static String kotlinHint(String name, Class<?> targetClass) {
		return KotlinDetector.isKotlinType(targetClass)
				? ". Kotlin renames a function that is internal or has a value class, such as Result, in its signature."
						+ " Make such a fallback private, and annotate it with @JvmName(\"" + name + "\")"
				: "";
	}

	private boolean hasParametersOf(Method locked, Class<?> thrown) {
		List<Class<?>> types = new ArrayList<>(List.of(this.method.getParameterTypes()));
		if (this.exceptionIndex >= 0) {
			Class<?> exception = (this.exceptionIndex < types.size()) ? types.remove(this.exceptionIndex)
					: Object.class;
			if (!Throwable.class.isAssignableFrom(exception) || !exception.isAssignableFrom(thrown)) {
				return false;
			}
		}
		return types.equals(passed(List.of(locked.getParameterTypes()), locked));
	}

	/** Return the parameters or arguments of the locked method that are passed on. */
	private <T extends @Nullable Object> List<T> passed(List<T> all, Method locked) {
		int continuation = KotlinDetector.isSuspendingFunction(locked) ? 1 : 0;
		return this.takesArguments ? all : all.subList(all.size() - continuation, all.size());
	}

	private boolean returnsSameAs(Method locked, Class<?> targetClass) {
		ResolvableType result = ResolvableType.forMethodReturnType(this.method, targetClass);
		if (!this.takesArguments && this.method.getGenericReturnType() instanceof TypeVariable<?> type
				&& type.getGenericDeclaration().equals(this.method) && this.method.getReturnType() == Object.class) {
			// Such a method can only throw or return null, so it suits any result.
			return !KotlinDetector.isSuspendingFunction(locked);
		}
		if (locked.getReturnType() == void.class) {
			return !ResultKind.mayBeUnfinished(result);
		}
		return KotlinDetector.isSuspendingFunction(this.method) == KotlinDetector.isSuspendingFunction(locked)
				&& ResolvableType.forMethodReturnType(locked, targetClass).isAssignableFrom(result);
	}

	@Nullable Object invoke(MethodInvocation invocation, LockNotAcquiredException error) throws Throwable {
		List<@Nullable Object> arguments = new ArrayList<>();
		Collections.<@Nullable Object>addAll(arguments, invocation.getArguments());
		arguments = this.<@Nullable Object>passed(arguments, invocation.getMethod());
		if (this.exceptionIndex >= 0) {
			arguments.add(this.exceptionIndex, error);
		}
		Object proxy = (invocation instanceof ProxyMethodInvocation known) ? known.getProxy() : null;
		Method advised = (proxy != null) ? advisedBy(proxy) : null;
		return (advised != null) ? AopUtils.invokeJoinpointUsingReflection(proxy, advised, arguments.toArray())
				: AopUtils.invokeJoinpointUsingReflection(target(invocation), this.method, arguments.toArray());
	}

	/**
	 * Return the method to invoke on the proxy, or {@code null} if the proxy does not
	 * intercept the fallback method, for example because the method is private.
	 */
	public @Nullable Method advisedBy(Object proxy) {
		if (AopUtils.isJdkDynamicProxy(proxy)) {
			Method declared = ClassUtils.getInterfaceMethodIfPossible(this.method, null);
			return declared.getDeclaringClass().isInstance(proxy) ? declared : null;
		}
		Method found = ReflectionUtils.findMethod(proxy.getClass(), this.method.getName(),
				this.method.getParameterTypes());
		return (found != null && found.getDeclaringClass().equals(proxy.getClass())) ? this.method : null;
	}

	/**
	 * Return the target object, unwrapping nested proxies.
	 */
	private static @Nullable Object target(MethodInvocation invocation) {
		Object target = invocation.getThis();
		return (target != null) ? Proxies.unwrap(target) : null;
	}

}
