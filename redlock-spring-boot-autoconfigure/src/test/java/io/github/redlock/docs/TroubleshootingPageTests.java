/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that the troubleshooting page quotes no message that the library lacks, and that
 * no message cites a page that the documentation lacks.
 */
class TroubleshootingPageTests {

	private static final Document PAGE = Document.of("docs/operations/troubleshooting.md");

	private static final List<String> allLiterals = new ArrayList<>();

	@BeforeAll
	static void parseSources() throws IOException {
		JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
		try (Stream<Path> files = Files.walk(Path.of("src/main/java"));
				StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
			List<Path> sources = files.filter((file) -> file.toString().endsWith(".java")).toList();
			JavacTask task = (JavacTask) compiler.getTask(null, manager, null, List.of("-proc:none"), null,
					manager.getJavaFileObjectsFromPaths(sources));
			for (CompilationUnitTree source : task.parse()) {
				allLiterals.addAll(literals(source));
			}
		}
	}

	/** Messages are the code spans in list items and in the first column of tables. */
	@Test
	void quotesOnlyExistingMessages() {
		Pattern span = Pattern.compile("`([^`]+)`");
		List<String> quoted = PAGE.lines()
			.stream()
			.filter((line) -> line.startsWith("- `") || line.startsWith("| `"))
			.flatMap((line) -> span.matcher(line.split(" \\| ", 2)[0]).results())
			.flatMap((match) -> phrases(match.group(1)))
			.toList();
		assertThat(quoted).isNotEmpty()
			.filteredOn((phrase) -> allLiterals.stream().noneMatch((literal) -> literal.contains(phrase)))
			.as("Phrases of %s that no message contains", PAGE)
			.isEmpty();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			troubleshooting | cannot be locked, because a Redis key of that name has no expiry
			troubleshooting | Lost the lock
			troubleshooting | The lock is free, but calls time out
			troubleshooting | Failed to fence a transaction
			../guide/fencing | An outdated snapshot
			../guide/fencing | predates the last commit
			troubleshooting | The node set
			troubleshooting | could not verify
			troubleshooting | the bean uses a JDK proxy, and none of its interfaces declares the method
			redis-nodes     | may be unsafe for locks
			monitoring      | Lost the lock on
			""")
	void proseQuotesExistingMessage(String page, String phrase) {
		assertThat(Document.ROOT.resolve("docs/operations/" + page + ".md")).content().contains(phrase);
		assertThat(allLiterals).anyMatch((literal) -> literal.contains(phrase));
	}

	/** A user of the jar does not have the files, so a message names a page's title. */
	@Test
	void messagesCiteOnlyTitlesOfExistingPages() {
		Pattern citation = Pattern.compile("see ([^()]+) in the reference documentation");
		List<String> titles = Document.userDocumentation()
			.stream()
			.map((page) -> page.lines().get(0).substring("# ".length()))
			.toList();
		assertThat(allLiterals).noneMatch((literal) -> literal.contains(".md") || literal.contains("docs/"))
			.filteredOn((literal) -> literal.contains("reference documentation"))
			.isNotEmpty()
			.allSatisfy((literal) -> assertThat(citation.matcher(literal).results().map((match) -> match.group(1)))
				.isNotEmpty()
				.isSubsetOf(titles));
	}

	/** Return the parts between placeholders that have at least two words. */
	private static Stream<String> phrases(String text) {
		return Stream.of(text.split("…"))
			.map((part) -> part.replaceAll("^\\W+|\\W+$", ""))
			.filter((part) -> part.contains(" "));
	}

	/** Return the string literals. The parser has already joined adjacent literals. */
	private static List<String> literals(Tree tree) {
		List<String> literals = new ArrayList<>();
		new TreeScanner<Void, Void>() {

			@Override
			public Void visitLiteral(LiteralTree literal, Void unused) {
				if (literal.getValue() instanceof String text) {
					literals.add(text);
				}
				return null;
			}

		}.scan(tree, null);
		return literals;
	}

}
