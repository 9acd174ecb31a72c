/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.reactive;

import java.io.Serializable;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

import io.github.redlock.internal.scope.ScopeStack;
import io.github.redlock.internal.transaction.common.Warnings;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcher;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.transaction.reactive.TransactionCallback;
import org.springframework.transaction.reactive.TransactionalOperator;

/**
 * Reports reactive transactions to {@link GuardedReactiveTransaction}. The listeners of a
 * reactive transaction manager cannot access the Reactor context, so this class decorates
 * the transactional work instead. It requires Reactor.
 */
public final class ReactiveTransactionGuard {

	/**
	 * The invocation attribute that {@link InnerAdvice} sets when the transactional
	 * method is called. With a blocking transaction manager, that happens before Spring's
	 * advice returns. With a reactive one, it happens only on subscription, so
	 * {@link OuterAdvice} can tell the two apart.
	 */
	private static final String INVOKED = ReactiveTransactionGuard.class.getName() + ".invoked";

	private ReactiveTransactionGuard() {
	}

	/** Add advice on both sides of a proxy's transaction advice. */
	public static void advise(Advised proxy, PointcutAdvisor transactional, Warnings warnings) {
		Pointcut pointcut = new ComposablePointcut(transactional.getPointcut()).intersection(new PublisherMethods());
		proxy.addAdvisor(proxy.indexOf(transactional) + 1,
				new DefaultPointcutAdvisor(pointcut, new InnerAdvice(warnings)));
		proxy.addAdvisor(proxy.indexOf(transactional), new DefaultPointcutAdvisor(pointcut, new OuterAdvice(warnings)));
	}

	/** Decorate a bean if it is Spring's own {@link TransactionalOperator}. */
	public static Object decorateOperator(Object bean, Warnings warnings) {
		return (bean instanceof TransactionalOperator operator
				&& bean.getClass().getPackageName().equals(TransactionalOperator.class.getPackageName()))
						? new GuardedOperator(operator, warnings) : bean;
	}

	private static <T> Flux<T> guard(Publisher<T> work, Warnings warnings) {
		return Flux.deferContextual((context) -> {
			GuardedReactiveTransaction.findOrBegin(context, warnings);
			return work;
		});
	}

	private static @Nullable Object transform(@Nullable Object result, UnaryOperator<Publisher<Object>> transformer) {
		ReactiveAdapter adapter = (result != null) ? adapter(result.getClass()) : null;
		if (adapter == null) {
			return result;
		}
		Publisher<Object> transformed = transformer.apply(adapter.toPublisher(result));
		return adapter.fromPublisher(adapter.isMultiValue() ? transformed : Flux.from(transformed).singleOrEmpty());
	}

	private static @Nullable ReactiveAdapter adapter(Class<?> type) {
		return ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
	}

	/** Matches methods whose result reaches an interceptor as a publisher. */
	private static final class PublisherMethods extends StaticMethodMatcher implements Serializable {

		private static final long serialVersionUID = 1L;

		@Override
		public boolean matches(Method method, Class<?> targetClass) {
			Class<?> type = method.getReturnType();
			ReactiveAdapter adapter = CompletionStage.class.isAssignableFrom(type) ? null : adapter(type);
			return KotlinDetector.isSuspendingFunction(method)
					|| (adapter != null && type.isAssignableFrom(adapter.getReactiveType()));
		}

	}

	/**
	 * Wraps Spring's transaction advice, to track each subscription to a transactional
	 * publisher with {@link GuardedReactiveTransaction#owning}.
	 * <p>
	 * It also supports {@code retry()}, which subscribes to the same publisher again.
	 * Spring would reuse the method invocation for the second transaction. That
	 * invocation has already passed all its interceptors, so it would skip
	 * {@link InnerAdvice} and leave the transaction unguarded. If the subscriber holds a
	 * lock, each subscription therefore uses a fresh clone of the invocation.
	 */
	private record OuterAdvice(Warnings warnings) implements MethodInterceptor, Serializable {

		@Override
		public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
			ProxyMethodInvocation call = (ProxyMethodInvocation) invocation;
			Object result = call.invocableClone().proceed();
			// If the method has already run, its transaction was a blocking one, and
			// there is nothing to decorate.
			if (call.getUserAttribute(INVOKED) != null) {
				return result;
			}
			return transform(result,
					(first) -> GuardedReactiveTransaction.owning(
							Flux.deferContextual(
									(context) -> context.hasKey(ScopeStack.class) ? proceedAgain(call) : first),
							this.warnings));
		}

		private static Publisher<Object> proceedAgain(ProxyMethodInvocation call) {
			try {
				Object result = Objects.requireNonNull(call.invocableClone().proceed());
				return Objects.requireNonNull(adapter(result.getClass())).toPublisher(result);
			}
			catch (Throwable ex) {
				return Flux.error(ex);
			}
		}

	}

	private record InnerAdvice(Warnings warnings) implements MethodInterceptor, Serializable {

		@Override
		public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
			((ProxyMethodInvocation) invocation).setUserAttribute(INVOKED, true);
			return transform(invocation.proceed(), (work) -> guard(work, this.warnings));
		}

	}

	private record GuardedOperator(TransactionalOperator delegate, Warnings warnings) implements TransactionalOperator {

		@Override
		public <T> Flux<T> execute(TransactionCallback<T> action) {
			return GuardedReactiveTransaction.owning(
					this.delegate.execute((transaction) -> guard(action.doInTransaction(transaction), this.warnings)),
					this.warnings);
		}

	}

}
