/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.util.concurrent.CompletableFuture;

import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;

/** Sends single requests to a node. */
public final class Votes {

	private Votes() {
	}

	/** Send a request and return its vote as a future. */
	public static CompletableFuture<Vote> ask(LockNode node, LockCommand command, LockRequest request) {
		CompletableFuture<Vote> vote = new CompletableFuture<>();
		node.send(new LockMessage(command, request), vote::complete);
		return vote;
	}

}
