/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.production;

import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Combines the ordinary parts of a service, because some faults need several of them together. */
@SpringBootApplication
@EnableCaching
@EnableScheduling
@EnableJpaRepositories(considerNestedRepositories = true)
class ProductionApplication {

	@Bean
	SecurityFilterChain security(HttpSecurity http) throws Exception {
		return http.authorizeHttpRequests((requests) -> requests.anyRequest().authenticated())
			.httpBasic(Customizer.withDefaults())
			.build();
	}

	/** The web server creates its filters, and thus the client, before all other beans. */
	@Bean
	Filter duplicateRequestFilter(Redlock redlock, @Value("${lock-early}") boolean lockEarly) {
		if (lockEarly) {
			redlock.run("migration", LockHandle::fencingToken);
		}
		return (request, response, chain) -> {
			try (LockHandle lock = redlock.acquire("request:" + ((HttpServletRequest) request).getHeader("Request-Id"))) {
				chain.doFilter(request, response);
			}
		};
	}

	@RestController
	static class Shop {

		private final Items items;

		Shop(Items items) {
			this.items = items;
		}

		@GetMapping("/sell")
		@DistributedLock(name = "item", waitTimeString = "30s")
		@Transactional
		public long sell(HttpSession session) {
			session.setAttribute("customer", true);
			return ++this.items.findById(1L).orElseGet(() -> this.items.save(new Item())).sold;
		}

		@GetMapping("/price")
		@Cacheable("prices")
		public long price() {
			return 5;
		}

		@Scheduled(cron = "* * * * * *")
		@ScheduledLock(name = "report")
		public void report() {
			this.items.count();
		}

	}

	interface Items extends JpaRepository<Item, Long> {

	}

	@Entity(name = "item")
	static class Item {

		@Id
		long id = 1;

		long sold;

	}

}
