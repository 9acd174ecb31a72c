-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- Part of the LOCK script (see LockScript.java for all files). It uses no other file.
--
-- This file defines the fast paths for an exclusive lock on a single resource. A fast path returns GRANTED, or changes
-- nothing and returns false. In the second case, the request takes the general path (see commands.lua).
--
-- Each function receives the arguments of a request (see batch.lua). KEYS[at] is the lock key, KEYS[at + 1] is the
-- queue key, and KEYS[at + 2] is the fencing counter.
local GRANTED = 1 -- the short form of the reply { 'GRANTED' }
local fastPaths = {}

function fastPaths.ACQUIRE(value, options, at, token)
	if options.tokens > 1 or redis.call('PTTL', KEYS[at + 1]) ~= -2
		or not redis.call('SET', KEYS[at], value, 'PX', options.ttl, 'NX') then
		return false
	elseif token == '' or redis.pcall('ZADD', KEYS[at + 2], 'GT', 'CH', token, 't') == 1 then
		return GRANTED
	end
	-- The token is too low, the counter is invalid, or the server is older than Redis 6.2 and has no GT option.
	redis.call('DEL', KEYS[at])
	return false
end

function fastPaths.EXTEND(value, options, at, token)
	if token ~= '' or redis.pcall('GET', KEYS[at]) ~= value then
		return false
	end
	-- As in holders.lua, an extension never shortens the TTL and always writes.
	local remaining = redis.call('PTTL', KEYS[at])
	redis.call('PEXPIRE', KEYS[at], remaining > tonumber(options.ttl) and remaining or options.ttl)
	return GRANTED
end

function fastPaths.RELEASE(value, options, at)
	if options.ttl ~= '0' or options.lifetime ~= '0' or redis.call('PTTL', KEYS[at + 1]) ~= -2
		or redis.pcall('GET', KEYS[at]) ~= value then
		return false
	end
	redis.call('DEL', KEYS[at])
	return GRANTED
end
