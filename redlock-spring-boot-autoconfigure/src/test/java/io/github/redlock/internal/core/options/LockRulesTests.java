/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.options;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.core.options.LockRules.Violation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** Tests for {@link LockRules}. */
class LockRulesTests {

	private static final String RESERVED = "begins with 'fence:{', 'lock-queue:{' or 'scheduled-time:{', which are reserved for internal keys";

	private static Duration nanos(long nanos) {
		return Duration.ofNanos(nanos);
	}

	private static Duration ms(long millis) {
		return Duration.ofMillis(millis);
	}

	static Stream<Arguments> values() {
		return Stream.of(arguments(LockRules.ttl(ms(1)), null),
				arguments(LockRules.ttl(Duration.ZERO), "is not positive"),
				arguments(LockRules.ttl(ms(-1)), "is not positive"),
				arguments(LockRules.ttl(nanos(1_000_001)), "is not a whole number of milliseconds"),
				arguments(LockRules.ttl(Redlock.MAX_TTL), null),
				arguments(LockRules.ttl(Redlock.MAX_TTL.plusMillis(1)), "is longer than 3650d"),
				arguments(LockRules.waitTime(Duration.ZERO), null),
				arguments(LockRules.waitTime(nanos(-1)), "is negative"), arguments(LockRules.retryCount(-1), null),
				arguments(LockRules.retryCount(-2), "is below -1"),
				arguments(LockRules.notNegative(Duration.ZERO), null),
				arguments(LockRules.notNegative(nanos(-1)), "is negative"), arguments(LockRules.driftFactor(0), null),
				arguments(LockRules.driftFactor(0.5), null),
				arguments(LockRules.driftFactor(0.501), "is not between 0 and 0.5"),
				arguments(LockRules.driftFactor(-0.001), "is not between 0 and 0.5"),
				arguments(LockRules.driftFactor(Double.NaN), "is not between 0 and 0.5"),
				arguments(LockRules.autoExtendAfter(0.001), null), arguments(LockRules.autoExtendAfter(0.9), null),
				arguments(LockRules.autoExtendAfter(0), "must be greater than 0 and at most 0.9"),
				arguments(LockRules.autoExtendAfter(0.901), "must be greater than 0 and at most 0.9"),
				arguments(LockRules.autoExtendAfter(Double.NaN), "must be greater than 0 and at most 0.9"),
				arguments(LockRules.holdAtLeast(Duration.ZERO), null),
				arguments(LockRules.holdAtLeast(nanos(-1)), "is negative"),
				arguments(LockRules.holdAtLeast(Redlock.MAX_TTL), null),
				arguments(LockRules.holdAtLeast(Redlock.MAX_TTL.plusNanos(1)), "is longer than 3650d"),
				arguments(LockRules.maxHold(nanos(1)), null),
				arguments(LockRules.maxHold(Duration.ZERO), "is not positive"),
				arguments(LockRules.maxHold(nanos(-1)), "is not positive"),
				arguments(LockRules.maxHold(ms(5), ms(5)), null),
				arguments(LockRules.maxHold(ms(5), ms(6)), "is less than holdAtLeast = 6ms"),
				arguments(LockRules.timeout(ms(1)), null),
				arguments(LockRules.timeout(nanos(999_999)), "is less than a millisecond"),
				arguments(LockRules.timeout(Duration.ofDays(1)), null),
				arguments(LockRules.timeout(Duration.ofDays(1).plusNanos(1)), "is longer than 1d"),
				arguments(LockRules.keyPrefix(""), null), arguments(LockRules.keyPrefix("{app}:"), null),
				arguments(LockRules.keyPrefix("a}:"), null),
				arguments(LockRules.keyPrefix("a{b"), "contains a '{' that does not start a valid hash tag"),
				arguments(LockRules.keyPrefix("a{}{b}"), "contains a '{' that does not start a valid hash tag"),
				arguments(LockRules.keyPrefix("\ud800"),
						"contains an unpaired surrogate and cannot be encoded in UTF-8"),
				arguments(LockRules.resource("a b"), null), arguments(LockRules.resource(null), "is null or blank"),
				arguments(LockRules.resource(" "), "is null or blank"),
				arguments(LockRules.resource("fence:{a"), RESERVED),
				arguments(LockRules.resource("lock-queue:{a"), RESERVED),
				arguments(LockRules.resource("scheduled-time:{a"), RESERVED),
				arguments(LockRules.resource("a:fence"), null), arguments(LockRules.resource("\ud83d\udcb0"), null),
				arguments(LockRules.resource("\ud83d"),
						"contains an unpaired surrogate and cannot be encoded in UTF-8"),
				arguments(LockRules.resource("a\udcb0"),
						"contains an unpaired surrogate and cannot be encoded in UTF-8"));
	}

	@ParameterizedTest
	@MethodSource("values")
	void validatesBoundaryValues(Optional<Violation> violation, String problem) {
		assertThat(violation.map(Violation::problem)).isEqualTo(Optional.ofNullable(problem));
		violation.ifPresent((each) -> assertThat(each.action()).isNotBlank().doesNotEndWith("."));
	}

	@Test
	void exceptionMessageContainsArgumentNameValueAndFix() {
		assertThatIllegalArgumentException().isThrownBy(() -> LockRules.require("ttl", Duration.ZERO, LockRules::ttl))
			.withMessage("ttl = 0s is not positive; use a TTL such as 30s");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> LockOptions.builder().maxHold(ms(5)).holdAtLeast(ms(6)).build())
			.withMessage(
					"maxHold = 5ms is less than holdAtLeast = 6ms; make 'maxHold' at least as long as 'holdAtLeast'");
		assertThatNullPointerException().isThrownBy(() -> LockRules.require("ttl", null, LockRules::ttl))
			.withMessage("ttl must not be null");
	}

}
