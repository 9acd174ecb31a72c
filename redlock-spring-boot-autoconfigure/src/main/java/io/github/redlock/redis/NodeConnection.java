package io.github.redlock.redis;

import io.github.redlock.spi.Vote;
import org.jspecify.annotations.Nullable;

/**
 * A connection that was opened: logged in, in blocking mode, with nothing left to read.
 *
 * @param transport reads and writes
 * @param withheld takes the place of the votes of a server that answers but must not
 * vote; {@code null} if it votes
 * @param scriptsOnly whether the server may lack {@code ZADD GT}, which came with Redis
 * 6.2
 */
record NodeConnection(ByteTransport transport, Vote.@Nullable Failed withheld, boolean scriptsOnly) {

}
