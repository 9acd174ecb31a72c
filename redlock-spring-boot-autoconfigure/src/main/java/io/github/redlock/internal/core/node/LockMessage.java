/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

import java.util.List;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * A command with its request, on its way to the nodes. All nodes of a client receive the
 * same object, so that its keys and arguments are built only once. A held lock retains
 * only its {@link LockRequest}, and not these strings. Thread-safe.
 */
public final class LockMessage {

	private final LockCommand command;

	private final LockRequest request;

	private volatile @Nullable Encoding encoding;

	public LockMessage(LockCommand command, LockRequest request) {
		this.command = command;
		this.request = request;
	}

	public LockCommand command() {
		return this.command;
	}

	public LockRequest request() {
		return this.request;
	}

	/**
	 * Return the keys and arguments for Redis. The threads of two nodes may both build
	 * them, which is harmless, and keeps one node from ever waiting for another.
	 * @param encoder builds the result. It must do that alike for all nodes, which is so
	 * because the nodes of a client have the same key prefix
	 */
	public Encoding encoding(Supplier<Encoding> encoder) {
		Encoding result = this.encoding;
		if (result == null) {
			result = encoder.get();
			this.encoding = result;
		}
		return result;
	}

	/**
	 * The keys and arguments of a script. The lists are shared, and must not be modified.
	 */
	public record Encoding(List<String> keys, List<String> arguments) {

		/** Omit the arguments, which contain the secret lock value. */
		@Override
		public String toString() {
			return "Encoding" + this.keys;
		}

	}

}
