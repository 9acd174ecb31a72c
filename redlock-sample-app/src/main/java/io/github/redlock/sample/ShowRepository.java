package io.github.redlock.sample;

import java.util.List;

import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Repository;

/**
 * Repository for shows, tickets, and reports. The repository uses fencing tokens to
 * reject stale writes.
 * <p>
 * A lock holder {@linkplain #registerToken registers its token} before reading a show. An
 * update succeeds only if no other token has been registered since then. Checking the
 * token only on write is not sufficient. A previous holder could write between the
 * current holder's read and write, and that update would be lost.
 */
@Repository
public class ShowRepository {

	private static final String SELECT_SHOWS = """
			SELECT name, capacity, available, fencing_token,
			       (SELECT COUNT(*) FROM ticket WHERE ticket.show_name = show.name) AS sold
			FROM show""";

	private static final RowMapper<Show> ROW_MAPPER = DataClassRowMapper.newInstance(Show.class);

	private final JdbcClient jdbc;

	ShowRepository(JdbcClient jdbc) {
		this.jdbc = jdbc;
	}

	public List<Show> findAll() {
		return this.jdbc.sql(SELECT_SHOWS + " ORDER BY name").query(ROW_MAPPER).list();
	}

	public Show find(String name) {
		return this.jdbc.sql(SELECT_SHOWS + " WHERE name = :name")
			.param("name", name)
			.query(ROW_MAPPER)
			.optional()
			.orElseThrow(() -> new UnknownShowException(name));
	}

	/**
	 * Register a fencing token so that writes from previous lock holders are rejected.
	 * Call this method before reading any data on which an update depends.
	 * @throws UnknownShowException if the show does not exist
	 * @throws StaleTokenException if a higher token is already registered
	 */
	public void registerToken(String name, long token) {
		int updated = this.jdbc
			.sql("UPDATE show SET fencing_token = :token WHERE name = :name AND fencing_token <= :token")
			.param("token", token)
			.param("name", name)
			.update();
		if (updated == 0) {
			throw new StaleTokenException(find(name), token);
		}
	}

	/**
	 * Set the number of available seats.
	 * @throws StaleTokenException if {@code token} is not the currently registered token
	 */
	public void setAvailable(String name, int available, long token) {
		int updated = this.jdbc
			.sql("UPDATE show SET available = :available WHERE name = :name AND fencing_token = :token")
			.param("available", available)
			.param("name", name)
			.param("token", token)
			.update();
		if (updated == 0) {
			throw new StaleTokenException(find(name), token);
		}
	}

	/**
	 * Set the total number of seats.
	 * @throws StaleTokenException if {@code token} is not the currently registered token
	 */
	void setCapacity(String name, int capacity, long token) {
		int updated = this.jdbc
			.sql("UPDATE show SET capacity = :capacity WHERE name = :name AND fencing_token = :token")
			.param("capacity", capacity)
			.param("name", name)
			.param("token", token)
			.update();
		if (updated == 0) {
			throw new StaleTokenException(find(name), token);
		}
	}

	/**
	 * Insert a ticket for the given seat.
	 * @throws DuplicateKeyException if the seat has already been sold
	 */
	public void addTicket(String show, int seat, String buyer) {
		this.jdbc.sql("INSERT INTO ticket (show_name, seat, buyer) VALUES (:show, :seat, :buyer)")
			.param("show", show)
			.param("seat", seat)
			.param("buyer", buyer)
			.update();
	}

	boolean hasReport(long period) {
		return this.jdbc.sql("SELECT COUNT(*) FROM report WHERE period = :period")
			.param("period", period)
			.query(Integer.class)
			.single() > 0;
	}

	void addReport(long period, String text, String author) {
		this.jdbc.sql("INSERT INTO report (period, text, author) VALUES (:period, :text, :author)")
			.param("period", period)
			.param("text", text)
			.param("author", author)
			.update();
	}

	/**
	 * Thrown when a show does not exist.
	 */
	public static final class UnknownShowException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		UnknownShowException(String name) {
			super("Show '" + name + "' does not exist");
		}

	}

	/**
	 * Thrown when a write is rejected because its fencing token is out of date.
	 */
	public static final class StaleTokenException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		StaleTokenException(Show show, long token) {
			super("Update of show '" + show.name() + "' rejected: fencing token " + token + " is stale (current token: "
					+ show.fencingToken() + ")");
		}

	}

}
