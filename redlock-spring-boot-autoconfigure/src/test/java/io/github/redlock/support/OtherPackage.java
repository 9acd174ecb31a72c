/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import io.github.redlock.annotation.DistributedLock;

/**
 * Provides a base class whose package-private method is not visible to subclasses in
 * other packages.
 */
public final class OtherPackage {

	private OtherPackage() {
	}

	public static class Base {

		@DistributedLock
		void hidden() {
		}

	}

}
