/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.script;

import java.net.ConnectException;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.node.Vote;
import io.netty.channel.ConnectTimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.data.redis.RedisSystemException;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests for {@link NodeErrors}. */
class NodeErrorsTests {

	/** The error messages in this test are those of Redis, Lettuce and Jedis. */
	@ParameterizedTest
	@ValueSource(strings = { "CROSSSLOT Keys in request don't hash to the same slot",
			"Keys must all map to the same slot", "Cannot get connection for command with multiple hash slots" })
	void crossSlotErrorSuggestsHashTag(String message) {
		Vote.Failed vote = NodeErrors
			.toVote(new InvalidDataAccessApiUsageException("driver", new IllegalStateException(message)));
		assertThat(vote.reason()).isEqualTo(FailureReason.REJECTED);
		assertThat(vote.error()).isInstanceOf(Vote.InvalidRequestException.class)
			.hasMessageContainingAll("separate annotation", "redlock.key-prefix={redlock}:");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void stoppedFactoryGetsNoAdviceAboutTls(boolean tls) {
		JedisConnectionFactory factory = new JedisConnectionFactory();
		factory.start();
		factory.stop();
		assertThatIllegalStateException().isThrownBy(factory::getConnection)
			.satisfies((ex) -> assertThat(ConnectionFailure.onOpening(ex, tls)).hasMessageContaining("STOPPED")
				.hasMessageNotContaining("TLS"));
	}

	/** These are the texts of a refusal and of a timeout in English and German. */
	@ParameterizedTest
	@ValueSource(strings = { "Connection refused", "Verbindungsaufbau abgelehnt", "Connection timed out",
			"Die Wartezeit für die Verbindung ist abgelaufen" })
	void errorOfOperatingSystemIsQuotedInAnyLanguage(String text) {
		assertThat(NodeErrors.describe(new RedisSystemException("driver", new ConnectException(text))))
			.isEqualToIgnoringCase("cannot connect: " + text);
	}

	@Test
	void connectTimeoutOfNettyIsRecognizedByType() {
		assertThat(ConnectionFailure
			.onOpening(new RedisSystemException("driver", new ConnectTimeoutException("any text")), false))
			.hasMessage("connect timed out");
	}

}
