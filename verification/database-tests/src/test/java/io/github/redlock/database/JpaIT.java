/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.OffsetTime;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.support.LogCapture;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.PostUpdate;
import jakarta.persistence.Transient;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.http.HttpStatus;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests locks with JPA and Spring Boot's defaults, which include open-in-view. */
class JpaIT {

	@EnableAutoConfiguration
	@EnableJpaRepositories(considerNestedRepositories = true)
	@Import({ Stock.class, Shop.class, ShopController.class })
	static class Application {

	}

	/** Hides the bean type, which would disable the auto-configured persistence unit. */
	static class SessionFactoryBean {

		@Bean(defaultCandidate = false)
		Object sessionFactory(EntityManagerFactory entityManagerFactory) {
			return entityManagerFactory.unwrap(SessionFactory.class);
		}

	}

	@Entity(name = "item")
	static class Item {

		@Id
		long id;

		long sold;

		@Transient
		Runnable afterUpdate;

		@PostUpdate
		void updated() {
			if (this.afterUpdate != null) {
				this.afterUpdate.run();
			}
		}

	}

	/** Has attributes that the database does not return exactly as they were written. */
	@Entity(name = "invoice")
	static class Invoice {

		@Id
		long id = 1;

		long reminders;

		Instant created = Instant.parse("2026-01-01T00:00:00.123456789Z");

		String code = "A";

		@Embedded
		Price price = new Price();

		@Convert(converter = NoteConverter.class)
		Note note = new Note();

		@ManyToOne(fetch = FetchType.LAZY)
		Item item;

	}

	@Entity(name = "line")
	@IdClass(LineId.class)
	static class Line {

		@Id
		long invoice = 1;

		@Id
		long number = 2;

		long quantity;

		@Embedded
		Price price = new Price();

	}

	record LineId(long invoice, long number) {
	}

	/** Has attributes that the database completes or rewrites. */
	@Entity(name = "shipment")
	@DynamicInsert
	@DynamicUpdate
	static class Shipment {

		@Id
		long id = 1;

		long parcels;

		double weight = 10.25;

		String status;

		OffsetTime pickup = OffsetTime.parse("10:15:30.123456789+02:00");

		@Embedded
		Label label = new Label();

		@ManyToOne(cascade = CascadeType.ALL)
		Line line = new Line();

	}

	@Embeddable
	static class Label {

		String carrier = "post";

		@Column(insertable = false, updatable = false)
		Integer copies;

	}

	@Embeddable
	static class Price {

		BigDecimal amount = new BigDecimal("1.005");

	}

	/** Does not implement {@code equals}. */
	static class Note {

	}

	static class NoteConverter implements AttributeConverter<Note, String> {

		@Override
		public String convertToDatabaseColumn(Note note) {
			return "note";
		}

		@Override
		public Note convertToEntityAttribute(String column) {
			return new Note();
		}

	}

	interface Items extends JpaRepository<Item, Long> {

	}

	interface Invoices extends JpaRepository<Invoice, Long> {

	}

	static class Shop {

		private final Items items;

		Shop(Items items) {
			this.items = items;
		}

		@DistributedLock("item")
		@Transactional
		public void buy() {
			this.items.findById(1L).orElseThrow().sold++;
		}

		@DistributedLock("item")
		public void buy(Item detached) {
			detached.sold++;
			this.items.save(detached);
		}

	}

	@RestController
	record ShopController(Shop shop, Items items) {

		@PostMapping("/purchases")
		void buy() {
			this.items.findById(1L).orElseThrow();
			this.shop.buy();
		}

		@ExceptionHandler
		@ResponseStatus(HttpStatus.CONFLICT)
		void conflict(OptimisticLockingFailureException ex) {
		}

	}

	abstract static class Contract extends AbstractDatabaseContract {

		@Override
		SpringApplicationBuilder application() {
			return new SpringApplicationBuilder(Application.class).properties(WITHOUT_R2DBC, "server.port=0",
					"server.address=127.0.0.1", "spring.jpa.hibernate.ddl-auto=none",
					"spring.jpa.properties.hibernate.generate_statistics=true");
		}

		@BeforeEach
		void createTables() {
			this.admin.batchUpdate("DROP TABLE IF EXISTS invoice", "DROP TABLE IF EXISTS line",
					"DROP TABLE IF EXISTS shipment",
					"CREATE TABLE line (invoice INT, number INT, quantity INT, amount DECIMAL(10, 2))",
					"CREATE TABLE shipment (id INT, parcels INT, weight DOUBLE PRECISION, status VARCHAR(9) DEFAULT 'new',"
							+ " pickup TIME, carrier VARCHAR(9), copies INT DEFAULT 2, line_invoice INT, line_number INT)",
					"CREATE TABLE invoice (id BIGINT PRIMARY KEY, reminders BIGINT, created TIMESTAMP(3), code CHAR(3),"
							+ " amount DECIMAL(10, 2), note VARCHAR(9), item_id BIGINT)");
		}

		private Stock stock() {
			return this.context.getBean(Stock.class);
		}

		private Shop shop() {
			return this.context.getBean(Shop.class);
		}

		private Item item() {
			return this.context.getBean(Items.class).findById(1L).orElseThrow();
		}

		private void sellElsewhere() {
			this.admin.execute("UPDATE item SET sold = sold + 1");
		}

		/** Run code with a shared persistence context, and return its warnings. */
		private List<String> inView(Consumer<EntityManager> request) {
			EntityManagerFactory factory = this.context.getBean(EntityManagerFactory.class);
			try (EntityManager entities = factory.createEntityManager()) {
				TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
				return LogCapture.during(() -> request.accept(entities));
			}
			finally {
				TransactionSynchronizationManager.unbindResource(factory);
			}
		}

		@Test
		void everyRequestSucceedsAndIsRecorded() {
			RestClient client = RestClient
				.create("http://127.0.0.1:" + this.context.getEnvironment().getProperty("local.server.port"));
			int purchases = callConcurrently(() -> client.post().uri("/purchases").retrieve().toBodilessEntity(),
					HttpClientErrorException.Conflict.class);
			assertThat(sold()).isEqualTo(purchases).isEqualTo(60);
		}

		@Test
		void lockedMethodGetsEntityThatRequestHasLoadedBefore() {
			Items items = this.context.getBean(Items.class);
			Shop shop = shop();
			inView((entities) -> {
				Item item = items.findById(1L).orElseThrow();
				if (item.sold < 100) {
					shop.buy();
				}
				assertThat(item.sold).as("the locked method has changed the same object").isOne();
			});
		}

		@Test
		void rejectsChangedEntityInCallersTransaction() {
			// Start without a snapshot, which would hide the change.
			inView((entities) -> {
				item();
				sellElsewhere();
				assertOutdated(() -> stock().transaction(shop()::buy));
			});
			assertThat(sold()).isOne();
		}

		private static void assertOutdated(Runnable call) {
			assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(call::run)
				.withMessageContaining("was loaded before the lock");
		}

		@Test
		void doesNotWarnAboutMergeOfNewOrManagedEntity() {
			Invoices invoices = this.context.getBean(Invoices.class);
			assertThat(LogCapture.during(() -> stock().partlyFenced(() -> invoices.save(invoices.save(new Invoice())))))
				.isEmpty();
		}

		@Test
		void updatesEntityThatWasLoadedUnderOuterLockOnly() {
			inView((entities) -> this.redlock.run("job", (job) -> {
				item();
				sellElsewhere();
				shop().buy();
			}));
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void rejectsEntityThatWasLoadedUnderEarlierKeptLocks() {
			inView((entities) -> {
				Lock first = this.redlock.getLock("first");
				first.lock();
				Lock second = this.redlock.getLock("second");
				second.lock();
				// Load before the transaction, whose snapshot would hide the change.
				item();
				sellElsewhere();
				assertOutdated(() -> stock().transaction(() -> {
					second.unlock();
					first.unlock();
					shop().buy();
				}));
			});
			assertThat(sold()).isOne();
		}

		@Test
		void entityThatIsLoadedUnderLockCostsNoWarningAndNoQuery() {
			Statistics statistics = this.context.getBean(EntityManagerFactory.class)
				.unwrap(SessionFactory.class)
				.getStatistics();
			statistics.clear();
			assertThat(inView((entities) -> stock().locked(() -> item().sold++))).isEmpty();
			assertThat(statistics.getPrepareStatementCount()).as("one select and one update").isEqualTo(2);
			assertThat(LogCapture.during(() -> this.redlock.run("item", (lock) -> shop().buy(item()))))
				.as("warnings about a detached entity that was loaded under the lock")
				.isEmpty();
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void acceptsEntityThatIsRefreshedUnderLock() {
			assertThat(inView((entities) -> {
				Item item = item();
				sellElsewhere();
				stock().exempt(() -> {
					entities.refresh(item);
					item.sold++;
				});
			})).isEmpty();
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void ignoresUpdatesWithoutLock() {
			assertThat(inView((entities) -> {
				Item item = item();
				this.redlock.run("item", LockHandle::ensureValid);
				sellElsewhere();
				stock().transaction(() -> item.sold = 7);
			})).isEmpty();
		}

		@Test
		void valuesThatDatabaseHasRoundedAreNotConflicts() {
			inView((entities) -> {
				Invoice invoice = new Invoice();
				invoice.item = entities.getReference(Item.class, 1L);
				stock().transaction(() -> entities.persist(invoice));
				stock().locked(() -> invoice.reminders++);
				stock().locked(() -> invoice.reminders++);
			});
			assertThat(this.admin.queryForObject("SELECT reminders FROM invoice", Long.class)).isEqualTo(2);
		}

		@ParameterizedTest
		@CsvSource(quoteCharacter = '"', textBlock = """
				code = 'B',                      1
				created = '2026-01-01 00:00:02', 1
				amount = 1.02,                   0
				item_id = 1,                     0
				""")
		void copiesPlainValueAndFailsForAnyOther(String change, int reminders) {
			this.context.getBean(Invoices.class).save(new Invoice());
			inView((entities) -> {
				Invoice invoice = entities.find(Invoice.class, 1L);
				this.admin.execute("UPDATE invoice SET " + change);
				Runnable call = () -> stock().locked(() -> invoice.reminders++);
				if (reminders > 0) {
					call.run();
				}
				else {
					assertOutdated(call);
				}
			});
			assertThat(this.admin.queryForList("SELECT reminders FROM invoice WHERE " + change, Integer.class))
				.containsExactly(reminders);
		}

		@Test
		void supportsCompositeIdentifiers() {
			inView((entities) -> {
				Line line = new Line();
				stock().transaction(() -> entities.persist(line));
				stock().locked(() -> line.quantity++);
				this.admin.execute("UPDATE line SET quantity = 5");
				stock().locked(() -> line.quantity++);
			});
			assertThat(this.admin.queryForObject("SELECT quantity FROM line", Long.class)).isEqualTo(6);
		}

		@Test
		void defaultValuesAndCompositeReferencesAreNotConflicts() {
			inView((entities) -> {
				Shipment shipment = new Shipment();
				stock().transaction(() -> entities.persist(shipment));
				stock().locked(() -> shipment.parcels++);
				entities.refresh(shipment);
				stock().locked(() -> shipment.parcels++);
			});
			assertThat(this.admin.queryForObject("SELECT parcels FROM shipment", Long.class)).isEqualTo(2);
		}

		@Test
		void rejectsChangedEntityAfterPartialUpdateBeforeLock() {
			inView((entities) -> {
				Shipment shipment = new Shipment();
				stock().transaction(() -> entities.persist(shipment));
				this.admin.execute("UPDATE shipment SET parcels = 1");
				assertOutdated(() -> stock().transaction(() -> {
					shipment.status = "packed";
					entities.flush();
					stock().locked(() -> shipment.parcels++);
				}));
			});
			assertThat(this.admin.queryForObject("SELECT parcels FROM shipment", Long.class)).isOne();
		}

		@Test
		void doesNotFlushSessionWithManualFlushMode() {
			inView((entities) -> stock().locked(() -> {
				entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
				item().sold++;
			}));
			assertThat(sold()).isZero();
		}

		@Test
		void doesNotAddFlushUnderFencedHandle() {
			try (ConfigurableApplicationContext other = run(application().web(WebApplicationType.NONE));
					LockHandle lock = other.getBean(Redlock.class).acquire("item")) {
				this.admin.execute("DELETE FROM redlock_fence");
				Statistics statistics = other.getBean(EntityManagerFactory.class)
					.unwrap(SessionFactory.class)
					.getStatistics();
				statistics.setStatisticsEnabled(true);
				other.getBean(Stock.class).transaction(() -> {
					lock.fenceTransaction();
					other.getBean(EntityManager.class).find(Item.class, 1L).sold++;
				});
				assertThat(statistics.getFlushCount()).isOne();
			}
			assertThat(sold()).isOne();
		}

		@Test
		void startsIfPersistenceUnitIsExposedAsTwoBeans() {
			run(application().web(WebApplicationType.NONE).sources(SessionFactoryBean.class)).close();
		}

		@Test
		void rollsBackIfLockIsLostDuringFlush() {
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock().locked(() -> {
				LockHandle lock = CurrentLock.get();
				Item item = item();
				item.sold++;
				item.afterUpdate = () -> lose(lock);
			})).matches(LockLostException::isRolledBack);
			assertThat(sold()).isZero();
		}

		@Test
		void otherSpellingsEnableDetectionAndFencing() {
			try (ConfigurableApplicationContext other = run(application().web(WebApplicationType.NONE)
				.properties("redlock.transactions.detect-stale-reads=on", "redlock.fencing.jdbc.enabled=1",
						"redlock.fencing.jdbc.initialize-schema=always"))) {
				this.admin.execute("DELETE FROM redlock_fence");
				Item stale = other.getBean(Items.class).findById(1L).orElseThrow();
				assertThatExceptionOfType(DataAccessException.class)
					.isThrownBy(() -> other.getBean(Shop.class).buy(stale));
				other.getBean(Shop.class).buy();
				assertThat(this.admin.queryForList("SELECT token FROM redlock_fence")).hasSize(1);
			}
		}

		@Test
		void propertiesDisableDetectionAndEnableFencing() {
			try (ConfigurableApplicationContext other = run(application().web(WebApplicationType.NONE)
				.properties("redlock.transactions.detect-stale-reads=false", "redlock.fencing.jdbc.enabled=true",
						"redlock.fencing.jdbc.initialize-schema=always"))) {
				Item stale = other.getBean(Items.class).findById(1L).orElseThrow();
				assertThat(LogCapture.during(() -> other.getBean(Shop.class).buy(stale))).isEmpty();
				assertThat(sold()).isOne();
				this.admin.execute("UPDATE redlock_fence SET token = token + 1000000000");
				assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> other.getBean(Shop.class).buy());
				assertThat(sold()).isOne();
			}
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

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
