/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import io.github.redlock.annotation.DistributedLock;

import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Runs the body of a block under the annotations that its word stands for. */
class AnnotatedMethods {

	@Transactional
	public void required(Runnable body) {
		body.run();
	}

	@Transactional(readOnly = true)
	public void readOnly(Runnable body) {
		body.run();
	}

	@Transactional(propagation = Propagation.REQUIRES_NEW)
	public void requiresNew(Runnable body) {
		body.run();
	}

	@Transactional(propagation = Propagation.NESTED)
	public void nested(Runnable body) {
		body.run();
	}

	@Transactional(propagation = Propagation.NOT_SUPPORTED)
	public void notSupported(Runnable body) {
		body.run();
	}

	@DistributedLock(key = "#resource")
	public void locked(String resource, Runnable body) {
		body.run();
	}

	@DistributedLock(key = "#resource")
	@Transactional
	public void lockedTx(String resource, Runnable body) {
		body.run();
	}

	@DistributedLock(key = "#resource")
	@Transactional(propagation = Propagation.REQUIRES_NEW)
	public void lockedNew(String resource, Runnable body) {
		body.run();
	}

	@DistributedLock(key = "#resource")
	@Transactional(propagation = Propagation.NOT_SUPPORTED)
	public void lockedNone(String resource, Runnable body) {
		body.run();
	}

	@DistributedLock(key = "#resource", waitTimeString = "5m")
	@Transactional
	public void waitingTx(String resource, Runnable body) {
		body.run();
	}

}
