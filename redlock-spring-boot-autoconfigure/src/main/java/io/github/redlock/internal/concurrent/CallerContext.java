package io.github.redlock.internal.concurrent;

import java.util.concurrent.Executor;

import org.jspecify.annotations.Nullable;

/**
 * The thread that asked for a lock. Its callbacks run on the callback executor with its
 * context class loader: the threads of the executor have none of their own, and libraries
 * such as XML parsers look for their parts there.
 */
public final class CallerContext implements Executor {

	public final String threadName = Thread.currentThread().getName();

	private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();

	private final Executor callbacks;

	public CallerContext(Executor callbacks) {
		this.callbacks = callbacks;
	}

	@Override
	public void execute(Runnable task) {
		this.callbacks.execute(() -> {
			Thread thread = Thread.currentThread();
			ClassLoader before = thread.getContextClassLoader();
			thread.setContextClassLoader(this.classLoader);
			try {
				task.run();
			}
			finally {
				thread.setContextClassLoader(before);
			}
		});
	}

}
