/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.EnumSet;
import java.util.Set;

/**
 * Decides which programs must be free of faults. These are all programs that book under
 * their lock, apart from three cases that the manual covers.
 */
final class Guarantee {

	static final Set<Trait> EXCEPTIONS = EnumSet.of(Trait.SECOND_TRANSACTION, Trait.DDL_IN_LOCKED_TRANSACTION,
			Trait.LOCK_OUTLIVES_NESTED_ROLLBACK);

	private Guarantee() {
	}

	static boolean covers(Program program, Setup setup) {
		Set<Trait> traits = Analysis.of(program);
		return traits.contains(Trait.BOOKS) && !traits.contains(Trait.INVALID) && EXCEPTIONS.stream()
			.noneMatch((exception) -> traits.contains(exception) && applies(exception, setup.asSeenBy(program)));
	}

	/**
	 * Rule 1 applies at every isolation level. At {@code READ COMMITTED}, however, no
	 * schedule of the explorer is known to need it, so such programs are checked too.
	 */
	private static boolean applies(Trait exception, Setup setup) {
		return switch (exception) {
			case SECOND_TRANSACTION -> setup.hasSnapshots();
			case DDL_IN_LOCKED_TRANSACTION -> setup.database().commitsOnDdl();
			default -> true;
		};
	}

}
