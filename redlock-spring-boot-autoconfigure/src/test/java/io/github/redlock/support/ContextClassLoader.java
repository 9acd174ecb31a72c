/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import org.junit.jupiter.api.function.Executable;

import org.springframework.util.ReflectionUtils;

/** Runs code while the current thread has another context class loader. */
public final class ContextClassLoader {

	private ContextClassLoader() {
	}

	/**
	 * Run an action with a loader that sees neither the application nor its libraries, as
	 * on the common pool in a packaged JAR.
	 */
	public static void outsideApplication(Executable action) {
		with(ClassLoader.getPlatformClassLoader(), action);
	}

	public static void with(ClassLoader loader, Executable action) {
		Thread thread = Thread.currentThread();
		ClassLoader original = thread.getContextClassLoader();
		thread.setContextClassLoader(loader);
		try {
			action.execute();
		}
		catch (Throwable ex) {
			ReflectionUtils.rethrowRuntimeException(ex);
		}
		finally {
			thread.setContextClassLoader(original);
		}
	}

}
