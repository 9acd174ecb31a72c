/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.lang.reflect.Method;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

import org.springframework.core.task.VirtualThreadTaskExecutor;

/**
 * Runs all tests, with their setup and cleanup methods, on one virtual thread. The
 * {@code virtual-threads} profile of this module enables it for a second run of the tests
 * of the blocking API.
 */
public final class VirtualThreadExtension implements InvocationInterceptor {

	private final ExecutorService thread = Executors
		.newSingleThreadExecutor(new VirtualThreadTaskExecutor("test-").getVirtualThreadFactory());

	@Override
	public void interceptBeforeEachMethod(Invocation<Void> invocation, ReflectiveInvocationContext<Method> method,
			ExtensionContext context) throws Throwable {
		run(invocation);
	}

	@Override
	public void interceptTestMethod(Invocation<Void> invocation, ReflectiveInvocationContext<Method> method,
			ExtensionContext context) throws Throwable {
		run(invocation);
	}

	@Override
	public void interceptTestTemplateMethod(Invocation<Void> invocation, ReflectiveInvocationContext<Method> method,
			ExtensionContext context) throws Throwable {
		run(invocation);
	}

	@Override
	public void interceptAfterEachMethod(Invocation<Void> invocation, ReflectiveInvocationContext<Method> method,
			ExtensionContext context) throws Throwable {
		run(invocation);
	}

	private void run(Invocation<Void> invocation) throws Throwable {
		Future<?> task = this.thread.submit(() -> {
			try {
				return invocation.proceed();
			}
			catch (Throwable ex) {
				throw new ExecutionException(ex);
			}
		});
		try {
			task.get();
		}
		catch (ExecutionException ex) {
			throw ex.getCause().getCause();
		}
		catch (InterruptedException ex) {
			// A timeout interrupts the test.
			task.cancel(true);
			throw ex;
		}
	}

}
