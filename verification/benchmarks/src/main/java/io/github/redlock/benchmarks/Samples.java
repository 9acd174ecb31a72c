/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/**
 * A collection of measurements that supports quantiles.
 */
final class Samples {

	private final List<Double> values = new ArrayList<>();

	static Samples of(Collection<Double> values) {
		Samples samples = new Samples();
		samples.values.addAll(values);
		return samples;
	}

	void add(double value) {
		this.values.add(value);
	}

	/**
	 * Return the given quantile, using the nearest-rank method.
	 * @return the quantile, or {@code NaN} if there are no samples
	 */
	double quantile(double fraction) {
		if (this.values.isEmpty()) {
			return Double.NaN;
		}
		Collections.sort(this.values);
		int index = (int) Math.ceil(fraction * this.values.size()) - 1;
		return this.values.get(Math.max(index, 0));
	}

}
