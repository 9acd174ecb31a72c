/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Measures the overhead of {@link DistributedLock} compared with the programmatic API.
 * Both run in an auto-configured application.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class AnnotationBenchmark {

	/** The locking style: {@code api} or {@code annotation}. */
	@Param({ "api", "annotation" })
	public String style = "";

	private @Nullable Nodes servers;

	private @Nullable ConfigurableApplicationContext context;

	private @Nullable Redlock redlock;

	private @Nullable Service service;

	@Setup
	public void start() {
		this.servers = new Nodes(3);
		this.context = application(this.servers);
		this.redlock = this.context.getBean(Redlock.class);
		this.service = this.context.getBean(Service.class);
	}

	static ConfigurableApplicationContext application(Nodes servers) {
		SpringApplicationBuilder application = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.NONE)
			.bannerMode(org.springframework.boot.Banner.Mode.OFF)
			.logStartupInfo(false);
		for (int i = 0; i < servers.ports().size(); i++) {
			application.properties(Map.of("redlock.nodes[" + i + "].host", Nodes.HOST, "redlock.nodes[" + i + "].port",
					servers.ports().get(i)));
		}
		return application.run();
	}

	@TearDown
	public void stop() {
		Objects.requireNonNull(this.context).close();
		Objects.requireNonNull(this.servers).close();
	}

	@Benchmark
	public int call(LockBenchmark.Caller caller) {
		Service service = Objects.requireNonNull(this.service);
		String resource = caller.nextResource();
		if (this.style.equals("annotation")) {
			return service.locked(resource);
		}
		return Objects.requireNonNull(this.redlock)
			.using(resource, Contender.TTL, (lock) -> service.unlocked(resource));
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		@Bean
		Service service() {
			return new Service();
		}

	}

	/**
	 * A service that offers the same operation with and without a lock.
	 */
	public static class Service {

		@DistributedLock(key = "#resource", ttl = 30_000)
		public int locked(String resource) {
			return unlocked(resource);
		}

		public int unlocked(String resource) {
			return resource.length();
		}

	}

}
