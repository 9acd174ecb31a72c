/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks that relative links and their anchors resolve in all Markdown files. */
class DocumentLinkTests {

	private static final List<Document> DOCUMENTS = Document.all();

	@Test
	void relativeLinksResolve() {
		List<String> broken = new ArrayList<>();
		for (Document document : DOCUMENTS) {
			for (String link : document.links()) {
				String problem = problem(document, link);
				if (problem != null) {
					broken.add(document + " has a link to " + link + ": " + problem);
				}
			}
		}
		assertThat(DOCUMENTS).hasSizeGreaterThan(5);
		assertThat(broken).isEmpty();
	}

	private static String problem(Document document, String link) {
		if (link.matches("[a-z]+:.*")) {
			return null;
		}
		int hash = link.indexOf('#');
		String file = (hash < 0) ? link : link.substring(0, hash);
		Path target = (file.isEmpty() ? document.path() : document.path().resolveSibling(file)).normalize();
		if (!Files.exists(Document.ROOT.resolve(target)) || target.startsWith("..")) {
			return target + " does not exist";
		}
		if (hash < 0) {
			return null;
		}
		return Document.of(target.toString()).anchors().contains(link.substring(hash + 1)) ? null
				: "no heading has this anchor";
	}

}
