/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.github.redlock.CurrentLock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;

import org.springframework.stereotype.Service;

/**
 * A service that covers the blocking, fallback and asynchronous forms of the annotation.
 */
@Service
public class Stock {

	@DistributedLock(name = "stock", key = "#item", waitTime = 20_000)
	public <T> T take(String item, Supplier<T> work) {
		CurrentLock.assertLocked("stock:" + item);
		return work.get();
	}

	@DistributedLock(name = "stock", key = "#item", waitTime = 0, onContention = LockFailurePolicy.FALLBACK,
			fallback = "sold")
	public String reserve(String item) {
		return "reserved";
	}

	private String sold(String item) {
		return "held by another caller";
	}

	@DistributedLock(name = "stock", key = "#item", waitTime = 0)
	public CompletableFuture<String> order(String item, CompletableFuture<String> delivery) {
		return delivery;
	}

}
