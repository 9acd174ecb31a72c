/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example;

import io.github.redlock.LeaderElection;
import io.github.redlock.Redlock;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class OrdersApplication {

	public static void main(String[] args) {
		SpringApplication.run(OrdersApplication.class, args);
	}

	@Bean
	LeaderElection leaderElection(Redlock redlock) {
		return redlock.getLeaderElection("orders-leader")
			.onElected((lock) -> System.out.println("This instance is the leader"))
			.onRevoked(() -> System.out.println("This instance is no longer the leader"));
	}

}
