/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.util.Assert;

/**
 * A program with its rival and their schedule, written as
 * {@code program ; rival ; loss [pause...]}, or only as {@code program}.
 *
 * @param program the program of actor A, which has the first turn
 * @param rival the program of actor B, which may be empty
 * @param loss what happens if one actor requests a lock that the other holds
 * @param pauses the numbers of moves after which A pauses, as if its program had a
 * {@code pause} there. This can also stop A between two statements of the library
 */
record Scenario(Program program, Program rival, Loss loss, List<Integer> pauses) {

	static Scenario alone(Program program) {
		return new Scenario(program, Program.EMPTY, Loss.NONE, List.of());
	}

	static Scenario parse(String line) {
		String[] parts = line.split(";");
		if (parts.length == 1) {
			return alone(Program.parse(line));
		}
		Assert.isTrue(parts.length == 3, () -> "Expected 'program ; rival ; loss [pause...]', but got '" + line + "'");
		String[] schedule = parts[2].strip().split(" +");
		return new Scenario(Program.parse(parts[0]), Program.parse(parts[1]), Loss.valueOf(schedule[0]),
				Stream.of(schedule).skip(1).map(Integer::valueOf).toList());
	}

	/**
	 * Return a scenario for each move before which the rival can start. If the rival
	 * pauses, combine that with each later move before which it can continue.
	 * @param moves the number of moves that the program makes alone
	 */
	static List<Scenario> allSchedules(Program program, int moves, Program rival, Loss loss) {
		List<Scenario> scenarios = new ArrayList<>();
		boolean rivalPauses = rival.has(Word.PAUSE);
		for (int start = 0; start < moves; start++) {
			scenarios.add(new Scenario(program, rival, loss, List.of(start)));
			for (int resume = start + 1; rivalPauses && resume < moves; resume++) {
				scenarios.add(new Scenario(program, rival, loss, List.of(start, resume)));
			}
		}
		return scenarios;
	}

	boolean isAlone() {
		return this.rival.isEmpty();
	}

	Stream<Program> programs() {
		return isAlone() ? Stream.of(this.program) : Stream.of(this.program, this.rival);
	}

	@Override
	public String toString() {
		String pauses = this.pauses.stream().map((move) -> " " + move).collect(Collectors.joining());
		return isAlone() ? this.program.toString() : this.program + " ; " + this.rival + " ; " + this.loss + pauses;
	}

	enum Loss {

		/** Redis keeps the key, so the request is rejected or has to wait. */
		NONE,

		/** Redis loses the key, so both actors believe that they hold the lock. */
		SILENT,

		/** Redis loses the key, and the former holder's next extension reveals that. */
		KNOWN

	}

}
