/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.SQLException;

import javax.sql.DataSource;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.support.ContextClassLoader;
import org.apache.shardingsphere.driver.jdbc.core.connection.ShardingSphereConnection;
import org.junit.jupiter.api.Test;
import org.mockito.Answers;
import org.postgresql.PGConnection;

import org.springframework.core.OverridingClassLoader;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests that the fencing table recognizes a driver on a thread whose class loader cannot
 * see it. A driver that is not recognized would silently lose its safeguard.
 */
class DriverDetectionTests {

	@Test
	void rejectsShardingSphere() throws SQLException {
		DataSource dataSource = mock(Answers.RETURNS_DEEP_STUBS);
		given(dataSource.getConnection().isWrapperFor(ShardingSphereConnection.class)).willReturn(true);
		ContextClassLoader.outsideApplication(() -> assertThatExceptionOfType(RedlockConfigurationException.class)
			.isThrownBy(() -> FencingTable.open(dataSource, FencingTableName.DEFAULT, (missing) -> false))
			.withMessageContaining("does not support the database ShardingSphere"));
	}

	@Test
	void findsSessionOfPostgreSql() throws SQLException {
		Connection connection = mock();
		PGConnection session = mock();
		given(connection.isWrapperFor(PGConnection.class)).willReturn(true);
		given(connection.unwrap(PGConnection.class)).willReturn(session);
		// The dialect looks for the driver only once, so load a new copy of it.
		ClassLoader loader = new OverridingClassLoader(getClass().getClassLoader()) {

			@Override
			protected boolean isEligibleForOverriding(String className) {
				return className.startsWith(FencingDialect.class.getName());
			}

		};
		ContextClassLoader.outsideApplication(() -> {
			Object dialect = ReflectionTestUtils.getField(loader.loadClass(FencingDialect.class.getName()),
					"POSTGRESQL");
			assertThat(ReflectionTestUtils.<Object>invokeMethod(dialect, "session", connection)).isSameAs(session);
		});
	}

}
