/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.cron;

import java.time.Duration;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.internal.core.options.MessageValues;

import org.springframework.format.annotation.DurationFormat.Unit;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/**
 * Derives the interval of a {@code @Scheduled} method, and the minimum hold time that
 * suits it.
 */
public final class ScheduleIntervals {

	/**
	 * With a fixed rate or delay, each instance counts from its own startup, so the hold
	 * must cover nearly the whole interval. The rest lets the holder's next run start on
	 * time.
	 */
	private static final int HOLD_PERCENT = 95;

	/** The number of executions of a cron schedule whose intervals are compared. */
	private static final int CRON_EXECUTIONS = 100;

	private static final LocalDateTime CRON_START = LocalDateTime.of(2024, 1, 1, 0, 0);

	private ScheduleIntervals() {
	}

	/** Return the shortest interval of the given schedules, if any of them repeats. */
	public static Optional<Duration> shortest(Set<Scheduled> schedules, StringValueResolver placeholders) {
		return schedules.stream()
			.flatMap((schedule) -> period(schedule, placeholders).stream())
			.min(Comparator.naturalOrder());
	}

	/** Return whether there are schedules, and each has a cron expression. */
	public static boolean areAllCron(Set<Scheduled> schedules, StringValueResolver placeholders) {
		return !schedules.isEmpty() && schedules.stream().allMatch((each) -> isCron(each, placeholders));
	}

	private static boolean isCron(Scheduled schedule, StringValueResolver placeholders) {
		return StringUtils.hasText(placeholders.resolveStringValue(schedule.cron()));
	}

	/**
	 * Return an instruction with the {@code holdAtLeast} value for schedules that are not
	 * all cron schedules. The value never derives from a cron interval, because a run at
	 * another time, such as at startup, would then hold the lock at the next cron time.
	 */
	public static String holdAdvice(Set<Scheduled> schedules, StringValueResolver placeholders) {
		Set<Scheduled> others = schedules.stream()
			.filter((each) -> !isCron(each, placeholders))
			.collect(Collectors.toSet());
		boolean hasCron = schedules.stream()
			.anyMatch((each) -> isCron(each, placeholders)
					&& !Scheduled.CRON_DISABLED.equals(placeholders.resolveStringValue(each.cron())));
		Optional<Duration> fixed = shortest(others, placeholders);
		if (fixed.isPresent() && fixed.equals(shortest(schedules, placeholders))) {
			return holdAdvice(fixed.get()) + (hasCron ? ". A cron time that falls within that hold is skipped" : "");
		}
		if (hasCron) {
			return "Set holdAtLeast = \"0\", because a longer hold can make all instances skip the next cron time. Each cron time"
					+ " still runs on one instance, but each starting instance may then run the job"
					+ (fixed.isPresent() ? ", and repeat it at its fixed rate or delay" : "");
		}
		return "Set it to 95% of the interval or, if the task runs only once, to more than the time between the"
				+ " startups of the first and the last instance";
	}

	private static String holdAdvice(Duration interval) {
		Duration hold = interval.multipliedBy(HOLD_PERCENT).dividedBy(100).truncatedTo(ChronoUnit.MILLIS);
		return "Set holdAtLeast = \"" + MessageValues.format(hold) + "\", which is " + HOLD_PERCENT
				+ "% of the interval (" + MessageValues.format(interval)
				+ "), and adjust it whenever the interval changes";
	}

	/** Return the shortest interval of a schedule, unless it is disabled or runs once. */
	private static Optional<Duration> period(Scheduled schedule, StringValueResolver placeholders) {
		long number = Math.max(schedule.fixedRate(), schedule.fixedDelay());
		ChronoUnit unit = schedule.timeUnit().toChronoUnit();
		try {
			String cron = placeholders.resolveStringValue(schedule.cron());
			String text = placeholders.resolveStringValue(schedule.fixedRateString() + schedule.fixedDelayString());
			if (StringUtils.hasText(cron)) {
				return shortestInterval(CronExpression.parse(cron));
			}
			return StringUtils.hasText(text)
					? Optional.of(DurationFormatterUtils.detectAndParse(text, Unit.fromChronoUnit(unit)))
					: Optional.of(Duration.of(number, unit)).filter((period) -> !period.isNegative());
		}
		catch (IllegalArgumentException _) {
			// The schedule is disabled, or the scheduler reports that it is invalid.
			return Optional.empty();
		}
	}

	private static Optional<Duration> shortestInterval(CronExpression cron) {
		List<LocalDateTime> times = Stream.iterate(cron.next(CRON_START), Objects::nonNull, cron::next)
			.limit(CRON_EXECUTIONS)
			.toList();
		return IntStream.range(1, times.size())
			.mapToObj((i) -> Duration.between(times.get(i - 1), times.get(i)))
			.min(Comparator.naturalOrder());
	}

}
