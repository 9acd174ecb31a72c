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
