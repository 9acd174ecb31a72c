package io.github.redlock.internal.aop;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.internal.aop.key.MethodDescription;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The method that is called where there is no lock. It is called through the proxy, so
 * that it has its transaction and whatever other advice applies to it.
 *
 * @param method the method
 * @param exceptionAt where among its arguments the exception goes, -1 for nowhere
 */
record FallbackMethod(Method method, int exceptionAt) {

	/**
	 * Find the method of that name whose parameters and result fit; the one that takes
	 * the exception comes first.
	 * @throws io.github.redlock.RedlockConfigurationException if there is none
	 */
	static FallbackMethod find(String name, Method locked, Class<?> targetClass) {
		List<Method> named = Stream
			.concat(Arrays.stream(ReflectionUtils.getAllDeclaredMethods(targetClass)),
					Arrays.stream(targetClass.getMethods()))
			.filter((method) -> method.getName().equals(name) && !method.isBridge() && !method.equals(locked))
			.distinct()
			.toList();
		int exceptionAt = KotlinDetector.isSuspendingFunction(locked) ? locked.getParameterCount() - 1
				: locked.getParameterCount();
		return Stream.of(exceptionAt, -1)
			.flatMap((at) -> named.stream().map((method) -> new FallbackMethod(method, at)))
			.filter((fallback) -> fallback.hasParametersOf(locked) && fallback.returnsSameAs(locked, targetClass))
			.findFirst()
			.orElseThrow(() -> new MethodDescription(locked).invalid("fallback", name,
					named.isEmpty() ? "is no method of " + targetClass.getName()
							: "has other parameters or another result: "
									+ named.stream().map(MethodDescription::new).toList(),
					"Give " + targetClass.getSimpleName() + " a method " + name
							+ " with the same parameters, optionally a LockNotAcquiredException after them, and the"
							+ " result " + locked.getGenericReturnType().getTypeName()));
	}

	private boolean hasParametersOf(Method locked) {
		List<Class<?>> types = new ArrayList<>(List.of(this.method.getParameterTypes()));
		if (this.exceptionAt >= 0) {
			Class<?> exception = (this.exceptionAt < types.size()) ? types.remove(this.exceptionAt) : Object.class;
			if (!Throwable.class.isAssignableFrom(exception)
					|| !exception.isAssignableFrom(LockNotAcquiredException.class)) {
				return false;
			}
		}
		return types.equals(List.of(locked.getParameterTypes()));
	}

	private boolean returnsSameAs(Method locked, Class<?> targetClass) {
		ResolvableType result = ResolvableType.forMethodReturnType(this.method, targetClass);
		if (locked.getReturnType() == void.class) {
			return !ResultKind.mayBeUnfinished(result);
		}
		return KotlinDetector.isSuspendingFunction(this.method) == KotlinDetector.isSuspendingFunction(locked)
				&& ResolvableType.forMethodReturnType(locked, targetClass).isAssignableFrom(result);
	}

	@Nullable Object invoke(MethodInvocation invocation, LockNotAcquiredException error) throws Throwable {
		List<@Nullable Object> arguments = new ArrayList<>(Arrays.asList(invocation.getArguments()));
		if (this.exceptionAt >= 0) {
			arguments.add(this.exceptionAt, error);
		}
		Object proxy = (invocation instanceof ProxyMethodInvocation known) ? known.getProxy() : null;
		Method advised = (proxy != null) ? advisedBy(proxy) : null;
		return (advised != null) ? AopUtils.invokeJoinpointUsingReflection(proxy, advised, arguments.toArray())
				: AopUtils.invokeJoinpointUsingReflection(target(invocation), this.method, arguments.toArray());
	}

	/**
	 * The method to call on the proxy.
	 * @return {@code null} if the proxy does not intercept it, as if it is private
	 */
	@Nullable Method advisedBy(Object proxy) {
		if (AopUtils.isJdkDynamicProxy(proxy)) {
			Method declared = ClassUtils.getInterfaceMethodIfPossible(this.method, null);
			return declared.getDeclaringClass().isInstance(proxy) ? declared : null;
		}
		Method found = ReflectionUtils.findMethod(proxy.getClass(), this.method.getName(),
				this.method.getParameterTypes());
		return (found != null && found.getDeclaringClass().equals(proxy.getClass())) ? this.method : null;
	}

	/**
	 * The bean itself, which may lie behind a second proxy.
	 */
	private static @Nullable Object target(MethodInvocation invocation) {
		Object target = invocation.getThis();
		while (target != null && AopProxyUtils.getSingletonTarget(target) != null) {
			target = AopProxyUtils.getSingletonTarget(target);
		}
		return target;
	}

}
