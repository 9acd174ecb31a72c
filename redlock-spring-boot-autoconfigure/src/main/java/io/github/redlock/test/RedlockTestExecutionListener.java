/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.test;

import java.util.List;

import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.scope.ThreadScopes;

import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/**
 * Resets the {@link InMemoryLocks} of a cached context after each test method.
 */
final class RedlockTestExecutionListener extends AbstractTestExecutionListener {

	private static final String CLEANUP = RedlockTestExecutionListener.class.getName() + ".cleanup";

	/**
	 * Return an order value that makes this listener reset the locks after a test-managed
	 * transaction (order 4000) has ended.
	 */
	@Override
	public int getOrder() {
		return 3500;
	}

	@Override
	public void beforeTestMethod(TestContext testContext) {
		if (testContext.hasApplicationContext()) {
			testContext.getApplicationContext().getBeanProvider(InMemoryLocks.class).ifUnique((locks) -> {
				List<LockScope> before = ThreadScopes.get().all();
				locks.beforeTest();
				testContext.setAttribute(CLEANUP, (Runnable) () -> {
					locks.afterTest();
					// Unbind the locks that the test left on this thread. Otherwise, the
					// next test would reenter a Lock that was never unlocked.
					ThreadScopes.get()
						.all()
						.stream()
						.filter((scope) -> !before.contains(scope))
						.forEach(LockScope::forget);
				});
			});
		}
	}

	@Override
	public void afterTestMethod(TestContext testContext) {
		if (testContext.removeAttribute(CLEANUP) instanceof Runnable cleanup) {
			cleanup.run();
		}
	}

}
