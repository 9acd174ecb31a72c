/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.selfinvocation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The parameters that a method passes on unchanged as the arguments of a call.
 *
 * @param sources for each argument, the index of the caller's parameter, or
 * {@link #UNKNOWN}
 * @param compared the pairs of the caller's parameters that it may have found to be equal
 */
record PassedParameters(List<Integer> sources, Set<Set<Integer>> compared) {

	/** Stands for any value that is not known to be a parameter. */
	static final int UNKNOWN = -1;

	static final PassedParameters NONE = new PassedParameters(List.of(), Set.of());

	/** Return an instance that passes each of a method's parameters to itself. */
	static PassedParameters all(int count) {
		return new PassedParameters(IntStream.range(0, count).boxed().toList(), Set.of());
	}

	int sourceOf(int argument) {
		return (argument >= 0 && argument < this.sources.size()) ? this.sources.get(argument) : UNKNOWN;
	}

	/** Return what arrives if the called method makes the given call in turn. */
	PassedParameters followedBy(PassedParameters next) {
		Set<Set<Integer>> pairs = new HashSet<>(this.compared);
		next.compared.forEach((pair) -> pairs.add(Set.copyOf(pair.stream().map(this::sourceOf).toList())));
		return new PassedParameters(next.sources.stream().map(this::sourceOf).toList(), pairs);
	}

}
