/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.library;

import com.example.locks.SupertypeChecks.Flagged;
import com.example.locks.SupertypeChecks.Labels;

/** A class that the build cannot find, because it is outside the application's packages. */
public class LibraryLabels extends Flagged implements Labels {

	@Override
	public String label(String value) {
		return "string";
	}

	@Override
	public String code(Object value) {
		return "object";
	}

	public String code(Long value) {
		return "long";
	}

	@Override
	public boolean isActive() {
		return false;
	}

	public boolean getActive() {
		return true;
	}

}
