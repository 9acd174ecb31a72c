/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.github.redlock.support.LogCapture;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import org.hibernate.Hibernate;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.annotations.SQLRestriction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Named.named;

/**
 * Tests a lock after the request has written its entities. What those writes leave behind
 * must not count as a conflict, and must not hide the change of another writer.
 */
class OwnWritesIT {

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

		@Bean
		PersistenceManagedTypes managedTypes() {
			return PersistenceManagedTypes
				.of(Stream.of(Team.class, Player.class, Coach.class, Fan.class, Medal.class, Banner.class)
					.map(Class::getName)
					.toArray(String[]::new));
		}

	}

	@Entity(name = "team")
	static class Team {

		@Id
		long id = 1;

		long visits;

		@Column(columnDefinition = "DECIMAL(10, 2)")
		double rating;

		@Convert(converter = BlankAsNull.class)
		String motto;

		@Column(updatable = false)
		long tickets;

		@ManyToMany(mappedBy = "favorites")
		Set<Fan> followers = new HashSet<>();

		@OneToMany(mappedBy = "team", cascade = CascadeType.MERGE)
		List<Player> players = new ArrayList<>();

		@OneToMany(mappedBy = "sponsor")
		List<Player> sponsored = new ArrayList<>();

		@OneToOne(mappedBy = "team")
		Coach coach;

		@OneToMany
		@JoinColumn(name = "team_id", insertable = false, updatable = false)
		List<Fan> fans = new ArrayList<>();

		@OneToMany
		@JoinColumn(name = "team_id")
		Set<Medal> medals = new HashSet<>();

		@ElementCollection
		Map<Seat, String> seats = new HashMap<>();

		@ElementCollection
		Map<BigDecimal, String> prices = new HashMap<>();

		@ElementCollection
		List<String> notes = new ArrayList<>();

	}

	/** Repeats its association as a number. */
	@Entity(name = "player")
	@DynamicInsert
	static class Player {

		@Id
		long id = 1;

		Long goals;

		@ManyToOne
		@JoinTable(name = "sponsorship")
		Team sponsor;

		@ManyToOne
		@JoinColumn(name = "team_id")
		Team team;

		@Column(name = "team_id", insertable = false, updatable = false)
		Long teamId;

	}

	@Entity(name = "coach")
	@SQLRestriction("retired IS NULL")
	static class Coach {

		@Id
		long id = 1;

		int age;

		@Column(insertable = false, updatable = false)
		Boolean retired;

		@OneToOne
		Team team;

	}

	/** Repeats its number as an association. */
	@Entity(name = "fan")
	static class Fan {

		@Id
		long id = 1;

		@Column(name = "team_id")
		Long teamId;

		@ManyToOne
		@JoinColumn(name = "team_id", insertable = false, updatable = false)
		Team team;

		@ManyToMany
		@JoinTable(name = "favorite", joinColumns = @JoinColumn(name = "fan_id"),
				inverseJoinColumns = @JoinColumn(name = "team_id"))
		Set<Team> favorites = new HashSet<>();

	}

	/** Has a hash code that depends on a value, as with Lombok's {@code @Data}. */
	@Entity(name = "medal")
	static class Medal {

		@Id
		long id = 1;

		int place;

		@Override
		public boolean equals(Object other) {
			return other instanceof Medal medal && medal.id == this.id && medal.place == this.place;
		}

		@Override
		public int hashCode() {
			return Objects.hash(this.id, this.place);
		}

	}

	@Entity(name = "banner")
	@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
	static class Banner {

		@Id
		long id = 1;

		long views;

		LocalDateTime shown = LocalDateTime.of(2027, 1, 1, 0, 0, 0, 123_456_400);

	}

	@Embeddable
	static class Seat {

		int block;

	}

	static class BlankAsNull implements AttributeConverter<String, String> {

		@Override
		public String convertToDatabaseColumn(String value) {
			return StringUtils.hasText(value) ? value : null;
		}

		@Override
		public String convertToEntityAttribute(String column) {
			return Objects.toString(column, "");
		}

	}

	abstract static class Contract extends AbstractItemContract {

		@Override
		SpringApplicationBuilder application() {
			return new SpringApplicationBuilder(OwnWritesIT.Application.class).web(WebApplicationType.NONE)
				.properties(WITHOUT_R2DBC, "spring.jpa.hibernate.ddl-auto=create");
		}

		@BeforeEach
		void createTeams() {
			Stream
				.of("favorite", "sponsorship", "player", "coach", "fan", "medal", "team_seats", "team_prices",
						"team_notes", "team")
				.forEach((table) -> this.admin.execute("DELETE FROM " + table));
			this.admin.batchUpdate("INSERT INTO team (id, visits, rating, tickets) VALUES (1, 0, 0, 0), (2, 0, 0, 0)",
					"INSERT INTO player (id, team_id) VALUES (2, 1)", "INSERT INTO fan (id, team_id) VALUES (2, 1)");
		}

		Stream<Named<Consumer<Team>>> writes() {
			return Stream.of(named("child with a mirrored key", this::addPlayer),
					named("child with a mirrored association", this::addFan), named("one-to-one", this::addCoach),
					named("moved child", (team) -> team.players.get(0).team = entities().find(Team.class, 2L)),
					named("moved number", (team) -> team.fans.get(0).teamId = 2L),
					named("join table", (team) -> team.players.get(0).sponsor = team),
					named("many-to-many", (team) -> team.fans.get(0).favorites.add(team)),
					named("converted null", (team) -> team.motto = null),
					named("rounded double", (team) -> team.rating = 1.114),
					named("key without equals", (team) -> team.seats.put(new Seat(), "taken")),
					named("key with another scale", (team) -> team.prices.put(BigDecimal.TEN, "adult")),
					named("null element", (team) -> team.notes.add(null)));
		}

		@ParameterizedTest
		@MethodSource("writes")
		void ownWriteIsNoConflict(Consumer<Team> write) {
			afterWrite(write, (team) -> {
				List<Object> before = Arrays.asList(team.rating, team.motto, List.copyOf(team.players),
						List.copyOf(team.fans));
				LogCapture.during(() -> stock().transaction(() -> stock().locked(() -> {
					Stream.of("player", "fan", "coach", "team")
						.forEach((entity) -> entities().createQuery("FROM " + entity, Object.class).getResultList());
					team.visits++;
				})));
				stock().locked(() -> team.visits++);
				assertThat(Arrays.asList(team.rating, team.motto, List.copyOf(team.players), List.copyOf(team.fans)))
					.isEqualTo(before);
			});
			assertThat(this.admin.queryForObject("SELECT SUM(visits) FROM team", Long.class)).isEqualTo(2);
		}

		@ParameterizedTest
		@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
				UPDATE player SET team_id = 2 WHERE id = 2 | collection 'players'
				DELETE FROM player WHERE id = 2 | collection 'players'
				UPDATE fan SET team_id = 2 WHERE id = 2 | collection 'fans'
				UPDATE fan SET team_id = 2 WHERE id = 1 | attribute 'team'
				INSERT INTO favorite (fan_id, team_id) VALUES (3, 1) | collection 'followers'
				DELETE FROM coach | attribute 'coach'
				UPDATE coach SET retired = TRUE | attribute 'coach'
				UPDATE medal SET place = 3 | hash code
				""")
		void ownWriteDoesNotHideChangeOfAnotherWriter(String change, String reason) {
			this.admin.batchUpdate("INSERT INTO coach (id, age, team_id) VALUES (1, 40, 1)",
					"INSERT INTO medal (id, place, team_id) VALUES (1, 1, 1)", "INSERT INTO fan (id) VALUES (3)");
			afterWrite((team) -> {
				team.players.get(0).goals = 1L;
				team.coach.age++;
				entities().find(Fan.class, 3L).teamId = 2L;
				addFan(team);
			}, (team) -> {
				this.admin.execute(change);
				assertThatExceptionOfType(OptimisticLockingFailureException.class)
					.isThrownBy(() -> stock().locked(() -> team.visits++))
					.withMessageContaining(reason);
			});
		}

		@Test
		void columnThatInsertHasOmittedIsNotOverwrittenUnderLateLock() {
			afterWrite(this::addPlayer, (team) -> {
				Player player = entities().find(Player.class, 1L);
				this.admin.execute("UPDATE player SET goals = 5");
				LogCapture.during(() -> assertThatExceptionOfType(OptimisticLockingFailureException.class)
					.isThrownBy(() -> stock().transaction(() -> stock().locked(() -> player.goals = 1L)))
					.withMessageContaining("'goals'"));
			});
		}

		@Test
		void newChildGetsValueOfAnotherWriterWithoutFailingItsParent() {
			afterWrite((team) -> {
				addPlayer(team);
				entities().find(Player.class, 1L).goals = 1L;
			}, (team) -> {
				this.admin.execute("UPDATE player SET goals = 5");
				stock().locked(() -> assertThat(entities().find(Player.class, 1L).goals).isEqualTo(5));
			});
		}

		@Test
		void lateLockRejectsSaveThatCascadesToChangedChild() {
			assertLateLockRejects("UPDATE player SET goals = 5", "'goals'", (team) -> entities().merge(team));
		}

		@Test
		void saveDoesNotHideColumnThatItIgnoresFromLaterSearch() {
			assertLateLockRejects("UPDATE team SET tickets = 5", "'tickets'", (team) -> {
				entities().merge(team);
				entities().find(Team.class, 1L);
			});
		}

		@Test
		void cachedTimeThatDatabaseHasRoundedIsNoConflict() {
			stock().transaction(() -> entities().persist(new Banner()));
			LogCapture.during(() -> stock().transaction(() -> {
				Banner banner = entities().find(Banner.class, 1L);
				stock().locked(() -> banner.views++);
			}));
			assertThat(this.admin.queryForObject("SELECT views FROM banner", Long.class)).isOne();
		}

		private void assertLateLockRejects(String change, String reason, Consumer<Team> use) {
			afterWrite((team) -> team.visits++, (team) -> {
				this.admin.execute(change);
				LogCapture.during(() -> assertThatExceptionOfType(OptimisticLockingFailureException.class)
					.isThrownBy(() -> stock().transaction(() -> stock().locked(() -> use.accept(team))))
					.withMessageContaining(reason));
			});
		}

		/** Load a team with its collections, write, and go on in the same session. */
		private void afterWrite(Consumer<Team> write, Consumer<Team> rest) {
			inView(() -> {
				Team team = entities().find(Team.class, 1L);
				Stream
					.of(team.players, team.fans, team.followers, team.sponsored, team.medals, team.seats, team.prices,
							team.notes)
					.forEach(Hibernate::initialize);
				stock().transaction(() -> write.accept(team));
				rest.accept(team);
			});
		}

		private void addPlayer(Team team) {
			Player player = new Player();
			player.team = team;
			entities().persist(player);
		}

		private void addFan(Team team) {
			Fan fan = new Fan();
			fan.teamId = team.id;
			entities().persist(fan);
		}

		private void addCoach(Team team) {
			Coach coach = new Coach();
			coach.team = team;
			entities().persist(coach);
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
