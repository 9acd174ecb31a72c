-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- This file is a complete script.
--
-- Check that the node can run the commands that are needed for exclusive locks, queues and fencing counters.
-- KEYS: the key to run the commands on. If a client holds a lock with the same key, the script does not change the key.
local key, value, ttl = KEYS[1], 'probe', 1000

-- GET fails on the sorted set of a read lock. That must not fail the probe, whereas a missing permission must.
local function holdsProbeValue()
	local reply = redis.pcall('GET', key)
	local wrongType = type(reply) == 'table' and string.find(reply.err, 'WRONGTYPE', 1, true)
	return not wrongType and redis.call('GET', key) == value
end

if redis.call('SET', key, value, 'PX', ttl, 'NX') or holdsProbeValue() then
	if redis.call('PTTL', key) <= ttl and redis.call('GET', key) == value then
		redis.call('PEXPIRE', key, ttl)
		redis.call('DEL', key)
		-- The key has just been deleted, so no data is left behind if the server denies one of the following commands.
		redis.call('ZSCORE', key, value)
		redis.call('ZRANK', key, value)
		redis.call('ZRANGE', key, 0, 0)
		redis.call('ZRANGEBYSCORE', key, 0, 0)
		redis.call('ZREVRANGEBYSCORE', key, 0, 0)
		redis.call('ZREM', key, value)
		redis.call('ZADD', key, 1, value)
		redis.call('DEL', key)
	end
end
return { 'GRANTED' }
