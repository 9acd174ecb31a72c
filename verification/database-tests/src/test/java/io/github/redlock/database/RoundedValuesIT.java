/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.math.BigDecimal;
import java.util.function.Consumer;

import io.github.redlock.catalog.Store;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests a lock after the request has saved numbers that MySQL returns with fewer digits.
 */
class RoundedValuesIT {

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

		@Bean
		PersistenceManagedTypes managedTypes() {
			return PersistenceManagedTypes.of(Store.class.getName());
		}

	}

	abstract static class Contract extends AbstractItemContract {

		@Override
		SpringApplicationBuilder application() {
			return new SpringApplicationBuilder(RoundedValuesIT.Application.class).web(WebApplicationType.NONE)
				.properties(WITHOUT_R2DBC, "spring.jpa.hibernate.ddl-auto=create");
		}

		@BeforeEach
		void deleteStore() {
			this.admin.execute("DELETE FROM store");
		}

		@ParameterizedTest
		@CsvSource({ "37.566536, 1", "-0.000012345678, 1", "1234565, 1", "1, 1.50", "1, 100.00", "1, 0.00" })
		void ownNumbersAreNoConflict(float latitude, BigDecimal fee) {
			afterSaving(latitude, fee, (store) -> {
				LogCapture.during(() -> stock().transaction(() -> stock().locked(() -> store.visits++)));
				stock().locked(() -> store.visits++);
				assertThat(store.latitude).isEqualTo(latitude);
				assertThat(store.terms.fee).isEqualTo(fee);
			});
			assertThat(this.admin.queryForObject("SELECT visits FROM store", Long.class)).isEqualTo(2);
		}

		@Test
		void decimalWithoutItsTrailingZeroIsNoConflict() {
			afterSaving(1, new BigDecimal("1.50"), (store) -> {
				storeFee("1.5");
				stock().locked(() -> store.visits++);
			});
			assertThat(this.admin.queryForObject("SELECT visits FROM store", Long.class)).isOne();
		}

		@Test
		void lockCopiesFloatThatAnotherWriterHasChangedInSixthDigit() {
			afterSaving(37.566536f, BigDecimal.ONE, (store) -> {
				this.admin.execute("UPDATE store SET latitude = 37.5666");
				stock().locked(() -> assertThat(store.latitude).isEqualTo(37.5666f));
			});
		}

		@Test
		void lockRejectsDecimalThatAnotherWriterHasChangedInJson() {
			afterSaving(1, new BigDecimal("1.50"), (store) -> {
				storeFee("1.501");
				assertThatExceptionOfType(OptimisticLockingFailureException.class)
					.isThrownBy(() -> stock().locked(() -> store.visits++))
					.withMessageContaining("attribute 'terms'");
			});
		}

		private void storeFee(String fee) {
			this.admin.execute("UPDATE store SET terms = '{\"fee\":" + fee + "}'"
					+ ((this instanceof OnDatabase.H2) ? " FORMAT JSON" : ""));
		}

		private void afterSaving(float latitude, BigDecimal fee, Consumer<Store> rest) {
			inView(() -> {
				Store store = new Store();
				store.latitude = latitude;
				store.terms.fee = fee;
				stock().transaction(() -> entities().persist(store));
				rest.accept(store);
			});
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

	}

	@Nested
	@Tag("long")
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

	}

	@Nested
	@Tag("long")
	class MariaDb extends Contract implements OnDatabase.MariaDb {

	}

	@Nested
	@Tag("long")
	class MySql extends Contract implements OnDatabase.MySql {

	}

}
