/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.util.AbstractList;
import java.util.function.IntFunction;

/**
 * A list that computes its elements, and counts how many have been read.
 *
 * @param <T> the type of the elements
 */
public final class LazyList<T> extends AbstractList<T> {

	private final int size;

	private final IntFunction<T> elements;

	private int reads;

	public LazyList(int size, IntFunction<T> elements) {
		this.size = size;
		this.elements = elements;
	}

	@Override
	public T get(int index) {
		this.reads++;
		return this.elements.apply(index);
	}

	@Override
	public int size() {
		return this.size;
	}

	public int reads() {
		return this.reads;
	}

}
