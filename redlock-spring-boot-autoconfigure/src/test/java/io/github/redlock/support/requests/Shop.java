/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Basic;
import jakarta.persistence.CascadeType;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.PostLoad;
import jakarta.persistence.PostPersist;
import jakarta.persistence.PostUpdate;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;
import org.hibernate.annotations.ColumnDefault;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.SQLDelete;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/**
 * The entities of the programs. Other classes call their methods, because a proxy or an
 * enhanced entity does not notice an access to its fields.
 */
final class Shop {

	/** The side effects of the callbacks that follow a write, in order. */
	static final ThreadLocal<List<String>> WRITES = ThreadLocal.withInitial(ArrayList::new);

	private Shop() {
	}

	@MappedSuperclass
	public abstract static class Row {

		@Id
		long id;

		public long id() {
			return this.id;
		}

		@PostPersist
		void recordInsert() {
			WRITES.get().add("insert " + getClass().getSimpleName() + " " + this.id);
		}

		@PostUpdate
		void recordUpdate() {
			WRITES.get().add("update " + getClass().getSimpleName() + " " + this.id);
		}

	}

	@Entity(name = "account")
	public static class Account extends Row {

		int balance;

		public int balance() {
			return this.balance;
		}

		public void debit() {
			this.balance -= 10;
		}

	}

	/** Has values that the database rounds or pads. */
	@Entity(name = "parcel")
	public static class Parcel extends Row {

		@Nullable LocalDateTime updatedAt;

		@Column(precision = 20, scale = 2)
		BigDecimal price = new BigDecimal("11.8881");

		@Column(columnDefinition = "char(5)")
		String code = "EUR";

		@Basic(fetch = FetchType.LAZY)
		String label = "new";

		@Embedded
		Scan latest = new Scan();

		@ElementCollection
		@CollectionTable(name = "scan")
		List<Scan> scans = new ArrayList<>();

		public void stamp(LocalDateTime now) {
			this.updatedAt = now;
		}

		public void addTax() {
			this.price = this.price.multiply(new BigDecimal("1.19"));
		}

		public void setCode(String code) {
			this.code = code;
		}

		public void setLabel(String label) {
			this.label = label;
		}

		public Scan latest() {
			return this.latest;
		}

		public List<Scan> scans() {
			return this.scans;
		}

		@Override
		public String toString() {
			return this.updatedAt + " " + this.price + " '" + this.code + "' " + this.label + " " + this.latest;
		}

	}

	@Embeddable
	public static class Scan {

		String place = "shop";

		@Nullable LocalDateTime scannedAt;

		public Scan set(String place, LocalDateTime now) {
			this.place = place;
			this.scannedAt = now;
			return this;
		}

		@Override
		public String toString() {
			return this.place + " " + this.scannedAt;
		}

	}

	/** Has a default, and writes only its changed columns. */
	@Entity(name = "coupon")
	@DynamicInsert
	@DynamicUpdate
	public static class Coupon extends Row {

		@ColumnDefault("'NEW'")
		@Nullable String state;

		@Nullable LocalDateTime updatedAt;

		@Version
		int version;

		public void redeem() {
			this.state += " PAID";
		}

		public void stamp(LocalDateTime now) {
			this.updatedAt = now;
		}

		@Override
		public String toString() {
			return this.state + " " + this.updatedAt + " " + this.version;
		}

	}

	@Entity(name = "cart")
	@FilterDef(name = "unshipped", defaultCondition = "shipped = 0")
	public static class Cart extends Row {

		int total;

		@OneToMany(mappedBy = "cart")
		@OrderBy("id")
		@Filter(name = "unshipped")
		List<Item> items = new ArrayList<>();

		@OneToMany(mappedBy = "cart", cascade = CascadeType.ALL, orphanRemoval = true)
		Set<Line> lines = new HashSet<>();

		@ManyToMany
		@JoinTable(name = "cart_tag")
		Set<Tag> tags = new HashSet<>();

		public List<Item> items() {
			return this.items;
		}

		public Set<Line> lines() {
			return this.lines;
		}

		public Set<Tag> tags() {
			return this.tags;
		}

		/** Depends on the order of the items. */
		public void sum() {
			this.total = 0;
			for (Item item : this.items) {
				this.total = (2 * this.total + (int) item.id()) % 1_000_000;
			}
		}

	}

	@Entity(name = "item")
	public static class Item extends Row {

		@ManyToOne(fetch = FetchType.LAZY)
		@Nullable Cart cart;

		int shipped;

		public void moveTo(Cart cart) {
			this.cart = cart;
		}

		public void ship() {
			this.shipped++;
		}

		@Override
		public String toString() {
			return this.id + " shipped " + this.shipped;
		}

	}

	/** Has a hash code that changes when the line is saved or reserved. */
	@Entity(name = "line")
	public static class Line {

		@Id
		@GeneratedValue(strategy = GenerationType.IDENTITY)
		@Column(name = Tables.GENERATED_ID)
		@Nullable Long id;

		@ManyToOne
		@Nullable Cart cart;

		int sku;

		int reserved;

		public void reserve() {
			this.reserved++;
		}

		@Override
		public boolean equals(@Nullable Object other) {
			return other instanceof Line line && toString().equals(line.toString());
		}

		/** Omits the value of the ID, which differs between runs. */
		@Override
		public int hashCode() {
			return Objects.hash(this.id != null, this.sku, this.reserved);
		}

		@Override
		public String toString() {
			return this.sku + " reserved " + this.reserved;
		}

	}

	@Entity(name = "tag")
	public static class Tag extends Row {

		@ManyToMany(mappedBy = "tags")
		Set<Cart> carts = new HashSet<>();

		public Set<Cart> carts() {
			return this.carts;
		}

	}

	@Entity(name = "customer")
	@SQLDelete(sql = "UPDATE customer SET deleted = 1 WHERE id = ?")
	@SQLRestriction("deleted = 0")
	public static class Customer extends Row {

		int deleted;

		String name = "";

		public void setDeleted(int deleted) {
			this.deleted = deleted;
		}

		public void rename() {
			this.name += "+";
		}

		@Override
		public String toString() {
			return this.name + " deleted " + this.deleted;
		}

	}

	@Entity(name = "invoice")
	public static class Invoice extends Row {

		@ManyToOne
		@Nullable Customer customer;

		int voided;

		public void makeVoid() {
			this.voided++;
		}

		@Override
		public String toString() {
			return "voided " + this.voided + " for " + this.customer;
		}

	}

	/** Remembers its loaded state, in order to record a transition. */
	@Entity(name = "ticket")
	public static class Ticket extends Row {

		/** A side effect of the callback, which a lock must not repeat. */
		static final ThreadLocal<Integer> LOADS = ThreadLocal.withInitial(() -> 0);

		int state;

		String history = "";

		@Formula("(select count(*) from note n where n.ticket = id)")
		long comments;

		@Transient
		int loadedState;

		@PostLoad
		void remember() {
			this.loadedState = this.state;
			LOADS.set(LOADS.get() + 1);
		}

		@PreUpdate
		void recordTransition() {
			this.history = this.loadedState + ">" + this.state;
		}

		public void advance() {
			this.state++;
		}

		@Override
		public String toString() {
			return this.state + " " + this.history + " with " + this.comments + " comments, after " + LOADS.get()
					+ " loads";
		}

	}

	/** Lacks {@code equals}, so Hibernate writes its entity in each flush. */
	public static class Keywords {

		public List<String> words = new ArrayList<>(List.of("new"));

	}

	public static class KeywordsConverter implements AttributeConverter<Keywords, String> {

		@Override
		public String convertToDatabaseColumn(Keywords keywords) {
			return String.join(",", keywords.words);
		}

		@Override
		public Keywords convertToEntityAttribute(String column) {
			Keywords keywords = new Keywords();
			keywords.words = new ArrayList<>(List.of(column.split(",")));
			return keywords;
		}

	}

	/** Counts its updates in a callback. */
	@Entity(name = "product")
	public static class Product extends Row {

		int sold;

		int updates;

		@Convert(converter = KeywordsConverter.class)
		@Column(length = 4000)
		Keywords keywords = new Keywords();

		@PreUpdate
		void countUpdate() {
			this.updates++;
		}

		public void sell() {
			this.sold++;
		}

		public void describe(String word) {
			this.keywords.words.add(word);
		}

		@Override
		public String toString() {
			return this.sold + " " + this.keywords.words + " after " + this.updates + " updates";
		}

	}

	/** Counts its updates in its version. */
	@Entity(name = "offer")
	public static class Offer extends Row {

		int price;

		@JdbcTypeCode(SqlTypes.JSON)
		Keywords keywords = new Keywords();

		@Version
		int version;

		public void raise() {
			this.price++;
		}

		public void describe(String word) {
			this.keywords.words.add(word);
		}

		@Override
		public String toString() {
			return this.price + " " + this.keywords.words + " version " + this.version;
		}

	}

	@Entity(name = "note")
	public static class Note extends Row {

		int ticket;

	}

	@Entity(name = "event")
	public static class Event extends Row {

		int requests;

	}

	/** Its ID is the seat, so a program that books a seat twice fails. */
	@Entity(name = "booking")
	public static class Booking extends Row {

	}

}
