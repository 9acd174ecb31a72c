/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example;

import java.net.URI;
import java.util.Map;
import java.util.TreeMap;

import org.springframework.boot.ApplicationRunner;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.cloud.openfeign.SpringQueryMap;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpHeaders;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Adds a Feign client to {@link Probe}, and prints the parameters that the server receives from that client. */
@Configuration(proxyBeanMethods = false)
@EnableFeignClients(clients = FeignProbe.Orders.class)
public class FeignProbe {

	@Bean
	ApplicationRunner search(Orders orders, Environment environment) {
		return (arguments) -> {
			URI server = URI.create("http://127.0.0.1:" + environment.getProperty("local.server.port"));
			HttpHeaders headers = new HttpHeaders();
			headers.add("Tenant", "acme");
			System.out.println("server received " + orders.search(server, new Filter("ann", 10), headers));
		};
	}

	record Filter(String customer, int limit) {
	}

	@FeignClient(name = "orders", url = "http://127.0.0.1")
	interface Orders {

		@GetMapping("/orders")
		String search(URI server, @SpringQueryMap Filter filter, @RequestHeader HttpHeaders headers);

	}

	@RestController
	static class Server {

		@GetMapping(path = "/orders", headers = "Tenant=acme")
		String search(@RequestParam Map<String, String> parameters) {
			return new TreeMap<>(parameters).toString();
		}

	}

}
