/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.OneToMany;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests a transaction that locks each of its items, and whose checks therefore share
 * their statements. {@link FencingCostIT} counts those.
 */
class LockedItemsIT {

	abstract static class Contract extends AbstractItemContract {

		private static final int ITEMS = 5;

		/** Give each resource a row, because a new one is not compared. */
		@BeforeEach
		void createItems() {
			this.admin.execute("INSERT INTO item VALUES (2, 0), (3, 0), (4, 0), (5, 0)");
			LongStream.rangeClosed(1, ITEMS).forEach(this::sellElsewhere);
			this.admin.execute("UPDATE item SET sold = 0");
		}

		void sellElsewhere(long id) {
			inBackground(() -> lock(id, (same) -> stock().transaction(() -> sell(id)))).join();
		}

		void lock(long id, LongConsumer work) {
			this.redlock.run("item:" + id, (lock) -> work.accept(id));
		}

		void lockEach(LongConsumer work) {
			LongStream.rangeClosed(1, ITEMS).forEach((id) -> lock(id, work));
		}

		void sell(long id) {
			entities().find(Item.class, id).sold++;
		}

		Statistics statistics() {
			return entities().getEntityManagerFactory().unwrap(SessionFactory.class).getStatistics();
		}

		List<Long> sales() {
			return this.admin.queryForList("SELECT sold FROM item ORDER BY id", Long.class);
		}

		@ParameterizedTest
		@ValueSource(longs = { 1, 3, 5 })
		void flushRejectsAnyOutdatedEntityAmongOthers(long outdated) {
			assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(() -> transaction(
					(template) -> template.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED), () -> {
						List<Item> items = entities().createQuery("FROM sold_item ORDER BY id", Item.class)
							.getResultList();
						sellElsewhere(outdated);
						lockEach((id) -> items.get((int) id - 1).sold++);
					}))
				.withMessageContaining("sold");
			assertThat(sales()).containsOnly(0L, 1L).containsOnlyOnce(1L);
		}

		/** A query for a list of IDs could lock the whole table at the second level. */
		@ParameterizedTest
		@CsvSource({ "READ_COMMITTED, 1", "SERIALIZABLE, 4" })
		void flushReadsRowsTogetherOnlyBelowSerializable(Isolation isolation, int queries) {
			with(application().properties("spring.jpa.properties.hibernate.generate_statistics=true"),
					() -> transaction((template) -> template.setIsolationLevel(isolation.value()), () -> {
						lockEach(this::sell);
						statistics().clear();
						entities().flush();
						assertThat(statistics().getPrepareStatementCount()).isEqualTo(queries + ITEMS);
					}));
		}

		@Test
		void flushIgnoresUnchangedEntityWhoseRowOwnSqlHasChanged() {
			stock().transaction(() -> {
				lockEach((id) -> {
					if (id == 2) {
						entities().find(Item.class, id);
						jdbc().update("UPDATE item SET sold = 7 WHERE id = 2");
					}
					else {
						sell(id);
					}
				});
				assertThat(entities().createQuery("SELECT SUM(sold) FROM sold_item", Long.class).getSingleResult())
					.isEqualTo(11);
			});
			assertThat(sales()).containsExactly(1L, 7L, 1L, 1L, 1L);
		}

	}

	abstract static class InnoDbContract extends Contract {

		/** The first, the second and each later lock check the snapshot in other ways. */
		@ParameterizedTest
		@ValueSource(longs = { 1, 2, 3, 5 })
		void rejectsOutdatedSnapshotAtAnyLock(long outdated) {
			assertThatExceptionOfType(OptimisticLockingFailureException.class)
				.isThrownBy(() -> stock().transaction(() -> {
					stock().read();
					sellElsewhere(outdated);
					lockEach(this::sell);
				}))
				.withMessageContainingAll("snapshot", "item:" + outdated);
			assertThat(sales()).containsOnly(0L, 1L).containsOnlyOnce(1L);
		}

		@Test
		void rejectsCommitIfRowOfAnyLockHasChangedAfterImplicitCommit() {
			assertThatExceptionOfType(OptimisticLockingFailureException.class)
				.isThrownBy(() -> stock().transaction(() -> {
					lockEach(this::sell);
					jdbc().execute("COMMIT");
					this.admin.execute("UPDATE redlock_fence SET version = 1 ORDER BY resource_key LIMIT 1");
				}))
				.withMessageContaining("ended too early");
			assertThat(sales()).containsOnly(0L);
		}

	}

	@Embeddable
	record Position(int aisle, int bay) {
	}

	@Entity(name = "locked_shelf")
	static class Shelf {

		@EmbeddedId
		Position position = new Position(1, 2);

		@OneToMany(cascade = CascadeType.ALL)
		@JoinColumn(name = "aisle", nullable = false)
		@JoinColumn(name = "bay", nullable = false)
		List<Box> boxes = new ArrayList<>();

	}

	@Entity(name = "locked_box")
	static class Box {

		@Id
		long id;

		long sold;

		@Column(updatable = false)
		long memo;

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

		/**
		 * Hibernate adds the parent's key to each child, as an attribute without a value.
		 * It does not write the first child, so the flush must not read that row either.
		 */
		@Test
		void flushReadsOnlyWrittenChildrenOfParentWithCompositeKey() {
			SpringApplicationBuilder shelves = application()
				.properties("spring.jpa.hibernate.ddl-auto=create",
						"spring.jpa.properties.hibernate.generate_statistics=true")
				.initializers((GenericApplicationContext context) -> context.registerBean("shelves",
						PersistenceManagedTypes.class,
						() -> PersistenceManagedTypes.of(Shelf.class.getName(), Box.class.getName()),
						(bean) -> bean.setPrimary(true)));
			Shelf shelf = new Shelf();
			for (long id = 1; id <= 5; id++) {
				Box box = new Box();
				box.id = id;
				shelf.boxes.add(box);
			}
			with(shelves, () -> inView(() -> {
				stock().transaction(() -> entities().persist(shelf));
				stock().transaction(() -> lock(1, (id) -> {
					shelf.boxes.get(0).memo++;
					shelf.boxes.subList(1, 5).forEach((box) -> box.sold++);
				}));
				assertThat(statistics().getEntityLoadCount()).isEqualTo(4);
			}));
			assertThat(this.admin.queryForObject("SELECT SUM(sold) FROM locked_box", Long.class)).isEqualTo(4);
		}

	}

	@Nested
	@Tag("long")
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

	}

	@Nested
	@Tag("long")
	class MySql extends InnoDbContract implements OnDatabase.MySql {

		@Test
		void commitsIfConnectionLimitsRowsOfResult() {
			with(application().properties("spring.datasource.hikari.data-source-properties.maxRows=2"),
					() -> stock().transaction(() -> lockEach(this::sell)));
			assertThat(sales()).containsOnly(1L);
		}

	}

	@Nested
	@Tag("long")
	class MariaDb extends InnoDbContract implements OnDatabase.MariaDb {

	}

}
