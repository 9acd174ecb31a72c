/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.SafeToRetry;
import io.github.redlock.support.RedisServer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.annotation.Bean;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.mock.MockConsumerFactory;
import org.springframework.kafka.support.TopicPartitionOffset;
import org.springframework.util.backoff.BackOff;
import org.springframework.util.backoff.FixedBackOff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the documented error handler in a Spring Kafka container with a mock broker. */
@Tag("long")
class KafkaRecipeIT extends AbstractMigrationIT {

	private static final TopicPartition PARTITION = new TopicPartition("payments", 0);

	/**
	 * The number of failed deliveries. Spring Kafka's default error handler skips a
	 * record after ten deliveries, so this value is greater than ten.
	 */
	private static final int FAILURES = 12;

	private final List<String> steps = new CopyOnWriteArrayList<>();

	@Bean
	DefaultErrorHandler kafkaErrorHandler() {
		BackOff forever = new FixedBackOff(200, FixedBackOff.UNLIMITED_ATTEMPTS);
		DefaultErrorHandler handler = new DefaultErrorHandler();
		handler.setBackOffFunction((record, error) -> SafeToRetry.after(error) ? forever : null);
		return handler;
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void commitsOffsetOnlyAfterProcessing(boolean outage) {
		Redlock redlock = instance();
		List<RedisServer> majority = servers.servers().subList(0, 2);
		if (outage) {
			majority.forEach(RedisServer::freeze);
		}
		else {
			servers.holdAll("redlock:payment", "crashed consumer", 60_000);
		}
		AtomicInteger deliveries = new AtomicInteger();
		ContainerProperties properties = new ContainerProperties(new TopicPartitionOffset(PARTITION.topic(), 0));
		properties.setGroupId("shop");
		properties.setMessageListener((MessageListener<String, String>) (record) -> {
			if (deliveries.getAndIncrement() == FAILURES) {
				majority.forEach(RedisServer::thaw);
				servers.flushAll();
			}
			redlock.acquire("payment", LockOptions.builder().waitTime(Duration.ZERO).build()).close();
			this.steps.add("processed");
		});
		var container = new KafkaMessageListenerContainer<>(new MockConsumerFactory<>(Broker::new), properties);
		container.setCommonErrorHandler(kafkaErrorHandler());
		container.start();
		try {
			await().atMost(Duration.ofSeconds(60)).until(() -> this.steps.contains("committed"));
			assertThat(this.steps).containsExactly("processed", "committed");
		}
		finally {
			container.stop();
			majority.forEach(RedisServer::thaw);
		}
	}

	private final class Broker extends MockConsumer<String, String> {

		private Broker() {
			super("earliest");
			updateBeginningOffsets(Map.of(PARTITION, 0L));
		}

		@Override
		public synchronized ConsumerRecords<String, String> poll(Duration timeout) {
			if (position(PARTITION) == 0) {
				addRecord(new ConsumerRecord<>(PARTITION.topic(), 0, 0, "key", "payment"));
			}
			return super.poll(timeout);
		}

		@Override
		public void commitSync(Map<TopicPartition, OffsetAndMetadata> offsets, Duration timeout) {
			if (offsets.get(PARTITION).offset() == 1) {
				KafkaRecipeIT.this.steps.add("committed");
			}
		}

	}

}
