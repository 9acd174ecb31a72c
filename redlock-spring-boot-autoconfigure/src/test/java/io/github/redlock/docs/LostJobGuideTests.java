/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.util.ArrayList;
import java.util.List;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockLostException;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.test.AutoConfigureRedlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.BDDMockito.willAnswer;

/**
 * Runs the job of the scheduled task guide that loses its lock at its second reminder.
 */
@SpringJUnitConfig
@AutoConfigureRedlock
class LostJobGuideTests {

	private final List<Long> sent = new ArrayList<>();

	@Autowired
	private ReminderJob job;

	@MockitoBean
	private Mailer mailer;

	@BeforeEach
	void prepare(@Autowired JdbcTemplate jdbc, @Autowired InMemoryLocks locks) {
		jdbc.batchUpdate("DROP TABLE IF EXISTS unsent", "CREATE TABLE unsent (id BIGINT)",
				"INSERT INTO unsent VALUES (1), (2), (3), (4)");
		willAnswer((call) -> {
			this.sent.add(call.getArgument(0));
			if (this.sent.size() == 2) {
				locks.lose("reminders");
			}
			return null;
		}).given(this.mailer).send(anyLong());
	}

	@Test
	void jobWithCheckRepeatsOnlyCurrentReminder() {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.job::sendReminders);
		this.job.sendReminders();
		assertThat(this.sent).containsExactly(1L, 2L, 2L, 3L, 4L);
	}

	@Test
	void jobWithoutCheckRepeatsAllLaterReminders() {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.job::sendWithoutCheck);
		this.job.sendWithoutCheck();
		assertThat(this.sent).containsExactly(1L, 2L, 3L, 4L, 2L, 3L, 4L);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableTransactionManagement(proxyTargetClass = true)
	@Import({ Reminders.class, ReminderJob.class })
	static class Application {

		@Bean
		JdbcTemplate jdbc() {
			return new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:reminders;DB_CLOSE_DELAY=-1"));
		}

		@Bean
		DataSourceTransactionManager transactionManager(JdbcTemplate jdbc) {
			return new DataSourceTransactionManager(jdbc.getDataSource());
		}

	}

	interface Mailer {

		void send(long id);

	}

	static class Reminders {

		@Autowired
		private JdbcTemplate jdbc;

		public List<Long> findUnsent() {
			return this.jdbc.queryForList("SELECT id FROM unsent ORDER BY id", Long.class);
		}

		@Transactional
		public void markAsSent(long id) {
			this.jdbc.update("DELETE FROM unsent WHERE id = ?", id);
		}

	}

	static class ReminderJob {

		private static final Logger logger = LoggerFactory.getLogger(ReminderJob.class);

		@Autowired
		private Reminders reminders;

		@Autowired
		private Mailer mailer;

		@Scheduled(cron = "0 0 8 * * *", zone = "UTC")
		@ScheduledLock(name = "reminders")
		public void sendReminders() {
			for (long id : this.reminders.findUnsent()) {
				CurrentLock.get().ensureValid();
				try {
					this.mailer.send(id);
					this.reminders.markAsSent(id);
				}
				catch (RuntimeException ex) {
					logger.warn("Failed to send reminder {}", id, ex);
				}
			}
		}

		@ScheduledLock(name = "reminders", holdAtLeast = "0")
		public void sendWithoutCheck() {
			for (long id : this.reminders.findUnsent()) {
				this.mailer.send(id);
				catchThrowable(() -> this.reminders.markAsSent(id));
			}
		}

	}

}
