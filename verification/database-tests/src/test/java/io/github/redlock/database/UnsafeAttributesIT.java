/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.Blob;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.support.LogCapture;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.PostLoad;
import jakarta.persistence.PreUpdate;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.dao.InvalidDataAccessResourceUsageException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests the attributes that are hard to update. If a lock cannot update one, it must fail
 * if the row has changed, and only then.
 */
class UnsafeAttributesIT {

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

		@Bean
		PersistenceManagedTypes managedTypes() {
			return PersistenceManagedTypes
				.of(Stream
					.of(Scan.class, Secret.class, Route.class, Profile.class, Series.class, Parcel.class, Report.class,
							Vault.class, Ticket.class, Reply.class)
					.map(Class::getName)
					.toArray(String[]::new));
		}

	}

	@MappedSuperclass
	static class Counted {

		@Id
		long id = 1;

		long visits;

	}

	@Entity(name = "scan")
	static class Scan extends Counted {

		@Lob
		Blob image = Hibernate.getLobHelper().createBlob(new byte[] { 1 });

	}

	/** Decrypts its attribute in place. */
	@Entity(name = "secret")
	static class Secret extends Counted {

		String phrase = "olleh";

		@PostLoad
		@PreUpdate
		void reverse() {
			this.phrase = new StringBuilder(this.phrase).reverse().toString();
		}

	}

	@Entity(name = "route")
	static class Route extends Counted {

		@Embedded
		Stops stops = new Stops();

	}

	@Embeddable
	static class Stops {

		int distance;

		@ElementCollection
		List<String> names = new ArrayList<>(List.of("Oslo"));

	}

	@Entity(name = "series")
	static class Series extends Counted {

		@ElementCollection
		@OrderColumn
		int[] points = { 1 };

	}

	@Entity(name = "parcel")
	static class Parcel extends Counted {

		@Embedded
		Size size = new Size();

	}

	@Embeddable
	static class Size {

		int weight;

	}

	@Entity(name = "report")
	static class Report extends Counted {

	}

	@Entity(name = "vault")
	static class Vault extends Counted {

		@Convert(converter = Salting.class)
		Coins coins = new Coins();

	}

	static class Coins {

		int count;

	}

	static class Salting implements AttributeConverter<Coins, String> {

		@Override
		public String convertToDatabaseColumn(Coins coins) {
			return coins.count + " " + UUID.randomUUID();
		}

		@Override
		public Coins convertToEntityAttribute(String column) {
			Coins coins = new Coins();
			coins.count = Integer.parseInt(column, 0, column.indexOf(' '), 10);
			return coins;
		}

	}

	@Entity(name = "ticket")
	static class Ticket extends Counted {

		@OneToMany(mappedBy = "ticket")
		List<Reply> replies = new ArrayList<>();

	}

	@Entity(name = "reply")
	static class Reply {

		@Id
		@GeneratedValue(strategy = GenerationType.IDENTITY)
		Long id;

		@ManyToOne
		Ticket ticket;

	}

	/**
	 * Its large object can be compared, but PostgreSQL reads it only in a transaction.
	 */
	@Entity(name = "biography")
	static class Profile extends Counted {

		@Lob
		String story = "Once";

	}

	abstract static class Contract extends AbstractDatabaseContract {

		@Override
		SpringApplicationBuilder application() {
			return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
				.properties(WITHOUT_R2DBC, "spring.jpa.hibernate.ddl-auto=create");
		}

		static Stream<Arguments> failsOnlyIfRowHasChanged() {
			return Stream.of(Arguments.of(new Scan(), "scan SET visits = 1", "attribute 'image'"),
					Arguments.of(new Secret(), "secret SET visits = 1", "attribute 'visits'"),
					Arguments.of(new Route(), "route SET distance = 1", "attribute 'stops'"),
					Arguments.of(new Parcel(), "parcel SET weight = 1", "attribute 'size'"),
					Arguments.of(new Vault(), "vault SET coins = '5 salt'", "attribute 'coins'"),
					Arguments.of(new Series(), "series_points SET points = 2", "collection 'points'"));
		}

		@ParameterizedTest
		@MethodSource
		void failsOnlyIfRowHasChanged(Counted entity, String change, String reason) {
			inRequest(entity, (loaded) -> {
				this.redlock.run("item", LockHandle::ensureValid);
				this.admin.execute("UPDATE " + change);
				assertThatExceptionOfType(OptimisticLockingFailureException.class)
					.isThrownBy(() -> this.redlock.run("item", LockHandle::ensureValid))
					.withMessageContainingAll(reason, "Load it only under the lock");
			});
		}

		@Test
		void readsLargeObjectWithoutTransaction() {
			inRequest(new Profile(), (loaded) -> {
				this.admin.execute("UPDATE biography SET visits = 1");
				this.redlock.run("item", (lock) -> assertThat(loaded.visits).isOne());
			});
		}

		@Test
		void namesEntityThatHasNoTable() {
			inRequest(new Report(), (loaded) -> {
				this.admin.execute("DROP TABLE report");
				assertThatExceptionOfType(InvalidDataAccessResourceUsageException.class)
					.isThrownBy(() -> this.redlock.run("item", LockHandle::ensureValid))
					.withMessageContainingAll("$Report", "detach it");
			});
		}

		@ParameterizedTest
		@ValueSource(booleans = { false, true })
		void childThatTransactionHasInsertedIsNoChangeOfDatabase(boolean addedFirst) {
			withTicket(() -> {
				Ticket ticket = entities().find(Ticket.class, 1L);
				Hibernate.initialize(ticket.replies);
				Reply reply = new Reply();
				reply.ticket = ticket;
				entities().persist(reply);
				Runnable lock = () -> this.redlock.run("item", (held) -> entities().find(Ticket.class, 1L));
				Runnable add = () -> ticket.replies.add(reply);
				(addedFirst ? List.of(add, lock) : List.of(lock, add)).forEach(Runnable::run);
				assertThat(ticket.replies).hasSize(3);
			});
		}

		@Test
		void childThatAnotherWriterHasInsertedFailsSearchForItsParent() {
			assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(() -> withTicket(() -> {
				Hibernate.initialize(entities().find(Ticket.class, 1L).replies);
				this.admin.execute("INSERT INTO reply (ticket_id) VALUES (1)");
				this.redlock.run("item", (lock) -> entities().find(Ticket.class, 1L));
			})).withMessageContaining("collection 'replies'");
		}

		/** Run a transaction on a ticket with two replies. */
		private void withTicket(Runnable work) {
			this.admin.batchUpdate("DELETE FROM reply", "DELETE FROM ticket",
					"INSERT INTO ticket (id, visits) VALUES (1, 0)", "INSERT INTO reply (ticket_id) VALUES (1), (1)");
			LogCapture.during(() -> this.context.getBean(Stock.class).transaction(work));
		}

		private EntityManager entities() {
			return this.context.getBean(EntityManager.class);
		}

		/** Store an entity, and load it again in a session that stays open. */
		private void inRequest(Counted entity, Consumer<Counted> request) {
			Stock stock = this.context.getBean(Stock.class);
			EntityManagerFactory factory = this.context.getBean(EntityManagerFactory.class);
			stock.transaction(() -> this.context.getBean(EntityManager.class).persist(entity));
			try (EntityManager view = factory.createEntityManager()) {
				TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
				view.getTransaction().begin();
				Counted loaded = view.find(entity.getClass(), 1L);
				view.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
				view.getTransaction().commit();
				request.accept(loaded);
			}
			finally {
				TransactionSynchronizationManager.unbindResource(factory);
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

}
