/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import org.slf4j.LoggerFactory;

/**
 * Captures log messages.
 */
public final class LogCapture {

	private LogCapture() {
	}

	/** Return the warnings and errors that the library logs during the action. */
	public static List<String> during(Runnable action) {
		return during(Level.WARN, action);
	}

	/**
	 * Return the messages that the library logs at the given level or higher while the
	 * action runs.
	 */
	public static List<String> during(Level level, Runnable action) {
		return during("io.github.redlock", level, action);
	}

	/**
	 * Return the messages that the named logger receives at the given level or higher
	 * while the action runs.
	 */
	public static List<String> during(String loggerName, Level level, Runnable action) {
		BackgroundLogger.flush(Duration.ofMinutes(1));
		Logger logger = (Logger) LoggerFactory.getLogger(loggerName);
		// Other threads can still be logging while the messages are read.
		Queue<String> messages = new ConcurrentLinkedQueue<>();
		Appender<ILoggingEvent> appender = new AppenderBase<>() {

			@Override
			protected void append(ILoggingEvent event) {
				messages.add(event.getFormattedMessage());
			}

		};
		appender.start();
		logger.addAppender(appender);
		logger.setLevel(level);
		logger.setAdditive(false);
		try {
			action.run();
			BackgroundLogger.flush(Duration.ofMinutes(1));
			return List.copyOf(messages);
		}
		finally {
			logger.detachAppender(appender);
			logger.setLevel(null);
			logger.setAdditive(true);
		}
	}

}
