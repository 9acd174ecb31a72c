/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.consumer;

import io.github.redlock.CurrentLock;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.stereotype.Service;

/** Calls one locked method, prints the lock and exits. */
@SpringBootApplication
public class ConsumerApplication {

	public static void main(String[] args) {
		try (ConfigurableApplicationContext context = SpringApplication.run(ConsumerApplication.class, args)) {
			System.out.println(context.getBean(Payments.class).pay(42));
		}
	}

	@Service
	static class Payments {

		@DistributedLock(name = "order", key = "#id")
		public String pay(long id) {
			return "Locked " + CurrentLock.get().resources() + " with version "
					+ Redlock.class.getPackage().getImplementationVersion();
		}

	}

}
