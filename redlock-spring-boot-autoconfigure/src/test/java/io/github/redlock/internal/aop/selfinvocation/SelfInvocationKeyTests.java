/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.selfinvocation;

import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.annotation.DistributedLock;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.support.RootBeanDefinition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests the {@link SelfInvocationCheck} for calls between methods whose locks have the
 * same name.
 */
class SelfInvocationKeyTests {

	private static final Pattern CALLER = Pattern.compile("\\.(\\w+) \\(line \\d+\\) calls ");

	private static Set<String> warnings(Class<?> type) {
		return SelfInvocationCheck.rejectWrongCalls(Map.of(type, new RootBeanDefinition(type)),
				UnaryOperator.identity());
	}

	private static List<String> callers(Collection<String> messages) {
		return CALLER.matcher(String.join("\n", messages)).results().map((match) -> match.group(1)).toList();
	}

	private static List<String> methodsNamed(String prefix, Class<?> type) {
		return Stream.of(type.getDeclaredMethods())
			.map(Method::getName)
			.filter((name) -> name.startsWith(prefix))
			.toList();
	}

	@Test
	void rejectsCallThatPassesUnlockedParameter() {
		RedlockConfigurationException error = assertThatExceptionOfType(RedlockConfigurationException.class)
			.isThrownBy(() -> warnings(Wrong.class))
			.withMessageContaining("deposit(long) with a key that it has not locked")
			.actual();
		assertThat(callers(List.of(error.getMessage())))
			.containsExactlyInAnyOrderElementsOf(methodsNamed("wrong", Wrong.class));
		assertThat(error.getAction()).contains("key = { \"#from\", \"#to\" }");
	}

	@Test
	void acceptsCallThatMayPassLockedKey() {
		assertThat(warnings(Correct.class)).isEmpty();
	}

	@Test
	void onlyWarnsIfOtherParameterMayBeLockedToo() {
		assertThat(callers(warnings(Doubtful.class)))
			.containsExactlyInAnyOrderElementsOf(methodsNamed("doubtful", Doubtful.class));
	}

	record Iban(String value) {
	}

	static class Accounts {

		@DistributedLock(name = "account", key = "#id")
		public void deposit(long id) {
		}

		@DistributedLock(name = "account", key = "#p1")
		public void book(double fee, Long id, BigDecimal amount) {
		}

		@DistributedLock(name = "account", key = "#iban")
		public void credit(Iban iban) {
		}

		@DistributedLock(name = "account", key = "#id + 1")
		public void next(long id) {
		}

		@DistributedLock(name = "account", key = "#id", condition = "#shared")
		public void update(long id, boolean shared) {
		}

	}

	interface Transfers {

		@DistributedLock(name = "account", key = "#payer")
		void wrongWithInheritedLock(long payer, long payee);

	}

	static class Wrong extends Accounts implements Transfers {

		@DistributedLock(name = "account", key = "#from")
		public void wrong(long from, long to) {
			deposit(from);
			deposit(to);
		}

		@DistributedLock(name = "account", key = "#a1")
		public void wrongAmongOtherArguments(int cents, long from, long to) {
			book(-cents * 0.5, to, new BigDecimal(cents + "00").add(BigDecimal.ONE));
		}

		@DistributedLock(name = "account", key = "#from")
		public void wrongAfterGuard(long from, long to) {
			if (from == to) {
				throw new IllegalArgumentException("Same account: " + to);
			}
			deposit(to);
		}

		@DistributedLock(name = "account", key = "#from")
		public void wrongRecordAfterGuard(Iban from, Iban to) {
			if (from.equals(to)) {
				return;
			}
			credit(to);
		}

		@DistributedLock(name = "account", key = { "#from", "#to" })
		public void wrongThirdKey(Long from, Long to, Long bank) {
			deposit(bank);
		}

		@DistributedLock(name = "account", key = "#from")
		public void throughHelper(long from, long to) {
			wrongHelper(from);
			wrongHelper(to);
		}

		private void wrongHelper(long id) {
			deposit(id);
		}

		@Override
		public void wrongWithInheritedLock(long from, long to) {
			deposit(to);
		}

	}

	static class Correct extends Accounts {

		@DistributedLock(name = "account", key = "#id")
		public void sameKey(long amount, long id) {
			deposit(id);
			book((double) amount, id, BigDecimal.valueOf(amount));
			swapped(id, amount);
		}

		private void swapped(long id, long amount) {
			book((double) amount, id, BigDecimal.ONE);
		}

		@DistributedLock(name = "account", key = { "#from", "#to" })
		public void bothKeys(long from, long to) {
			deposit(from);
			deposit(to);
		}

		@DistributedLock(name = "account", key = "#ids")
		public void collection(List<Long> ids, long first) {
			deposit(first);
		}

		@DistributedLock(name = "account", key = "#ids")
		public void array(long[] ids, long first) {
			deposit(first);
		}

		@DistributedLock(name = "account", key = "#iban.value()")
		public void property(Iban iban, long id) {
			deposit(id);
		}

		@DistributedLock(name = "account", key = "#id")
		public void computedKey(long id, long previous) {
			next(previous);
		}

		@DistributedLock(name = "account", key = "#id")
		public void conditional(long id, long draft) {
			update(draft, false);
		}

		@DistributedLock(name = "account", key = "#id")
		public void reassigned(long id, long other) {
			if (other != 0) {
				other = id;
			}
			deposit(other);
		}

		@DistributedLock(name = "account", key = "#id")
		public void chosen(long id, long other, boolean locked) {
			deposit(locked ? id : other);
		}

		@DistributedLock(name = "account", key = "#id")
		public void computedArgument(long id, long offset) {
			deposit(Math.max(id, offset));
			deposit(id + offset);
		}

	}

	static class Doubtful extends Accounts {

		@DistributedLock(name = "account", key = "#from")
		public void doubtfulIfEqual(long from, long to) {
			if (from == to) {
				deposit(to);
				return;
			}
			throw new UnsupportedOperationException();
		}

		@DistributedLock(name = "account", key = "#path")
		public void doubtfulAfterGuard(int path, int body) {
			if (path != body) {
				throw new IllegalArgumentException();
			}
			deposit(body);
		}

		@DistributedLock(name = "account", key = "#path")
		public void doubtfulAfterEquals(Iban path, Iban body) {
			if (!Objects.equals(path, body)) {
				return;
			}
			credit(body);
		}

		@DistributedLock(name = "account", key = "#path")
		public void doubtfulAfterHelper(long path, long body) {
			requireSame(path, body);
			deposit(body);
		}

		private void requireSame(long first, long second) {
			if (first != second) {
				throw new IllegalArgumentException();
			}
		}

		@DistributedLock(name = "account", key = "#from")
		public void doubtfulUnderProgrammaticLock(Redlock redlock, long from, long to) {
			redlock.getLock("account:" + to).lock();
			deposit(to);
		}

		@DistributedLock(name = "account", key = { "#from", "#to" })
		public void lockBoth(long from, long to) {
			doubtfulUnderCallersLock(from, to);
		}

		@DistributedLock(name = "account", key = "#from")
		void doubtfulUnderCallersLock(long from, long to) {
			deposit(to);
		}

	}

}
