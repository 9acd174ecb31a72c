package io.github.redlock.integration;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.github.redlock.redis.RedisLockNodes;
import io.github.redlock.redis.RedisNodeSettings;
import io.github.redlock.spi.LockCommand;
import io.github.redlock.spi.LockRequest;
import io.github.redlock.testing.Jvm;
import io.github.redlock.testing.RedisServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A host name with two addresses, of which the first one accepts connections and says
 * nothing. A process of its own knows such a name.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "Elsewhere only one address leads to the machine itself")
class HostAddressesIT {

	@Test
	@Timeout(60)
	void secondAddressIsTriedWhereTheFirstOneStaysSilent(@TempDir Path directory) throws Exception {
		Path hosts = Files.writeString(directory.resolve("hosts"),
				"127.0.0.2 redis.example\n127.0.0.1 redis.example\n");
		try (RedisServer server = new RedisServer();
				ServerSocket silent = new ServerSocket(server.port(), 50, InetAddress.getByName("127.0.0.2"))) {
			List<String> command = Jvm.command(Client.class, "-Djdk.net.hosts.file=" + hosts);
			command.add(String.valueOf(server.port()));
			Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
			String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
			assertThat(output).contains("first address /127.0.0.2").contains("Granted");
			assertThat(silent.isBound()).isTrue();
		}
	}

	/**
	 * Asks the node once.
	 */
	static final class Client {

		public static void main(String[] args) throws Exception {
			System.out.println("first address /" + InetAddress.getAllByName("redis.example")[0].getHostAddress());
			try (RedisLockNodes nodes = new RedisLockNodes("redlock:")) {
				nodes.add(
						new RedisNodeSettings("node", "redis.example", Integer.parseInt(args[0]), null, null, 0, null),
						Duration.ofSeconds(1), Duration.ofMillis(200));
				System.out.println(
						nodes.nodes().get(0).ask(LockCommand.PROBE, LockRequest.NOTHING).get(20, TimeUnit.SECONDS));
			}
		}

	}

}
