package io.github.redlock.internal.aop;

import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Supplier;

import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;

import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.Ordered;

/**
 * Puts the lock around every method that has {@link DistributedLock}. Its order places it
 * outside a transaction, whose advice has the lowest precedence by default, so that the
 * commit comes before the release.
 *
 * @since 0.1.0
 */
public final class DistributedLockAdvisor extends DefaultPointcutAdvisor {

	/**
	 * The order of the advice. Spring's own advice for transactions and caches comes
	 * later, which means further inside, unless it was given another order.
	 */
	public static final int ORDER = Ordered.LOWEST_PRECEDENCE - 100;

	private static final long serialVersionUID = 1L;

	/**
	 * Create an advisor.
	 * @param redlock takes the locks where the annotation names no other; asked for at
	 * the first call, since an advisor is made before ordinary beans
	 * @param beanFactory resolves placeholders, and beans in key expressions
	 */
	public DistributedLockAdvisor(Supplier<Redlock> redlock, ConfigurableListableBeanFactory beanFactory) {
		this(redlock, beanFactory, true);
	}

	/** Create an advisor that only provides placeholder handles unless it is enabled. */
	public DistributedLockAdvisor(Supplier<Redlock> redlock, ConfigurableListableBeanFactory beanFactory,
			boolean enabled) {
		super(new LockedMethods(), new DistributedLockInterceptor(redlock, beanFactory, enabled));
		setOrder(ORDER);
	}

	public List<DistributedLockAttributes> attributes(Method method, Class<?> targetClass) {
		return ((DistributedLockInterceptor) getAdvice()).attributes(method, targetClass);
	}

	private static final class LockedMethods extends StaticMethodMatcherPointcut {

		private LockedMethods() {
			setClassFilter(LockAnnotations::isCandidate);
		}

		@Override
		public boolean matches(Method method, Class<?> targetClass) {
			return !LockAnnotations.find(method, targetClass).isEmpty();
		}

	}

}
