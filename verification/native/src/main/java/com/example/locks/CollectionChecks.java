/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.locks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.github.redlock.annotation.DistributedLock;
import kotlin.collections.CollectionsKt;
import tools.jackson.databind.ObjectMapper;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.NativeDetector;
import org.springframework.stereotype.Component;

/**
 * Checks expressions that call the methods of collections. Each expression calls methods
 * that no other expression names, so that the hints for one cannot help another.
 */
@Component
class CollectionChecks extends Checks {

	@Autowired
	private Keys keys;

	@Override
	void run() {
		lists().forEach((name, ids) -> {
			returns("!#ids.isEmpty() of " + name, "k", () -> this.keys.unlessEmpty(ids));
			returns("#ids.get(0) of " + name, "k:" + ids.get(0), () -> this.keys.first(ids));
			returns("#order.lines.size() of " + name, "k:" + ids.size(), () -> this.keys.size(new Order(ids)));
			returns("#ids.toString() of " + name, "k:" + ids, () -> this.keys.text(ids));
			returns("#ids.containsAll(#ids) of " + name, "k:true", () -> this.keys.containsAll(ids));
			returns("#ids.iterator().next() of " + name, "k:" + ids.get(0), () -> this.keys.next(ids));
			returns("Jackson writes " + name, ids.toString().replace(" ", ""), () -> json(ids));
		});
		returns("!#ids.isEmpty() of List.of()", "no lock", () -> this.keys.unlessEmpty(List.of()));
		returns("!#ids.isEmpty() of Collections.emptyList", "no lock",
				() -> this.keys.unlessEmpty(Collections.emptyList()));
		returns("!#ids.isEmpty() of Kotlin's emptyList", "no lock",
				() -> this.keys.unlessEmpty(CollectionsKt.emptyList()));
		returns("#ids.stream().sorted().toList()", "k:1 k:2 k:3", () -> this.keys.sorted(List.of(3L, 1L, 2L)));
		returns("{'a', 'b'}.indexOf(#code)", "k:1", () -> this.keys.inlineList("b"));
		returns("#map.![key]", "k:id", () -> this.keys.entries(Map.of("id", 1)));
		sets().forEach((name, ids) -> {
			returns("#ids.contains(7L) of " + name, "k:true", () -> this.keys.contains(ids));
			returns("Jackson writes " + name, ids.toString().replace(" ", ""), () -> json(ids));
		});
		maps().forEach((name, map) -> {
			returns("#map.get('id') of " + name, "k:1", () -> this.keys.lookup(map));
			returns("#map.containsValue(1) of " + name, "k:true", () -> this.keys.containsValue(map));
			returns("Jackson writes " + name, true, () -> json(map).contains("\"id\":1"));
		});
		if (NativeDetector.inNativeImage()) {
			fails("an unknown method of List.of warns against the hint", "Do not add a hint",
					() -> this.keys.unknown(List.of(1L, 2L, 3L)));
		}
	}

	private static Map<String, List<Long>> lists() {
		return Map.of("List.of with one element", List.of(7L), "List.of with three elements", List.of(7L, 8L, 9L),
				"Stream.toList", Stream.of(7L).toList(), "Arrays.asList", Arrays.asList(7L, 8L), "ArrayList",
				new ArrayList<>(List.of(7L)), "Collections.singletonList", Collections.singletonList(7L),
				"CopyOnWriteArrayList", new CopyOnWriteArrayList<>(List.of(7L)),
				"Collections.unmodifiableList", Collections.unmodifiableList(new ArrayList<>(List.of(7L))));
	}

	private static Map<String, Set<Long>> sets() {
		return Map.of("Set.of with one element", Set.of(7L), "Set.of with three elements", Set.of(7L, 8L, 9L),
				"HashSet", new HashSet<>(Set.of(7L)), "Collections.singleton", Collections.singleton(7L),
				"Collections.unmodifiableSet", Collections.unmodifiableSet(new HashSet<>(Set.of(7L))));
	}

	private static Map<String, Map<String, Integer>> maps() {
		return Map.of("Map.of with one entry", Map.of("id", 1), "Map.of with two entries", Map.of("id", 1, "size", 2),
				"HashMap", new HashMap<>(Map.of("id", 1)), "Collections.singletonMap",
				Collections.singletonMap("id", 1), "Collections.unmodifiableMap",
				Collections.unmodifiableMap(new HashMap<>(Map.of("id", 1))));
	}

	/** Jackson cannot write a collection for which a key has caused a harmful hint. */
	private static String json(Object value) throws Exception {
		return new ObjectMapper().writeValueAsString(value);
	}

	@Component("collectionKeys")
	public static class Keys {

		@DistributedLock(name = "k", condition = "!#ids.isEmpty()")
		public String unlessEmpty(List<Long> ids) {
			return held();
		}

		@DistributedLock(name = "k", key = "#ids.get(0)")
		public String first(List<Long> ids) {
			return held();
		}

		@DistributedLock(name = "k", key = "#order.lines.size()")
		public String size(Order order) {
			return held();
		}

		@DistributedLock(name = "k", key = "#ids.toString()")
		public String text(List<Long> ids) {
			return held();
		}

		@DistributedLock(name = "k", key = "#ids.containsAll(#ids)")
		public String containsAll(List<Long> ids) {
			return held();
		}

		@DistributedLock(name = "k", key = "#ids.iterator().next()")
		public String next(Collection<Long> ids) {
			return held();
		}

		@DistributedLock(name = "k", key = "#ids.stream().sorted().toList()")
		public String sorted(List<Long> ids) {
			return held();
		}

		@DistributedLock(name = "k", key = "#ids.contains(7L)")
		public String contains(Set<Long> ids) {
			return held();
		}

		@DistributedLock(name = "k", key = "#map.get('id')")
		public String lookup(Map<String, Integer> map) {
			return held();
		}

		@DistributedLock(name = "k", key = "#map.containsValue(1)")
		public String containsValue(Map<String, Integer> map) {
			return held();
		}

		@DistributedLock(name = "k", key = "{'a', 'b'}.indexOf(#code)")
		public String inlineList(String code) {
			return held();
		}

		@DistributedLock(name = "k", key = "#map.![key]")
		public String entries(Map<String, Integer> map) {
			return held();
		}

		@DistributedLock(name = "k", key = "#ids.count()")
		public String unknown(List<Long> ids) {
			return held();
		}

	}

	public record Order(List<Long> lines) {
	}

}
