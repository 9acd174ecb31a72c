/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.topology;

import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests for {@link SentinelAgreement}. Each character describes one Sentinel: a letter is
 * the server that it names, and a dash is a failure.
 */
class SentinelAgreementTests {

	private final SentinelAgreement agreement = new SentinelAgreement();

	private final List<Integer> asked = new ArrayList<>();

	private static Address server(char name) {
		return new Address("127.0.0.1", name);
	}

	private Address find(String answers, Address current) {
		this.asked.clear();
		List<Address> sentinels = IntStream.range(0, answers.length()).mapToObj((i) -> new Address("s", i)).toList();
		return this.agreement.findMaster(sentinels, current, (sentinel) -> {
			this.asked.add(sentinel.port());
			char answer = answers.charAt(sentinel.port());
			if (answer == '-') {
				throw new UncheckedIOException(new ConnectException("Connection refused"));
			}
			return server(answer);
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "a", "aa", "a-", "-a", "baa", "aba", "a-a", "aa--", "bcaa", "b-aa", "baaa" })
	void usesServerThatHalfNameAndMoreThanAnyOther(String answers) {
		assertThat(find(answers, null)).isEqualTo(server('a'));
		assertThat(find(answers, server('b'))).isEqualTo(server('a'));
	}

	@ParameterizedTest
	@ValueSource(strings = { "-", "ab", "--", "a--", "ab-", "abc", "aabb", "abab", "a---", "ab--" })
	void findsNoMasterIfTooFewAgreeOrAnswersAreTied(String answers) {
		assertThatExceptionOfType(ConnectionFailure.class).isThrownBy(() -> find(answers, null));
	}

	@ParameterizedTest
	@ValueSource(strings = { "ba", "bbaa" })
	void keepsCurrentMasterInTie(String answers) {
		assertThat(find(answers, server('a'))).isEqualTo(server('a'));
	}

	@Test
	void keepsLinkageErrorOfDriver() {
		assertThatThrownBy(() -> this.agreement.findMaster(List.of(server('s')), null, (sentinel) -> {
			throw new IllegalStateException(new NoSuchMethodError());
		})).hasRootCauseInstanceOf(NoSuchMethodError.class);
	}

	@Test
	void failureListsEachAnswer() {
		assertThatExceptionOfType(ConnectionFailure.class).isThrownBy(() -> find("a-b", null))
			.withMessage("at least 2 of 3 Sentinels must name the same master, without a tie (Sentinel s:0 names"
					+ " 127.0.0.1:97; Sentinel s:1: cannot connect: connection refused; Sentinel s:2 names 127.0.0.1:98)"
					+ "; restore those that fail or disagree, and remove only decommissioned Sentinels from sentinel.nodes");
	}

	@Test
	void doesNotAskFailedSentinelAgainWhileOthersAgree() {
		find("-aa", null);
		find("-aa", null);
		assertThat(this.asked).containsExactly(1, 2);
	}

	@Test
	void countsHostNameAndIpAddressOfOneServerTogether() {
		List<Address> sentinels = List.of(new Address("localhost", 1), new Address("127.0.0.1", 2));
		assertThat(this.agreement.findMaster(sentinels, null, (sentinel) -> new Address(sentinel.host(), 6379)).port())
			.isEqualTo(6379);
	}

}
