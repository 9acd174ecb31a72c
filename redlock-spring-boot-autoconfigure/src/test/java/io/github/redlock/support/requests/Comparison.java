/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.github.redlock.support.requests.Verdict.Outcome;
import io.github.redlock.support.requests.Word.Kind;
import org.hibernate.engine.spi.ManagedEntity;

import static org.assertj.core.api.Assertions.assertThat;

/** Judges generated programs, prints the counts, and reports the shrunk faults. */
final class Comparison {

	private static final long SEED = Long.getLong("requests.seed", 1);

	/** The number of faults that are shrunk, which takes many runs for each. */
	private static final int SHRUNK_FAULTS = Integer.getInteger("requests.faults", 3);

	/** The number of programs that are shrunk and shown for each outcome and cause. */
	private static final int EXAMPLES = Integer.getInteger("requests.examples", 0);

	/** Keeps a safeguard from passing by rejecting every call. */
	private static final int MAX_REJECTED_PERCENT = 10;

	private static final int MAX_REJECTED_PERCENT_WITH_RIVAL = 20;

	/** Keeps a broken word from passing by failing without locks too. */
	private static final int MAX_INCORRECT_PERCENT = 15;

	private final List<Verdict> verdicts = new ArrayList<>();

	private final Application application;

	private final String command;

	private Comparison(Application application, String command) {
		this.application = application;
		this.command = command;
	}

	/** Called by {@link RequestsContract}, which may have another class loader. */
	static void run(DataSource dataSource, boolean enhanced, int count, String command) {
		assertThat(ManagedEntity.class.isAssignableFrom(Shop.Account.class)).as("enhanced").isEqualTo(enhanced);
		Application.run(dataSource, (application) -> {
			String program = System.getProperty("requests.program");
			if (program != null) {
				Verdict verdict = Verdict.of(Step.parse(program), application);
				System.out.println(verdict);
				assertThat(verdict.outcome()).isNotIn(Outcome.INCORRECT, Outcome.DIFFERENT, Outcome.FAILED);
			}
			else {
				new Comparison(application, command).explore(Integer.getInteger("requests.count", count));
			}
		});
	}

	private void explore(int count) {
		Generator generator = new Generator(SEED);
		for (int i = 0; i < count; i++) {
			this.verdicts.add(Verdict.of(generator.next(), this.application));
		}
		Predicate<Verdict> rival = (verdict) -> verdict.program().has((word) -> word.kind == Kind.RIVAL);
		List<Verdict> alone = select(rival.negate());
		print("without a rival", alone);
		print("with a rival", select(rival));
		String faults = select((verdict) -> verdict.outcome().isFault()).stream()
			.limit(SHRUNK_FAULTS)
			.map((verdict) -> verdict.shrink(this.application))
			.map((verdict) -> "%s%n  Replay: %s -Drequests.program='%s'%n".formatted(verdict, this.command,
					verdict.program()))
			.distinct()
			.collect(Collectors.joining());
		assertThat(faults).withFailMessage("Locks change programs of seed %d:%n%s", SEED, faults).isEmpty();
		assertThat(percent(alone, Outcome.REJECTED)).as("percentage of rejected programs without a rival")
			.isLessThanOrEqualTo(MAX_REJECTED_PERCENT);
		assertThat(percent(select(rival), Outcome.REJECTED)).as("percentage of rejected programs with a rival")
			.isLessThanOrEqualTo(MAX_REJECTED_PERCENT_WITH_RIVAL);
		assertThat(percent(this.verdicts, Outcome.INCORRECT)).as("percentage of incorrect programs")
			.isLessThanOrEqualTo(MAX_INCORRECT_PERCENT);
		assertThat(this.application.jdbc.queryForList("SELECT * FROM redlock_fence")).as("stored tokens").isNotEmpty();
	}

	private List<Verdict> select(Predicate<Verdict> condition) {
		return this.verdicts.stream().filter(condition).toList();
	}

	private static double percent(List<Verdict> verdicts, Outcome outcome) {
		return 100.0 * verdicts.stream().filter((verdict) -> verdict.outcome() == outcome).count()
				/ Math.max(1, verdicts.size());
	}

	private void print(String title, List<Verdict> verdicts) {
		System.out.println(verdicts.size() + " programs of seed " + SEED + " " + title + ": " + verdicts.stream()
			.collect(Collectors.groupingBy(Verdict::outcome, TreeMap::new, Collectors.counting())));
		verdicts.stream()
			.filter((verdict) -> verdict.outcome() != Outcome.SAME && verdict.outcome() != Outcome.INCORRECT)
			.collect(Collectors.groupingBy((verdict) -> verdict.outcome() + " " + verdict.cause(), TreeMap::new,
					Collectors.toList()))
			.forEach((cause, group) -> {
				System.out.printf("%7d %s%n", group.size(), cause);
				group.stream()
					.limit(EXAMPLES)
					.map((verdict) -> verdict.shrink(this.application).program())
					.distinct()
					.forEach((program) -> System.out.println("          " + program));
			});
	}

}
