/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.options;

import java.net.UnknownHostException;
import java.sql.SQLException;
import java.util.concurrent.TimeoutException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how {@link MessageValues} describes exceptions. */
class MessageValuesTests {

	@Test
	void namesRootCauseWithoutItsDetails() {
		assertThat(describe(new IllegalStateException("middle", new SQLException("denied\n  Detail: values of a row"))))
			.isEqualTo("java.lang.RuntimeException: failed; caused by java.sql.SQLException: denied");
	}

	@Test
	void doesNotRepeatCauseThatMessageContains() {
		assertThat(MessageValues.describe(new RuntimeException("SQL state 1; denied", new SQLException("denied"))))
			.containsOnlyOnce("denied");
		assertThat(describe(null)).isEqualTo("java.lang.RuntimeException: failed");
	}

	@Test
	void namesTypeOfCauseWhoseMessageOccursInWrapper() {
		assertThat(MessageValues.describe(new SQLException("Cannot reach db", new UnknownHostException("db"))))
			.isEqualTo("java.sql.SQLException: Cannot reach db; caused by java.net.UnknownHostException");
	}

	@Test
	void keepsLongStatementAndItsCauseOnOneLine() {
		String statement = "DELETE FROM redlock_fence\n".repeat(100);
		assertThat(MessageValues.describe(new RuntimeException(statement, new SQLException("denied")))).hasLineCount(1)
			.endsWith("denied");
	}

	@Test
	void omitsDetailsOfCauseThatWrapperRepeats() {
		SQLException cause = new SQLException("denied\n  Detail: values of a row");
		assertThat(MessageValues.describe(new RuntimeException("[" + cause.getMessage() + "] Grant it", cause)))
			.endsWith("[denied] Grant it; caused by java.sql.SQLException");
	}

	@Test
	void keepsProblemAndAdviceAroundLongListOfResources() {
		String advice = " Do not retry.".repeat(45);
		assertThat(MessageValues.describe(new RuntimeException("Failed:\nlocks " + "order:1 ".repeat(1000) + advice)))
			.hasSizeLessThan(1100)
			.contains("Failed: locks")
			.endsWith(advice);
	}

	@Test
	void shortensLongMessagesWithoutLosingCause() {
		String body = "x ".repeat(100_000);
		assertThat(MessageValues.describe(new RuntimeException(body + "denied" + body, new SQLException("denied"))))
			.hasSizeLessThan(2100)
			.endsWith("denied");
		assertThat(describe(new SQLException(body))).hasSizeLessThan(2100);
	}

	@Test
	void namesTypeOfCauseWithoutMessage() {
		assertThat(describe(new TimeoutException())).endsWith("TimeoutException");
	}

	@ParameterizedTest
	@ValueSource(strings = { "jdbc:mysql://db/shop?password=secret", "jdbc:h2:mem:shop;PASSWORD=secret",
			"rediss://app:secret@redis" })
	void hidesUrlsBecauseTheyCanContainPasswords(String url) {
		assertThat(describe(new SQLException("No driver for " + url))).endsWith("No driver for <URL>");
	}

	@ParameterizedTest
	@ValueSource(strings = { "JDBC:h2:mem:shop;PASSWORD=secret", "url_jdbc:h2:mem:shop;PASSWORD=secret",
			"\u65e0\u6cd5\u8fde\u63a5redis://:secret@redis" })
	void hidesUrlsInAnyCaseAndDirectlyAfterOtherText(String message) {
		assertThat(describe(new SQLException(message))).endsWith("<URL>").doesNotContain("secret");
	}

	@Test
	void toleratesCycleOfCauses() {
		Exception first = new Exception("cycle");
		first.initCause(new Exception("cycle", first));
		assertThat(describe(first)).endsWith("cycle");
	}

	private static String describe(Throwable cause) {
		return MessageValues.describe(new RuntimeException("failed", cause));
	}

}
