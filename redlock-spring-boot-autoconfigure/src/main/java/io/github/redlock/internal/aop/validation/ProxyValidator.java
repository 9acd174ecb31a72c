package io.github.redlock.internal.aop.validation;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.aop.key.MethodDescription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.config.AopConfigUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.ConcurrentReferenceHashMap.ReferenceType;

/**
 * Whether a proxy can stand in front of locked methods. A class that no proxy can extend
 * is found before Spring fails to; the methods of all beans are looked at when the
 * application starts ({@link DistributedLockValidator}), and those of objects that Spring
 * makes later, such as the jobs of a scheduler, when the first one is made.
 *
 * @since 0.1.0
 */
public final class ProxyValidator implements BeanPostProcessor {

	private static final String KOTLIN = " (in Kotlin, add the compiler plugin kotlin-spring, or write open)";

	/** Where Spring keeps whether proxies extend classes: since version 7, and before. */
	private static final String[] PROXY_SETTINGS = { "org.springframework.aop.framework.autoproxy.defaultProxyConfig",
			AopConfigUtils.AUTO_PROXY_CREATOR_BEAN_NAME };

	private static final Logger logger = LoggerFactory.getLogger(ProxyValidator.class);

	private final ConfigurableListableBeanFactory beanFactory;

	private final boolean fail;

	/** Classes of objects that were made after the start, and are in order; weakly. */
	private final Set<Class<?>> late = Collections
		.newSetFromMap(new ConcurrentReferenceHashMap<>(16, ReferenceType.WEAK));

	private volatile boolean started;

	/**
	 * Create a check.
	 * @param beanFactory makes the objects
	 * @param fail whether an annotation where no proxy can see it is refused, or is only
	 * warned of
	 */
	public ProxyValidator(ConfigurableListableBeanFactory beanFactory, boolean fail) {
		this.beanFactory = beanFactory;
		this.fail = fail;
	}

	/**
	 * All beans that are made at the start have been looked at.
	 */
	void started() {
		this.started = true;
	}

	@Override
	public Object postProcessBeforeInitialization(Object bean, String beanName) {
		Class<?> type = bean.getClass();
		// Spring puts proxies of the interfaces before lambdas, and proxies of others.
		boolean isFinal = Modifier.isFinal(type.getModifiers()) && !type.isHidden() && !Proxy.isProxyClass(type);
		if ((isFinal && isExtendedByProxies(type)) || (this.started && !this.late.contains(type))) {
			Set<Method> methods = LockAnnotations.lockedMethods(type);
			if (isFinal && isExtendedByProxies(type) && !methods.isEmpty()) {
				report(new MethodDescription(methods.iterator().next()).unsuitable(
						"the class is final, so no proxy can extend it and intercept the method",
						"Take final away" + KOTLIN));
			}
			methods.forEach((method) -> check(method, type));
			if (this.started) {
				this.late.add(type);
			}
		}
		return bean;
	}

	private boolean isExtendedByProxies(Class<?> type) {
		return type.getInterfaces().length == 0 || Stream.of(PROXY_SETTINGS)
			.filter(this.beanFactory::containsBeanDefinition)
			.map((name) -> this.beanFactory.getBeanDefinition(name).getPropertyValues().get("proxyTargetClass"))
			.anyMatch(Boolean.TRUE::equals);
	}

	/**
	 * Check a locked method.
	 */
	void check(Method method, Class<?> type) {
		for (int modifier : new int[] { Modifier.PRIVATE, Modifier.STATIC, Modifier.FINAL }) {
			if ((method.getModifiers() & modifier) != 0) {
				report(new MethodDescription(method).unsuitable(
						"the method is " + Modifier.toString(modifier)
								+ ", so no proxy can intercept it and it would run without the lock",
						"Make it an ordinary method" + ((modifier == Modifier.FINAL) ? KOTLIN : "")
								+ ", or take the annotation away"));
			}
		}
		Class<?> declaring = method.getDeclaringClass();
		boolean packagePrivate = (method.getModifiers()
				& (Modifier.PUBLIC | Modifier.PROTECTED | Modifier.PRIVATE)) == 0;
		if (packagePrivate && (!declaring.getPackageName().equals(type.getPackageName())
				|| !Objects.equals(declaring.getClassLoader(), type.getClassLoader()))) {
			report(new MethodDescription(method)
				.unsuitable("the method is visible in its package only, and " + type.getName()
						+ " lies in another, so no proxy of that can intercept it and it would run without the lock",
						"Make it protected or public, or take the annotation away"));
		}
	}

	/**
	 * Refuse an annotation that would do nothing, or warn of it.
	 */
	void report(RedlockConfigurationException problem) {
		if (this.fail) {
			throw problem;
		}
		logger.warn("{} {}", problem.getMessage(), problem.getAction());
	}

}
