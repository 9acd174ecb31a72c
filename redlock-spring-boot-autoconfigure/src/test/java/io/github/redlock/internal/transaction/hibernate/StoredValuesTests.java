/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.MariaDBDialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.type.spi.TypeConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests the rule for floats, which depends on the database. */
class StoredValuesTests {

	@ParameterizedTest
	@CsvSource({ "37.566536, 37.5665, true", "1000001, 1000000, true", "37.566536, 37.5666, false",
			"37.566536, 37.57, false", "NaN, 1, false", "Infinity, 1, false" })
	void mySqlAndMariaDbReturnSixDigits(float written, float stored, boolean own) {
		assertThat(isStoredAs(new MySQLDialect(), written, stored)).isEqualTo(own);
		assertThat(isStoredAs(new MariaDBDialect(), written, stored)).isEqualTo(own);
	}

	@Test
	void changeOfSeventhDigitIsAnotherWritersOnPostgreSql() {
		assertThat(isStoredAs(new PostgreSQLDialect(), 1_000_001, 1_000_000)).isFalse();
	}

	private static boolean isStoredAs(Dialect dialect, float written, float stored) {
		SessionImplementor session = mock();
		given(session.getDialect()).willReturn(dialect);
		return StoredValues.isStoredAs(new TypeConfiguration().standardBasicTypeForJavaType(Float.class), written,
				stored, new AttributeValues(session));
	}

}
