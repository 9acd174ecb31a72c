package io.github.redlock.autoconfigure;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import javax.net.ssl.SSLParameters;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Sentinel;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.options.LockRules.Violation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.core.env.Environment;

/**
 * Validates the configuration at startup. Each error message names the property and its
 * value, and suggests a fix.
 */
final class RedlockSettingsValidator {

	private static final Logger logger = LoggerFactory.getLogger(RedlockSettingsValidator.class);

	private static final Set<String> LOOPBACK_HOSTS = Set.of("localhost", "127.0.0.1", "::1", "0:0:0:0:0:0:0:1");

	/**
	 * Maps each duration property to the smallest number that may be written without a
	 * unit.
	 */
	private static final Map<String, Long> MIN_WITHOUT_UNIT = Map.of("ttl", 1000L, "max-hold", Long.MAX_VALUE,
			"restart-quarantine", Long.MAX_VALUE, "wait-time", 100L, "connect-timeout", 100L, "command-timeout", 100L,
			"retry.delay", 10L, "retry.jitter", 10L, "hold-at-least", Long.MAX_VALUE, "fail-fast-after",
			Long.MAX_VALUE);

	private RedlockSettingsValidator() {
	}

	/**
	 * Reject a duration if it has no unit and was probably meant as seconds. Spring Boot
	 * would read such values as milliseconds.
	 */
	static void checkUnits(Environment environment, RedlockProperties properties) {
		Binder binder = Binder.get(environment);
		checkUnits(binder, ConfigurationPropertyName.of("redlock"));
		for (String lock : properties.locks().keySet()) {
			checkUnits(binder, ConfigurationPropertyName.adapt("redlock.locks." + lock, '.'));
			checkUnits(binder, ConfigurationPropertyName.of("redlock.locks").append("[" + lock + "]"));
		}
	}

	private static void checkUnits(Binder binder, ConfigurationPropertyName prefix) {
		MIN_WITHOUT_UNIT.forEach((name, minimum) -> {
			String text = binder.bind(prefix.append(name), Bindable.of(Object.class))
				.map(Object::toString)
				.orElseGet(() -> "");
			long number = text.trim().matches("\\d{1,18}") ? Long.parseLong(text.trim()) : 0;
			boolean mayBeMinutes = name.equals("ttl") || name.equals("wait-time");
			if (mayBeMinutes ? LockRules.looksLikeSeconds(number, minimum) : (number > 0 && number < minimum)) {
				throw new RedlockConfigurationException(
						prefix.append(name) + " = " + number + " has no unit, so it would be read as milliseconds.",
						"Add a unit: " + number + "s for seconds, or " + number + "ms for milliseconds.");
			}
		});
	}

	/** Check the settings of the fencing table, which must be enabled. */
	static void check(RedlockProperties.Fencing fencing) {
		if (!fencing.enabled()) {
			throw new RedlockConfigurationException(
					"redlock.fencing.jdbc.enabled = true requires fencing tokens, but redlock.fencing.enabled = false.",
					"Remove one of these properties.");
		}
		require("redlock.fencing.jdbc.retention", fencing.jdbc().retention(),
				(retention) -> (retention.compareTo(Duration.ofMinutes(1)) >= 0) ? Optional.empty()
						: Optional.of(new Violation("is shorter than one minute",
								"Use a time that exceeds the longest pause of a holder, such as 1d")));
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
		if (properties.waitForReplicas() != null) {
			require("redlock.wait-for-replicas", properties.waitForReplicas(), LockRules::waitForReplicas);
		}
		require("redlock.retry.count", properties.retry().count(), LockRules::retryCount);
		require("redlock.retry.delay", properties.retry().delay(), LockRules::notNegative);
		require("redlock.retry.jitter", properties.retry().jitter(), LockRules::notNegative);
		require("redlock.wait-time", properties.waitTime(), LockRules::waitTime);
		require("redlock.fail-fast-after", properties.failFastAfter(), LockRules::notNegative);
		properties.locks().forEach((name, lock) -> check("redlock.locks." + name + ".", lock));
		require("redlock.max-hold", properties.maxHold(), LockRules::maxHold);
		require("redlock.drift-factor", properties.driftFactor(), LockRules::driftFactor);
		require("redlock.auto-extend.after", properties.autoExtend().after(), LockRules::extendAfter);
		Duration quarantine = properties.restartQuarantine();
		if (!quarantine.isZero() && quarantine.compareTo(properties.ttl()) < 0) {
			throw new RedlockConfigurationException(
					"redlock.restart-quarantine = " + quarantine.toMillis() + "ms is shorter than redlock.ttl = "
							+ properties.ttl().toMillis() + "ms, so a restarted node could grant a lock twice.",
					"Set redlock.restart-quarantine to at least the longest TTL in use, or to 0 to disable it.");
		}
	}

	private static void check(String prefix, RedlockProperties.Lock lock) {
		require(prefix + "ttl", lock.ttl(), LockRules::ttl);
		require(prefix + "wait-time", lock.waitTime(), LockRules::waitTime);
		require(prefix + "fail-fast-after", lock.failFastAfter(), LockRules::notNegative);
		require(prefix + "hold-at-least", lock.holdAtLeast(), LockRules::holdAtLeast);
		require(prefix + "max-hold", lock.maxHold(), (maxHold) -> LockRules.maxHold(maxHold)
			.or(() -> LockRules.maxHold(maxHold, Objects.requireNonNullElse(lock.holdAtLeast(), Duration.ZERO))));
		require(prefix + "permits", lock.permits(), LockRules::permits);
		require(prefix + "retry.count", lock.retry().count(), LockRules::retryCount);
		require(prefix + "retry.delay", lock.retry().delay(), LockRules::notNegative);
		require(prefix + "retry.jitter", lock.retry().jitter(), LockRules::notNegative);
	}

	private static <T> void require(String property, @Nullable T value, Function<T, Optional<Violation>> rule) {
		if (value != null) {
			rule.apply(value).ifPresent((violation) -> {
				throw new RedlockConfigurationException(
						property + " = " + LockRules.format(value) + " " + violation.problem() + ".",
						violation.action() + ".");
			});
		}
	}

	/**
	 * Check a node list for duplicates and invalid SSL bundles. Also log a warning if
	 * there is only one node or an even number of nodes.
	 * @param property the name of the node list in messages
	 * @param factories the names of additional nodes that use a connection factory
	 */
	static void check(String property, List<Node> nodes, List<String> factories) {
		Map<String, Node> addresses = new HashMap<>();
		Set<String> names = new HashSet<>();
		for (Node node : nodes) {
			Node first = addresses.putIfAbsent(address(node), node);
			if (first != null) {
				throw new RedlockConfigurationException(
						property + " contains the address " + node.host() + ":" + node.port() + " twice (nodes '"
								+ first.name() + "' and '" + node.name()
								+ "'), so one server would count twice toward the quorum.",
						"List each independent Redis server only once.");
			}
			checkSsl(node);
		}
		Stream.concat(nodes.stream().map(Node::name), factories.stream()).forEach((name) -> {
			if (!names.add(name)) {
				throw new RedlockConfigurationException(property + " contains the name " + name + " twice.",
						"Give each node a unique name.");
			}
		});
		if (names.size() == 1) {
			logger.warn("{}: only one Redis node is in use, so locking pauses while it is down or fails over."
					+ " Three or five independent nodes tolerate such a failure.", property);
		}
		else if (names.size() % 2 == 0) {
			logger.warn("{} has an even number of nodes ({}). Removing one node would not reduce fault tolerance."
					+ " Use an odd number of nodes.", property, names.size());
		}
	}

	/**
	 * Return a normalized address for detecting duplicates. Loopback addresses are
	 * treated as equal. Other host names are not resolved, so that startup does not
	 * depend on DNS. The master name is included for a Sentinel node, because the same
	 * Sentinel address can serve several masters.
	 */
	static String address(Node node) {
		String master = (node.topology() instanceof Sentinel sentinel) ? sentinel.master() + "@" : "";
		String host = node.host().toLowerCase(Locale.ROOT);
		return master + (LOOPBACK_HOSTS.contains(host) ? "localhost" : host) + ":" + node.port();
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
