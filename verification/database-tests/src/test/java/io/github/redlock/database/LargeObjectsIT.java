/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.Blob;
import java.sql.Clob;
import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.support.LogCapture;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.Version;
import org.hibernate.Hibernate;
import org.hibernate.annotations.DynamicUpdate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.BeanUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Named.named;

/** Tests entities with a {@code Clob} or a {@code Blob}, which cannot be compared. */
class LargeObjectsIT {

	private static final List<Class<? extends Viewed>> TYPES = List.of(Essay.class, Photo.class, Draft.class,
			Edition.class);

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

		@Bean
		PersistenceManagedTypes managedTypes() {
			return PersistenceManagedTypes.of(TYPES.stream().map(Class::getName).toArray(String[]::new));
		}

	}

	@MappedSuperclass
	static class Viewed {

		@Id
		long id = 1;

		long views;

	}

	@Entity(name = "essay")
	static class Essay extends Viewed {

		@Lob
		Clob body = Hibernate.getLobHelper().createClob("a");

		@ManyToOne
		Photo cover;

	}

	/** Has no image yet, so another writer can add one. */
	@Entity(name = "photo")
	static class Photo extends Viewed {

		@Lob
		Blob image;

	}

	@Entity(name = "draft")
	@DynamicUpdate
	static class Draft extends Viewed {

		@Lob
		Clob body = Hibernate.getLobHelper().createClob("a");

	}

	@Entity(name = "edition")
	static class Edition extends Viewed {

		@Lob
		Clob body = Hibernate.getLobHelper().createClob("a");

		@Version
		int version;

	}

	abstract static class Contract extends AbstractItemContract {

		@Override
		SpringApplicationBuilder application() {
			return new SpringApplicationBuilder(LargeObjectsIT.Application.class).web(WebApplicationType.NONE)
				.properties(WITHOUT_R2DBC, "spring.jpa.hibernate.ddl-auto=create");
		}

		@BeforeEach
		void createRows() {
			TYPES.forEach((type) -> {
				this.admin.execute("DELETE FROM " + table(type));
				stock().transaction(() -> entities().persist(BeanUtils.instantiateClass(type)));
			});
		}

		@ParameterizedTest
		@ValueSource(classes = { Essay.class, Photo.class })
		void rejectsWriteOfOlderEntity(Class<? extends Viewed> type) {
			Runnable request = () -> {
				stock().transaction(() -> find(type));
				stock().locked(() -> find(type).views++);
			};
			assertRejected(() -> inView(request));
			assertRejected(() -> stock().transaction(request));
			assertThat(views(type)).isZero();
		}

		@Test
		void rejectsWriteOfEntityFromEarlierLockedCall() {
			inView(() -> {
				stock().locked(this::viewEssay);
				assertRejected(() -> stock().locked(this::viewEssay));
			});
			assertThat(views(Essay.class)).isOne();
		}

		@Test
		void rejectsDynamicUpdateOfLargeObject() {
			inView(() -> {
				stock().transaction(() -> find(Draft.class));
				assertRejected(
						() -> stock().locked(() -> find(Draft.class).body = Hibernate.getLobHelper().createClob("b")));
			});
		}

		@ParameterizedTest
		@ValueSource(classes = { Draft.class, Edition.class })
		void writesOlderEntityThatCannotLoseLargeObject(Class<? extends Viewed> type) {
			inView(() -> {
				stock().transaction(() -> find(type));
				stock().locked(() -> find(type).views++);
			});
			assertThat(views(type)).isOne();
		}

		Stream<Named<Runnable>> correctRequestStoresItsView() {
			return Stream.of(named("loaded under the lock", () -> stock().locked(this::viewEssay)),
					named("only read under the lock", () -> {
						stock().transaction(this::viewEssay);
						stock().locked(() -> entities().createQuery("FROM essay", Essay.class).getResultList());
					}), named("written after the lock", () -> {
						stock().locked(() -> find(Essay.class));
						stock().transaction(this::viewEssay);
					}), named("refreshed under the lock", () -> {
						stock().transaction(() -> find(Essay.class));
						stock().locked(() -> {
							entities().refresh(find(Essay.class));
							viewEssay();
						});
					}), named("followed by a further lock", () -> stock().locked(() -> {
						viewEssay();
						this.redlock.run("other", (_) -> find(Essay.class));
					})), named("first of a batch", () -> stock().transaction(() -> {
						this.redlock.run("first", (_) -> viewEssay());
						this.redlock.run("second", (_) -> find(Photo.class));
					})), named("row already written by the transaction", () -> stock().transaction(() -> {
						find(Essay.class).views = 5;
						entities().flush();
						stock().locked(() -> find(Essay.class).views = 1);
					})), named("created under the lock", () -> stock().lockedWithoutTransaction(() -> {
						this.admin.execute("DELETE FROM essay");
						Essay essay = new Essay();
						essay.body = null;
						stock().transaction(() -> entities().persist(essay));
						stock().transaction(this::viewEssay);
					})));
		}

		@ParameterizedTest
		@MethodSource
		void correctRequestStoresItsView(Runnable request) {
			LogCapture.during(() -> inView(request));
			assertThat(views(Essay.class)).isOne();
		}

		@Test
		void deletesOlderEntity() {
			this.admin.execute("UPDATE essay SET cover_id = 1");
			inView(() -> {
				stock().transaction(() -> find(Essay.class));
				stock().locked(() -> {
					// Hibernate updates the essay first, to clear its reference.
					Essay essay = find(Essay.class);
					entities().remove(essay.cover);
					entities().remove(essay);
				});
			});
			assertThat(this.admin.queryForList("SELECT id FROM essay")).isEmpty();
		}

		private static void assertRejected(Runnable call) {
			LogCapture
				.during(() -> assertThatExceptionOfType(InvalidDataAccessApiUsageException.class).isThrownBy(call::run)
					.withMessageContainingAll("was loaded before that lock", "Blob or Clob", "EntityManager.refresh"));
		}

		private void viewEssay() {
			find(Essay.class).views++;
		}

		private <T> T find(Class<T> type) {
			return entities().find(type, 1L);
		}

		private long views(Class<?> type) {
			return this.admin.queryForObject("SELECT views FROM " + table(type), Long.class);
		}

		private static String table(Class<?> type) {
			return type.getAnnotation(Entity.class).name();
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
	class MySql extends Contract implements OnDatabase.MySql {

	}

}
