package io.github.redlock.sample;

import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.Redlock;

/**
 * Writes a periodic sales report. Every instance schedules this job. The lock prevents
 * concurrent runs, and the {@code report} table prevents a second run for the same
 * period.
 */
@Component
class SalesReportJob {

	private static final Logger logger = LoggerFactory.getLogger(SalesReportJob.class);

	private static final Duration PERIOD = Duration.ofSeconds(10);

	private final Redlock redlock;

	private final ShowRepository shows;

	private final String instance;

	private final Clock clock = Clock.systemUTC();

	SalesReportJob(Redlock redlock, ShowRepository shows, @Value("${server.port:8080}") String port) {
		this.redlock = redlock;
		this.shows = shows;
		this.instance = "instance on port " + port;
	}

	@Scheduled(cron = "*/10 * * * * *")
	void write() {
		try {
			write(this.clock.millis() / PERIOD.toMillis());
		}
		catch (LockNotAcquiredException ex) {
			logger.warn("Skipped the sales report: {}", ex.getMessage());
		}
	}

	/**
	 * Write the report for the given period, unless it already exists or another instance
	 * is writing it.
	 * @return {@code true} if this call wrote the report
	 */
	boolean write(long period) {
		Optional<LockHandle> acquired = this.redlock.tryAcquire("sales-report", Duration.ofSeconds(5));
		if (acquired.isEmpty()) {
			return false;
		}
		try (LockHandle lock = acquired.get()) {
			if (this.shows.hasReport(period)) {
				return false;
			}
			String text = this.shows.findAll()
				.stream()
				.map((show) -> show.name() + ": " + show.sold() + " of " + show.capacity() + " sold"
						+ (show.isConsistent() ? "" : ", inconsistent seat count"))
				.collect(Collectors.joining("; "));
			this.shows.addReport(period, text, this.instance);
			logger.info("Wrote sales report with fencing token {}: {}", lock.fencingToken(), text);
			return true;
		}
	}

}
