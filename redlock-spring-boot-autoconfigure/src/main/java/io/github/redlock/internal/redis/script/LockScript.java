package io.github.redlock.internal.redis.script;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

import org.springframework.data.redis.connection.ReturnType;

/**
 * One Lua script and the SHA-1 by which Redis knows it.
 */
public enum LockScript {

	ACQUIRE("request.lua", "acquire-uncontended.lua", "holders.lua", "queue.lua", "owner.lua", "acquire.lua"),

	EXTEND("request.lua", "holders.lua", "queue.lua", "extend.lua"),

	HEAL("request.lua", "holders.lua", "queue.lua", "heal.lua"),

	SWAP("request.lua", "holders.lua", "swap.lua"),

	RELEASE("request.lua", "release-uncontended.lua", "holders.lua", "queue.lua", "release.lua"),

	INFO("info.lua"),

	PROBE("probe.lua"),

	ANNOUNCE("announce.lua"),

	FENCE("fence.lua"),

	MASTERS("masters.lua"),

	SCAN("scan.lua"),

	INSPECT("owner.lua", "inspect.lua");

	/** The names of the files that make up the script, separated by commas. */
	private final String files;

	LockScript(String... files) {
		this.files = String.join(",", files);
	}

	/**
	 * What drivers are to make of the answer.
	 */
	public ReturnType returnType() {
		return (this == FENCE) ? ReturnType.INTEGER : ReturnType.MULTI;
	}

	/**
	 * The text, which is ASCII, for EVAL.
	 */
	public String text() {
		return Objects.requireNonNull(Loaded.TEXTS.get(this));
	}

	/**
	 * The digest, for EVALSHA.
	 */
	public String sha() {
		return Objects.requireNonNull(Loaded.DIGESTS.get(this));
	}

	private static String load(String resource) {
		try (InputStream stream = LockScript.class.getResourceAsStream(resource)) {
			if (stream == null) {
				throw new IllegalStateException(resource + " is missing from the jar of Redlock for Spring Boot");
			}
			return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static String sha1(String text) {
		try {
			byte[] digest = MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8));
			return HexFormat.of().formatHex(digest);
		}
		catch (NoSuchAlgorithmException ex) {
			throw new IllegalStateException("Every Java platform has SHA-1", ex);
		}
	}

	/**
	 * Loaded by whoever needs a script first, and so not while an application starts.
	 */
	private static final class Loaded {

		private static final Map<LockScript, String> TEXTS = new EnumMap<>(LockScript.class);

		private static final Map<LockScript, String> DIGESTS = new EnumMap<>(LockScript.class);

		static {
			for (LockScript script : values()) {
				String text = Arrays.stream(script.files.split(","))
					.map(LockScript::load)
					.collect(Collectors.joining("\n"));
				TEXTS.put(script, text);
				DIGESTS.put(script, sha1(text));
			}
		}

	}

}
