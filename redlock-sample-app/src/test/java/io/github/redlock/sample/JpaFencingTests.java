package io.github.redlock.sample;

import java.util.UUID;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.PersistenceConfiguration;
import jakarta.persistence.PersistenceException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for fencing tokens with JPA transactions, using the code from the fencing guide.
 */
class JpaFencingTests {

	private static final String OPERA = "opera";

	private static final int SEATS = 5;

	private static EntityManagerFactory factory;

	@BeforeAll
	static void open() {
		factory = new PersistenceConfiguration("shop").managedClass(Show.class)
			.property("jakarta.persistence.jdbc.url", "jdbc:h2:mem:" + UUID.randomUUID() + ";LOCK_TIMEOUT=1")
			.property("jakarta.persistence.schema-generation.database.action", "create")
			.createEntityManagerFactory();
	}

	@AfterAll
	static void close() {
		factory.close();
	}

	@BeforeEach
	void resetShow() {
		factory.runInTransaction((entityManager) -> entityManager.merge(new Show(OPERA, SEATS)));
	}

	private int available() {
		return factory.callInTransaction((entityManager) -> entityManager.find(Show.class, OPERA).getAvailable());
	}

	@Test
	void losesUpdateWhenTokenIsNotRegistered() {
		try (EntityManager first = factory.createEntityManager();
				EntityManager second = factory.createEntityManager()) {
			first.getTransaction().begin();
			Show firstRead = first.find(Show.class, OPERA);
			second.getTransaction().begin();
			Show secondRead = second.find(Show.class, OPERA);
			firstRead.setAvailable(firstRead.getAvailable() - 1);
			first.getTransaction().commit();
			secondRead.setAvailable(secondRead.getAvailable() - 1);
			second.getTransaction().commit();
		}
		assertThat(available()).as("available seats after two sales").isEqualTo(SEATS - 1);
	}

	@Test
	void blocksSecondHolderUntilFirstTransactionCommits() {
		try (EntityManager first = factory.createEntityManager();
				EntityManager second = factory.createEntityManager()) {
			first.getTransaction().begin();
			new Shop(first).sell(OPERA, 1);
			second.getTransaction().begin();
			assertThatExceptionOfType(PersistenceException.class).isThrownBy(() -> new Shop(second).sell(OPERA, 2));
			second.getTransaction().rollback();
			first.getTransaction().commit();
		}
		assertThat(available()).isEqualTo(SEATS - 1);
		factory.runInTransaction((entityManager) -> new Shop(entityManager).sell(OPERA, 2));
		assertThat(available()).isEqualTo(SEATS - 2);
	}

	@Test
	void rejectsHolderWithStaleToken() {
		factory.runInTransaction((entityManager) -> new Shop(entityManager).sell(OPERA, 2));
		assertThatExceptionOfType(OptimisticLockException.class)
			.isThrownBy(() -> factory.runInTransaction((entityManager) -> new Shop(entityManager).sell(OPERA, 1)));
		assertThat(available()).isEqualTo(SEATS - 1);
	}

	/**
	 * Sells one seat within the current transaction.
	 */
	private static final class Shop {

		private final EntityManager entityManager;

		Shop(EntityManager entityManager) {
			this.entityManager = entityManager;
		}

		void sell(String name, long token) {
			int updated = this.entityManager
				.createQuery(
						"UPDATE Show s SET s.fencingToken = :token WHERE s.name = :name AND s.fencingToken <= :token")
				.setParameter("token", token)
				.setParameter("name", name)
				.executeUpdate();
			if (updated == 0) {
				throw new OptimisticLockException("Stale fencing token");
			}
			Show show = this.entityManager.find(Show.class, name);
			show.setAvailable(show.getAvailable() - 1);
		}

	}

	/**
	 * JPA entity for a show.
	 */
	@Entity(name = "Show")
	static class Show {

		@Id
		private String name;

		private int available;

		private long fencingToken;

		protected Show() {
		}

		Show(String name, int available) {
			this.name = name;
			this.available = available;
		}

		String getName() {
			return this.name;
		}

		int getAvailable() {
			return this.available;
		}

		void setAvailable(int available) {
			this.available = available;
		}

		long getFencingToken() {
			return this.fencingToken;
		}

	}

}
