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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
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
import jakarta.persistence.Table;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Fetch;
import org.hibernate.annotations.FetchMode;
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
import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Named.named;

/**
 * Tests that a lock outside a transaction brings older entities up to date, that one
 * inside a transaction rejects them, and that both leave correct code alone. A second
 * connection plays the previous holder. Transactions read committed data, so that the
 * fencing table finds no conflict. {@code OpenInViewTests} covers the mappings with
 * generated programs.
 */
class StaleEntityIT {

	@EnableAutoConfiguration
	@EnableJpaRepositories(considerNestedRepositories = true)
	@Import(Stock.class)
	static class Application {

	}

	@MappedSuperclass
	static class Identified {

		@Id
		long id;

	}

	@Entity(name = "account")
	static class Account extends Identified {

		String name;

		long balance;

		@Transient
		int updates;

		@Transient
		Runnable beforeUpdate = () -> {
		};

		@PreUpdate
		void updating() {
			this.updates++;
			this.beforeUpdate.run();
		}

	}

	/** Records each access. */
	@Entity(name = "visited")
	@Table(name = "rate")
	static class Visited extends Identified {

		private static final AtomicInteger LOADS = new AtomicInteger();

		long amount;

		@PostLoad
		void loaded() {
			LOADS.incrementAndGet();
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
		@Fetch(FetchMode.SUBSELECT)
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
			Stream.of(trigger()).forEach(this.admin::execute);
			return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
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
			})), named("two locked calls in a request", inRequest(() -> {
				deposit(1);
				otherAdds10();
				deposit(1);
			})), named("second locked call sets another column", inRequest(() -> {
				deposit(1);
				otherAdds10();
				lock(() -> account(1).name = "new");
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

		Stream<Named<Consumer<Account>>> uses() {
			return Stream.of(named("find", (account) -> account(1)),
					named("query", (account) -> accounts().findByName("a1")),
					named("bulk update", (account) -> accounts().setBalance(account.balance + 1)),
					named("native query",
							(account) -> entities().createNativeQuery("SELECT * FROM account", Account.class)
								.getResultList()),
					named("write", (account) -> account.balance++),
					named("save of the former value", (account) -> accounts().save(account)),
					named("removal", (account) -> entities().remove(account)));
		}

		@ParameterizedTest
		@MethodSource("uses")
		void lockInsideTransactionRejectsEachUseOfChangedEntity(Consumer<Account> use) {
			Consumer<Account> locked = (account) -> {
				otherAdds10();
				lock(() -> {
					assertThat(account.balance % 10).as("the lock has changed nothing").isZero();
					use.accept(account);
				});
			};
			assertRejected(inTransaction(() -> locked.accept(account(1))), "'balance'");
			assertRejected(() -> this.redlock.run("job", (job) -> transaction(() -> locked.accept(account(1)))),
					"'balance'");
			assertRejected(inRequest(() -> {
				Account account = account(1);
				transaction(() -> locked.accept(account));
			}), "'balance'");
			assertThat(balance()).isEqualTo(30);
		}

		@Test
		void rejectedBulkUpdateSucceedsWithRemedyOfItsMessage() {
			Consumer<Consumer<Account>> increment = (remedy) -> transaction(() -> {
				Account account = account(1);
				otherAdds10();
				lock(() -> {
					remedy.accept(account);
					entities().createQuery("UPDATE account SET balance = balance + 1 WHERE id = 1").executeUpdate();
				});
			});
			assertRejected(() -> increment.accept((_) -> {
			}), "call EntityManager.detach for the entity before the statement");
			LogCapture.during(() -> increment.accept(entities()::detach));
			assertThat(balance()).isEqualTo(21);
		}

		@Test
		void writesOlderEntityAfterProxyOfAnotherSessionWasDetached() {
			Account proxy = entities().getReference(Account.class, 2L);
			LogCapture.during(inTransaction(() -> {
				Account account = account(1);
				account(2);
				entities().detach(proxy);
				lock(() -> account.balance++);
			}));
			assertThat(balance()).isOne();
		}

		@Test
		void eachTransactionOfLockRejectsQueryOfChangedEntity() {
			assertRejected(inRequest(() -> {
				Lock lock = this.redlock.getLock("item");
				transaction(() -> {
					account(1);
					otherAdds10();
					lock.lock();
				});
				try {
					transaction(() -> entities().find(Post.class, 1L).views++);
					transaction(() -> accounts().findByName("a1"));
				}
				finally {
					lock.unlock();
				}
			}), "'balance'");
		}

		@Test
		void secondLockOfTransactionRejectsEntityThatWasValidUnderFirst() {
			assertRejected(inTransaction(() -> {
				lockOnly("first", () -> account(1));
				otherAdds10();
				deposit(1);
			}), "'balance'");
		}

		@ParameterizedTest
		@ValueSource(booleans = { false, true })
		void lockInsideTransactionRejectsWriteOfChangedCollection(boolean replaced) {
			assertRejected(inTransaction(() -> {
				Member member = member();
				Set<String> tags = new HashSet<>(member.tags);
				other("INSERT INTO member_tags VALUES (1, 'y')");
				lock(() -> {
					member.tags = replaced ? tags : member.tags;
					member.tags.add("z");
				});
			}), "collection 'tags'");
		}

		@Test
		void lockInsideTransactionReadsNothingUntilEntityIsUsed() {
			LogCapture.during(inTransaction(() -> {
				Account account = account(1);
				otherAdds10();
				statistics().clear();
				lock(() -> assertThat(account.balance).isZero());
				assertThat(statistics().getPrepareStatementCount()).isZero();
			}));
		}

		@Test
		void changedCollectionFailsLockAndRetryInSameRequestSucceeds() {
			inRequest(() -> {
				List<Position> positions = purchase().positions;
				assertThat(positions).hasSize(2);
				other("INSERT INTO purchase_position VALUES (3, 1, 1)");
				Runnable call = () -> lock(() -> purchase().total = purchase().positions.size());
				assertRejected(call, "$Purchase entity with ID 1", "collection 'positions'", "retry");
				assertThat(positions).hasSize(2);
				call.run();
			}).run();
			assertThat(this.admin.queryForObject("SELECT total FROM purchase", Long.class)).isEqualTo(3);
		}

		@ParameterizedTest
		@MethodSource("stale")
		void keepsUpdateOfPreviousHolder(Runnable code) {
			LogCapture.during(code);
			assertThat(this.admin.queryForObject("SELECT COUNT(*) FROM account, purchase, profile"
					+ " WHERE account.id = 1 AND (balance >= 10 OR total = 11 OR visits = 1)", Long.class))
				.isOne();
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
					})), named("fetched collection that is used after the commit", inTransaction(() -> {
						Hibernate.initialize(member().tags);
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
					})), named("changed read-only entity", inRequest(() -> {
						Account account = account(2);
						entities().unwrap(Session.class).setReadOnly(account, true);
						account.name = "masked";
						deposit(1);
						note(account.name);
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
					})), named("@PostLoad runs once", inRequest(() -> {
						int before = Visited.LOADS.get();
						entities().find(Visited.class, 1L);
						deposit(1);
						note(Visited.LOADS.get() - before);
					})), named("plain SQL on the row of an entity", inRequest(() -> {
						account(1);
						lock(() -> {
							account(1).name = "new";
							accounts().setBalance(7);
							account(1).balance++;
						});
					})), named("plain SQL on a written row before an inner lock", () -> lock(() -> {
						account(1).name = "new";
						accounts().setBalance(7);
						account(1).balance++;
						deposit(2);
					})), named("mapped copy", () -> {
						account(1);
						lock(() -> {
							Account copy = new Account();
							copy.id = 1;
							copy.balance = account(1).balance;
							incrementAndSave(copy);
						});
					}), named("detached entity with a version", () -> {
						Doc doc = entities().find(Doc.class, 1L);
						doc.content = "new";
						lock(() -> entities().merge(doc));
					}),
					named("detached entity that was loaded under the lock",
							() -> lockOnly(() -> incrementAndSave(account(1)))),
					named("detached entity that was loaded under an outer lock", () -> lockOnly("job", () -> {
						Account account = account(1);
						lock(() -> incrementAndSave(account));
					})), named("save after the session was cleared under the lock", inRequest(() -> {
						Account account = account(1);
						lock(() -> {
							entities().clear();
							incrementAndSave(account);
						});
					})), named("deletion of a detached entity", () -> {
						Account account = account(1);
						lock(() -> accounts().delete(account));
					}), named("trigger and converter in the same transaction", inTransaction(() -> {
						Stamped stamped = new Stamped();
						entities().persist(stamped);
						entities().flush();
						lock(() -> entities().find(Stamped.class, 1L).state++);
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

		@Test
		void leavesConvertedValueThatEarlierTransactionHasStored() {
			Stamped stamped = new Stamped();
			inRequest(() -> {
				transaction(() -> entities().persist(stamped));
				lock(() -> stamped.state++);
			}).run();
			assertThat(this.admin.queryForMap("SELECT state, email FROM stamped").values()).containsExactly(1,
					"ann@example.com");
			assertThat(stamped.email).isEqualTo("Ann@example.com");
		}

		@ParameterizedTest
		@ValueSource(booleans = { false, true })
		void refusesToSaveEntityThatAnotherSessionLoadedBeforeLock(boolean foundAgain) {
			Account account = account(1);
			assertThatExceptionOfType(InvalidDataAccessApiUsageException.class).isThrownBy(() -> lock(() -> {
				if (foundAgain) {
					account(1);
				}
				incrementAndSave(account);
			})).withMessageContainingAll("StaleEntityIT$Account", "[item]", "Pass its ID", "@Version");
			assertThat(balance()).isZero();
		}

		@Test
		void conflictPreventsCommitEvenIfItIsCaught() {
			LogCapture.during(() -> assertThatExceptionOfType(UnexpectedRollbackException.class)
				.isThrownBy(() -> transaction(() -> {
					Post post = entities().find(Post.class, 1L);
					post.likes++;
					other("UPDATE post SET likes = 1");
					lockOnly(() -> assertRejected(() -> entities().find(Post.class, 1L), "'likes'"));
				})));
		}

		@Test
		void failsIfBothSidesHaveChangedAttribute() {
			assertRejected(inRequest(() -> {
				account(1).balance += 10;
				otherAdds10();
				lockOnly(() -> fail("The work has run"));
			}), "'balance'");
		}

		@Test
		void refusesToSaveOlderEntityUnderFencedHandle() {
			Account account = account(1);
			try (LockHandle lock = this.redlock.acquire("item")) {
				assertThatExceptionOfType(InvalidDataAccessApiUsageException.class).isThrownBy(() -> transaction(() -> {
					lock.fenceTransaction();
					incrementAndSave(account);
				}));
			}
		}

		@Test
		void lazyCollectionDoesNotRepeatQueryThatNoLongerFindsItsOwner() {
			other("INSERT INTO purchase VALUES (2, 'new', 0)");
			inRequest(() -> {
				entities().createQuery("FROM purchase WHERE state = 'new'", Purchase.class).getResultList();
				other("UPDATE purchase SET state = 'seen'");
				lock(() -> assertThat(purchase().positions).hasSize(2));
			}).run();
		}

		@Test
		void lockInsideFlushUpdatesNothing() {
			LogCapture.during(inTransaction(() -> {
				Account other = account(1);
				otherAdds10();
				account(2).balance++;
				account(2).beforeUpdate = () -> lockOnly(() -> note(other.balance));
			}));
			assertThat(this.notes).containsExactly("0");
		}

		@Test
		void searchForDeletedRowFails() {
			assertRejected(inRequest(() -> {
				account(1);
				other("DELETE FROM account WHERE id = 1");
				deposit(1);
			}), "has since been deleted");
		}

		@Test
		void updatesReadOnlyAndImmutableEntities() {
			inRequest(() -> {
				Account account = account(1);
				entities().unwrap(Session.class).setReadOnly(account, true);
				Rate rate = entities().find(Rate.class, 1L);
				otherAdds10();
				other("UPDATE rate SET amount = 9");
				lock(() -> assertThat(List.of(account.balance, rate.amount)).containsExactly(10L, 9L));
			}).run();
		}

		@Test
		void rejectsChangeInSecondTableOfRowThatTransactionHasWritten() {
			assertRejected(inTransaction(() -> {
				member().name = "new";
				entities().flush();
				other("UPDATE profile SET visits = 5");
				lock(() -> member().visits++);
			}), "'visits'");
		}

		@Test
		void comparesCollectionsInOneBatchForEachRole() {
			IntStream.rangeClosed(2, 20)
				.forEach((id) -> this.admin.batchUpdate("INSERT INTO member VALUES (" + id + ", 'more')",
						"INSERT INTO profile VALUES (" + id + ", 'old', 0)"));
			inRequest(() -> {
				entities().createQuery("FROM member WHERE id > 5", Member.class)
					.getResultList()
					.forEach((member) -> Hibernate.initialize(member.tags));
				member();
				statistics().clear();
				lockOnly(() -> assertThat(statistics().getPrepareStatementCount()).isEqualTo(2));
				assertThat(statistics().getCollectionLoadCount()).isEqualTo(15);
			}).run();
		}

		@Test
		void permitAndLockThatProtectsNoDataReadNothing() {
			LockOptions noData = LockOptions.builder().fenced(false).releaseAfterTransaction(false).build();
			inRequest(() -> {
				Account account = account(1);
				otherAdds10();
				this.redlock.run("token", noData, LockHandle::ensureValid);
				this.redlock.run("partner", LockOptions.builder().permits(2).build(), LockHandle::ensureValid);
				assertThat(account.balance).isZero();
			}).run();
		}

		@Test
		void lockReadsEachRowOnceAndEmptySessionNotAtAll() {
			addAccounts(50);
			Stock stock = this.context.getBean(Stock.class);
			Statistics statistics = statistics();
			inRequest(() -> {
				statistics.clear();
				stock.locked(accounts()::findAll);
				assertThat(statistics.getPrepareStatementCount()).isOne();
				statistics.clear();
				stock.locked(() -> stock.locked(() -> account(1)));
				assertThat(statistics.getPrepareStatementCount()).isOne();
				assertThat(statistics.getEntityLoadCount()).isEqualTo(50);
			}).run();
		}

		private Statistics statistics() {
			return this.context.getBean(EntityManagerFactory.class).unwrap(SessionFactory.class).getStatistics();
		}

		private static void assertRejected(Runnable code, String... reasons) {
			LogCapture
				.during(() -> assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(code::run)
					.withMessageContaining("was loaded before the lock")
					.withMessageContainingAll(reasons));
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
	class H2 extends Contract implements OnDatabase.H2 {

		@Override
		String[] trigger() {
			return new String[0];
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
