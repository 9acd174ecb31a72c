package io.github.redlock.simulation;

import java.util.ArrayList;
import java.util.List;

/** A deliberate bug in the production code. */
final class Mutant {

	private final String name;

	private final List<Edit> edits = new ArrayList<>();

	private long likelySeed;

	private Mutant(String name) {
		this.name = name;
	}

	static Mutant of(String name) {
		return new Mutant(name);
	}

	/**
	 * Add a text replacement to this mutant. The original text must occur exactly once in
	 * the file.
	 * @param file a source file, relative to the base package
	 */
	Mutant edit(String file, String from, String to) {
		this.edits.add(new Edit(file, from, to));
		return this;
	}

	/**
	 * Set a seed for which the simulation is known to detect this mutant. The tests try
	 * this seed before any other.
	 */
	Mutant likelyFoundBy(long seed) {
		this.likelySeed = seed;
		return this;
	}

	long likelySeed() {
		return this.likelySeed;
	}

	List<Edit> edits() {
		return this.edits;
	}

	@Override
	public String toString() {
		return this.name;
	}

	record Edit(String file, String from, String to) {

		String apply(String text) {
			int at = text.indexOf(this.from);
			if (at < 0 || text.indexOf(this.from, at + 1) >= 0) {
				throw new IllegalStateException(
						"Update this mutant. Its text must occur exactly once in " + this.file + ": " + this.from);
			}
			return text.substring(0, at) + this.to + text.substring(at + this.from.length());
		}

	}

}
