/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import org.hibernate.dialect.MySQLDialect;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.EmbeddableMappingType;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.type.BasicType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.Type;
import org.hibernate.type.descriptor.java.spi.UnknownBasicJavaType;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * Recognizes what a database makes of a written value. Hibernate remembers the value as
 * the application has set it, so a rounded time would otherwise look like the change of
 * another writer. Each rule is narrow, because a change that it explains is ignored.
 */
final class StoredValues {

	/**
	 * The fewest decimals that show a rounding. Another writer can store 0 or 0.0 over
	 * 0.04 in a column without a scale.
	 */
	private static final int MIN_SCALE = 2;

	/** The digits of a {@code FLOAT} column that MySQL and MariaDB return. */
	private static final MathContext MYSQL_FLOAT = new MathContext(6, RoundingMode.HALF_EVEN);

	private StoredValues() {
	}

	static boolean isStoredAs(Type type, @Nullable Object written, @Nullable Object stored, AttributeValues values) {
		if (values.same(type, written, stored) || values.same(type, readBack(type, written), stored)) {
			return true;
		}
		if (written == null || stored == null) {
			return false;
		}
		if (type instanceof ComponentType embeddable) {
			Object[] before = embeddable.getPropertyValues(written);
			Object[] after = embeddable.getPropertyValues(stored);
			return written.getClass() == stored.getClass() && IntStream.range(0, embeddable.getSubtypes().length)
				.allMatch((i) -> isStoredAs(embeddable.getSubtypes()[i], before[i], after[i], values));
		}
		return type instanceof BasicType<?> column && (isStoredAs(column, written, stored, values.session())
				|| (column.getValueConverter() != null && isStoredAs(column, column.convertToRelationalValue(written),
						column.convertToRelationalValue(stored), values.session())));
	}

	/** A converter can, for example, store an empty list as {@code null}. */
	private static @Nullable Object readBack(Type type, @Nullable Object written) {
		return (type instanceof BasicType<?> column && column.getValueConverter() != null)
				? column.convertToDomainValue(column.convertToRelationalValue(written)) : written;
	}

	private static boolean isStoredAs(BasicType<?> column, @Nullable Object written, @Nullable Object stored,
			SessionImplementor session) {
		if (written instanceof BigDecimal before && stored instanceof BigDecimal after) {
			return after.scale() >= MIN_SCALE
					&& before.setScale(after.scale(), RoundingMode.HALF_UP).compareTo(after) == 0;
		}
		if (written instanceof Double before && stored instanceof Double after && Double.isFinite(before - after)) {
			return isStoredAs(column, BigDecimal.valueOf(before), BigDecimal.valueOf(after), session);
		}
		if (written instanceof Float before && stored instanceof Float after && Float.isFinite(before)) {
			return session.getDialect() instanceof MySQLDialect
					&& after.equals(new BigDecimal(before).round(MYSQL_FLOAT).floatValue());
		}
		if (written instanceof String before && stored instanceof String after) {
			// A CHAR column adds or drops spaces, and a JSON column reformats its text.
			return StringUtils.trimTrailingCharacter(before, ' ').equals(StringUtils.trimTrailingCharacter(after, ' '))
					|| (column.getJdbcType().getDefaultSqlTypeCode() == SqlTypes.JSON
							&& parse(before, session).equals(parse(after, session)));
		}
		if (written instanceof Date before && stored instanceof Date after) {
			return isRounded(instant(before), instant(after));
		}
		if (written instanceof Temporal before && stored instanceof Temporal after) {
			return after.isSupported(ChronoField.NANO_OF_SECOND) && isRounded(before, after);
		}
		return false;
	}

	/** Return whether a value lacks only columns that Hibernate never writes. */
	static boolean isCompleted(AttributeMapping attribute, Type type, @Nullable Object written, @Nullable Object stored,
			AttributeValues values) {
		if (written == null || stored == null || !(type instanceof ComponentType embeddable)) {
			return written == null && attribute instanceof SelectableMapping column && !column.isFormula()
					&& !column.isInsertable() && !column.isUpdateable();
		}
		Object[] before = embeddable.getPropertyValues(written);
		Object[] after = embeddable.getPropertyValues(stored);
		Type[] parts = embeddable.getSubtypes();
		EmbeddableMappingType mapping = embeddable.getMappingModelPart().getEmbeddableTypeDescriptor();
		return IntStream.range(0, parts.length)
			.allMatch((i) -> isStoredAs(parts[i], before[i], after[i], values)
					|| isCompleted(mapping.getAttributeMapping(i), parts[i], before[i], after[i], values));
	}

	/**
	 * Parse any JSON value. Hibernate would return the text for the type {@code Object}.
	 */
	private static Object parse(String json, SessionImplementor session) {
		return session.getFactory()
			.getSessionFactoryOptions()
			.getJsonFormatMapper()
			.fromString("[" + json + "]", new UnknownBasicJavaType<>(List.class), session);
	}

	/** Two of the JDBC subclasses of {@code Date} reject {@code toInstant()}. */
	private static Instant instant(Date date) {
		return new Calendar.Builder().setInstant(date).build().toInstant();
	}

	/** A database rounds the fraction of a second, or cuts it off. */
	private static boolean isRounded(Temporal written, Temporal stored) {
		long unit = TimeUnit.SECONDS.toNanos(1);
		while (stored.get(ChronoField.NANO_OF_SECOND) % unit != 0) {
			unit /= 10;
		}
		Duration difference = Duration.between(written, stored);
		return difference.compareTo(Duration.ofNanos(-unit)) > 0
				&& difference.compareTo(Duration.ofNanos(unit / 2)) <= 0;
	}

}
