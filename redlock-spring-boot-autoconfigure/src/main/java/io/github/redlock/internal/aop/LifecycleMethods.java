/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

/**
 * Detects lifecycle and injection methods. The container calls these methods on the
 * target object instead of its proxy, so a lock annotation on them would have no effect.
 */
public final class LifecycleMethods {

	private static final List<String> INITIALIZERS = List.of("jakarta.annotation.PostConstruct",
			"org.springframework.beans.factory.annotation.Autowired",
			"org.springframework.beans.factory.annotation.Value", "jakarta.inject.Inject",
			"jakarta.annotation.Resource");

	private static final String DESTROYER = "jakarta.annotation.PreDestroy";

	private LifecycleMethods() {
	}

	/**
	 * Describe why the container calls a method.
	 * @param type the bean class
	 * @param definition the merged bean definition
	 * @return the reason, or an empty {@code Optional} if the container does not call the
	 * method
	 */
	public static Optional<String> reason(Method method, Class<?> type, BeanDefinition definition) {
		MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
		return Stream.concat(INITIALIZERS.stream(), Stream.of(DESTROYER))
			.filter(annotations::isPresent)
			.findFirst()
			.map((annotation) -> "it is annotated with @" + ClassUtils.getShortName(annotation))
			.or(() -> callback(method, type).map((each) -> "it implements " + each.getSimpleName()))
			.or(() -> (method.getParameterCount() == 0 && definition instanceof AbstractBeanDefinition known)
					? initOrDestroyMethod(method.getName(), type, known) : Optional.empty());
	}

	/** Return whether the container calls a method while it creates the bean. */
	public static boolean isInitializer(Method method, Class<?> type, BeanDefinition definition) {
		return INITIALIZERS.stream().anyMatch(MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY)::isPresent)
				|| callback(method, type).filter(InitializingBean.class::equals).isPresent()
				|| (definition instanceof AbstractBeanDefinition known
						&& ObjectUtils.containsElement(known.getInitMethodNames(), method.getName()));
	}

	/**
	 * Find the Spring callback interface, such as {@link InitializingBean}, that declares
	 * the given method.
	 */
	private static Optional<Class<?>> callback(Method method, Class<?> type) {
		// Report the setter of an Aware interface only if the setter itself is
		// annotated, because a class-level annotation is not intended to lock such
		// setters.
		boolean own = LockAnnotations.findOwn(method).findAny().isPresent();
		// The default implementation of SmartLifecycle.stop(Runnable) calls stop() on
		// the target object, which bypasses the proxy.
		Method stop = ClassUtils.getMethodIfAvailable(type, "stop", Runnable.class);
		boolean stops = method.getName().equals("stop") && stop != null
				&& stop.getDeclaringClass().equals(SmartLifecycle.class);
		return ClassUtils.getAllInterfacesForClassAsSet(type)
			.stream()
			.filter((each) -> each.equals(InitializingBean.class) || each.equals(DisposableBean.class)
					|| (own && Aware.class.isAssignableFrom(each)) || (stops && each.equals(SmartLifecycle.class)))
			.filter((each) -> ClassUtils.hasMethod(each, method.getName(), method.getParameterTypes()))
			.findFirst();
	}

	/**
	 * Detect init and destroy methods, whether they are declared or inferred.
	 */
	private static Optional<String> initOrDestroyMethod(String name, Class<?> type, AbstractBeanDefinition definition) {
		if (ObjectUtils.containsElement(definition.getInitMethodNames(), name)) {
			return Optional.of("it is the init method of the bean");
		}
		String[] names = definition.getDestroyMethodNames();
		boolean closeable = AutoCloseable.class.isAssignableFrom(type);
		boolean inferred = ObjectUtils.containsElement(names, AbstractBeanDefinition.INFER_METHOD)
				|| (names == null && closeable);
		String found = (closeable || ClassUtils.hasMethod(type, "close")) ? "close" : "shutdown";
		boolean destroys = ObjectUtils.containsElement(names, name)
				|| (inferred && !DisposableBean.class.isAssignableFrom(type) && name.equals(found));
		return destroys ? Optional.of("it is the destroy method of the bean") : Optional.empty();
	}

}
