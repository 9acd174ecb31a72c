/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.lang.ref.WeakReference;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.LongStream;

import io.github.redlock.support.LogCapture;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.SecondaryTable;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.SessionImplementor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

/** Tests that observing the entities neither retains them nor rejects a correct merge. */
class EntityListenerIT {

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

	}

	@MappedSuperclass
	static class Generated {

		@Id
		@GeneratedValue(strategy = GenerationType.IDENTITY)
		Long id;

		int quantity;

		/** The database stores fewer digits, so the row differs from the entity. */
		BigDecimal price = new BigDecimal("1.239");

	}

	@Entity(name = "cart")
	static class Cart extends Generated {

		@ManyToOne(cascade = CascadeType.PERSIST)
		Buyer buyer = new Buyer();

	}

	/** Its cascade reaches a line before the cart, so Hibernate delays that insert. */
	@Entity(name = "buyer")
	static class Buyer extends Generated {

		@ManyToOne(cascade = CascadeType.PERSIST)
		CartLine latest = new CartLine();

	}

	@Entity(name = "cart_line")
	static class CartLine extends Generated {

		@ManyToOne(optional = false)
		Cart cart;

	}

	@Entity(name = "article")
	@SecondaryTable(name = "article_stock")
	static class Article {

		@Id
		long id;

		String title;

		@Column(table = "article_stock")
		int available;

	}

	@Entity(name = "review")
	static class Review {

		@Id
		long id;

		@ManyToOne(fetch = FetchType.LAZY, cascade = CascadeType.ALL)
		Article article;

	}

	abstract static class Contract extends AbstractDatabaseContract {

		@Override
		SpringApplicationBuilder application() {
			String generated = " (id BIGINT AUTO_INCREMENT PRIMARY KEY, quantity INT, price DECIMAL(10, 2), ";
			this.admin.batchUpdate("CREATE TABLE cart" + generated + "buyer_id BIGINT)",
					"CREATE TABLE buyer" + generated + "latest_id BIGINT)",
					"CREATE TABLE cart_line" + generated + "cart_id BIGINT NOT NULL)",
					"CREATE TABLE review (id BIGINT PRIMARY KEY, article_id BIGINT)",
					"CREATE TABLE article (id BIGINT PRIMARY KEY, title VARCHAR(9))",
					"CREATE TABLE article_stock (id BIGINT PRIMARY KEY, available INT)");
			return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
				.properties(WITHOUT_R2DBC, "spring.jpa.hibernate.ddl-auto=none",
						"spring.datasource.hikari.transaction-isolation=TRANSACTION_READ_COMMITTED");
		}

		@BeforeEach
		void reset() {
			this.admin.batchUpdate("DELETE FROM cart_line", "DELETE FROM article", "DELETE FROM article_stock",
					"INSERT INTO article VALUES (1, 'old')", "INSERT INTO article_stock VALUES (1, 10)");
		}

		@Test
		void aggregateWithIdentityKeysIsSavedAndChangedUnderOneLock() {
			assertThat(LogCapture.during(() -> stock().locked(() -> {
				Cart cart = new Cart();
				cart.buyer.latest.cart = cart;
				entities().persist(cart);
				List.of(cart, cart.buyer, cart.buyer.latest).forEach((each) -> each.quantity++);
			}))).isEmpty();
			assertThat(this.admin.queryForList("SELECT quantity FROM cart_line", Integer.class)).containsExactly(1);
		}

		@ParameterizedTest
		@ValueSource(booleans = { false, true })
		void importRetainsNothingAfterFlushAndClear(boolean locked) {
			Consumer<Runnable> transaction = locked ? stock()::locked : stock()::transaction;
			transaction.accept(() -> {
				List<WeakReference<Object>> references = new ArrayList<>();
				LongStream.range(2, 12).forEach((id) -> {
					Article article = new Article();
					article.id = id;
					entities().persist(article);
					flushAndClear(article, references);
					article = entities().find(Article.class, id);
					article.available++;
					flushAndClear(article, references);
				});
				await().until(() -> {
					System.gc();
					return references.stream().allMatch((reference) -> reference.refersTo(null));
				});
			});
		}

		/** Watch the entity and its entry, which contains the notes. */
		private void flushAndClear(Article article, List<WeakReference<Object>> references) {
			entities().flush();
			references.add(new WeakReference<>(article));
			references.add(new WeakReference<>(
					entities().unwrap(SessionImplementor.class).getPersistenceContextInternal().getEntry(article)));
			entities().clear();
		}

		@Test
		void mergesEntitiesThatWereLoadedUnderLock() {
			this.admin.batchUpdate("INSERT INTO article VALUES (?, 'old')",
					LongStream.range(2, 1000).mapToObj((id) -> new Object[] { id }).toList());
			this.admin.update("INSERT INTO article_stock SELECT id, 0 FROM article WHERE id > 1");
			assertThat(LogCapture.during(() -> stock().lockedWithoutTransaction(() -> {
				List<Article> detached = findAll();
				stock().transaction(() -> {
					findAll();
					detached.forEach(entities()::merge);
				});
			}))).isEmpty();
		}

		@Test
		void mergesEntityThatWasLoadedBeforeLockOnceItHasBeenForgotten() {
			Article old = find(1);
			Runnable save = () -> stock().locked(() -> entities().merge(old));
			assertThatIllegalStateException().isThrownBy(save::run);
			stock().transaction(() -> LongStream.range(0, 4096).forEach((count) -> {
				find(1);
				entities().clear();
			}));
			assertThatNoException().isThrownBy(save::run);
		}

		/** The application never reads the lazy article. The first merge loads it. */
		@Test
		void resultOfMergeCanBeSavedAgainWithEntityThatMergeHasLoaded() {
			this.admin.update("INSERT INTO review VALUES (1, 1)");
			assertThat(warningsUnderLock(() -> {
				AtomicReference<Review> review = new AtomicReference<>(entities().find(Review.class, 1L));
				stock().transaction(() -> review.set(entities().merge(review.get())));
				stock().transaction(() -> entities().merge(review.get()));
			})).isEmpty();
		}

		private List<String> warningsUnderLock(Runnable work) {
			return LogCapture.during(() -> this.redlock.run("item", (lock) -> work.run()));
		}

		private Article find(long id) {
			return entities().find(Article.class, id);
		}

		private List<Article> findAll() {
			return entities().createQuery("FROM article", Article.class).getResultList();
		}

		private Stock stock() {
			return this.context.getBean(Stock.class);
		}

		private EntityManager entities() {
			return this.context.getBean(EntityManager.class);
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

	}

	@Nested
	@Tag("long")
	class MySql extends Contract implements OnDatabase.MySql {

	}

}
