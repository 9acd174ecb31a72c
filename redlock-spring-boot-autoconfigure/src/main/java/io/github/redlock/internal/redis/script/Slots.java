/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.script;

import java.nio.charset.StandardCharsets;

import redis.clients.jedis.util.JedisClusterCRC16;

import org.springframework.data.redis.connection.ClusterSlotHashUtil;
import org.springframework.util.ClassUtils;

/**
 * The hash slots of Redis Cluster. An application can lack either Jedis or Spring Data
 * Redis, but needs one of them to connect.
 */
public final class Slots {

	public static final int COUNT = 16384;

	private static final boolean SPRING_DATA = ClassUtils
		.isPresent("org.springframework.data.redis.connection.RedisConnectionFactory", Slots.class.getClassLoader());

	private Slots() {
	}

	public static int of(String key) {
		byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
		return SPRING_DATA ? ClusterSlotHashUtil.calculateSlot(bytes) : JedisClusterCRC16.getSlot(bytes);
	}

}
