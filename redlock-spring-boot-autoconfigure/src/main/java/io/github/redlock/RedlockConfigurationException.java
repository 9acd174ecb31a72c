/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import org.jspecify.annotations.Nullable;

/**
 * Thrown at startup if a property, an annotation attribute or an annotated method is
 * invalid.
 *
 * @since 1.0.0
 */
public class RedlockConfigurationException extends RedlockException {

	private static final long serialVersionUID = 1L;

	private final String action;

	/**
	 * Create an exception.
	 * @param description a description of the invalid setting and its value
	 * @param action the suggested fix
	 */
	public RedlockConfigurationException(String description, String action) {
		this(description, action, null);
	}

	/**
	 * Create an exception.
	 * @param description a description of the invalid setting and its value
	 * @param action the suggested fix
	 * @param cause the cause, if any
	 */
	public RedlockConfigurationException(String description, String action, @Nullable Throwable cause) {
		super(description, cause);
		this.action = action;
	}

	/**
	 * Return the suggested fix.
	 * @return the action to take
	 */
	public String getAction() {
		return this.action;
	}

	/**
	 * Return the description followed by the action, as shown in a stack trace.
	 */
	@Override
	public String getLocalizedMessage() {
		return getMessage() + " " + this.action;
	}

}
