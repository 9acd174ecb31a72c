/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/**
 * A logger that writes on a background thread. Code that runs on a timer or I/O thread,
 * or holds a monitor that such a thread needs, must use this logger. A slow appender
 * would otherwise stop the renewal of all locks. Thread-safe.
 */
public final class BackgroundLogger extends LegacyAbstractLogger {

	/** The end of a message about an error that the library does not expect. */
	public static final String REPORT_BUG = ". Unless the JVM has run out of memory or threads,"
			+ " report a bug with the stack trace";

	private static final long serialVersionUID = 1L;

	private static final int CAPACITY = 10_000;

	private static final AtomicInteger pending = new AtomicInteger();

	private static final AtomicLong dropped = new AtomicLong();

	private static final ThreadPoolExecutor writer = DaemonThreads.singleThread("redlock-log", Duration.ofMillis(100));

	private final transient Logger target;

	private BackgroundLogger(Logger target) {
		this.name = target.getName();
		this.target = target;
	}

	public static Logger of(Class<?> type) {
		return new BackgroundLogger(LoggerFactory.getLogger(type));
	}

	/** Wait up to the timeout until the earlier messages have been written. */
	public static void flush(Duration timeout) {
		if (pending.get() > 0) {
			CompletableFuture<Boolean> written = new CompletableFuture<>();
			DaemonThreads.submit(writer, () -> written.complete(true));
			written.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS).join();
		}
	}

	@Override
	protected void handleNormalizedLoggingCall(Level level, @Nullable Marker marker, String pattern,
			@Nullable Object @Nullable [] arguments, @Nullable Throwable error) {
		if (writer.getQueue().size() >= CAPACITY) {
			dropped.incrementAndGet();
			return;
		}
		String message = MessageFormatter.basicArrayFormat(pattern, arguments);
		pending.incrementAndGet();
		DaemonThreads.submit(writer, () -> write(level, message, error));
	}

	private void write(Level level, String message, @Nullable Throwable error) {
		try {
			this.target.atLevel(level).setCause(error).log(message);
			long count = dropped.getAndSet(0);
			if (count > 0) {
				this.target.warn("{} messages were dropped because the log appender is too slow", count);
			}
		}
		finally {
			pending.decrementAndGet();
		}
	}

	@Override
	protected @Nullable String getFullyQualifiedCallerName() {
		return null;
	}

	@Override
	public boolean isTraceEnabled() {
		return this.target.isTraceEnabled();
	}

	@Override
	public boolean isDebugEnabled() {
		return this.target.isDebugEnabled();
	}

	@Override
	public boolean isInfoEnabled() {
		return this.target.isInfoEnabled();
	}

	@Override
	public boolean isWarnEnabled() {
		return this.target.isWarnEnabled();
	}

	@Override
	public boolean isErrorEnabled() {
		return this.target.isErrorEnabled();
	}

}
