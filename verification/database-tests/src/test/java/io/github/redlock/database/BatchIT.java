/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.configuration.annotation.EnableBatchProcessing;
import org.springframework.batch.core.configuration.annotation.EnableJdbcJobRepository;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.partition.support.SimplePartitioner;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.Step;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.item.ItemWriter;
import org.springframework.batch.infrastructure.item.support.AbstractItemCountingItemStreamItemReader;
import org.springframework.batch.infrastructure.repeat.RepeatStatus;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests Spring Batch jobs that lose their lock. */
@Tag("long")
class BatchIT {

	@EnableAutoConfiguration
	@EnableBatchProcessing
	@EnableJdbcJobRepository
	static class Application {

	}

	/**
	 * Reads the numbers from 1 to 6, and continues after the last commit on a restart.
	 */
	static class Numbers extends AbstractItemCountingItemStreamItemReader<Integer> {

		Numbers() {
			setName("numbers");
			setMaxItemCount(6);
		}

		@Override
		protected Integer doRead() {
			return getCurrentItemCount();
		}

		@Override
		protected void doOpen() {
		}

		@Override
		protected void doClose() {
		}

	}

	abstract static class Contract extends AbstractDatabaseContract {

		@Override
		SpringApplicationBuilder application() {
			String platform = this.database.url().split(":")[1];
			return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
				.properties(WITHOUT_JPA, "spring.sql.init.mode=always", "logging.level.org.springframework.batch=off",
						"spring.sql.init.schema-locations=classpath:org/springframework/batch/core/schema-" + platform
								+ ".sql");
		}

		private JobRepository repository() {
			return this.context.getBean(JobRepository.class);
		}

		private void write(Object number) {
			this.context.getBean(JdbcTemplate.class).update("INSERT INTO audit VALUES (?)", number.toString());
		}

		private void assertFailsAndRestarts(Step step, String... committedByFirstRun) throws Exception {
			Job job = new JobBuilder(step.getName(), repository()).start(step).build();
			JobOperator operator = this.context.getBean(JobOperator.class);
			assertThatExceptionOfType(LockLostException.class)
				.isThrownBy(() -> this.redlock.runChecked("job", (lock) -> operator.start(job, new JobParameters())));
			assertThat(repository().getLastJobExecution(job.getName(), new JobParameters()).getStatus())
				.isEqualTo(BatchStatus.FAILED);
			assertThat(audit()).containsExactlyInAnyOrder(committedByFirstRun);
			BatchStatus restarted = this.redlock.usingChecked("job",
					(lock) -> operator.start(job, new JobParameters()).getStatus());
			assertThat(restarted).isEqualTo(BatchStatus.COMPLETED);
		}

		@ParameterizedTest
		@ValueSource(strings = { "writer", "commit" })
		void chunkIsRolledBackAndProcessedOnceAfterRestart(String lostIn) throws Exception {
			AtomicBoolean first = new AtomicBoolean(true);
			Step step = new StepBuilder(lostIn, repository()).<Integer, Integer>chunk(2)
				.transactionManager(this.context.getBean(PlatformTransactionManager.class))
				.reader(new Numbers())
				.writer((chunk) -> {
					chunk.forEach(this::write);
					if (chunk.getItems().contains(3) && first.getAndSet(false)) {
						loseLock(lostIn);
					}
				})
				.build();
			assertFailsAndRestarts(step, "1", "2");
			assertThat(audit()).containsExactlyInAnyOrder("1", "2", "3", "4", "5", "6");
		}

		@ParameterizedTest
		@ValueSource(strings = { "writer", "commit" })
		void taskletIsRolledBackAndRunsAgainAfterRestart(String lostIn) throws Exception {
			AtomicBoolean first = new AtomicBoolean(true);
			Step step = new StepBuilder("tasklet-" + lostIn, repository()).tasklet((contribution, chunk) -> {
				write(1);
				if (first.getAndSet(false)) {
					loseLock(lostIn);
				}
				return RepeatStatus.FINISHED;
			}, this.context.getBean(PlatformTransactionManager.class)).build();
			assertFailsAndRestarts(step);
			assertThat(audit()).containsExactly("1");
		}

		@Test
		void partitionWithFencedWriterStopsAfterLoss() {
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> this.redlock.runChecked("job",
					(lock) -> this.context.getBean(JobOperator.class).start(partitionedJob(), new JobParameters())));
			assertThat(repository().getLastJobExecution("partitioned", new JobParameters()).getStatus())
				.isEqualTo(BatchStatus.FAILED);
			assertThat(audit()).containsExactlyInAnyOrder("1", "2");
		}

		private Job partitionedJob() {
			LockHandle lock = CurrentLock.get();
			ItemWriter<Integer> writer = (chunk) -> {
				lock.fenceTransaction();
				chunk.forEach(this::write);
			};
			Step worker = new StepBuilder("worker", repository()).<Integer, Integer>chunk(2)
				.transactionManager(this.context.getBean(PlatformTransactionManager.class))
				.reader(new Numbers())
				.processor((number) -> {
					if (number == 3) {
						lose(lock);
					}
					return number;
				})
				.writer(writer)
				.build();
			return new JobBuilder("partitioned", repository())
				.start(new StepBuilder("manager", repository()).partitioner("worker", new SimplePartitioner())
					.step(worker)
					.gridSize(1)
					.taskExecutor(new SimpleAsyncTaskExecutor())
					.build())
				.build();
		}

		private void loseLock(String when) {
			LockHandle lock = CurrentLock.get();
			if (when.equals("writer")) {
				lose(lock);
				return;
			}
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void beforeCommit(boolean readOnly) {
					lose(lock);
				}

			});
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

	}

	@Nested
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

	}

}
