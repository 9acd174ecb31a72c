package io.github.redlock.autoconfigure;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

/**
 * Registers the resources and reflection hints that a native image requires.
 */
final class RedlockRuntimeHints implements RuntimeHintsRegistrar {

	@Override
	public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		hints.resources().registerPattern("io/github/redlock/internal/redis/script/*.lua");
		hints.resources().registerPattern("io/github/redlock/jdbc/*.sql");
		// The builder and the Jedis connection class are both looked up by name.
		hints.reflection().registerType(DefaultRedlockBuilder.class, MemberCategory.INVOKE_DECLARED_CONSTRUCTORS);
		hints.reflection().registerTypeIfPresent(classLoader, DefaultRedlockBuilder.JEDIS, (hint) -> {
		});
	}

}
