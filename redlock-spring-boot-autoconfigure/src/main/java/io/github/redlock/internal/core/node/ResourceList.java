/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

import java.io.Serializable;
import java.util.AbstractList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.RandomAccess;
import java.util.Set;
import java.util.StringJoiner;

import org.jspecify.annotations.Nullable;

/**
 * An immutable list of resource names whose string form is safe for messages. Names often
 * come from requests, so they must not be able to forge or flood a log.
 */
public final class ResourceList extends AbstractList<String> implements RandomAccess, Serializable {

	private static final long serialVersionUID = 1L;

	private static final int MAX_SHOWN_NAMES = 20;

	private static final int MAX_SHOWN_LENGTH = 300;

	private final String[] names;

	private final int characters;

	private transient volatile @Nullable Set<String> index;

	private ResourceList(String[] names) {
		this.names = names;
		int characters = 0;
		for (String name : names) {
			characters += name.length();
		}
		this.characters = characters;
	}

	public static ResourceList of(Collection<String> names) {
		return (names instanceof ResourceList list) ? list : new ResourceList(names.toArray(String[]::new));
	}

	/** Return a name with its control characters escaped, and shortened if it is long. */
	public static String escape(String name) {
		String shown = (name.length() > MAX_SHOWN_LENGTH) ? name.substring(0, MAX_SHOWN_LENGTH) + "..." : name;
		StringBuilder escaped = new StringBuilder(shown.length());
		for (int i = 0; i < shown.length(); i++) {
			char ch = shown.charAt(i);
			if (isControl(ch)) {
				escaped.append('\\').append("u%04x".formatted((int) ch));
			}
			else {
				escaped.append(ch);
			}
		}
		return escaped.toString();
	}

	/** Return whether a character can begin a new line or control a terminal. */
	public static boolean isControl(int ch) {
		int type = Character.getType(ch);
		return type == Character.CONTROL || type == Character.LINE_SEPARATOR || type == Character.PARAGRAPH_SEPARATOR;
	}

	/** Return the total length of the names. */
	int characters() {
		return this.characters;
	}

	@Override
	public String get(int index) {
		return this.names[index];
	}

	/** Answer in constant time, because a caller can reenter each name of a long list. */
	@Override
	public boolean contains(@Nullable Object name) {
		if (this.names.length == 1) {
			return this.names[0].equals(name);
		}
		Set<String> index = this.index;
		if (index == null) {
			index = new HashSet<>(this);
			this.index = index;
		}
		return index.contains(name);
	}

	@Override
	public int size() {
		return this.names.length;
	}

	@Override
	public String toString() {
		StringJoiner text = new StringJoiner(", ", "[",
				(size() > MAX_SHOWN_NAMES) ? " and " + (size() - MAX_SHOWN_NAMES) + " more]" : "]");
		for (int i = 0; i < Math.min(size(), MAX_SHOWN_NAMES); i++) {
			text.add(escape(this.names[i]));
		}
		return text.toString();
	}

}
