/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.cron;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.NoQuorumException;
import io.github.redlock.internal.core.concurrent.TimeSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests the races of {@link QuorumRetry} that {@link ScheduledTimeTests} cannot time. */
class QuorumRetryTests {

	@ParameterizedTest
	@CsvSource(textBlock = """
			# own key before the attempt, own key after it, repeats the failure
			# The release has arrived just after the attempt.
			true,  false, true
			# The node that has the key has become available during the attempt.
			false, true,  true
			false, false, false
			""")
	void contentionIsBelievedOnlyIfNoOwnKeyCanHaveCausedIt(boolean before, boolean after, boolean repeats) {
		CronExecution execution = mock();
		given(execution.timeLeftForRetries(null)).willReturn(Duration.ofSeconds(10));
		NoQuorumException failure = mock();
		AtomicBoolean ownKey = new AtomicBoolean(before);
		QuorumRetry retry = new QuorumRetry(execution, "job");
		retry.pauseOrThrow(failure, null, mock(TimeSource.class), ownKey::get);
		ownKey.set(after);
		assertThat(catchThrowable(retry::checkContention)).isSameAs(repeats ? failure : null);
	}

}
