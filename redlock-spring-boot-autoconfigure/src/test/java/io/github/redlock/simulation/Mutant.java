/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/** A deliberate bug in the production code. */
final class Mutant {

	private static final List<Path> SOURCES = listSources();

	private final String name;

	private final List<Edit> edits = new ArrayList<>();

	private LongPredicate seeds = (seed) -> true;

	private Mutant(String name) {
		this.name = name;
	}

	static Mutant of(String name) {
		return new Mutant(name);
	}

	/**
	 * Add a text replacement to this mutant. The original text must occur exactly once in
	 * the file.
	 * @param file the name of a production source file, without its directory
	 */
	Mutant edit(String file, String from, String to) {
		this.edits.add(new Edit(file, from, to));
		return this;
	}

	/**
	 * Search for this mutant only in the given kind of run, such as a
	 * {@link Scenario.Kind} or a {@link ContentionSimulation.Situation}. Use this method
	 * if most other runs do not reveal the mutant.
	 */
	Mutant revealedBy(LongPredicate seeds) {
		this.seeds = seeds;
		return this;
	}

	boolean mayBeRevealedBy(long seed) {
		return this.seeds.test(seed);
	}

	/**
	 * Apply this mutant on top of the given changes.
	 * @param changed the text of the files that have already been edited, by file name
	 * @return those changes together with the changes of this mutant
	 * @throws IllegalStateException if an edit does not match
	 */
	Map<String, String> applyTo(Map<String, String> changed) {
		Map<String, String> sources = new LinkedHashMap<>(changed);
		for (Edit edit : this.edits) {
			sources.put(edit.file, edit.apply(sources.computeIfAbsent(edit.file, Mutant::read)));
		}
		return sources;
	}

	/** Return the path of a production file, relative to its source or resource root. */
	static String pathOf(String file) {
		Path path = find(file);
		return path.subpath(3, path.getNameCount()).toString().replace('\\', '/');
	}

	private static Path find(String file) {
		return SOURCES.stream()
			.filter((path) -> path.endsWith(file))
			.findFirst()
			.orElseThrow(() -> new IllegalStateException("There is no file " + file));
	}

	private static List<Path> listSources() {
		try (Stream<Path> files = Files.walk(Path.of("src", "main"))) {
			return files.toList();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static String read(String file) {
		try {
			return Files.readString(find(file));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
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
