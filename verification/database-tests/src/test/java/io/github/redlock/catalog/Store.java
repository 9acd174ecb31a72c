/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.catalog;

import java.math.BigDecimal;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;

/** An entity with numbers that MySQL returns with fewer digits. */
@Entity(name = "store")
public class Store {

	@Id
	long id = 1;

	public long visits;

	public float latitude;

	@JdbcTypeCode(SqlTypes.JSON)
	public Terms terms = new Terms();

	public static class Terms {

		public BigDecimal fee = BigDecimal.ZERO;

	}

}
