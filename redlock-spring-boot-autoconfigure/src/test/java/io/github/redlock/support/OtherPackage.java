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
