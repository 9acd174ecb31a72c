/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAmount;
import java.util.Collection;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.BeanUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Converts values to lock keys. A type is supported only if equal values produce the same
 * text in every JVM. An arbitrary {@code toString()} method does not guarantee this.
 */
public final class ResourceName {

	/**
	 * The maximum number of digits in a numeric key. Without a limit, writing out a
	 * number with a huge exponent could exhaust the memory.
	 */
	private static final int MAX_DIGITS = 1000;

	/**
	 * A number with more bits has too many digits, because a digit needs fewer than 4.
	 */
	private static final int MAX_BITS = 4 * MAX_DIGITS;

	static final String RULE = "Use a string, number of at most " + MAX_DIGITS
			+ " digits, boolean, enum, UUID, java.time"
			+ " value, or a record of non-null values of these types, for example #request.orderId";

	/** The number types whose string form is the same in every JVM. */
	private static final Set<Class<?>> NUMBERS = Set.of(Long.class, Integer.class, Short.class, Byte.class,
			BigInteger.class, Double.class, Float.class, BigDecimal.class);

	private ResourceName() {
	}

	/**
	 * Convert a value to a key, or return {@code null} if the value is not supported.
	 */
	public static @Nullable String of(@Nullable Object value) {
		return of(value, (_) -> {
		});
	}

	/**
	 * Convert a value to a key, or return {@code null} if the value is not supported.
	 * @param check sees each text in the value before it is copied, and can reject it
	 */
	static @Nullable String of(@Nullable Object value, Consumer<CharSequence> check) {
		return switch (value) {
			case null -> null;
			// A database treats one instant as one value, whatever its offset.
			case OffsetDateTime _, ZonedDateTime _ -> Instant.from((Temporal) value).toString();
			case CharSequence text -> {
				check.accept(text);
				yield text.toString();
			}
			case Character _, Boolean _, UUID _ -> value.toString();
			case Enum<?> constant -> constant.name();
			case Record _ -> ofRecord(value, check);
			case Number number -> ofNumber(number);
			default -> isTime(value) ? value.toString() : null;
		};
	}

	/**
	 * Return whether a key of the given type can only be one value, never a collection.
	 */
	public static boolean isSingleValue(Class<?> type) {
		return !Collection.class.isAssignableFrom(type)
				&& (type.isPrimitive() || type.isRecord() || type == UUID.class || BeanUtils.isSimpleValueType(type));
	}

	/**
	 * Convert a record to a key by joining its component values with commas. The names of
	 * the record and its components are omitted, so that renaming them does not change
	 * the key during a rolling deployment.
	 */
	private static @Nullable String ofRecord(Object value, Consumer<CharSequence> check) {
		RecordComponent[] components = value.getClass().getRecordComponents();
		StringJoiner key = new StringJoiner(",");
		for (RecordComponent component : components) {
			String part = of(read(component, value), check);
			if (part == null) {
				return null;
			}
			key.add((components.length > 1) ? part.replace("\\", "\\\\").replace(",", "\\,") : part);
		}
		return key.toString();
	}

	private static @Nullable Object read(RecordComponent component, Object record) {
		Method accessor = component.getAccessor();
		ReflectionUtils.makeAccessible(accessor);
		return ReflectionUtils.invokeMethod(accessor, record);
	}

	/**
	 * Describe an unsupported value, down to the component of a record that is at fault.
	 */
	static String describeUnsupported(@Nullable Object value) {
		if (value == null) {
			return "null";
		}
		String type = "a " + value.getClass().getTypeName();
		if (value instanceof Record) {
			for (RecordComponent component : value.getClass().getRecordComponents()) {
				Object part = read(component, value);
				if (of(part) == null) {
					return type + " whose component '" + component.getName() + "' is " + describeUnsupported(part);
				}
			}
		}
		return type;
	}

	private static boolean isTime(Object value) {
		return value.getClass().getPackageName().equals("java.time") && (value instanceof Temporal
				|| value instanceof TemporalAmount || value instanceof ZoneId || value instanceof MonthDay);
	}

	/**
	 * Format a number without an exponent or trailing fractional zeros, so that equal
	 * numbers produce the same key regardless of their type.
	 */
	private static @Nullable String ofNumber(Number number) {
		boolean infinite = (number instanceof Double || number instanceof Float)
				&& !Double.isFinite(number.doubleValue());
		if (infinite || !NUMBERS.contains(number.getClass())) {
			return null;
		}
		BigDecimal decimal = (number instanceof BigDecimal exact) ? exact
				: (number instanceof BigInteger integer) ? new BigDecimal(integer) : new BigDecimal(number.toString());
		return hasTooManyDigits(decimal) ? null : decimal.stripTrailingZeros().toPlainString();
	}

	/**
	 * Check the bits first, because even counting the digits of a huge number is slow.
	 */
	private static boolean hasTooManyDigits(BigDecimal number) {
		return number.unscaledValue().bitLength() > MAX_BITS || number.scale() > MAX_DIGITS
				|| number.precision() - Math.min(number.scale(), 0L) > MAX_DIGITS;
	}

}
