/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.support.LogCapture;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.PostLoad;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.SecondaryTable;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Any;
import org.hibernate.annotations.AnyDiscriminatorValue;
import org.hibernate.annotations.AnyKeyJavaClass;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Immutable;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Import;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Named.named;

/**
 * Tests which updates the check for stale entities rejects, which it misses, and that it
 * leaves correct code alone. A second connection plays the previous holder. Transactions
 * read committed data, so that only this check can find a conflict.
 */
class StaleEntityIT {

	@EnableAutoConfiguration
	@EnableJpaRepositories(considerNestedRepositories = true)
	@Import(Stock.class)
	static class Application {

	}

	/** Hibernate ignores an inherited {@code @DynamicUpdate}. */
	@MappedSuperclass
	@DynamicUpdate
	static class Identified {

		@Id
		long id;

	}

	@Entity(name = "account")
	static class Account extends Identified {

		String name;

		long balance;

		@Transient
		List<String> events;

		@Transient
		int updates;

		@PostLoad
		void loaded() {
			this.events = new ArrayList<>();
		}

		@PreUpdate
		void updating() {
			this.updates++;
		}

	}

	@Entity(name = "purchase")
	static class Purchase {

		@Id
		long id;

		String state;

		long total;

		@OneToMany(mappedBy = "purchase", cascade = CascadeType.ALL, orphanRemoval = true)
		@OrderBy("id")
		List<Position> positions = new ArrayList<>();

		void add(long id) {
			Position position = new Position();
			position.id = id;
			position.purchase = this;
			this.positions.add(position);
		}

	}

	@Entity(name = "purchase_position")
	static class Position {

		@Id
		long id;

		@ManyToOne(fetch = FetchType.LAZY)
		Purchase purchase;

		int quantity;

	}

	@Entity(name = "member")
	@SecondaryTable(name = "profile")
	static class Member {

		@Id
		long id;

		String name;

		@Column(table = "profile")
		String motto;

		@Column(table = "profile")
		long visits;

		@ElementCollection
		Set<String> tags = new HashSet<>();

	}

	@Entity(name = "folder")
	static class Folder {

		@Id
		long id;

		String name;

		@OneToMany(cascade = CascadeType.ALL)
		@JoinColumn(name = "folder_id")
		List<Doc> docs = new ArrayList<>();

	}

	@Entity(name = "doc")
	static class Doc {

		@Id
		long id;

		@Version
		long version;

		String content;

	}

	@Entity(name = "rate")
	@Immutable
	static class Rate {

		@Id
		long id;

		long amount;

	}

	/** The database changes {@code revision}, and the converter changes {@code email}. */
	@Entity(name = "stamped")
	static class Stamped {

		@Id
		long id = 1;

		int state;

		long revision;

		@Convert(converter = LowerCase.class)
		String email = "Ann@example.com";

	}

	static class LowerCase implements AttributeConverter<String, String> {

		@Override
		public String convertToDatabaseColumn(String value) {
			return value.toLowerCase(Locale.ROOT);
		}

		@Override
		public String convertToEntityAttribute(String column) {
			return column;
		}

	}

	@Entity(name = "remark")
	static class Remark {

		@Id
		long id;

		long likes;

		@Any
		@AnyKeyJavaClass(Long.class)
		@AnyDiscriminatorValue(discriminator = "account", entity = Account.class)
		@Column(name = "kind")
		@JoinColumn(name = "subject_id")
		Object subject;

	}

	@Entity(name = "post")
	@DynamicUpdate
	static class Post {

		@Id
		long id;

		long views;

		long likes;

	}

	interface Accounts extends JpaRepository<Account, Long> {

		Account findByName(String name);

		@Modifying
		@Query("UPDATE account SET balance = ?1 WHERE id = 1")
		void setBalance(long balance);

	}

	abstract static class Contract extends AbstractDatabaseContract {

		private static final List<String> TABLES = List.of("purchase_position", "purchase", "account", "doc", "folder",
				"rate", "stamped", "post", "member_tags", "profile", "member");

		private final List<String> notes = new ArrayList<>();

		/** Whether the cases run without their locks, to obtain the expected outcome. */
		private boolean control;

		@Override
		SpringApplicationBuilder application() {
			this.admin.batchUpdate("CREATE TABLE account (id BIGINT PRIMARY KEY, name VARCHAR(9), balance BIGINT)",
					"CREATE TABLE purchase (id BIGINT PRIMARY KEY, state VARCHAR(9), total BIGINT, CHECK (state <> 'invoiced' OR total > 0))",
					"CREATE TABLE purchase_position (id BIGINT PRIMARY KEY, purchase_id BIGINT, quantity INT)",
					"CREATE TABLE member (id BIGINT PRIMARY KEY, name VARCHAR(9))",
					"CREATE TABLE profile (id BIGINT PRIMARY KEY, motto VARCHAR(9), visits BIGINT)",
					"CREATE TABLE member_tags (member_id BIGINT, tags VARCHAR(9))",
					"CREATE TABLE folder (id BIGINT PRIMARY KEY, name VARCHAR(9))",
					"CREATE TABLE doc (id BIGINT PRIMARY KEY, version BIGINT, content VARCHAR(9), folder_id BIGINT)",
					"CREATE TABLE rate (id BIGINT PRIMARY KEY, amount BIGINT)",
					"CREATE TABLE stamped (id BIGINT PRIMARY KEY, state INT, revision BIGINT, email VARCHAR(20))",
					"CREATE TABLE post (id BIGINT PRIMARY KEY, views BIGINT, likes BIGINT)");
			this.admin.batchUpdate(trigger());
			return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
				.properties(FENCED)
				.properties(WITHOUT_R2DBC, "spring.jpa.hibernate.ddl-auto=none",
						"spring.jpa.properties.hibernate.generate_statistics=true",
						"spring.datasource.hikari.transaction-isolation=TRANSACTION_READ_COMMITTED");
		}

		/** Return the statements that create a trigger that sets {@code revision}. */
		abstract String[] trigger();

		@BeforeEach
		void reset() {
			this.notes.clear();
			this.admin.batchUpdate(TABLES.stream().map((table) -> "DELETE FROM " + table).toArray(String[]::new));
			this.admin.batchUpdate("INSERT INTO account VALUES (1, 'a1', 0), (2, 'a2', 0)",
					"INSERT INTO purchase VALUES (1, 'new', 0)",
					"INSERT INTO purchase_position VALUES (1, 1, 1), (2, 1, 1)", "INSERT INTO member VALUES (1, 'ann')",
					"INSERT INTO profile VALUES (1, 'old', 0)", "INSERT INTO member_tags VALUES (1, 'x')",
					"INSERT INTO folder VALUES (1, 'old')", "INSERT INTO doc VALUES (1, 0, 'old', 1)",
					"INSERT INTO rate VALUES (1, 1)", "INSERT INTO post VALUES (1, 0, 0)");
		}

		Stream<Named<Runnable>> stale() {
			return Stream.of(named("findById before the lock", inRequest(() -> {
				account(1);
				otherAdds10();
				deposit(1);
			})), named("derived query", inRequest(() -> {
				accounts().findByName("a1");
				otherAdds10();
				lock(() -> accounts().findByName("a1").balance++);
			})), named("entity as argument", inRequest(() -> {
				Account account = account(1);
				otherAdds10();
				lock(() -> account.balance++);
			})), named("entity that owns a collection", inRequest(() -> {
				purchase();
				other("UPDATE purchase SET total = 10");
				lock(() -> purchase().total++);
			})), named("loaded in the caller's transaction", inTransaction(() -> {
				account(1);
				otherAdds10();
				deposit(1);
			})), named("loaded in a job that has its own lock",
					() -> this.redlock.run("job", (job) -> transaction(() -> {
						account(1);
						otherAdds10();
						deposit(1);
					}))), named("two locked calls in a request", inRequest(() -> {
						deposit(1);
						otherAdds10();
						deposit(1);
					})), named("second locked call sets another column", inRequest(() -> {
						deposit(1);
						otherAdds10();
						lock(() -> account(1).name = "new");
					})), named("second locked call in a transaction", inTransaction(() -> {
						account(1);
						deposit(2);
						otherAdds10();
						deposit(1);
					})), named("controller changed another column", inRequest(() -> {
						account(1).name = "new";
						otherAdds10();
						deposit(1);
					})), named("controller changed another entity", inRequest(() -> {
						account(1);
						account(2).name = "new";
						otherAdds10();
						deposit(1);
					})), named("150 entities in the context", inRequest(() -> {
						addAccounts(150);
						accounts().findAll();
						otherAdds10();
						deposit(1);
					})), named("findById and save without a transaction", inRequest(() -> {
						account(1);
						otherAdds10();
						lockOnly(() -> incrementAndSave(account(1)));
					})), named("argument and save without a transaction", inRequest(() -> {
						Account account = account(1);
						otherAdds10();
						lockOnly(() -> incrementAndSave(account));
					})), named("column of the updated secondary table", inRequest(() -> {
						Member member = member();
						other("UPDATE profile SET visits = 1");
						lock(() -> member.motto = "new");
					})));
		}

		@ParameterizedTest
		@MethodSource("stale")
		void rejectsStaleUpdate(Runnable code) {
			assertRejected(code);
		}

		Stream<Named<Runnable>> correct() {
			return Stream.of(named("changed in the controller", inRequest(() -> {
				account(2).name = "new";
				deposit(1);
			})), named("changed child", inRequest(() -> {
				purchase().positions.get(0).quantity = 7;
				deposit(1);
			})), named("new child", inRequest(() -> {
				purchase().add(3);
				deposit(1);
			})), named("persisted but not flushed", inTransaction(() -> {
				entities().persist(new Stamped());
				deposit(1);
			})), named("removed but not flushed", inTransaction(() -> {
				entities().remove(account(2));
				deposit(1);
			})), named("half-finished change that violates a constraint", inTransaction(() -> {
				Purchase purchase = purchase();
				purchase.state = "invoiced";
				lock(() -> purchase.total = 5);
			})), named("save without a transaction", inRequest(() -> lockOnly(() -> incrementAndSave(account(1))))),
					named("@PreUpdate runs once", inTransaction(() -> {
						Account account = account(2);
						account.name = "new";
						deposit(1);
						entities().flush();
						note(account.updates);
					})), named("loop, then removal, in a request", inRequest(() -> {
						depositForEachPosition();
						purchase().positions.remove(0);
						transaction(entities()::flush);
					})), named("loop, then removal, in a transaction", inTransaction(() -> {
						depositForEachPosition();
						purchase().positions.remove(0);
					})), named("removal from the iterated list, in a request", inRequest(() -> {
						depositForEachPosition().remove(0);
						transaction(entities()::flush);
					})),
					named("removal from the iterated list, in a transaction",
							inTransaction(() -> depositForEachPosition().remove(0))),
					named("removal after the parent row changed, in a request", inRequest(() -> {
						purchase();
						other("UPDATE purchase SET state = 'seen'");
						depositForEachPosition().remove(0);
						transaction(entities()::flush);
					})), named("removal after the parent row changed, in a transaction", inTransaction(() -> {
						purchase();
						other("UPDATE purchase SET state = 'seen'");
						depositForEachPosition().remove(0);
					})), named("fetched collection that is used after the commit", inTransaction(() -> {
						Hibernate.initialize(member().tags);
						deposit(1);
						note(member().tags);
					})), named("fetched collection whose owner's row changed", inTransaction(() -> {
						Hibernate.initialize(member().tags);
						other("UPDATE member SET name = 'new'");
						deposit(1);
						note(member().tags);
					})), named("deleted row", inRequest(() -> {
						account(2);
						other("DELETE FROM account WHERE id = 2");
						deposit(1);
					})), named("uninitialized proxy", inRequest(() -> {
						Account proxy = entities().getReference(Account.class, 2L);
						deposit(1);
						note(Hibernate.isInitialized(proxy));
					})), named("read-only and immutable entities", inRequest(() -> {
						Account account = account(2);
						entities().unwrap(Session.class).setReadOnly(account, true);
						account.name = "masked";
						Rate rate = entities().find(Rate.class, 1L);
						other("UPDATE rate SET amount = 9");
						deposit(1);
						note(account.name);
						note(rate.amount);
					})), named("@Version conflict", inRequest(() -> editAfterOther(entities().find(Doc.class, 1L)))),
					named("@Version conflict of a child",
							inRequest(() -> editAfterOther(entities().find(Folder.class, 1L).docs.get(0)))),
					named("@Version conflict of a child whose parent changed", inRequest(() -> {
						Doc doc = entities().find(Folder.class, 1L).docs.get(0);
						other("UPDATE folder SET name = 'new'");
						editAfterOther(doc);
					})), named("transient attribute", inRequest(() -> {
						account(2).updates = 5;
						deposit(1);
						note(account(2).updates);
					})), named("attribute that @PostLoad sets", inRequest(() -> {
						account(2).events.add("viewed");
						deposit(1);
						note(account(2).events);
					})), named("attribute that @PostLoad sets, after the row changed", inRequest(() -> {
						account(2).events.add("viewed");
						other("UPDATE account SET balance = 5 WHERE id = 2");
						deposit(1);
						note(account(2).events);
					})), named("trigger and converter in the same transaction", inTransaction(() -> {
						Stamped stamped = new Stamped();
						entities().persist(stamped);
						entities().flush();
						lock(() -> stamped.state++);
					})), named("@DynamicUpdate after another column changed", inTransaction(() -> {
						Post post = entities().find(Post.class, 1L);
						other("UPDATE post SET views = 1");
						lock(() -> post.likes++);
					})), named("@DynamicUpdate after a bulk update, with an inner lock", () -> lock(() -> {
						Post post = entities().find(Post.class, 1L);
						entities().createQuery("UPDATE post SET views = 1").executeUpdate();
						post.likes++;
						deposit(1);
					})), named("column of a secondary table that is not updated", inRequest(() -> {
						Member member = member();
						other("UPDATE profile SET visits = 1");
						lock(() -> member.name = "new");
					})));
		}

		@ParameterizedTest
		@MethodSource("correct")
		void correctCodeBehavesAsWithoutLock(Runnable code) {
			this.control = true;
			List<String> expected = outcome(code);
			this.control = false;
			reset();
			assertThat(outcome(code)).isEqualTo(expected);
		}

		/** These two correct cases cannot be told from a conflict. */
		@ParameterizedTest
		@ValueSource(booleans = { false, true })
		void rejectsRowThatTriggerOrConverterChangedInEarlierTransaction(boolean converted) {
			Stamped stamped = new Stamped();
			stamped.email = converted ? "Ann" : "ann";
			stamped.revision = converted ? 1 : 0;
			assertRejected(inRequest(() -> {
				transaction(() -> entities().persist(stamped));
				lock(() -> stamped.state++);
			}));
		}

		@Test
		void reportsDetachedEntityButMergesIt() {
			Account account = account(1);
			otherAdds10();
			assertThat(LogCapture.during(() -> this.redlock.run("item", (lock) -> incrementAndSave(account))))
				.singleElement()
				.asString()
				.contains("@Version");
			assertThat(balance()).isOne();
		}

		Stream<Named<Consumer<Account>>> missed() {
			return Stream.of(named("@Modifying query", (stale) -> lock(() -> accounts().setBalance(stale.balance + 1))),
					named("value that the entity already has", (stale) -> lock(() -> stale.balance = 0)),
					named("deletion", (stale) -> lock(() -> entities().remove(stale))), named("handle", (stale) -> {
						try (LockHandle lock = this.redlock.acquire("item")) {
							transaction(() -> {
								lock.fenceTransaction();
								stale.balance++;
							});
						}
					}));
		}

		@ParameterizedTest
		@MethodSource("missed")
		void missesOtherUseOfStaleEntity(Consumer<Account> code) {
			assertThatNoException().isThrownBy(inRequest(() -> {
				Account account = account(1);
				otherAdds10();
				code.accept(account);
			})::run);
		}

		@Test
		void skipsEntityWithAnyReference() {
			this.admin.batchUpdate(
					"CREATE TABLE remark (id BIGINT PRIMARY KEY, likes BIGINT, kind VARCHAR(9), subject_id BIGINT)",
					"INSERT INTO remark VALUES (1, 0, 'account', 1)");
			LogCapture.during(inRequest(() -> {
				Remark remark = entities().find(Remark.class, 1L);
				lock(() -> remark.likes++);
			}));
			assertThat(this.admin.queryForObject("SELECT likes FROM remark", Long.class)).isOne();
		}

		@Test
		void missesStaleCollection() {
			inRequest(() -> {
				Hibernate.initialize(purchase().positions);
				other("INSERT INTO purchase_position VALUES (3, 1, 1)");
				lock(() -> purchase().add(purchase().positions.size() + 10));
			}).run();
			assertThat(this.admin.queryForList("SELECT id FROM purchase_position", Long.class)).contains(12L);
		}

		@Test
		void loopOfLockedCallsCostsNoAdditionalQueries() {
			addAccounts(50);
			Statistics statistics = this.context.getBean(EntityManagerFactory.class)
				.unwrap(SessionFactory.class)
				.getStatistics();
			statistics.clear();
			assertThat(LogCapture.during(inRequest(() -> LongStream.rangeClosed(1, 50).forEach(this::deposit))))
				.isEmpty();
			assertThat(statistics.getPrepareStatementCount()).isEqualTo(100);
		}

		private void assertRejected(Runnable code) {
			LogCapture
				.during(() -> assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(code::run)
					.withMessageContainingAll("Load the entity under the lock", "@Version", "refresh()"));
		}

		/** Return the notes, the exception and the rows that the code leaves behind. */
		private List<String> outcome(Runnable code) {
			LogCapture
				.during(() -> note(catchThrowableOfType(OptimisticLockingFailureException.class, code::run) != null));
			TABLES.forEach((table) -> note(this.admin.queryForList("SELECT * FROM " + table + " ORDER BY 1")));
			return List.copyOf(this.notes);
		}

		private void note(Object value) {
			this.notes.add(value.toString());
		}

		/** Share one persistence context, as open-in-view does. */
		private Runnable inRequest(Runnable code) {
			return () -> {
				EntityManagerFactory factory = this.context.getBean(EntityManagerFactory.class);
				try (EntityManager entities = factory.createEntityManager()) {
					TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
					code.run();
				}
				finally {
					TransactionSynchronizationManager.unbindResource(factory);
				}
			};
		}

		private Runnable inTransaction(Runnable code) {
			return () -> transaction(code);
		}

		private void transaction(Runnable code) {
			this.context.getBean(Stock.class).transaction(code);
		}

		private void lockOnly(Runnable code) {
			lockOnly("item", code);
		}

		private void lockOnly(String resource, Runnable code) {
			if (this.control) {
				code.run();
			}
			else {
				this.redlock.run(resource, (lock) -> code.run());
			}
		}

		private void lock(Runnable code) {
			lockOnly(inTransaction(code));
		}

		private void deposit(long id) {
			lockOnly("account:" + id, inTransaction(() -> account(id).balance++));
		}

		private List<Position> depositForEachPosition() {
			List<Position> positions = purchase().positions;
			positions.forEach((position) -> deposit(position.id));
			return positions;
		}

		private void incrementAndSave(Account account) {
			account.balance++;
			accounts().save(account);
		}

		private void editAfterOther(Doc doc) {
			other("UPDATE doc SET content = 'theirs', version = 1");
			lock(() -> doc.content = "mine");
		}

		private void addAccounts(int count) {
			this.admin.batchUpdate("INSERT INTO account VALUES (?, 'more', 0)",
					IntStream.rangeClosed(3, count).mapToObj((id) -> new Object[] { id }).toList());
		}

		private void otherAdds10() {
			other("UPDATE account SET balance = balance + 10 WHERE id = 1");
		}

		private void other(String sql) {
			this.admin.execute(sql);
		}

		private long balance() {
			return this.admin.queryForObject("SELECT balance FROM account WHERE id = 1", Long.class);
		}

		private EntityManager entities() {
			return this.context.getBean(EntityManager.class);
		}

		private Accounts accounts() {
			return this.context.getBean(Accounts.class);
		}

		private Account account(long id) {
			return accounts().findById(id).orElseThrow();
		}

		private Purchase purchase() {
			return entities().find(Purchase.class, 1L);
		}

		private Member member() {
			return entities().find(Member.class, 1L);
		}

	}

	@Nested
	@Tag("long")
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

		@Override
		String[] trigger() {
			return new String[] {
					"CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.revision = 1; RETURN NEW; END'",
					"CREATE TRIGGER stamp BEFORE INSERT ON stamped FOR EACH ROW EXECUTE FUNCTION stamp()" };
		}

	}

	@Nested
	@Tag("long")
	class MariaDb extends Contract implements OnDatabase.MariaDb {

		@Override
		String[] trigger() {
			return new String[] { "CREATE TRIGGER stamp BEFORE INSERT ON stamped FOR EACH ROW SET NEW.revision = 1" };
		}

	}

	@Nested
	@Tag("long")
	class MySql extends Contract implements OnDatabase.MySql {

		@Override
		String[] trigger() {
			return new String[] { "CREATE TRIGGER stamp BEFORE INSERT ON stamped FOR EACH ROW SET NEW.revision = 1" };
		}

	}

}
