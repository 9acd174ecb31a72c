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
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that the troubleshooting page quotes the first sentence of every warning, and
 * that it quotes no message that the library no longer has.
 */
class TroubleshootingPageTests {

	/** The calls that log a warning or an error. */
	private static final Pattern REPORTS = Pattern.compile("logger\\.(warn|error|atLevel\\(.*(WARN|ERROR).*\\)\\.log)");

	/** The methods that pass their text on to one of those calls. */
	private static final Pattern HELPERS = Pattern.compile("(.*\\.)?(warn|warnings\\.add|lose|endAsLost)");

	/**
	 * The classes that report a text that is built elsewhere. Before you add a class,
	 * quote its messages on the page, and add its helper method to {@link #HELPERS} if it
	 * has one.
	 */
	private static final Set<String> FORWARDERS = Set.of("CurrentNodeSettings", "LockReporter", "ServerIdentities",
			"TtlValidator", "Warnings");

	private static final Document PAGE = Document.of("docs/operations/troubleshooting.md");

	private static final Set<String> reportedPhrases = new TreeSet<>();

	private static final Set<String> forwarders = new TreeSet<>();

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
				new CallScanner().scan(source, source.getSourceFile().getName().replaceAll(".*/|\\.java", ""));
			}
		}
	}

	@Test
	void quotesEveryWarning() {
		String page = String.join("\n", PAGE.lines());
		assertThat(reportedPhrases).hasSizeGreaterThan(100)
			.filteredOn((phrase) -> !page.contains(phrase))
			.as("Phrases that are missing from %s", PAGE)
			.isEmpty();
	}

	@Test
	void onlyKnownClassesReportTextFromElsewhere() {
		assertThat(forwarders).containsExactlyInAnyOrderElementsOf(FORWARDERS);
	}

	/** Messages are the code spans in list items and in the first column of tables. */
	@Test
	void quotesOnlyExistingMessages() {
		Pattern span = Pattern.compile("`([^`]+)`");
		List<String> quoted = PAGE.lines()
			.stream()
			.filter((line) -> line.startsWith("- `") || line.startsWith("| `"))
			.flatMap((line) -> span.matcher(line.split(" \\| ", 2)[0]).results())
			.flatMap((match) -> phrases(match.group(1), "…"))
			.toList();
		assertThat(quoted).hasSizeGreaterThan(100)
			.filteredOn((phrase) -> allLiterals.stream().noneMatch((literal) -> literal.contains(phrase)))
			.as("Phrases of %s that no message contains", PAGE)
			.isEmpty();
	}

	/** Return the parts between placeholders that have at least two words. */
	private static Stream<String> phrases(String text, String placeholder) {
		return Stream.of(text.split(Pattern.quote(placeholder)))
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

	private static final class CallScanner extends TreeScanner<Void, String> {

		@Override
		public Void visitMethodInvocation(MethodInvocationTree call, String className) {
			check(call.getMethodSelect().toString(), call.getArguments(), className);
			return super.visitMethodInvocation(call, className);
		}

		private void check(String target, List<? extends Tree> arguments, String className) {
			if (REPORTS.matcher(target).matches()) {
				List<String> phrases = firstSentence(text(arguments.get(0)));
				reportedPhrases.addAll(phrases);
				if (phrases.isEmpty()) {
					forwarders.add(className);
				}
			}
			else if (HELPERS.matcher(target).matches()) {
				// The message is the first argument that has several words.
				arguments.stream()
					.map(this::text)
					.filter((text) -> text.strip().contains(" "))
					.findFirst()
					.ifPresent((text) -> reportedPhrases.addAll(firstSentence(text)));
			}
		}

		private String text(Tree argument) {
			return String.join("{}", literals(argument));
		}

		/** Return the phrases of the first sentence that has any. */
		private List<String> firstSentence(String text) {
			return Stream.of(text.split("[.;] "))
				.map((sentence) -> phrases(sentence, "{}").toList())
				.filter((phrases) -> !phrases.isEmpty())
				.findFirst()
				.orElse(List.of());
		}

	}

}
