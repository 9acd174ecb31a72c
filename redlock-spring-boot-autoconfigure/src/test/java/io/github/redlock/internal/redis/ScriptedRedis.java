/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.internal.redis.script.LockScript;
import org.luaj.vm2.Globals;
import org.luaj.vm2.LoadState;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.compiler.LuaC;
import org.luaj.vm2.lib.BaseLib;
import org.luaj.vm2.lib.MathLib;
import org.luaj.vm2.lib.OneArgFunction;
import org.luaj.vm2.lib.StringLib;
import org.luaj.vm2.lib.TableLib;
import org.luaj.vm2.lib.TwoArgFunction;
import org.luaj.vm2.lib.VarArgFunction;

import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.data.redis.connection.RedisScriptingCommands;
import org.springframework.data.redis.connection.ReturnType;
import org.springframework.data.redis.core.script.DigestUtils;

/**
 * A simulated Redis server that runs the production Lua scripts against a simulated
 * clock. It supports only the features that the scripts need: strings, sorted sets, key
 * expiry and a script cache. The {@code LockNodeContract} tests verify that this class
 * behaves like a real server. This class is not thread-safe.
 */
public final class ScriptedRedis implements RedisScriptingCommands {

	private static final String COUNTER = "t";

	private static final Map<String, Prototype> COMPILED = new ConcurrentHashMap<>();

	private static final Map<String, LockScript> SCRIPTS = new HashMap<>();

	static {
		for (LockScript script : LockScript.values()) {
			SCRIPTS.putIfAbsent(script.sha(), script);
		}
	}

	private final LongSupplier clock;

	private final Globals lua = new Globals();

	private final Map<String, LuaClosure> closures = new HashMap<>();

	private final Set<String> loaded = new HashSet<>();

	private final Map<String, Entry> data = new HashMap<>();

	private Witness witness = new Witness() {
	};

	private RuntimeException error;

	private String caller = "";

	private long now;

	private int longestReply;

	/**
	 * Create a server that reads the current time, in milliseconds, from the given clock.
	 */
	public ScriptedRedis(LongSupplier clock) {
		this.clock = clock;
		this.lua.load(new BaseLib());
		this.lua.load(new PackageTable());
		this.lua.load(new MathLib());
		this.lua.load(new StringLib());
		this.lua.load(new TableLib());
		LoadState.install(this.lua);
		LuaC.install(this.lua);
		// LuaJ 3.0.1 ignores the precision of a format.
		LuaValue format = this.lua.get("string").get("format");
		this.lua.get("string").set("format", new VarArgFunction() {
			@Override
			public Varargs invoke(Varargs args) {
				return format.invoke(valueOf(args.checkjstring(1).replace("%.0f", "%d")), args.subargs(2));
			}
		});
		LuaTable redis = new LuaTable();
		redis.set("call", new VarArgFunction() {
			@Override
			public Varargs invoke(Varargs args) {
				LuaValue reply = execute(args);
				return (reply.istable() && !reply.get("err").isnil()) ? error(reply.get("err").tojstring()) : reply;
			}
		});
		redis.set("pcall", new VarArgFunction() {
			@Override
			public Varargs invoke(Varargs args) {
				return execute(args);
			}
		});
		redis.set("error_reply", new OneArgFunction() {

			@Override
			public LuaValue call(LuaValue message) {
				LuaTable reply = new LuaTable();
				reply.set("err", message);
				return reply;
			}

		});
		redis.set("sha1hex", new OneArgFunction() {
			@Override
			public LuaValue call(LuaValue text) {
				return valueOf(DigestUtils.sha1DigestAsHex(text(text)));
			}
		});
		this.lua.set("redis", redis);
		// The lock script runs each request with 'pcall', passing the lock value first.
		LuaValue pcall = this.lua.get("pcall");
		this.lua.set("pcall", new VarArgFunction() {
			@Override
			public Varargs invoke(Varargs args) {
				ScriptedRedis.this.caller = text(args.arg(2));
				return pcall.invoke(args);
			}
		});
	}

	/** Set the observer of script executions, writes and published messages. */
	public void setWitness(Witness witness) {
		this.witness = witness;
	}

	/**
	 * Make every script fail with the given error. Pass {@code null} to let scripts run
	 * normally again.
	 */
	public void setError(RuntimeException error) {
		this.error = error;
	}

	/** Delete all data. */
	public void wipe() {
		this.data.clear();
	}

	/**
	 * Return the value of a string key or a fencing counter, or {@code null} if there is
	 * no such value.
	 */
	public String get(String key) {
		this.now = this.clock.getAsLong();
		Entry entry = live(key);
		return (entry == null) ? null
				: (entry.value != null) ? entry.value : Objects.toString(entry.scores.get(COUNTER), null);
	}

	/** Return all lock values that a lock key contains, one for each holder. */
	public Set<String> values(String key) {
		this.now = this.clock.getAsLong();
		Entry entry = live(key);
		if (entry == null || entry.value != null) {
			return (entry != null) ? Set.of(entry.value) : Set.of();
		}
		return entry.members.stream()
			.filter((member) -> isHolder(member) && entry.scores.get(member) > this.now)
			.map(ScriptedRedis::valueOfHolder)
			.collect(Collectors.toSet());
	}

	/** Return the size of the longest list that a command has returned. */
	public int longestReply() {
		return this.longestReply;
	}

	/** Return the TTL of a key in milliseconds, or -2 if the key does not exist. */
	public long pttl(String key) {
		this.now = this.clock.getAsLong();
		Entry entry = live(key);
		return (entry == null) ? -2 : entry.expiresAt - this.now;
	}

	/** Set a key directly, as another client would. */
	public void set(String key, String value, long ttlMillis) {
		this.data.put(key, new Entry(value, this.clock.getAsLong() + ttlMillis));
	}

	/** Set a key that never expires, as an application would for its own data. */
	public void setWithoutExpiry(String key, String value) {
		this.data.put(key, new Entry(value, Long.MAX_VALUE));
	}

	/** Set a fencing counter directly. */
	public void setFence(String key, long token) {
		Entry counter = new Entry(null, Long.MAX_VALUE);
		counter.add(COUNTER, token);
		this.data.put(key, counter);
	}

	public void delete(String key) {
		this.data.remove(key);
	}

	/** Return the keys that have not expired. */
	public List<String> keys() {
		return List.copyOf(this.data.keySet()).stream().filter((key) -> pttl(key) != -2).sorted().toList();
	}

	boolean isCached(LockScript script) {
		return this.loaded.contains(script.sha());
	}

	@Override
	public void scriptFlush() {
		this.loaded.clear();
	}

	@Override
	public void scriptKill() {
		throw new UnsupportedOperationException();
	}

	@Override
	public String scriptLoad(byte[] script) {
		throw new UnsupportedOperationException();
	}

	@Override
	public List<Boolean> scriptExists(String... scriptShas) {
		throw new UnsupportedOperationException();
	}

	@Override
	public <T> T evalSha(byte[] scriptSha, ReturnType returnType, int numKeys, byte[]... keysAndArgs) {
		return evalSha(new String(scriptSha, StandardCharsets.US_ASCII), returnType, numKeys, keysAndArgs);
	}

	@Override
	public <T> T evalSha(String scriptSha, ReturnType returnType, int numKeys, byte[]... keysAndArgs) {
		checkError();
		if (!this.loaded.contains(scriptSha)) {
			throw new InvalidDataAccessApiUsageException("NOSCRIPT No matching script. Please use EVAL.");
		}
		return run(scriptSha, numKeys, keysAndArgs);
	}

	@Override
	public <T> T eval(byte[] script, ReturnType returnType, int numKeys, byte[]... keysAndArgs) {
		checkError();
		String source = new String(script, StandardCharsets.US_ASCII);
		String sha = Stream.of(LockScript.values())
			.filter((known) -> known.text().equals(source))
			.map(LockScript::sha)
			.findAny()
			.orElseThrow(() -> new IllegalArgumentException("Unknown script"));
		this.loaded.add(sha);
		return run(sha, numKeys, keysAndArgs);
	}

	private void checkError() {
		if (this.error != null) {
			throw this.error;
		}
	}

	@SuppressWarnings("unchecked")
	private <T> T run(String sha, int numKeys, byte[]... keysAndArgs) {
		LuaTable keys = new LuaTable();
		LuaTable args = new LuaTable();
		for (int i = 0; i < keysAndArgs.length; i++) {
			LuaString text = LuaString.valueOf(keysAndArgs[i]);
			if (i < numKeys) {
				keys.set(i + 1, text);
			}
			else {
				args.set(i - numKeys + 1, text);
			}
		}
		this.lua.set("KEYS", keys);
		this.lua.set("ARGV", args);
		this.caller = "";
		// Read the clock only once per script, so that keys do not expire while the
		// script runs. Redis behaves in the same way.
		this.now = this.clock.getAsLong();
		LuaValue result = this.closures.computeIfAbsent(sha, this::compile).call();
		Object reply = toReply(result);
		this.witness.ran(SCRIPTS.get(sha).name(), keysAndArgs, reply);
		if (reply instanceof RuntimeException failure) {
			throw failure;
		}
		return (T) reply;
	}

	/**
	 * Convert a script's result to a reply as Redis does: a number becomes an integer,
	 * and {@code false} becomes a null reply.
	 */
	private static Object toReply(LuaValue result) {
		if (!result.istable()) {
			return (result instanceof LuaString text) ? bytes(text)
					: result.isnumber() ? (Long) (long) result.todouble() : null;
		}
		if (!result.get("err").isnil()) {
			return new InvalidDataAccessApiUsageException(result.get("err").tojstring());
		}
		List<Object> list = new ArrayList<>();
		for (int i = 1; i <= result.length(); i++) {
			list.add(toReply(result.get(i)));
		}
		return list;
	}

	private LuaClosure compile(String sha) {
		return new LuaClosure(COMPILED.computeIfAbsent(sha, (key) -> {
			try {
				return this.lua.compilePrototype(new StringReader(SCRIPTS.get(key).text()), key);
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}), this.lua);
	}

	private Entry live(String key) {
		Entry entry = this.data.get(key);
		if (entry != null && this.now > entry.expiresAt) {
			this.data.remove(key);
			return null;
		}
		return entry;
	}

	private LuaValue execute(Varargs args) {
		String key = (args.narg() > 1) ? text(args.arg(2)) : "";
		Entry entry = live(key);
		String command = args.arg1().tojstring();
		if (command.startsWith("Z")) {
			return (entry != null && entry.value != null) ? wrongType()
					: executeOnSortedSet(command, key, (entry != null) ? entry : new Entry(null, Long.MAX_VALUE), args);
		}
		return switch (command) {
			case "GET" -> (entry == null) ? LuaValue.FALSE : (entry.value == null) ? wrongType()
					: LuaString.valueOf(entry.value.getBytes(StandardCharsets.UTF_8));
			case "PTTL" -> LuaValue
				.valueOf((entry == null) ? -2 : (entry.expiresAt == Long.MAX_VALUE) ? -1 : entry.expiresAt - this.now);
			case "DEL" -> {
				written(key, entry, 0);
				yield LuaValue.valueOf((this.data.remove(key) != null) ? 1 : 0);
			}
			case "PEXPIRE" -> {
				if (args.narg() > 3) {
					throw new IllegalArgumentException("PEXPIRE has no options in Redis 6.0");
				}
				if (entry == null) {
					yield LuaValue.ZERO;
				}
				if (entry.value != null) {
					written(key, entry, args.checklong(3));
				}
				entry.expiresAt = this.now + args.checklong(3);
				yield LuaValue.ONE;
			}
			case "SET" -> set(key, entry, args);
			case "TIME" -> list(List.of(Long.toString(this.now / 1000), Long.toString(this.now % 1000 * 1000)));
			case "PUBLISH" -> {
				this.witness.published(key, text(args.arg(3)));
				yield LuaValue.ZERO;
			}
			default -> throw new IllegalArgumentException("Unsupported command: " + command);
		};
	}

	private LuaValue executeOnSortedSet(String command, String key, Entry set, Varargs args) {
		String member = binary(args.arg(3));
		switch (command) {
			case "ZSCORE":
				return set.scores.containsKey(member) ? LuaString.valueOf(set.scores.get(member).toString())
						: LuaValue.FALSE;
			case "ZRANK":
				return set.scores.containsKey(member) ? LuaValue.valueOf(set.members.headSet(member).size())
						: LuaValue.FALSE;
			case "ZADD":
				if (member.equals("GT")) {
					// The scripts use this option only as "GT CH <score> <member>".
					boolean higher = args.checklong(5) > set.scores.getOrDefault(binary(args.arg(6)), Long.MIN_VALUE);
					return !higher ? LuaValue.ZERO : executeOnSortedSet(command, key, set,
							LuaValue.varargsOf(args.arg(1), args.arg(2), args.subargs(5)));
				}
				for (int i = 3; i < args.narg(); i += 2) {
					String added = binary(args.arg(i + 1));
					long score = args.checklong(i);
					if (isHolder(added) && !Long.valueOf(score).equals(set.scores.get(added))) {
						this.witness.written(key, set.scores.containsKey(added) ? valueOfHolder(added) : null,
								this.caller, score - this.now);
					}
					set.add(added, score);
				}
				this.data.put(key, set);
				return LuaValue.ONE;
			case "ZREM":
				for (int i = 3; i <= args.narg(); i++) {
					set.remove(binary(args.arg(i)));
				}
				if (set.members.isEmpty()) {
					this.data.remove(key);
				}
				return LuaValue.ONE;
			default:
				return range(command, set, args);
		}
	}

	private LuaValue range(String command, Entry set, Varargs args) {
		Stream<String> members = switch (command) {
			case "ZRANGE" -> {
				int first = (args.checkint(3) < 0) ? set.members.size() + args.checkint(3) : args.checkint(3);
				int last = (args.checkint(4) < 0) ? set.members.size() + args.checkint(4) : args.checkint(4);
				yield set.members.stream().limit(Math.max(last + 1, 0)).skip(Math.max(first, 0));
			}
			case "ZRANGEBYSCORE" -> set.between(set.members, args.arg(3), args.arg(4));
			case "ZREVRANGEBYSCORE" -> set.between(set.members.descendingSet(), args.arg(4), args.arg(3));
			default -> throw new IllegalArgumentException("Unsupported command: " + command);
		};
		boolean withScores = args.optjstring(5, "").equals("WITHSCORES");
		int limitAt = withScores ? 6 : 5;
		if (args.optjstring(limitAt, "").equals("LIMIT")) {
			members = members.skip(args.checkint(limitAt + 1)).limit(args.checkint(limitAt + 2));
		}
		return list(members
			.flatMap((each) -> withScores ? Stream.of(each, set.scores.get(each).toString()) : Stream.of(each))
			.toList());
	}

	private LuaValue list(List<String> elements) {
		this.longestReply = Math.max(this.longestReply, elements.size());
		return LuaValue.listOf(elements.stream()
			.map((each) -> LuaString.valueOf(each.getBytes(StandardCharsets.ISO_8859_1)))
			.toArray(LuaValue[]::new));
	}

	private static LuaValue wrongType() {
		LuaTable error = new LuaTable();
		error.set("err", LuaString.valueOf("WRONGTYPE Operation against a key holding the wrong kind of value"));
		return error;
	}

	private static boolean isHolder(String member) {
		return Character.isDigit(member.charAt(0)) && member.contains(":");
	}

	private static String valueOfHolder(String member) {
		return member.substring(member.indexOf(':') + 1);
	}

	private static byte[] bytes(LuaValue value) {
		LuaString string = value.checkstring();
		return Arrays.copyOfRange(string.m_bytes, string.m_offset, string.m_offset + string.m_length);
	}

	private static String text(LuaValue value) {
		return new String(bytes(value), StandardCharsets.UTF_8);
	}

	/**
	 * Convert a Lua string to a Java string with one character per byte, because the
	 * members of a sorted set can contain binary data.
	 */
	private static String binary(LuaValue value) {
		return new String(bytes(value), StandardCharsets.ISO_8859_1);
	}

	private LuaValue set(String key, Entry entry, Varargs args) {
		long ttl = Long.MAX_VALUE;
		for (int i = 4; i <= args.narg(); i++) {
			switch (args.arg(i).tojstring().toUpperCase(Locale.ROOT)) {
				case "PX" -> ttl = args.arg(++i).tolong();
				case "NX" -> {
					if (entry != null) {
						return LuaValue.FALSE;
					}
				}
				default -> throw new IllegalArgumentException("Unsupported command: SET " + args.arg(i));
			}
		}
		if (ttl <= 0) {
			throw new InvalidDataAccessApiUsageException("ERR invalid expire time in 'set' command");
		}
		written(key, entry, ttl);
		this.data.put(key, new Entry(text(args.arg(3)), (ttl == Long.MAX_VALUE) ? ttl : this.now + ttl));
		return LuaValue.TRUE;
	}

	private void written(String key, Entry before, long ttl) {
		this.witness.written(key, (before != null) ? before.value : null, this.caller, ttl);
	}

	/** Observes the effects of scripts. */
	public interface Witness {

		/**
		 * Called after a script has run.
		 * @param script the script name
		 * @param arguments the {@code KEYS} values, followed by the {@code ARGV} values
		 * @param result the reply
		 */
		default void ran(String script, byte[][] arguments, Object result) {
		}

		/**
		 * Called when a script writes to a key.
		 * @param key the key
		 * @param before the previous value, or {@code null} if there was none
		 * @param by the lock value of the request
		 * @param ttlMillis the new TTL, or 0 if the key is deleted
		 */
		default void written(String key, String before, String by, long ttlMillis) {
		}

		/** Called when a script publishes a message. */
		default void published(String channel, String message) {
		}

	}

	/**
	 * The data of one key. The key is a string if {@code value} is set, and a sorted set
	 * otherwise.
	 */
	private static final class Entry {

		private final String value;

		private final Map<String, Long> scores = new HashMap<>();

		private final NavigableSet<String> members = new TreeSet<>(
				Comparator.<String>comparingLong(this.scores::get).thenComparing(Comparator.naturalOrder()));

		private long expiresAt;

		private Entry(String value, long expiresAt) {
			this.value = value;
			this.expiresAt = expiresAt;
		}

		private void add(String member, long score) {
			remove(member);
			this.scores.put(member, score);
			this.members.add(member);
		}

		private void remove(String member) {
			if (this.scores.containsKey(member)) {
				this.members.remove(member);
				this.scores.remove(member);
			}
		}

		private Stream<String> between(Set<String> ordered, LuaValue min, LuaValue max) {
			long lowest = min.tojstring().equals("-inf") ? Long.MIN_VALUE : min.checklong();
			long highest = max.tojstring().equals("+inf") ? Long.MAX_VALUE : max.checklong();
			return ordered.stream()
				.filter((each) -> this.scores.get(each) >= lowest && this.scores.get(each) <= highest);
		}

	}

	/**
	 * Provides the {@code package} table that LuaJ libraries need to register themselves.
	 */
	private static final class PackageTable extends TwoArgFunction {

		@Override
		public LuaValue call(LuaValue name, LuaValue env) {
			LuaTable loaded = new LuaTable();
			LuaTable table = new LuaTable();
			table.set("loaded", loaded);
			env.set("package", table);
			return table;
		}

	}

}
