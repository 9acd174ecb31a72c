/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockCallback;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.internal.scope.LockedWorkContract;

/** Runs the contracts against annotated methods that block the caller. */
class BlockingMethodTests extends LockedWorkContract implements AnnotatedMethodContract {

	@Override
	public String call(Variant variant, LockCallback<String, Exception> work) throws Exception {
		return Methods.invoke(bean(BlockingMethods.class), variant, work);
	}

	@Override
	public boolean isWorkInterrupted() {
		return Thread.currentThread().isInterrupted();
	}

	static class BlockingMethods implements Methods<LockCallback<String, Exception>, String> {

		@Override
		public String locked(String key, LockCallback<String, Exception> work) throws Exception {
			return work.call(CurrentLock.get());
		}

		@Override
		public String notRenewed(LockCallback<String, Exception> work) throws Exception {
			return work.call(CurrentLock.get());
		}

		@Override
		public String skipped(LockCallback<String, Exception> work) throws Exception {
			return work.call(CurrentLock.get());
		}

		@Override
		public String withFallback(String id, LockCallback<String, Exception> work) throws Exception {
			return work.call(CurrentLock.get());
		}

		@Override
		public String loggedOnLoss(LockCallback<String, Exception> work) throws Exception {
			return work.call(CurrentLock.get());
		}

		@Override
		public String interruptedOnLoss(LockCallback<String, Exception> work) throws Exception {
			return work.call(CurrentLock.get());
		}

		private String busy(String id, LockCallback<String, Exception> work, LockNotAcquiredException error) {
			return "busy " + id + " " + error.getReason();
		}

	}

}
