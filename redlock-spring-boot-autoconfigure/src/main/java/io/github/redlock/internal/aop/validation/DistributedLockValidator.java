package io.github.redlock.internal.aop.validation;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.github.redlock.LockOptions;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.internal.aop.DistributedLockAdvisor;
import io.github.redlock.internal.aop.DistributedLockAttributes;
import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.aop.key.AnnotatedMethod;
import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.options.OptionsValidator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor;
import org.springframework.util.ClassUtils;

/**
 * Looks at every bean once all singletons exist, lazy and prototype beans included, and
 * stops the application if an annotation cannot work. An annotation that silently does
 * nothing is the worst kind of lock.
 *
 * @since 0.1.0
 */
public final class DistributedLockValidator implements SmartInitializingSingleton {

	private static final Logger logger = LoggerFactory.getLogger(DistributedLockValidator.class);

	private final DistributedLockAdvisor advisor;

	private final ProxyValidator proxyCheck;

	private final ConfigurableListableBeanFactory beanFactory;

	private final DestructionOrder destructionOrder;

	/**
	 * Create a validator.
	 * @param advisor whose attributes are checked, and kept for the first call
	 * @param beanFactory whose beans are looked at
	 * @param proxyCheck looks whether a proxy can intercept a method
	 * @param partsOfLocks types of beans that a lock uses, and that are destroyed after
	 * it
	 */
	public DistributedLockValidator(DistributedLockAdvisor advisor, ConfigurableListableBeanFactory beanFactory,
			ProxyValidator proxyCheck, Class<?>... partsOfLocks) {
		this.advisor = advisor;
		this.proxyCheck = proxyCheck;
		this.beanFactory = beanFactory;
		this.destructionOrder = new DestructionOrder(beanFactory, List.of(partsOfLocks));
	}

	/**
	 * Remember which beans are made from now on. The earlier, the better: one that is not
	 * seen is taken for an object that was put into the container.
	 * @param beanFactory makes the beans
	 */
	public static void recordMadeBeans(ConfigurableListableBeanFactory beanFactory) {
		CreatedBeanTracker.record(beanFactory);
	}

	/**
	 * The beans with locked methods, whether anything locks them or not.
	 * @param beanFactory makes the beans
	 * @return their names
	 */
	public static String[] namesOfLockedBeans(ConfigurableListableBeanFactory beanFactory) {
		return Stream.of(beanFactory.getBeanDefinitionNames())
			.filter((name) -> lockedTypes(beanFactory, name).findAny().isPresent())
			.toArray(String[]::new);
	}

	/**
	 * The class of a bean, if it has locked methods. A proxy that another framework made
	 * has the methods of its interfaces, since its own are all final.
	 */
	private static Stream<Class<?>> lockedTypes(ConfigurableListableBeanFactory beanFactory, String beanName) {
		Class<?> type = AutoProxyUtils.determineTargetClass(beanFactory, beanName);
		if (type == null) {
			return Stream.empty();
		}
		Class<?> userClass = ClassUtils.getUserClass(type);
		List<Class<?>> types = Proxy.isProxyClass(userClass) ? List.of(userClass.getInterfaces()) : List.of(userClass);
		return types.stream().filter((each) -> !LockAnnotations.lockedMethods(each).isEmpty());
	}

	@Override
	public void afterSingletonsInstantiated() {
		this.destructionOrder.apply(validate());
		this.proxyCheck.started();
	}

	/**
	 * Look at the beans of a child context that has no validator of its own.
	 * @param child makes those beans
	 */
	public void validateChild(ConfigurableListableBeanFactory child) {
		new DistributedLockValidator(this.advisor, child, this.proxyCheck).validate();
	}

	/**
	 * Look at every bean.
	 * @return the names of those with locked methods
	 */
	private Set<String> validate() {
		Set<String> locked = new LinkedHashSet<>();
		for (String beanName : this.beanFactory.getBeanDefinitionNames()) {
			lockedTypes(this.beanFactory, beanName).forEach((type) -> {
				validate(beanName, type, LockAnnotations.lockedMethods(type));
				locked.add(beanName);
			});
		}
		return locked;
	}

	private void validate(String beanName, Class<?> type, Set<Method> methods) {
		for (Method method : methods) {
			checkCaller(method, type, beanName);
			this.proxyCheck.check(method, type);
			this.advisor.attributes(method, type).forEach(DistributedLockValidator::checkAttributes);
			checkTransaction(method, type);
		}
		Object bean = this.beanFactory.getSingleton(beanName);
		if (bean != null && !ScopedProxyUtils.isScopedTarget(beanName)) {
			checkProxied(beanName, bean, type, methods);
		}
	}

	/**
	 * What the container calls on the object itself does not pass through the proxy.
	 */
	private void checkCaller(Method method, Class<?> type, String beanName) {
		BeanDefinition definition = this.beanFactory.containsBeanDefinition(beanName)
				? this.beanFactory.getMergedBeanDefinition(beanName) : null;
		LifecycleMethods.reason(method, type, definition)
			.ifPresent((reason) -> this.proxyCheck.report(new MethodDescription(method).unsuitable(
					"the container itself calls the method (" + reason
							+ "), on the object behind the proxy, so it would run without the lock",
					"Call a locked method of another bean from there (at the start from an ApplicationRunner), or"
							+ " leave this one without an annotation")));
	}

	private static void checkAttributes(DistributedLockAttributes attributes) {
		MethodDescription locked = attributes.locked();
		checkHoldAtLeast(attributes, locked);
		Duration ttl = attributes.actualTtl();
		try {
			if (attributes.redlock().get() instanceof OptionsValidator validator) {
				validator.validate(attributes.actualOptions().withTtl(ttl));
			}
		}
		catch (IllegalArgumentException ex) {
			throw locked.invalid("ttl", ttl, "is incompatible with other settings: " + ex.getMessage(),
					"Change ttl, the conflicting attribute, or the corresponding redlock.* property", ex);
		}
	}

	/**
	 * A caller that skips what another one does must not wait until that is done, get the
	 * lock and do it again.
	 */
	private static void checkHoldAtLeast(DistributedLockAttributes attributes, MethodDescription locked) {
		Duration holdAtLeast = attributes.options().holdAtLeast().orElse(Duration.ZERO);
		Duration longestWait = attributes.options()
			.waitTime()
			.or(() -> attributes.defaults().waitTime())
			.orElseGet(() -> longestWait(attributes.defaults()));
		if (attributes.reactions().onContention() == LockFailurePolicy.SKIP && !holdAtLeast.isZero()
				&& !longestWait.isZero() && holdAtLeast.compareTo(longestWait) <= 0) {
			throw locked.invalid("holdAtLeast", holdAtLeast,
					"is not longer than callers wait for the lock, which is up to "
							+ MethodDescription.print(longestWait)
							+ ": a waiting caller would get the lock when it ends and run what it should skip",
					"Make holdAtLeast longer, or waitTime shorter");
		}
	}

	private static Duration longestWait(LockOptions defaults) {
		int count = defaults.retryCount().orElse(0);
		Duration pause = defaults.retryDelay().orElse(Duration.ZERO).plus(defaults.retryJitter().orElse(Duration.ZERO));
		return (count < 0) ? ChronoUnit.FOREVER.getDuration() : pause.multipliedBy(count);
	}

	/**
	 * The transaction of a locked method must end before the lock is released, or the
	 * next holder reads what is not committed yet.
	 */
	private void checkTransaction(Method method, Class<?> type) {
		this.beanFactory.getBeansOfType(BeanFactoryTransactionAttributeSourceAdvisor.class, true, false)
			.values()
			.stream()
			.filter((other) -> other.getOrder() <= this.advisor.getOrder()
					&& other.getPointcut().getMethodMatcher().matches(method, type))
			.findFirst()
			.ifPresent((other) -> {
				throw new MethodDescription(method).unsuitable(
						"the method is also transactional, and the transaction advice was given the order "
								+ other.getOrder()
								+ ", which puts it around the lock: the release would come before the commit",
						"Leave the order away in @EnableTransactionManagement, or make it larger than "
								+ this.advisor.getOrder());
			});
	}

	private void checkProxied(String beanName, Object bean, Class<?> type, Set<Method> methods) {
		for (Method method : methods) {
			if (AopUtils.isJdkDynamicProxy(bean)) {
				checkReachable(bean, method, type);
			}
		}
		if (!type.isInstance(bean) || isLocked(bean)) {
			return;
		}
		MethodDescription locked = new MethodDescription(methods.iterator().next());
		if (!this.beanFactory.containsLocalBean(AopConfigUtils.AUTO_PROXY_CREATOR_BEAN_NAME)) {
			throw locked.unsuitable("the bean '" + beanName
					+ "' is in a child context without the auto-configuration of the lock, and would run without it",
					"Add @ImportAutoConfiguration(DistributedLockAutoConfiguration.class) to the configuration of the"
							+ " child context, or move the bean to its parent");
		}
		if (CreatedBeanTracker.contains(this.beanFactory, beanName)) {
			throw locked.unsuitable(
					"the bean '" + beanName + "' was created too early for a proxy, and would run without the lock",
					"Find out which BeanPostProcessor or BeanFactoryPostProcessor asks for it, and let it ask later"
							+ " (static @Bean method, ObjectProvider, @Lazy)");
		}
		logger
			.info("The bean '{}' was put into the context as a finished object, such as the mock of a test: its methods"
					+ " with @DistributedLock run without the lock.", beanName);
	}

	/**
	 * Through a JDK proxy only the methods of interfaces can be called.
	 */
	private void checkReachable(Object bean, Method method, Class<?> type) {
		if (Stream.of(bean.getClass().getInterfaces())
			.flatMap((each) -> Stream.of(each.getMethods()))
			.noneMatch((declared) -> AnnotatedMethod.isImplementedBy(declared, method, type))) {
			this.proxyCheck.report(new MethodDescription(method).unsuitable(
					"the bean is proxied for its interfaces, and the method is in none of them",
					"Put it into an interface, or set spring.aop.proxy-target-class=true"));
		}
	}

	/**
	 * Whether the proxy has the advice of the lock. A proxy that does not show its advice
	 * is trusted.
	 */
	private static boolean isLocked(Object bean) {
		if (bean instanceof Advised advised) {
			return Stream.of(advised.getAdvisors()).anyMatch(DistributedLockAdvisor.class::isInstance);
		}
		return AopUtils.isAopProxy(bean);
	}

}
