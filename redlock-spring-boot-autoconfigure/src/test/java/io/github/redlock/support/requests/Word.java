/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import java.util.Locale;
import java.util.regex.Pattern;

/** The vocabulary of the programs. {@link Request} and {@link Work} run the words. */
enum Word {

	/** The outermost block, without or with open-in-view. */
	REQUEST(Kind.ROOT), VIEW(Kind.ROOT),

	TX(Kind.TRANSACTION), READ_ONLY(Kind.TRANSACTION), NEW(Kind.TRANSACTION), ROLLBACK(Kind.TRANSACTION),

	/** An annotated method, a callback and a {@code Lock}. The number is the key. */
	LOCKED(Kind.LOCK), RUN(Kind.LOCK), LOCK(Kind.LOCK),

	/** A callback with two keys. */
	RUN_BOTH(Kind.LOCK),

	/** One method with both annotations, or a handle that fences its transaction. */
	LOCKED_TX(Kind.LOCKED_TRANSACTION), LOCKED_READ_ONLY(Kind.LOCKED_TRANSACTION), LOCKED_NEW(Kind.LOCKED_TRANSACTION),
	HANDLE_TX(Kind.LOCKED_TRANSACTION),

	EACH_ACCOUNT(Kind.LOOP, Topic.ACCOUNTS), EACH_ITEM(Kind.LOOP, Topic.ITEMS), EACH_LINE(Kind.LOOP, Topic.LINES),

	NOTE(Kind.WRITE), COUNT_NOTES(Kind.READ), FLUSH(Kind.WRITE), CLEAR(Kind.READ),

	FIND(Kind.READ, Topic.ACCOUNTS), REFERENCE(Kind.READ, Topic.ACCOUNTS), QUERY(Kind.READ, Topic.ACCOUNTS),
	NATIVE_QUERY(Kind.READ, Topic.ACCOUNTS), SHOW(Kind.READ, Topic.ACCOUNTS), DETACH(Kind.READ, Topic.ACCOUNTS),
	DEBIT(Kind.CHANGE, Topic.ACCOUNTS), SAVE(Kind.WRITE, Topic.ACCOUNTS), SQL_BALANCE(Kind.READ, Topic.ACCOUNTS),
	SQL_DEBIT(Kind.SQL, Topic.ACCOUNTS), JPQL_DEBIT(Kind.WRITE, Topic.ACCOUNTS),
	NATIVE_DEBIT(Kind.WRITE, Topic.ACCOUNTS), FIND_FOR_UPDATE(Kind.WRITE, Topic.ACCOUNTS),
	REFRESH_FOR_UPDATE(Kind.WRITE, Topic.ACCOUNTS),

	CREATE_PARCEL(Kind.WRITE, Topic.VALUES), SHOW_PARCEL(Kind.READ, Topic.VALUES), STAMP(Kind.CHANGE, Topic.VALUES),
	ADD_TAX(Kind.CHANGE, Topic.VALUES), SET_CODE(Kind.CHANGE, Topic.VALUES), SET_LABEL(Kind.CHANGE, Topic.VALUES),
	SCAN(Kind.CHANGE, Topic.VALUES), ADD_SCAN(Kind.CHANGE, Topic.VALUES), SHOW_SCANS(Kind.READ, Topic.VALUES),

	CREATE_COUPON(Kind.WRITE, Topic.DEFAULTS), SHOW_COUPON(Kind.READ, Topic.DEFAULTS),
	REDEEM(Kind.CHANGE, Topic.DEFAULTS), STAMP_COUPON(Kind.CHANGE, Topic.DEFAULTS),

	SHOW_ITEMS(Kind.READ, Topic.ITEMS), FETCH_ITEMS(Kind.READ, Topic.ITEMS), FETCH_UNSHIPPED(Kind.READ, Topic.ITEMS),
	FILTER_ONCE(Kind.READ, Topic.ITEMS), ENABLE_FILTER(Kind.READ, Topic.ITEMS), SAVE_ITEM(Kind.WRITE, Topic.ITEMS),
	ATTACH_ITEM(Kind.CHANGE, Topic.ITEMS), MOVE_ITEM(Kind.CHANGE, Topic.ITEMS), SHIP_ITEM(Kind.CHANGE, Topic.ITEMS),
	DELETE_ITEM(Kind.WRITE, Topic.ITEMS), REVERSE_ITEMS(Kind.CHANGE, Topic.ITEMS), SUM_ITEMS(Kind.CHANGE, Topic.ITEMS),
	SQL_ADD_ITEM(Kind.SQL, Topic.ITEMS),

	SHOW_LINES(Kind.READ, Topic.LINES), ADD_LINE(Kind.WRITE, Topic.LINES), REMOVE_LINE(Kind.CHANGE, Topic.LINES),
	RESERVE_LINE(Kind.CHANGE, Topic.LINES),

	SHOW_TAGS(Kind.READ, Topic.TAGS), SHOW_TAGGED(Kind.READ, Topic.TAGS), TAG(Kind.CHANGE, Topic.TAGS),
	UNTAG(Kind.CHANGE, Topic.TAGS),

	SHOW_INVOICE(Kind.READ, Topic.SOFT_DELETES), VOID_INVOICE(Kind.CHANGE, Topic.SOFT_DELETES),
	HIDE_CUSTOMER(Kind.CHANGE, Topic.SOFT_DELETES), RESTORE_CUSTOMER(Kind.CHANGE, Topic.SOFT_DELETES),
	RENAME_CUSTOMER(Kind.CHANGE, Topic.SOFT_DELETES), DELETE_CUSTOMER(Kind.WRITE, Topic.SOFT_DELETES),

	SHOW_TICKET(Kind.READ, Topic.CALLBACKS), ADVANCE_TICKET(Kind.CHANGE, Topic.CALLBACKS),
	COMMENT(Kind.WRITE, Topic.CALLBACKS),

	CREATE_PRODUCT(Kind.WRITE, Topic.CONVERTED), SHOW_PRODUCT(Kind.READ, Topic.CONVERTED),
	QUERY_PRODUCTS(Kind.READ, Topic.CONVERTED), SELL(Kind.CHANGE, Topic.CONVERTED),
	DESCRIBE_PRODUCT(Kind.CHANGE, Topic.CONVERTED),

	CREATE_OFFER(Kind.WRITE, Topic.JSON), SHOW_OFFER(Kind.READ, Topic.JSON), QUERY_OFFERS(Kind.READ, Topic.JSON),
	RAISE_OFFER(Kind.CHANGE, Topic.JSON), DESCRIBE_OFFER(Kind.CHANGE, Topic.JSON),

	/** Three ways to lock the event's row, before a plain query counts its bookings. */
	BOOK_FOR_UPDATE(Kind.WRITE, Topic.BOOKINGS), BOOK_AFTER_UPDATE(Kind.WRITE, Topic.BOOKINGS),
	BOOK_WITH_ENTITY(Kind.WRITE, Topic.BOOKINGS),

	RIVAL_BOOKS(Kind.RIVAL), RIVAL_DEBITS(Kind.RIVAL);

	private static final Pattern SEPARATOR = Pattern.compile("_(.)");

	final Kind kind;

	final Topic topic;

	Word(Kind kind) {
		this(kind, Topic.ANY);
	}

	Word(Kind kind, Topic topic) {
		this.kind = kind;
		this.topic = topic;
	}

	boolean locks() {
		return this.kind == Kind.LOCK || this.kind == Kind.LOCKED_TRANSACTION;
	}

	boolean isTransactional() {
		return this.kind == Kind.TRANSACTION || this.kind == Kind.LOCKED_TRANSACTION;
	}

	boolean isBlock() {
		return locks() || isTransactional() || this.kind == Kind.ROOT || this.kind == Kind.LOOP;
	}

	boolean requiresNew() {
		return this == NEW || this == LOCKED_NEW;
	}

	@Override
	public String toString() {
		return SEPARATOR.matcher(name().toLowerCase(Locale.ROOT))
			.replaceAll((match) -> match.group(1).toUpperCase(Locale.ROOT));
	}

	enum Kind {

		ROOT, TRANSACTION, LOCK, LOCKED_TRANSACTION, LOOP,

		/** Reads. If the request has no session, it runs in a transaction. */
		READ,

		/** Like {@link #READ}, but changes an entity, which a later flush writes. */
		CHANGE,

		/** Joins or begins a transaction, as the method of a repository does. */
		WRITE,

		/** Writes with a {@code JdbcTemplate}, with or without a transaction. */
		SQL,

		/** Lets the {@link Rival} commit. */
		RIVAL

	}

	/** The data of a word. A program has few topics, so that its steps interact. */
	enum Topic {

		ANY, ACCOUNTS, VALUES, DEFAULTS, ITEMS, LINES, TAGS, SOFT_DELETES, CALLBACKS, CONVERTED, JSON, BOOKINGS

	}

}
