/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.selfinvocation;

import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.github.redlock.LockMode;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.internal.aop.key.AnnotatedMethod;
import io.github.redlock.internal.aop.key.KnownText;
import io.github.redlock.internal.aop.key.ResourceName;
import io.github.redlock.internal.client.DefaultRedlockBuilder;

/**
 * A lock as far as its annotation reveals it. The values of keys are not known.
 *
 * @param nodeSet the name of the node set, which is empty for the default one
 * @param name the lock name, or else one key, or else the name of the method
 * @param parameter the index of the parameter that is the whole key and names one
 * resource, or {@link PassedParameters#UNKNOWN}
 */
record KnownLock(KnownText nodeSet, String name, KnownText resource, LockMode mode, int parameter) {

	/** A lock that code acquires without an annotation, and that can be any lock. */
	static final KnownLock PROGRAMMATIC = new KnownLock(KnownText.NOTHING, "", KnownText.NOTHING, LockMode.EXCLUSIVE,
			PassedParameters.UNKNOWN);

	/** Return one lock for each key of an annotation. */
	static Stream<KnownLock> of(DistributedLock annotation, AnnotatedMethod method,
			UnaryOperator<String> placeholders) {
		String set = placeholders.apply(annotation.redlock());
		KnownText nodeSet = KnownText.of(set.equals(DefaultRedlockBuilder.DEFAULT_NAME) ? "" : set);
		String name = placeholders.apply(annotation.name());
		if (annotation.key().length == 0) {
			String resource = name.isEmpty() ? method.description().qualifiedName() : name;
			return Stream.of(new KnownLock(nodeSet, resource, KnownText.of(resource), annotation.mode(),
					PassedParameters.UNKNOWN));
		}
		KnownText prefix = KnownText.of(name.isEmpty() ? "" : name + ":");
		return Stream.of(annotation.key())
			.map(placeholders)
			.map((key) -> new KnownLock(nodeSet, name.isEmpty() ? key : name, prefix.followedBy(KnownText.ofKey(key)),
					annotation.mode(), parameter(annotation, key, method)));
	}

	/**
	 * A collection can contain the value of another parameter, and a condition can make
	 * the lock unnecessary.
	 */
	private static int parameter(DistributedLock annotation, String key, AnnotatedMethod method) {
		int index = method.parameterIndex(key);
		return (index >= 0 && annotation.condition().isEmpty()
				&& ResourceName.isSingleValue(method.method().getParameterTypes()[index])) ? index
						: PassedParameters.UNKNOWN;
	}

	/** Return whether the holder of this lock can be the holder of the needed one. */
	boolean mayCover(KnownLock needed) {
		return this.nodeSet.mayEqual(needed.nodeSet) && this.resource.mayEqual(needed.resource)
				&& (this.mode == LockMode.EXCLUSIVE || this.mode == needed.mode);
	}

	/** Return whether this lock may cover the needed one, and is also declared alike. */
	boolean covers(KnownLock needed) {
		return mayCover(needed) && this.name.equals(needed.name) && this.nodeSet.equals(needed.nodeSet);
	}

	/**
	 * Return whether the key of the needed lock is another parameter of this lock's
	 * method than its own key.
	 * @param arguments what this lock's method passes to that of the needed lock
	 */
	boolean hasOtherKey(KnownLock needed, PassedParameters arguments) {
		int passed = arguments.sourceOf(needed.parameter);
		return covers(needed) && this.parameter != PassedParameters.UNKNOWN && passed != PassedParameters.UNKNOWN
				&& passed != this.parameter;
	}

	/**
	 * Return whether a call that {@linkplain #hasOtherKey has another key} may run only
	 * if both keys are equal.
	 */
	boolean mayHaveEqualKey(KnownLock needed, PassedParameters arguments) {
		return arguments.compared().contains(Set.of(this.parameter, arguments.sourceOf(needed.parameter)));
	}

}
