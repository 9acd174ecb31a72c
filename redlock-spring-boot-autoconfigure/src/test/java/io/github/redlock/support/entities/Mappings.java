/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.entities;

import java.io.Serializable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.AttributeOverride;
import jakarta.persistence.Basic;
import jakarta.persistence.Cacheable;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderBy;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.PostLoad;
import jakarta.persistence.SecondaryTable;
import jakarta.persistence.Transient;
import org.hibernate.annotations.Any;
import org.hibernate.annotations.AnyDiscriminatorValue;
import org.hibernate.annotations.AnyKeyJavaClass;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.ParamDef;

import static org.mockito.BDDMockito.given;

/** One entity for each kind of mapping. Only their own methods access their fields. */
public final class Mappings {

	static final List<Class<?>> ROWS = List.of(Plain.class, Identity.class, Dynamic.class, Joined.class, Single.class,
			Split.class, Composite.class, TwoKeys.class, Cached.class, Lazy.class, Converted.class, Derived.class,
			Shelf.class, Parent.class);

	static final int TARGETS = 3;

	private Mappings() {
	}

	/** Return the target after the given one. The last is followed by none. */
	static Target next(Target old, EntityManager entities) {
		long id = (old != null) ? old.getId() + 1 : 1;
		return (id <= TARGETS) ? entities.getReference(Target.class, id) : null;
	}

	static String idOf(Target target) {
		return (target != null) ? target.getName() : "none";
	}

	public interface Subject {

	}

	@Entity(name = "target")
	public static class Target implements Subject {

		@Id
		long id;

		String name;

		public long getId() {
			return this.id;
		}

		public String getName() {
			return this.name;
		}

	}

	@Embeddable
	public static class Place {

		String city;

		@ManyToOne(fetch = FetchType.LAZY)
		Target depot;

		String describe() {
			return this.city + " " + idOf(this.depot);
		}

		Place move(int number, EntityManager entities) {
			this.city = this.city + number;
			this.depot = next(this.depot, entities);
			return this;
		}

	}

	@MappedSuperclass
	public abstract static class Base implements Row {

		long amount;

		@Column(precision = 9, scale = 2)
		BigDecimal price = BigDecimal.ONE;

		@Embedded
		protected Place place;

		@ManyToOne(fetch = FetchType.LAZY)
		Target friend;

		@ElementCollection
		@Cache(usage = CacheConcurrencyStrategy.NONSTRICT_READ_WRITE)
		List<Integer> bag = new ArrayList<>();

		@Override
		public Object key() {
			return 1L;
		}

		@Override
		public List<String> attributes() {
			return Stream.concat(Stream.of("amount", "price", "place", "friend", "bag"), ownAttributes().stream())
				.toList();
		}

		List<String> ownAttributes() {
			return List.of();
		}

		@Override
		public String read(String attribute) {
			return switch (attribute) {
				case "amount" -> String.valueOf(this.amount);
				case "price" -> this.price.setScale(4).toString();
				case "place" -> (this.place != null) ? this.place.describe() : "none";
				case "friend" -> idOf(this.friend);
				case "bag" -> this.bag.stream().sorted().toList().toString();
				default -> throw new IllegalArgumentException(attribute);
			};
		}

		@Override
		public void change(String attribute, int number, EntityManager entities) {
			switch (attribute) {
				case "amount" -> this.amount += number;
				case "price" -> this.price = this.price.add(new BigDecimal("0.55"));
				case "place" -> this.place = ((this.place != null) ? this.place : new Place()).move(number, entities);
				case "friend" -> this.friend = next(this.friend, entities);
				case "bag" -> this.bag.add(number + this.bag.size());
				default -> throw new IllegalArgumentException(attribute);
			}
		}

	}

	@MappedSuperclass
	public abstract static class Assigned extends Base {

		@Id
		long id;

		@Override
		public void assignId() {
			this.id = 1;
		}

	}

	@Entity(name = "plain")
	public static class Plain extends Assigned {

	}

	@Entity(name = "counted")
	public static class Identity extends Base {

		@Id
		@GeneratedValue(strategy = GenerationType.IDENTITY)
		Long id;

		@Override
		public void assignId() {
		}

	}

	@Entity(name = "partial")
	@DynamicInsert
	@DynamicUpdate
	public static class Dynamic extends Assigned {

	}

	@Entity(name = "joined_base")
	@Inheritance(strategy = InheritanceType.JOINED)
	public abstract static class JoinedBase extends Assigned {

	}

	@Entity(name = "joined")
	public static class Joined extends JoinedBase {

		long extra;

		@Override
		List<String> ownAttributes() {
			return List.of("extra");
		}

		@Override
		public String read(String attribute) {
			return attribute.equals("extra") ? String.valueOf(this.extra) : super.read(attribute);
		}

		@Override
		public void change(String attribute, int number, EntityManager entities) {
			if (attribute.equals("extra")) {
				this.extra += number;
			}
			else {
				super.change(attribute, number, entities);
			}
		}

	}

	@Entity(name = "single_base")
	public abstract static class SingleBase extends Assigned {

	}

	@Entity(name = "single")
	public static class Single extends SingleBase {

	}

	@Entity(name = "split")
	@SecondaryTable(name = "split_price")
	@AttributeOverride(name = "price",
			column = @Column(name = "price", table = "split_price", precision = 9, scale = 2))
	public static class Split extends Assigned {

	}

	@Embeddable
	public record Key(long region, long serial) implements Serializable {
	}

	@Entity(name = "composite")
	public static class Composite extends Base {

		@EmbeddedId
		Key id;

		@Override
		public void assignId() {
			this.id = new Key(1, 2);
		}

		@Override
		public Object key() {
			return new Key(1, 2);
		}

	}

	public record Keys(long region, long serial) implements Serializable {
	}

	@Entity(name = "two_keys")
	@IdClass(Keys.class)
	public static class TwoKeys extends Base {

		@Id
		long region;

		@Id
		long serial;

		@Override
		public void assignId() {
			this.region = 1;
			this.serial = 2;
		}

		@Override
		public Object key() {
			return new Keys(1, 2);
		}

	}

	@Entity(name = "cached")
	@Cacheable
	@Cache(usage = CacheConcurrencyStrategy.NONSTRICT_READ_WRITE)
	public static class Cached extends Assigned {

	}

	/** Its attribute is lazy only with bytecode enhancement. */
	@Entity(name = "lazy")
	public static class Lazy extends Assigned {

		@Basic(fetch = FetchType.LAZY)
		String text = "";

		@Override
		List<String> ownAttributes() {
			return List.of("text");
		}

		@Override
		public String read(String attribute) {
			return attribute.equals("text") ? this.text : super.read(attribute);
		}

		@Override
		public void change(String attribute, int number, EntityManager entities) {
			if (attribute.equals("text")) {
				this.text += number;
			}
			else {
				super.change(attribute, number, entities);
			}
		}

	}

	/** A mutable value without {@code equals}. */
	public static class Note {

		String text = "";

	}

	public static class NoteConverter implements AttributeConverter<Note, String> {

		@Override
		public String convertToDatabaseColumn(Note note) {
			return note.text;
		}

		@Override
		public Note convertToEntityAttribute(String column) {
			Note note = new Note();
			note.text = column;
			return note;
		}

	}

	@Entity(name = "converted")
	public static class Converted extends Assigned {

		@Convert(converter = NoteConverter.class)
		Note note = new Note();

		@Override
		List<String> ownAttributes() {
			return List.of("note");
		}

		@Override
		public String read(String attribute) {
			return attribute.equals("note") ? this.note.text : super.read(attribute);
		}

		@Override
		public void change(String attribute, int number, EntityManager entities) {
			if (attribute.equals("note")) {
				this.note.text += number;
			}
			else {
				super.change(attribute, number, entities);
			}
		}

	}

	/** It reads its amount from a transient copy. */
	@Entity(name = "derived")
	public static class Derived extends Assigned {

		@Transient
		String shown;

		@PostLoad
		void derive() {
			this.shown = super.read("amount");
		}

		@Override
		public String read(String attribute) {
			return attribute.equals("amount") ? this.shown : super.read(attribute);
		}

		@Override
		public void change(String attribute, int number, EntityManager entities) {
			super.change(attribute, number, entities);
			derive();
		}

	}

	@Embeddable
	public record Label(int size, String color) {
	}

	@Entity(name = "shelf")
	public static class Shelf extends Assigned {

		@ElementCollection(fetch = FetchType.EAGER)
		Set<Label> labels = new HashSet<>();

		@ElementCollection
		Map<String, Integer> counts = new HashMap<>();

		@ElementCollection
		@OrderColumn
		List<Integer> queue = new ArrayList<>();

		@ManyToMany
		Set<Target> targets = new HashSet<>();

		@Override
		List<String> ownAttributes() {
			return List.of("labels", "counts", "queue", "targets");
		}

		@Override
		public String read(String attribute) {
			return switch (attribute) {
				case "labels" -> this.labels.stream().map(Label::toString).sorted().toList().toString();
				case "counts" -> new TreeMap<>(this.counts).toString();
				case "queue" -> this.queue.toString();
				case "targets" -> this.targets.stream().map(Mappings::idOf).sorted().toList().toString();
				default -> super.read(attribute);
			};
		}

		@Override
		public void change(String attribute, int number, EntityManager entities) {
			switch (attribute) {
				case "labels" -> this.labels.add(new Label(this.labels.size(), "color" + number));
				case "counts" -> this.counts.merge("key" + number % 2, number, Integer::sum);
				case "queue" -> this.queue.add(this.queue.size() / 2, number);
				case "targets" -> {
					Target target = entities.find(Target.class, 1L + number % TARGETS);
					if (!this.targets.remove(target)) {
						this.targets.add(target);
					}
				}
				default -> super.change(attribute, number, entities);
			}
		}

	}

	@Entity(name = "parent")
	@FilterDef(name = "visible", parameters = @ParamDef(name = "hidden", type = Integer.class))
	public static class Parent extends Assigned {

		@OneToMany(mappedBy = "parent", cascade = CascadeType.ALL, orphanRemoval = true)
		@OrderBy("id")
		@Filter(name = "visible", condition = "id <> :hidden")
		List<Child> children = new ArrayList<>();

		@OneToOne(mappedBy = "owner", cascade = CascadeType.ALL)
		Child heir;

		@Any
		@AnyKeyJavaClass(Long.class)
		@AnyDiscriminatorValue(discriminator = "target", entity = Target.class)
		@Column(name = "kind")
		@JoinColumn(name = "subject_id")
		Subject subject;

		@Override
		public void assignId() {
			super.assignId();
			this.children.add(new Child(-1, this, null));
		}

		@Override
		List<String> ownAttributes() {
			return List.of("children", "heir", "subject");
		}

		@Override
		public String read(String attribute) {
			return switch (attribute) {
				case "children" -> this.children.stream().map(Child::getId).toList().toString();
				case "heir" -> (this.heir != null) ? String.valueOf(this.heir.getId()) : "none";
				case "subject" -> idOf((Target) this.subject);
				default -> super.read(attribute);
			};
		}

		@Override
		public void change(String attribute, int number, EntityManager entities) {
			switch (attribute) {
				case "children" -> {
					if (this.children.size() > 1) {
						this.children.remove(1);
					}
					this.children.add(new Child(number, this, null));
				}
				case "heir" -> {
					if (this.heir != null) {
						this.heir.disown();
					}
					this.heir = (this.heir == null) ? new Child(number, null, this) : null;
				}
				case "subject" -> this.subject = next((Target) this.subject, entities);
				default -> super.change(attribute, number, entities);
			}
		}

	}

	@Entity(name = "child")
	public static class Child {

		@Id
		int id;

		@ManyToOne(fetch = FetchType.LAZY)
		Parent parent;

		@OneToOne(fetch = FetchType.LAZY)
		Parent owner;

		protected Child() {
		}

		Child(int id, Parent parent, Parent owner) {
			this.id = id;
			this.parent = parent;
			this.owner = owner;
		}

		public int getId() {
			return this.id;
		}

		public void disown() {
			this.owner = null;
		}

	}

}
