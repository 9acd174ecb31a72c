/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import java.time.LocalDateTime;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

import io.github.redlock.support.requests.Shop.Account;
import io.github.redlock.support.requests.Shop.Cart;
import io.github.redlock.support.requests.Shop.Coupon;
import io.github.redlock.support.requests.Shop.Customer;
import io.github.redlock.support.requests.Shop.Event;
import io.github.redlock.support.requests.Shop.Invoice;
import io.github.redlock.support.requests.Shop.Item;
import io.github.redlock.support.requests.Shop.Line;
import io.github.redlock.support.requests.Shop.Note;
import io.github.redlock.support.requests.Shop.Offer;
import io.github.redlock.support.requests.Shop.Parcel;
import io.github.redlock.support.requests.Shop.Product;
import io.github.redlock.support.requests.Shop.Row;
import io.github.redlock.support.requests.Shop.Scan;
import io.github.redlock.support.requests.Shop.Tag;
import io.github.redlock.support.requests.Shop.Ticket;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import org.hibernate.Session;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Runs the words that use data. As application code does, it keeps the entities that it
 * has loaded in variables, one for each type and number, and uses them again later.
 */
final class Work {

	/** Has more digits than any of the databases stores. */
	private static final LocalDateTime START = LocalDateTime.of(2026, 1, 15, 12, 0, 0, 123_456_789);

	private static final String DEBIT = "UPDATE account SET balance = balance - 7 WHERE id = ";

	private final Map<List<Object>, Object> variables = new HashMap<>();

	private final EntityManager entities;

	private final JdbcTemplate jdbc;

	private final Rival rival;

	private final IntSupplier sequence;

	Work(Application application, IntSupplier sequence) {
		this.entities = application.entities;
		this.jdbc = application.jdbc;
		this.rival = application.rival;
		this.sequence = sequence;
	}

	/** Run a word, and return what it has read. */
	@Nullable Object read(Word word, int n) {
		return switch (word) {
			case COUNT_NOTES -> number("SELECT COUNT(*) FROM note");
			case FIND -> keep(Account.class, n, this.entities.find(Account.class, id(Account.class, n))).balance();
			case REFERENCE -> keep(Account.class, n, this.entities.getReference(Account.class, (long) n)) != null;
			case QUERY -> keep(Account.class, n,
					this.entities.createQuery("FROM account WHERE id = " + id(Account.class, n), Account.class)
						.getSingleResult())
				.balance();
			case NATIVE_QUERY -> keep(Account.class, n, nativeRow(Account.class, "account", n)).balance();
			case SHOW -> account(n).balance();
			case SQL_BALANCE -> number("SELECT balance FROM account WHERE id = " + id(Account.class, n));
			case SHOW_PARCEL -> get(Parcel.class, n).toString();
			case SHOW_SCANS -> sorted(get(Parcel.class, n).scans());
			case SHOW_COUPON -> get(Coupon.class, n).toString();
			case SHOW_ITEMS -> cart(n).items().toString();
			case FETCH_ITEMS -> fetch(n, "");
			case FETCH_UNSHIPPED -> fetch(n, " AND i.shipped = 0");
			case FILTER_ONCE -> filterOnce(n);
			case SHOW_LINES -> sorted(cart(n).lines());
			case SHOW_TAGS -> ids(cart(n).tags());
			case SHOW_TAGGED -> ids(get(Tag.class, n).carts());
			case SHOW_INVOICE -> get(Invoice.class, n).toString();
			case SHOW_TICKET -> get(Ticket.class, n).toString();
			case SHOW_PRODUCT -> get(Product.class, n).toString();
			case QUERY_PRODUCTS -> sorted(this.entities.createQuery("FROM product", Product.class).getResultList());
			case SHOW_OFFER -> get(Offer.class, n).toString();
			case QUERY_OFFERS -> sorted(this.entities.createQuery("FROM offer", Offer.class).getResultList());
			case RIVAL_BOOKS -> this.rival.book();
			case RIVAL_DEBITS -> this.rival.debit(id(Account.class, n));
			default -> {
				change(word, n);
				yield null;
			}
		};
	}

	private void change(Word word, int n) {
		switch (word) {
			case NOTE -> create(new Note(), n);
			case FLUSH -> this.entities.flush();
			case CLEAR -> this.entities.clear();
			case DETACH -> this.entities.detach(account(n));
			case DEBIT -> account(n).debit();
			case SAVE -> keep(Account.class, n, this.entities.merge(account(n)));
			case SQL_DEBIT -> this.jdbc.update(DEBIT + id(Account.class, n));
			case JPQL_DEBIT -> this.entities.createQuery(DEBIT + id(Account.class, n)).executeUpdate();
			case NATIVE_DEBIT -> this.entities.createNativeQuery(DEBIT + id(Account.class, n)).executeUpdate();
			case FIND_FOR_UPDATE -> keep(Account.class, n,
					this.entities.find(Account.class, id(Account.class, n), LockModeType.PESSIMISTIC_WRITE))
				.debit();
			case REFRESH_FOR_UPDATE -> {
				this.entities.refresh(get(Account.class, n), LockModeType.PESSIMISTIC_WRITE);
				account(n).debit();
			}
			case CREATE_PARCEL -> create(newParcel(n), n);
			case STAMP -> get(Parcel.class, n).stamp(now());
			case ADD_TAX -> get(Parcel.class, n).addTax();
			case SET_CODE -> get(Parcel.class, n).setCode("C" + this.sequence.getAsInt());
			case SET_LABEL -> get(Parcel.class, n).setLabel("L" + this.sequence.getAsInt());
			case SCAN -> latestScan(n).set("depot", now());
			case ADD_SCAN -> get(Parcel.class, n).scans().add(new Scan().set("hub", now()));
			case CREATE_COUPON -> create(new Coupon(), n);
			case REDEEM -> get(Coupon.class, n).redeem();
			case STAMP_COUPON -> get(Coupon.class, n).stamp(now());
			case ENABLE_FILTER -> session().enableFilter("unshipped");
			case SAVE_ITEM -> {
				Item item = new Item();
				item.moveTo(cart(n));
				create(item, n);
			}
			case ATTACH_ITEM -> item(n).ifPresent((item) -> {
				item.moveTo(cart(n));
				if (!cart(n).items().contains(item)) {
					cart(n).items().add(item);
				}
			});
			case MOVE_ITEM -> item(n).ifPresent((item) -> item.moveTo(cart(3 - n)));
			case SHIP_ITEM -> item(n).ifPresent(Item::ship);
			case DELETE_ITEM -> item(n).ifPresent(this.entities::remove);
			case REVERSE_ITEMS -> Collections.reverse(cart(n).items());
			case SUM_ITEMS -> cart(n).sum();
			case SQL_ADD_ITEM -> this.jdbc.update("INSERT INTO item (id, cart_id, shipped) VALUES (?, ?, 0)",
					this.sequence.getAsInt(), n);
			case ADD_LINE -> addLine(n);
			case REMOVE_LINE -> line(n).ifPresent(cart(n).lines()::remove);
			case RESERVE_LINE -> line(n).ifPresent(Line::reserve);
			case TAG -> cart(1).tags().add(get(Tag.class, n));
			case UNTAG -> cart(1).tags().remove(get(Tag.class, n));
			case VOID_INVOICE -> get(Invoice.class, n).makeVoid();
			case HIDE_CUSTOMER -> find(Customer.class, n).ifPresent((customer) -> customer.setDeleted(1));
			case RESTORE_CUSTOMER -> keep(Customer.class, n, nativeRow(Customer.class, "customer", n)).setDeleted(0);
			case RENAME_CUSTOMER -> find(Customer.class, n).ifPresent(Customer::rename);
			case DELETE_CUSTOMER -> find(Customer.class, n).ifPresent(this.entities::remove);
			case ADVANCE_TICKET -> get(Ticket.class, n).advance();
			case COMMENT -> {
				Note note = new Note();
				note.ticket = n;
				create(note, n);
			}
			case CREATE_PRODUCT -> create(new Product(), n);
			case SELL -> get(Product.class, n).sell();
			case DESCRIBE_PRODUCT -> get(Product.class, n).describe("W" + this.sequence.getAsInt());
			case CREATE_OFFER -> create(new Offer(), n);
			case RAISE_OFFER -> get(Offer.class, n).raise();
			case DESCRIBE_OFFER -> get(Offer.class, n).describe("W" + this.sequence.getAsInt());
			case BOOK_FOR_UPDATE -> {
				number("SELECT requests FROM event WHERE id = 1 FOR UPDATE");
				book(number("SELECT COUNT(*) FROM booking"));
			}
			case BOOK_AFTER_UPDATE -> {
				this.jdbc.update("UPDATE event SET requests = requests + 1 WHERE id = 1");
				book(number("SELECT COUNT(*) FROM booking"));
			}
			case BOOK_WITH_ENTITY -> {
				this.entities.find(Event.class, 1L, LockModeType.PESSIMISTIC_WRITE);
				book(this.entities.createQuery("SELECT COUNT(*) FROM booking", Long.class).getSingleResult());
			}
			default -> throw new AssertionError("'" + word + "' is not implemented");
		}
	}

	/** Return the elements of a loop. A collection is not copied. */
	Collection<?> elements(Word loop, int n) {
		Collection<?> elements = switch (loop) {
			case EACH_ITEM -> cart(n).items();
			case EACH_LINE -> cart(n).lines();
			default ->
				this.entities.createQuery("FROM account WHERE id < 3 ORDER BY id", Account.class).getResultList();
		};
		return elements.isEmpty() ? List.of() : elements;
	}

	/** Assign the current element of a loop to the first variable of its type. */
	void visit(Object element) {
		Stream.of(Account.class, Item.class, Line.class)
			.filter((type) -> type.isInstance(element))
			.forEach((type) -> this.variables.put(List.of(type, 1), element));
	}

	private <T> T keep(Class<? extends T> type, int n, T value) {
		this.variables.put(List.of(type, n), value);
		return value;
	}

	private <T> Optional<T> variable(Class<T> type, int n) {
		return Optional.ofNullable(type.cast(this.variables.get(List.of(type, n))));
	}

	private long id(Class<? extends Row> type, int n) {
		return variable(type, n)
			.map((row) -> (Long) this.entities.getEntityManagerFactory().getPersistenceUnitUtil().getIdentifier(row))
			.orElse((long) n);
	}

	/** Return the entity in a variable, and load it only if it is missing or detached. */
	private <T extends Row> Optional<T> find(Class<T> type, int n) {
		return variable(type, n).filter(this.entities::contains)
			.or(() -> Optional.ofNullable(this.entities.find(type, id(type, n))).map((row) -> keep(type, n, row)));
	}

	private <T extends Row> T get(Class<T> type, int n) {
		return find(type, n).orElseThrow();
	}

	/** Only an account is still used after it has been detached. */
	private Account account(int n) {
		return variable(Account.class, n).orElseGet(() -> get(Account.class, n));
	}

	private Cart cart(int n) {
		return get(Cart.class, n);
	}

	private Optional<Item> item(int n) {
		return find(Item.class, n);
	}

	private Optional<Line> line(int n) {
		return variable(Line.class, n).filter(this.entities::contains)
			.or(() -> cart(n).lines().stream().min(Comparator.comparing(Line::toString)));
	}

	private void addLine(int n) {
		Line line = keep(Line.class, n, new Line());
		line.cart = cart(n);
		line.sku = this.sequence.getAsInt();
		cart(n).lines().add(line);
		this.entities.persist(line);
	}

	private Parcel newParcel(int n) {
		Parcel parcel = new Parcel();
		parcel.stamp(now());
		parcel.scans().add(new Scan().set("shop", now()));
		keep(Scan.class, n, parcel.latest());
		return parcel;
	}

	/** Keep the embeddable in a variable, so that replacing it would lose a change. */
	private Scan latestScan(int n) {
		return variable(Scan.class, n).orElseGet(() -> keep(Scan.class, n, get(Parcel.class, n).latest()));
	}

	private void create(Row row, int n) {
		row.id = this.sequence.getAsInt();
		this.entities.persist(keep(row.getClass(), n, row));
	}

	private <T> T nativeRow(Class<T> type, String table, int n) {
		return type.cast(
				this.entities.createNativeQuery("SELECT * FROM " + table + " WHERE id = " + n, type).getSingleResult());
	}

	private List<String> fetch(int n, String condition) {
		return this.entities.createQuery("FROM cart c JOIN FETCH c.items i WHERE c.id = " + n + condition, Cart.class)
			.getResultList()
			.stream()
			.map((cart) -> keep(Cart.class, n, cart).items().toString())
			.toList();
	}

	private String filterOnce(int n) {
		session().enableFilter("unshipped");
		String items = cart(n).items().toString();
		session().disableFilter("unshipped");
		return items;
	}

	private void book(long bookings) {
		this.jdbc.update("INSERT INTO booking (id) VALUES (?)", bookings + 1);
	}

	private Session session() {
		return this.entities.unwrap(Session.class);
	}

	private long number(String query) {
		return Objects.requireNonNull(this.jdbc.queryForObject(query, Long.class));
	}

	private LocalDateTime now() {
		return START.plusSeconds(this.sequence.getAsInt());
	}

	private static List<String> sorted(Collection<?> values) {
		return values.stream().map(Object::toString).sorted().toList();
	}

	private static List<Long> ids(Collection<? extends Row> rows) {
		return rows.stream().map(Row::id).sorted().toList();
	}

}
