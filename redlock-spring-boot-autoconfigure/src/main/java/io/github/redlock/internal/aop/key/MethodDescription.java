package io.github.redlock.internal.aop.key;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.options.LockRules.Violation;
import org.jspecify.annotations.Nullable;

import org.springframework.format.annotation.DurationFormat.Style;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/**
 * Describes a locked method in error messages, in terms of the annotation that the
 * application used.
 *
 * @param method the method
 * @param scheduled whether the annotation is {@code @ScheduledLock}
 */
public record MethodDescription(Method method, boolean scheduled) {

	public MethodDescription(Method method) {
		this(method, false);
	}

	public RedlockConfigurationException invalid(String attribute, @Nullable Object value, String why, String remedy) {
		return invalid(attribute, value, why, remedy, null);
	}

	public RedlockConfigurationException invalid(String attribute, @Nullable Object value, String why, String remedy,
			@Nullable Throwable cause) {
		// The duration attributes of @ScheduledLock have no "String" suffix.
		return new RedlockConfigurationException(
				annotation() + ": " + (this.scheduled ? attribute.replace("String", "") : attribute) + " = \""
						+ print(value) + "\" " + why + ".",
				remedy + ".", cause);
	}

	public static String print(@Nullable Object value) {
		return (value instanceof Duration duration) ? DurationFormatterUtils.print(duration, Style.COMPOSITE)
				: String.valueOf(value);
	}

	String annotation() {
		return (this.scheduled ? "@ScheduledLock on " : "@DistributedLock on ") + this;
	}

	/**
	 * Apply a rule to the value of an attribute.
	 */
	public <T> void require(String attribute, T value, Function<T, Optional<Violation>> rule) {
		rule.apply(value).ifPresent((violation) -> {
			throw invalid(attribute, value, violation.problem(), violation.action());
		});
	}

	public RedlockConfigurationException unsuitable(String why, String remedy) {
		return new RedlockConfigurationException("Cannot lock " + this + ": " + why + ".", remedy + ".");
	}

	/**
	 * The class and the method, without parameters.
	 */
	public String qualifiedName() {
		return this.method.getDeclaringClass().getName() + "." + this.method.getName();
	}

	/**
	 * What metrics call it: the simple name of the class, and the method.
	 */
	public String sectionName() {
		return this.method.getDeclaringClass().getSimpleName() + "." + this.method.getName();
	}

	@Override
	public String toString() {
		return qualifiedName() + Arrays.stream(this.method.getParameterTypes())
			.map(Class::getSimpleName)
			.collect(Collectors.joining(", ", "(", ")"));
	}

}
