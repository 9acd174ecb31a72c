/**
 * Nodes that are real Redis servers, reached through Spring Data Redis.
 * <p>
 * For applications that configure a lock without Spring Boot's properties.
 * {@link io.github.redlock.redis.RedisLockNodes} is put together by one thread; its nodes
 * may then be used by all. Settings and reports are immutable. Passwords never appear in
 * a text of this package.
 * <p>
 * {@code VoteCall} and the scripts are the wire format. Two transports carry it:
 * {@code ChannelLockNode} over the sockets of an {@code IoLoop}, and
 * {@code RedisLockNode} through a driver.
 */
@NullMarked
package io.github.redlock.redis;

import org.jspecify.annotations.NullMarked;
