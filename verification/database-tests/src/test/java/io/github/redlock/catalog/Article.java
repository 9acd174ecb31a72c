/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.catalog;

/** Lets a test use one of the {@link Articles}, from any class loader. */
public interface Article {

	void sell();

	/** Change the converted attribute in place. */
	void describe();

	/** Change the embeddable in place. */
	void widen();

	/** Add an element to the collection. */
	void label();

	void dropSupplier();

	/** Return how often the {@code @PostUpdate} method of this object has run. */
	int notifications();

}
