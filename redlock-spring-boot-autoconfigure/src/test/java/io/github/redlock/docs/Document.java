/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Markdown file in this repository.
 *
 * @param path the path relative to the repository root
 * @param lines the lines of the file
 */
record Document(Path path, List<String> lines) {

	/** The repository root. Tests run in the directory of their module. */
	static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

	private static final Set<String> GENERATED = Set.of("target", "node_modules", ".git", ".mvn");

	private static final Pattern FENCE = Pattern.compile("\\s*```(\\w*).*");

	private static final Pattern CODE_SPAN = Pattern.compile("(`+)(.+?)(?<!`)\\1(?!`)", Pattern.DOTALL);

	private static final Pattern LINK = Pattern.compile(
			"\\]\\(\\s*([^)\\s]+)(?:\\s+\"[^\"]*\")?\\s*\\)|(?:src|srcset|href)=\"([^\"]+)\"|(?m:^\\[[^\\]]+\\]: (\\S+))");

	private static final Pattern HEADING = Pattern.compile("(#{1,6})\\s+(.*?)\\s*#*");

	/** Return all Markdown files, sorted by path. */
	static List<Document> all() {
		List<Document> documents = new ArrayList<>();
		try {
			Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {

				@Override
				public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
					boolean skipped = GENERATED.contains(String.valueOf(directory.getFileName()));
					return skipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
				}

				@Override
				public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
					if (file.toString().endsWith(".md")) {
						documents.add(of(ROOT.relativize(file).toString()));
					}
					return FileVisitResult.CONTINUE;
				}

			});
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		documents.sort((one, other) -> one.path().compareTo(other.path()));
		return documents;
	}

	/** Return README.md and the pages under {@code docs}. */
	static List<Document> userDocumentation() {
		return all().stream()
			.filter((document) -> document.path().startsWith("docs") || document.path().equals(Path.of("README.md")))
			.toList();
	}

	static Document of(String path) {
		return new Document(Path.of(path), text(ROOT.resolve(path)).lines().toList());
	}

	static String text(Path file) {
		try {
			return Files.readString(file);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Return the fenced code blocks. */
	List<Block> blocks() {
		List<Block> blocks = new ArrayList<>();
		Block open = null;
		for (int i = 0; i < this.lines.size(); i++) {
			Matcher fence = FENCE.matcher(this.lines.get(i));
			if (fence.matches()) {
				if (open != null) {
					blocks.add(open);
				}
				open = (open != null) ? null : new Block(this, i + 1, fence.group(1), "");
			}
			else if (open != null) {
				open = new Block(this, open.line(), open.language(), open.text() + this.lines.get(i) + "\n");
			}
		}
		return blocks;
	}

	List<String> blocks(String language) {
		return blocks().stream().filter((block) -> block.language().equals(language)).map(Block::text).toList();
	}

	/** Return the lines, with code blocks replaced by empty lines. */
	List<String> prose() {
		List<String> prose = new ArrayList<>();
		boolean fenced = false;
		for (String line : this.lines) {
			boolean fence = FENCE.matcher(line).matches();
			prose.add((fenced || fence) ? "" : line);
			fenced = fenced != fence;
		}
		return prose;
	}

	/** Return the targets of all links and images outside code. */
	List<String> links() {
		String text = CODE_SPAN.matcher(String.join("\n", prose())).replaceAll("code");
		List<String> links = new ArrayList<>();
		LINK.matcher(text).results().forEach((match) -> {
			for (int group = 1; group <= match.groupCount(); group++) {
				if (match.group(group) != null) {
					links.add(match.group(group));
				}
			}
		});
		return links;
	}

	/** Return the heading anchors as GitHub generates them. */
	List<String> anchors() {
		List<String> anchors = new ArrayList<>();
		Map<String, Integer> seen = new HashMap<>();
		for (String line : prose()) {
			Matcher heading = HEADING.matcher(line);
			if (heading.matches()) {
				String anchor = anchor(heading.group(2));
				int before = seen.merge(anchor, 1, Integer::sum) - 1;
				anchors.add((before > 0) ? anchor + "-" + before : anchor);
			}
		}
		return anchors;
	}

	private static String anchor(String heading) {
		return heading.replaceAll("!?\\[([^\\]]*)\\]\\([^)]*\\)", "$1")
			.toLowerCase(Locale.ROOT)
			.replaceAll("[^\\p{L}\\p{M}\\p{N}\\p{Pc} -]", "")
			.replace(' ', '-');
	}

	@Override
	public String toString() {
		return this.path.toString();
	}

	/**
	 * A fenced code block.
	 *
	 * @param document the page
	 * @param line the line number of the opening fence
	 * @param language the language, or an empty string if none is specified
	 * @param text the content of the block
	 */
	record Block(Document document, int line, String language, String text) {

		@Override
		public String toString() {
			return this.document + ":" + this.line + " (" + this.language + ")";
		}

	}

}
