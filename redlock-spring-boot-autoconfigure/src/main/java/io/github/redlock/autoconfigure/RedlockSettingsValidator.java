package io.github.redlock.autoconfigure;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

import javax.net.ssl.SSLParameters;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Sentinel;
import io.github.redlock.spi.LockRules;
import io.github.redlock.spi.LockRules.Violation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.core.env.Environment;

/**
 * Checks what can be known at start-up, and names the property, its value and the remedy.
 */
final class RedlockSettingsValidator {

	private static final Logger logger = LoggerFactory.getLogger(RedlockSettingsValidator.class);

	private static final Set<String> THIS_MACHINE = Set.of("localhost", "127.0.0.1", "::1", "0:0:0:0:0:0:0:1");

	private static final Map<String, Integer> MIN_WITHOUT_UNIT = Map.of("ttl", 1000, "max-hold", 1000,
			"restart-quarantine", 1000, "wait-time", 100, "connect-timeout", 100, "command-timeout", 100, "retry.delay",
			10, "retry.jitter", 10);

	private RedlockSettingsValidator() {
	}

	/**
	 * Reject small numbers without a unit. They mean milliseconds, but suggest seconds.
	 */
	static void checkUnits(Environment environment) {
		MIN_WITHOUT_UNIT.forEach((name, minimum) -> {
			String text = Binder.get(environment)
				.bind("redlock." + name, Object.class)
				.map(Object::toString)
				.orElseGet(() -> "");
			if (text.matches("[1-9]\\d{0,2}") && Integer.parseInt(text) < minimum) {
				throw new RedlockConfigurationException(
						"redlock." + name + " = " + text + " has no unit and would mean " + text + " milliseconds.",
						"Add the unit: " + text + "s or " + text + "ms.");
			}
		});
	}

	static void check(RedlockProperties properties) {
		NodeCredentials.check(properties);
		require("redlock.key-prefix", properties.keyPrefix(), LockRules::keyPrefix);
		properties.sets()
			.forEach((name, set) -> require("redlock.sets." + name + ".key-prefix", set.keyPrefix(),
					LockRules::keyPrefix));
		require("redlock.ttl", properties.ttl(), LockRules::ttl);
		require("redlock.connect-timeout", properties.connectTimeout(), LockRules::timeout);
		require("redlock.command-timeout", properties.commandTimeout(), LockRules::timeout);
		require("redlock.restart-quarantine", properties.restartQuarantine(), LockRules::restartQuarantine);
		require("redlock.retry.count", properties.retry().count(), LockRules::retryCount);
		require("redlock.retry.delay", properties.retry().delay(), LockRules::retryPause);
		require("redlock.retry.jitter", properties.retry().jitter(), LockRules::retryPause);
		require("redlock.wait-time", properties.waitTime(), LockRules::waitTime);
		require("redlock.max-hold", properties.maxHold(), LockRules::maxHold);
		require("redlock.drift-factor", properties.driftFactor(), LockRules::driftFactor);
		require("redlock.auto-extend.after", properties.autoExtend().after(), LockRules::extendAfter);
		Duration quarantine = properties.restartQuarantine();
		if (!quarantine.isZero() && quarantine.compareTo(properties.ttl()) < 0) {
			throw new RedlockConfigurationException(
					"redlock.restart-quarantine = " + quarantine.toMillis() + "ms is shorter than redlock.ttl = "
							+ properties.ttl().toMillis() + "ms, so a restarted node could grant a lock twice.",
					"Set the quarantine to at least the longest TTL in use.");
		}
	}

	private static <T> void require(String property, @Nullable T value, Function<T, Optional<Violation>> rule) {
		if (value != null) {
			rule.apply(value).ifPresent((violation) -> {
				throw new RedlockConfigurationException(
						property + " = " + LockRules.format(value) + " " + violation.why() + ".",
						violation.remedy() + ".");
			});
		}
	}

	/**
	 * Check the nodes of one client together.
	 * @param property where they are listed
	 */
	static void check(String property, List<Node> nodes) {
		Set<String> addresses = new HashSet<>();
		Set<String> names = new HashSet<>();
		for (Node node : nodes) {
			if (!addresses.add(address(node))) {
				throw new RedlockConfigurationException(
						property + " has the address " + node.host() + ":" + node.port()
								+ " twice, so that one server would have two votes.",
						"List each independent Redis once.");
			}
			checkSsl(node);
			if (!names.add(node.name())) {
				throw new RedlockConfigurationException(property + " has the name " + node.name() + " twice.",
						"Give each node a name of its own, or none.");
			}
		}
		if (nodes.size() == 1) {
			logger.warn("{} has one entry: one node is no quorum, and its failure or restart can break a"
					+ " lock. Use three or five independent nodes for locks that matter.", property);
		}
		else if (!nodes.isEmpty() && nodes.size() % 2 == 0) {
			logger.warn("{} has {} entries: an even number survives no more failures than one node less."
					+ " Use an odd number.", property, nodes.size());
		}
	}

	/**
	 * The names of this machine are one address. Other names are not looked up, as that
	 * would make the start depend on the name service. Sentinel servers may manage
	 * several masters.
	 */
	static String address(Node node) {
		String master = (node.topology() instanceof Sentinel sentinel) ? sentinel.master() + "@" : "";
		String host = node.host().toLowerCase(Locale.ROOT);
		return master + (THIS_MACHINE.contains(host) ? "localhost" : host) + ":" + node.port();
	}

	private static void checkSsl(Node node) {
		SslBundle bundle = node.sslBundle();
		try {
			if (bundle != null) {
				bundle.createSslContext()
					.createSSLEngine()
					.setSSLParameters(new SSLParameters(bundle.getOptions().getCiphers(),
							bundle.getOptions().getEnabledProtocols()));
			}
		}
		catch (IllegalArgumentException ex) {
			throw new RedlockConfigurationException(
					"The SSL bundle of node " + node.name() + " is invalid: " + ex.getMessage() + ".",
					"Use protocols and ciphers that this JVM supports.", ex);
		}
	}

}
