/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.github.redlock.catalog.Article;
import io.github.redlock.catalog.Articles;
import io.github.redlock.support.entities.EnhancingLoader;
import jakarta.persistence.Entity;
import org.hibernate.Session;
import org.hibernate.engine.spi.ManagedEntity;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.beans.BeanUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Named.named;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

/**
 * Tests a request that goes on after its locked call, with an entity that Hibernate
 * writes in each flush.
 */
class NeedlessWritesIT {

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

		@Bean
		PersistenceManagedTypes managedTypes() {
			return PersistenceManagedTypes
				.of(Stream.concat(Stream.of(AbstractItemContract.Item.class), Stream.of(Articles.class.getClasses()))
					.filter((type) -> type.isAnnotationPresent(Entity.class))
					.map(Class::getName)
					.toArray(String[]::new));
		}

	}

	abstract static class Contract extends AbstractItemContract {

		private static final List<String> TABLES = List.of("book_labels", "book", "poster", "atlas_sales", "atlas",
				"map");

		@Override
		SpringApplicationBuilder application() {
			return new SpringApplicationBuilder(NeedlessWritesIT.Application.class).web(WebApplicationType.NONE)
				.properties(WITHOUT_R2DBC, "spring.jpa.hibernate.ddl-auto=create");
		}

		@BeforeEach
		void createArticles() {
			resetTables();
			TABLES.forEach((table) -> this.admin.execute("DELETE FROM " + table));
			this.admin.batchUpdate("DELETE FROM supplier", "INSERT INTO supplier (id) VALUES (1)");
			stock().transaction(() -> Stream.of("book", "poster", "atlas", "map")
				.forEach((name) -> entities().persist(BeanUtils.instantiateClass(type(name)))));
		}

		Stream<Named<Runnable>> otherWork() {
			return Stream.of(named("save of another entity", () -> stock().transaction(() -> item().sold++)),
					named("query of another table", () -> stock().transaction(() -> query("sold_item"))),
					named("query of the same table", () -> stock().transaction(() -> query("book"))),
					named("query that flushes another entity", () -> stock().transaction(() -> {
						item().sold++;
						query("sold_item");
					})), named("new element of its collection", () -> stock().transaction(() -> book().label())));
		}

		@ParameterizedTest
		@MethodSource("otherWork")
		void laterWorkHasSameResultAsWithoutLock(Runnable work) {
			assertSameAsWithoutLock("book", work);
		}

		@ParameterizedTest
		@MethodSource("otherWork")
		void laterWorkKeepsUpdateOfNextHolder(Runnable work) {
			afterLockedSale((book) -> {
				asNextHolder("UPDATE book SET sold = sold + 10, updates = 20");
				work.run();
				work.run();
				assertThat(book.notifications()).isOne();
			});
			assertThat(number("SELECT sold + updates FROM book")).isEqualTo(31);
		}

		@ParameterizedTest
		@CsvSource(quoteCharacter = '"', value = { "keywords = 'y'", "width = 5", "supplier_id = NULL" })
		void changeOfAnyColumnIsKept(String change) {
			afterLockedSale((_) -> stock().transaction(() -> {
				asNextHolder("UPDATE book SET " + change);
				item().sold++;
			}));
			assertThat(number("SELECT COUNT(*) FROM book WHERE " + change.replace("= NULL", "IS NULL"))).isOne();
		}

		@Test
		void changeOfEntityWithTwoTablesIsKept() {
			inView(() -> {
				stock().locked(() -> find("atlas").sell());
				asNextHolder("UPDATE atlas SET width = 5");
				stock().transaction(() -> item().sold++);
			});
			assertThat(number("SELECT width FROM atlas")).isEqualTo(5);
		}

		@Test
		void callUnderAnotherLockKeepsUpdateOfNextHolder() {
			afterLockedSale((_) -> this.redlock.run("other", (_) -> stock().transaction(() -> {
				item().sold++;
				asNextHolder("UPDATE book SET sold = sold + 10");
			})));
			assertThat(number("SELECT sold FROM book")).isEqualTo(11);
		}

		@Test
		void nextLockedCallSucceedsAfterSkippedWrite() {
			afterLockedSale((book) -> {
				asNextHolder("UPDATE book SET sold = sold + 10, updates = 20");
				stock().transaction(() -> item().sold++);
				stock().locked(book::sell);
			});
			assertThat(number("SELECT sold FROM book")).isEqualTo(12);
			assertThat(number("SELECT updates FROM book")).isEqualTo(21);
		}

		Stream<Arguments> realChangeIsWrittenAlthoughRowHasChanged() {
			return Stream.of(change("number", Article::sell, "book WHERE sold = 2"),
					change("converted value", Article::describe, "book WHERE keywords = 'x'"),
					change("embeddable", Article::widen, "book WHERE width = 1"),
					change("association", Article::dropSupplier, "book WHERE supplier_id IS NULL"),
					change("collection", Article::label, "book_labels"));
		}

		private static Arguments change(String name, Consumer<Article> change, String rows) {
			return argumentSet(name, change, rows);
		}

		@ParameterizedTest
		@MethodSource
		void realChangeIsWrittenAlthoughRowHasChanged(Consumer<Article> change, String rows) {
			afterLockedSale((book) -> stock().transaction(() -> {
				asNextHolder("UPDATE book SET updates = 20");
				// The query prepares an update, which Hibernate then discards.
				query("sold_item");
				change.accept(book);
				query("sold_item");
			}));
			assertThat(number("SELECT COUNT(*) FROM " + rows)).isOne();
		}

		@Test
		void entityIsDeletedAlthoughRowHasChanged() {
			afterLockedSale((book) -> {
				asNextHolder("UPDATE book SET sold = sold + 10");
				stock().transaction(() -> entities().remove(book));
			});
			assertThat(number("SELECT COUNT(*) FROM book")).isZero();
		}

		@ParameterizedTest
		@CsvSource({ "poster, poster", "atlas, atlas_sales" })
		void changeOfColumnThatUpdateOmitsHasSameResultAsWithoutLock(String name, String table) {
			assertSameAsWithoutLock(name,
					() -> stock().transaction(() -> jdbc().execute("UPDATE " + table + " SET sold = sold + 10")));
		}

		/** A trigger has the same effect. */
		@Test
		void changeByOwnSqlHasSameResultAsWithoutLock() {
			assertSameAsWithoutLock("book", () -> stock().transaction(() -> {
				jdbc().execute("UPDATE book SET sold = 0");
				book();
			}));
		}

		@Test
		void keepsUpdateOfNextHolderOfEarlierLock() {
			afterLockedSale((_) -> {
				this.redlock.run("other", (_) -> stock().transaction(this::book));
				asNextHolder("UPDATE book SET sold = sold + 10");
				stock().transaction(this::book);
			});
			assertThat(number("SELECT sold FROM book")).isEqualTo(11);
		}

		@Test
		void superclassWithTablePerClassHasSameResultAsWithoutLock() {
			assertSameAsWithoutLock("map", () -> stock().transaction(() -> item().sold++));
		}

		@Test
		void locksSameRowsAsUpdateAndNoEarlier() {
			afterLockedSale((_) -> stock().transaction(() -> {
				query("sold_item");
				assertThat(isLocked("book")).isFalse();
				entities().flush();
				assertThat(isLocked("book")).isTrue();
				assertThat(isLocked("supplier")).isFalse();
			}));
		}

		@Test
		void locksRowAfterThoseOfEarlierBatchedUpdates() {
			inView(() -> {
				Item first = item();
				stock().locked(() -> book().sell());
				CompletableFuture<Void> held = new CompletableFuture<>();
				CompletableFuture<Void> holder = inBackground(() -> stock().locked(() -> {
					jdbc().execute("UPDATE book SET sold = sold + 10");
					held.complete(null);
					await().until(() -> isLocked("item"));
				}));
				assertThat(held).succeedsWithin(TIMEOUT);
				entities().unwrap(Session.class).setJdbcBatchSize(10);
				stock().transaction(() -> first.sold++);
				assertThat(holder).succeedsWithin(TIMEOUT);
			});
			assertThat(number("SELECT sold FROM book")).isEqualTo(11);
		}

		@Test
		void takesNoSnapshot() {
			afterLockedSale((_) -> stock().transaction(() -> {
				entities().flush();
				this.admin.execute("UPDATE item SET sold = 5");
				assertThat(stock().read()).isEqualTo(5);
			}));
		}

		@Test
		void concurrentRequestsLoseNoUpdate() {
			int calls = callConcurrently(() -> afterLockedSale((_) -> stock().transaction(() -> query("sold_item"))),
					UnsupportedOperationException.class);
			assertThat(number("SELECT sold FROM book")).isEqualTo(calls).isEqualTo(60);
		}

		private void asNextHolder(String sql) {
			inBackground(() -> stock().locked(() -> jdbc().execute(sql))).join();
		}

		private void assertSameAsWithoutLock(String name, Runnable work) {
			assertThat(outcome(stock()::locked, name, work)).isEqualTo(outcome(stock()::transaction, name, work));
		}

		private List<Object> outcome(Consumer<Runnable> call, String name, Runnable work) {
			createArticles();
			List<Object> outcome = new ArrayList<>();
			inView(() -> {
				call.accept(() -> find(name).sell());
				work.run();
				work.run();
				outcome.add(find(name).notifications());
			});
			TABLES.forEach((table) -> outcome.add(this.admin.queryForList("SELECT * FROM " + table)));
			return outcome;
		}

		private void afterLockedSale(Consumer<Article> rest) {
			inView(() -> {
				stock().locked(() -> book().sell());
				rest.accept(book());
			});
		}

		private Article book() {
			return find("book");
		}

		private Article find(String name) {
			return (Article) entities().find(type(name), 1L);
		}

		Class<?> type(String name) {
			return entities().getMetamodel().entity(name).getJavaType();
		}

		private void query(String entity) {
			entities().createQuery("FROM " + entity, Object.class).getResultList();
		}

		private boolean isLocked(String table) {
			return this.admin.queryForList("SELECT id FROM " + table + " FOR UPDATE SKIP LOCKED").isEmpty();
		}

		private long number(String query) {
			return this.admin.queryForObject(query, Long.class);
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

	}

	@Nested
	class EnhancedOnH2 extends Contract implements OnDatabase.H2 {

		@Override
		SpringApplicationBuilder application() {
			return super.application()
				.resourceLoader(new DefaultResourceLoader(new EnhancingLoader(Articles.class.getName())));
		}

		@Test
		void entitiesAreEnhanced() {
			assertThat(type("book")).isAssignableTo(ManagedEntity.class);
		}

	}

	@Nested
	@Tag("long")
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

	}

	@Nested
	@Tag("long")
	class MariaDb extends Contract implements OnDatabase.MariaDb {

	}

	@Nested
	@Tag("long")
	class MySql extends Contract implements OnDatabase.MySql {

	}

}
