package io.github.redlock.sample;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Integration tests for two shop instances that share the embedded servers of the first
 * instance.
 */
class TicketShopIT {

	private final HttpClient http = HttpClient.newHttpClient();

	private static ConfigurableApplicationContext first;

	private static ConfigurableApplicationContext second;

	private static int databasePort;

	@BeforeAll
	static void startInstances() throws IOException {
		ShopPorts ports = ShopPorts.free(3);
		databasePort = ports.database();
		first = new SpringApplicationBuilder(TicketShopApplication.class)
			.run(ports.firstInstanceArguments("--server.port=0"));
		second = new SpringApplicationBuilder(TicketShopApplication.class)
			.run(ports.additionalInstanceArguments("--server.port=0", "--spring.profiles.active=nodes"));
	}

	@AfterAll
	static void stopInstances() {
		second.close();
		first.close();
	}

	private URI uri(ConfigurableApplicationContext context, String path) {
		return URI.create("http://localhost:" + context.getEnvironment().getProperty("local.server.port") + path);
	}

	private HttpResponse<String> post(ConfigurableApplicationContext context, String path)
			throws IOException, InterruptedException {
		return this.http.send(
				HttpRequest.newBuilder(uri(context, path)).POST(HttpRequest.BodyPublishers.noBody()).build(),
				HttpResponse.BodyHandlers.ofString());
	}

	private CompletableFuture<HttpResponse<String>> rush(ConfigurableApplicationContext context, int buyers) {
		return this.http.sendAsync(HttpRequest.newBuilder(uri(context, "/shows/concert/rush?buyers=" + buyers))
			.POST(HttpRequest.BodyPublishers.noBody())
			.build(), HttpResponse.BodyHandlers.ofString());
	}

	private Show show(String name) {
		return second.getBean(ShowRepository.class).find(name);
	}

	@Test
	void doesNotOversellWhenNodeFailsDuringSale() throws Exception {
		CompletableFuture<HttpResponse<String>> onFirst = rush(first, 300);
		CompletableFuture<HttpResponse<String>> onSecond = rush(second, 300);
		await().atMost(Duration.ofSeconds(60)).until(() -> show("concert").sold() > 50);
		first.getBean(RedisServers.class).all().get(0).kill();
		assertThat(onFirst.get(120, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
		assertThat(onSecond.get(120, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
		Show concert = show("concert");
		assertThat(concert.sold()).isEqualTo(500);
		assertThat(concert.available()).isZero();
		assertThat(concert.isConsistent()).isTrue();
		assertThat(post(first, "/shows/concert/tickets").statusCode()).isEqualTo(409);
	}

	@Test
	void transfersOnlyUnsoldSeats() throws Exception {
		assertThat(post(second, "/shows/matinee/tickets?buyer=ann").body()).contains("\"seat\":1");
		assertThat(post(first, "/shows/matinee/seats?to=opera&count=60").body()).contains("\"transferred\":49");
		assertThat(show("opera").capacity()).isEqualTo(149);
		assertThat(show("matinee").isConsistent()).isTrue();
		assertThat(post(first, "/shows/cinema/tickets").statusCode()).isEqualTo(404);
	}

	@Test
	void writesOneReportPerPeriodAcrossInstances() throws Exception {
		SalesReportJob onFirst = first.getBean(SalesReportJob.class);
		SalesReportJob onSecond = second.getBean(SalesReportJob.class);
		int written = 0;
		for (long period = -1; period > -20; period--) {
			long currentPeriod = period;
			CompletableFuture<Boolean> other = CompletableFuture.supplyAsync(() -> onSecond.write(currentPeriod));
			written += onFirst.write(currentPeriod) ? 1 : 0;
			written += other.get(20, TimeUnit.SECONDS) ? 1 : 0;
			written += onFirst.write(currentPeriod) ? 1 : 0;
		}
		assertThat(written).isEqualTo(19);
	}

	@Test
	void rejectsInvalidSeatTransfer() throws Exception {
		assertThat(post(first, "/shows/opera/seats?to=opera&count=1").statusCode()).isEqualTo(400);
		assertThat(post(first, "/shows/opera/seats?to=musical&count=-1").statusCode()).isEqualTo(400);
	}

	/** On Linux, a server that listens on all interfaces also accepts 127.0.0.2. */
	@Test
	@EnabledOnOs(OS.LINUX)
	void listensOnlyOnLoopbackAddress() {
		for (int port : List.of(uri(first, "/").getPort(), uri(second, "/").getPort(), databasePort)) {
			assertThatExceptionOfType(ConnectException.class).isThrownBy(() -> new Socket("127.0.0.2", port).close());
		}
	}

}
