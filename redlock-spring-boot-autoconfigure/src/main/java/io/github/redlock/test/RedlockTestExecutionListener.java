package io.github.redlock.test;

import java.util.List;

import io.github.redlock.spi.HeldLock;

import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/**
 * Resets the {@link InMemoryLocks} of a cached context after each test method.
 */
final class RedlockTestExecutionListener extends AbstractTestExecutionListener {

	private static final String CLEANUP = RedlockTestExecutionListener.class.getName() + ".cleanup";

	/** Reset after a test-managed transaction (order 4000) has released its locks. */
	@Override
	public int getOrder() {
		return 3500;
	}

	@Override
	public void beforeTestMethod(TestContext testContext) {
		if (testContext.hasApplicationContext()) {
			testContext.getApplicationContext().getBeanProvider(InMemoryLocks.class).ifUnique((locks) -> {
				List<HeldLock> before = HeldLock.all(HeldLock.current());
				locks.beforeTest();
				testContext.setAttribute(CLEANUP, (Runnable) () -> {
					// Otherwise, the next test would reenter a Lock that was not
					// unlocked.
					HeldLock.all(HeldLock.current())
						.stream()
						.filter((held) -> !before.contains(held))
						.forEach(HeldLock::pop);
					locks.afterTest();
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
