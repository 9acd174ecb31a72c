package io.github.redlock.internal.aop.validation;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.internal.aop.LockAnnotations;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Remembers which beans with locked methods the container has made. Others were put into
 * it as finished objects, such as the mock of a test, and cannot be proxied.
 */
final class CreatedBeanTracker {

	private static final String BEAN_NAME = CreatedBeanTracker.class.getName();

	private final Set<String> names = ConcurrentHashMap.newKeySet();

	/**
	 * Remember the beans that are made from now on.
	 */
	static void record(ConfigurableListableBeanFactory beanFactory) {
		if (!beanFactory.containsSingleton(BEAN_NAME)) {
			CreatedBeanTracker made = new CreatedBeanTracker();
			beanFactory.registerSingleton(BEAN_NAME, made);
			// No bean: Spring would count it twice, and warn of each bean of the
			// application that one of its processors is missing.
			beanFactory.addBeanPostProcessor(made.new Recorder());
		}
	}

	/**
	 * Whether the container has made a bean. Without a record it is taken for granted.
	 */
	static boolean contains(ConfigurableListableBeanFactory beanFactory, String beanName) {
		return !(beanFactory.getSingleton(BEAN_NAME) instanceof CreatedBeanTracker made)
				|| made.names.contains(beanName);
	}

	private final class Recorder implements BeanPostProcessor {

		@Override
		public @Nullable Object postProcessAfterInitialization(Object bean, String beanName) {
			if (LockAnnotations.isCandidate(ClassUtils.getUserClass(bean))) {
				CreatedBeanTracker.this.names.add(beanName);
			}
			return bean;
		}

	}

}
