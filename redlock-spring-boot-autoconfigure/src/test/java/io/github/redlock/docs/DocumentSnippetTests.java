/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.xml.parsers.DocumentBuilderFactory;

import io.github.redlock.docs.Document.Block;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

import org.springframework.web.util.HtmlUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Checks the code blocks in README.md and in all pages under {@code docs}. A Java or
 * Kotlin block must appear in a test source file, although the whitespace may differ. If
 * a block begins with imports, the test source file must contain the same imports.
 */
class DocumentSnippetTests {

	private static final String GROUP = "io.github.redlock";

	private static final Path SAMPLE = Document.ROOT.resolve("redlock-sample-app");

	/** Code blocks in these languages are neither compiled nor parsed. */
	private static final Set<String> UNCHECKED = Set.of("", "text", "sh", "mermaid", "groovy");

	private static final Pattern IMPORT = Pattern.compile("^(package|import) .*$", Pattern.MULTILINE);

	private static final Pattern JAVADOC_EXAMPLE = Pattern.compile("<pre[^>]*>(?:\\{@code(.*?)}|(.*?))</pre>",
			Pattern.DOTALL);

	private static final List<Block> BLOCKS = Document.userDocumentation()
		.stream()
		.flatMap((document) -> document.blocks().stream())
		.toList();

	private static List<Block> blocks(String language) {
		return BLOCKS.stream().filter((block) -> block.language().equals(language)).toList();
	}

	private static String sources(String suffix, Path... roots) {
		return files(suffix, roots).collect(Collectors.joining("\n"));
	}

	private static Stream<String> files(String suffix, Path... roots) {
		return Stream.of(roots).filter(Files::isDirectory).flatMap((root) -> {
			try (Stream<Path> files = Files.walk(root)) {
				return files.filter((file) -> file.toString().endsWith(suffix)).toList().stream();
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}).map(Document::text);
	}

	/** Normalize whitespace so that formatting does not affect comparisons. */
	private static String normalize(String text) {
		return text.strip().replaceAll("\\s+", " ").replaceAll(" ?([^\\w ]) ?", "$1");
	}

	@Test
	void everyBlockHasKnownLanguage() {
		assertThat(BLOCKS).allSatisfy((block) -> assertThat(UNCHECKED.contains(block.language())
				|| Set.of("java", "kotlin", "yaml", "properties", "xml", "sql").contains(block.language()))
			.as("%s has a known language", block)
			.isTrue());
	}

	@Test
	void everyJavaBlockIsCompiled() {
		List<String> sources = files(".java", Path.of("src/test/java/io/github/redlock/docs"),
				Path.of("src/test/java/com/example"), SAMPLE.resolve("src/test/java"),
				Document.ROOT.resolve("verification/adapter-tests/src/test/java"),
				Document.ROOT.resolve("verification/database-tests/src/test/java"),
				Document.ROOT.resolve("verification/modulith-tests/src/test/java"),
				Document.ROOT.resolve("verification/compatibility/side-effects"),
				Document.ROOT.resolve("verification/compatibility/src/test-full/java"))
			.map(DocumentSnippetTests::normalize)
			.toList();
		assertThat(blocks("java")).hasSizeGreaterThan(10)
			.filteredOn((block) -> sources.stream().noneMatch(containsSnippet(block.text())))
			.as("Java blocks that no test source contains together with their imports")
			.isEmpty();
	}

	@Test
	void everyExampleOfPublicJavadocIsCompiled() {
		List<String> sources = files(".java", Path.of("src/test/java/io/github/redlock/docs"),
				Path.of("src/test/java/com/example"))
			.map(DocumentSnippetTests::normalize)
			.toList();
		Stream<String> examples = files(".java", Path.of("src/main/java"))
			.filter((source) -> !source.contains("package io.github.redlock.internal"))
			.flatMap((source) -> JAVADOC_EXAMPLE.matcher(source).results())
			.map((match) -> (match.group(1) != null) ? match.group(1) : HtmlUtils.htmlUnescape(match.group(2)))
			.map((example) -> example.replaceAll("\\R\\s*\\*", "\n"));
		assertThat(examples).hasSizeGreaterThan(15)
			.filteredOn((example) -> sources.stream().noneMatch(containsSnippet(example)))
			.as("Javadoc examples that no test source contains")
			.isEmpty();
	}

	@Test
	void snippetMatchesOnlySourceWithSameImports() {
		Predicate<String> snippet = containsSnippet("import java.util.List;\n\nList.of(1);\n");
		assertThat(snippet)
			.accepts(normalize("import java.util.List; import java.util.Map; class A { { List.of(1); } }"))
			.rejects(normalize("import java.awt.List; class A { { List.of(1); } }"),
					normalize("import java.util.List; class A { }"));
	}

	private static Predicate<String> containsSnippet(String snippet) {
		List<String> imports = IMPORT.matcher(snippet).results().map((match) -> normalize(match.group())).toList();
		String body = normalize(IMPORT.matcher(snippet).replaceAll(""));
		// If the snippet is a class, ignore its closing brace so that the class in the
		// test source can declare additional members.
		boolean isClass = body.matches("(@.*)?(public )?class .*\\}");
		String expected = isClass ? body.substring(0, body.length() - 1) : body;
		return (source) -> source.contains(expected) && imports.stream().allMatch(source::contains);
	}

	@Test
	void everyKotlinBlockIsCompiled() {
		List<String> sources = files(".kt", Path.of("src/test/kotlin")).map(DocumentSnippetTests::normalize).toList();
		assertThat(blocks("kotlin")).filteredOn((block) -> sources.stream().noneMatch(containsSnippet(block.text())))
			.as("Kotlin blocks that no test source contains together with their imports")
			.isEmpty();
	}

	@Test
	void everyConfigurationBlockBinds() {
		PropertyNames names = new PropertyNames();
		assertThat(blocks("yaml")).isNotEmpty()
			.allSatisfy((block) -> names.check(block.toString(), block.text(), ".yaml"));
		assertThat(blocks("properties"))
			.allSatisfy((block) -> names.check(block.toString(), block.text(), ".properties"));
	}

	@Test
	void everyGradleBlockUsesReleasedVersion() {
		assertThat(blocks("groovy")).isNotEmpty()
			.allSatisfy((block) -> assertThat(block.text())
				.contains(GROUP + ":redlock-spring-boot-starter:" + releasedVersion()));
	}

	/** Return the project's version or, during development, that of the last release. */
	private static String releasedVersion() {
		String version = firstMatch("<version>(.*)</version>", "pom.xml");
		return version.endsWith("-SNAPSHOT") ? firstMatch("## (\\S+) \\(\\d", "CHANGELOG.md") : version;
	}

	private static String firstMatch(String regex, String file) {
		return Pattern.compile(regex)
			.matcher(Document.text(Document.ROOT.resolve(file)))
			.results()
			.findFirst()
			.orElseThrow()
			.group(1);
	}

	@Test
	void everyXmlBlockIsWellFormedAndUsesReleasedVersion() {
		String version = releasedVersion();
		assertThat(blocks("xml")).isNotEmpty().allSatisfy((block) -> {
			var dependencies = DocumentBuilderFactory.newInstance()
				.newDocumentBuilder()
				.parse(new InputSource(
						new StringReader("<all>" + block.text().replaceFirst("^<\\?xml.*\\?>", "") + "</all>")))
				.getElementsByTagName("dependency");
			for (int i = 0; i < dependencies.getLength(); i++) {
				String coordinates = dependencies.item(i).getTextContent().strip().replaceAll("\\s+", " ");
				if (coordinates.startsWith(GROUP + " ")) {
					assertThat(coordinates).as("%s", block).contains(" " + version);
					assertThat(Document.ROOT.resolve(coordinates.split(" ")[1])).as("%s", block).isDirectory();
				}
			}
		});
	}

	/**
	 * Compares the SQL blocks line by line, even if a source file splits a line into
	 * several string literals.
	 */
	@Test
	void everySqlBlockAppearsInSources() {
		String sources = sql(sources(".java", Path.of("src/test/java/io/github/redlock/docs"), SAMPLE.resolve("src"))
				+ sources(".sql", SAMPLE.resolve("src/main/resources"), Path.of("src/main/resources"),
						Document.ROOT.resolve("verification/database-tests/src/test/resources")));
		assertThat(blocks("sql")).isNotEmpty()
			.allSatisfy((block) -> assertThat(
					block.text().lines().map(String::strip).filter((line) -> !line.isEmpty() && !line.startsWith("--")))
				.isNotEmpty()
				.allSatisfy((line) -> assertThat(sources.contains(sql(line.replaceAll(";$", ""))))
					.as("%s: %s appears in a source file", block, line)
					.isTrue()));
	}

	private static String sql(String text) {
		return normalize(text.replaceAll("\"\\s*\\+\\s*\"|\"", " "));
	}

	@Test
	void rejectsUnknownPropertiesAndInvalidValues() {
		PropertyNames names = new PropertyNames();
		assertThat(Stream.of("redlock.tl: 3s", "redlock.ttl: long", "redlock.nodes[0].hots: a",
				"spring.application.nam: a"))
			.allSatisfy((yaml) -> assertThatThrownBy(() -> names.check("wrong", yaml, ".yaml")).as(yaml).isNotNull());
	}

}
