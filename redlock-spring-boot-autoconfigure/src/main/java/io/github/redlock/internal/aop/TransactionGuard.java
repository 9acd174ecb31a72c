package io.github.redlock.internal.aop;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.internal.scope.HeldLock;
import io.github.redlock.internal.scope.Scopable;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Rolls back a transaction if the lock that surrounds the transaction is known to be
 * lost. This class also records commits, so that a later {@link LockLostException} can
 * report that data was already committed.
 * <p>
 * The guard registers itself as a listener with every blocking transaction manager that
 * accepts listeners. The listener covers both declarative and programmatic transactions.
 * For all other transaction managers, the guard runs as advice directly inside the
 * transaction advice. The guard's advice covers only {@code @Transactional} methods.
 * Reactive transaction managers need this advice because their listeners cannot access
 * the Reactor context. By default, the transaction advice has the lowest precedence, so
 * no order value can place the guard inside that advice. The guard is therefore inserted
 * directly into existing proxies. A second advice directly outside the transaction advice
 * lets {@link ReactiveTransactionGuard} keep the lock during a reactive commit.
 */
public final class TransactionGuard implements SmartInstantiationAwareBeanPostProcessor, TransactionExecutionListener,
		MethodInterceptor, Serializable {

	private static final long serialVersionUID = 1L;

	/**
	 * The {@linkplain TransactionBoundLock#requiredLocks() required locks} of each
	 * transaction that is committing. The keys are weak, because a transaction that fails
	 * does not reach {@link #afterCommit}.
	 */
	private static final Map<TransactionExecution, List<LockHandle>> COMMITTING = Collections
		.synchronizedMap(new WeakHashMap<>());

	@Override
	public Object getEarlyBeanReference(Object bean, String beanName) {
		// If a bean is part of a circular reference, its proxy is passed only to this
		// callback and not to postProcessAfterInitialization.
		return (bean instanceof Advised) ? postProcessAfterInitialization(bean, beanName) : bean;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		// Skip scoped proxies. The transaction manager behind a scoped proxy is processed
		// separately when it is created.
		if (bean instanceof PlatformTransactionManager && bean instanceof ConfigurableTransactionManager manager
				&& !(bean instanceof ScopedObject)) {
			// Copy the listeners, because the existing collection may be unmodifiable.
			List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
			listeners.add(this);
			manager.setTransactionExecutionListeners(listeners);
		}
		if (bean instanceof Advised proxy && !proxy.isFrozen()) {
			for (Advisor advisor : proxy.getAdvisors()) {
				if (advisor instanceof BeanFactoryTransactionAttributeSourceAdvisor transactional) {
					proxy.addAdvisor(proxy.indexOf(advisor) + 1,
							new DefaultPointcutAdvisor(transactional.getPointcut(), this));
					proxy.addAdvisor(proxy.indexOf(advisor),
							new DefaultPointcutAdvisor(transactional.getPointcut(), new OuterAdvice()));
				}
			}
		}
		return bean;
	}

	@Override
	public void beforeCommit(TransactionExecution transaction) {
		HeldLock.findLossBeforeCommit(HeldLock.current()).ifPresent((loss) -> {
			throw loss;
		});
		if (!transaction.isNewTransaction() || !TransactionSynchronizationManager.isSynchronizationActive()) {
			return;
		}
		// The synchronizations have already checked their locks, but a before-commit
		// callback may have run for a long time or acquired further locks since then.
		List<LockHandle> kept = TransactionBoundLock.requiredLocks();
		TransactionBoundLock.ensureNotLost(kept);
		if (!kept.isEmpty()) {
			COMMITTING.put(transaction, kept);
		}
		if (HeldLock.current() != null && !transaction.isReadOnly()) {
			TransactionSynchronizationManager.registerSynchronization(new Commit());
		}
	}

	@Override
	public void afterCommit(TransactionExecution transaction, @Nullable Throwable commitFailure) {
		List<LockHandle> kept = Objects.requireNonNullElse(COMMITTING.remove(transaction), List.of());
		if (commitFailure != null) {
			return;
		}
		if (transaction.isNewTransaction() && !transaction.isReadOnly()) {
			HeldLock.markCommitted(HeldLock.current());
			kept.forEach(Scopable::recordCommit);
		}
		// The transaction has released its locks by now, which may have revealed a loss.
		TransactionBoundLock.ensureNotLost(kept);
	}

	@Override
	public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		Object result;
		Optional<LockLostException> loss;
		try {
			result = invocation.proceed();
		}
		finally {
			// Check for a lost lock even if the method threw an exception, because the
			// rollback rules may allow a commit for that exception.
			loss = HeldLock.findLossBeforeCommit(HeldLock.current()).filter((found) -> setRollbackOnly());
		}
		if (loss.isPresent()) {
			throw loss.get();
		}
		return (result != null && ResultKind.isPublisher(invocation.getMethod()))
				? ReactiveTransactionGuard.insideTransaction(invocation, result) : result;
	}

	/**
	 * Mark the current transaction, if any, as rollback-only. Return {@code false} if the
	 * method is not running in a transaction.
	 */
	private static boolean setRollbackOnly() {
		try {
			TransactionStatus status = TransactionAspectSupport.currentTransactionStatus();
			status.setRollbackOnly();
			return status.hasTransaction();
		}
		catch (NoTransactionException ex) {
			return false;
		}
	}

	/** The advice directly outside the transaction advice. */
	private record OuterAdvice() implements MethodInterceptor, Serializable {

		@Override
		public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
			return ResultKind.isPublisher(invocation.getMethod())
					? ReactiveTransactionGuard.aroundTransaction((ProxyMethodInvocation) invocation)
					: invocation.proceed();
		}

	}

	/**
	 * A synchronization that records a commit before the application's after-commit
	 * callbacks run. A transaction listener alone is not enough, because Spring notifies
	 * listeners only after those callbacks.
	 */
	private record Commit() implements TransactionSynchronization {

		@Override
		public int getOrder() {
			return HIGHEST_PRECEDENCE;
		}

		@Override
		public void afterCommit() {
			HeldLock.markCommitted(HeldLock.current());
		}

	}

}
