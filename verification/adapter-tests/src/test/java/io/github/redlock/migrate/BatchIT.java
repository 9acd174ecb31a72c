/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;

import io.github.redlock.CurrentLock;
import io.github.redlock.annotation.ScheduledLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.batch.core.configuration.annotation.EnableBatchProcessing;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParametersBuilder;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.repeat.RepeatStatus;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a Spring Batch job that is guarded by {@link ScheduledLock}. */
@Tag("long")
class BatchIT extends AbstractMigrationIT {

	private static final List<String> executions = new CopyOnWriteArrayList<>();

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration(excludeName = { "com.baomidou.lock.spring.boot.autoconfigure.LockAutoConfiguration",
			"com.baomidou.lock.spring.boot.autoconfigure.RedissonLockAutoConfiguration",
			"cn.dev33.satoken.aop.SaAopPointcutAdvisorBeanRegister" })
	@EnableBatchProcessing
	static class Instance {

		@Bean
		Job importOrders(JobRepository repository) {
			return new JobBuilder("import-orders", repository)
				.start(new StepBuilder("import", repository).tasklet((contribution, context) -> {
					executions.add("imported under " + CurrentLock.get().resources());
					return RepeatStatus.FINISHED;
				}).build())
				.build();
		}

		@Bean
		Imports imports(JobOperator jobs, Job importOrders) {
			return new Imports(jobs, importOrders);
		}

	}

	static class Imports {

		private final JobOperator jobs;

		private final Job importOrders;

		Imports(JobOperator jobs, Job importOrders) {
			this.jobs = jobs;
			this.importOrders = importOrders;
		}

		@Scheduled(cron = "0 0 1 * * *")
		@ScheduledLock(name = "import-orders", holdAtLeast = "1m")
		public void importOrders() throws Exception {
			this.jobs.start(this.importOrders,
					new JobParametersBuilder().addLocalDate("day", LocalDate.now()).toJobParameters());
		}

	}

	@Test
	void jobRunsOnceWhenTriggeredOnTwoInstances() throws Exception {
		List<CompletableFuture<Void>> ticks = new ArrayList<>();
		List<ConfigurableApplicationContext> instances = new ArrayList<>();
		CyclicBarrier tick = new CyclicBarrier(2);
		try {
			for (int i = 0; i < 2; i++) {
				ConfigurableApplicationContext instance = new SpringApplicationBuilder(Instance.class)
					.web(WebApplicationType.NONE)
					.properties(servers.properties())
					.properties("spring.main.banner-mode=off")
					.run();
				instances.add(instance);
				Imports imports = instance.getBean(Imports.class);
				ticks.add(CompletableFuture.runAsync(() -> {
					try {
						tick.await(30, TimeUnit.SECONDS);
						imports.importOrders();
					}
					catch (Exception ex) {
						throw new IllegalStateException(ex);
					}
				}, new SimpleAsyncTaskExecutor()));
			}
			for (CompletableFuture<Void> each : ticks) {
				each.get(30, TimeUnit.SECONDS);
			}
		}
		finally {
			instances.forEach(ConfigurableApplicationContext::close);
		}
		assertThat(executions).containsExactly("imported under [import-orders]");
	}

}
