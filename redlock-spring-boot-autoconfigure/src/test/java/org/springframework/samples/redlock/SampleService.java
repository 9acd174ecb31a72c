/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package org.springframework.samples.redlock;

import io.github.redlock.CurrentLock;
import io.github.redlock.annotation.DistributedLock;

/**
 * A service of an application whose package starts with {@code org.springframework}.
 */
public class SampleService {

	@DistributedLock(name = "sample")
	public boolean isLocked() {
		return CurrentLock.find().isPresent();
	}

}
