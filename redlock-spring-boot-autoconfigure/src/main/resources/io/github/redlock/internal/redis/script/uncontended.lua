-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- Part of the LOCK script (see LockScript.java for all files). It follows owner.lua. It uses:
--   owner.lua: ownerOf
--
-- This file defines the fast paths for an exclusive lock on a single resource for which no caller waits. A fast path
-- has the same result as the general path (see commands.lua), but costs the server much less. If it cannot handle a
-- request, it changes nothing and returns false, and the request takes the general path.
--
-- Each function receives the arguments of a request (see batch.lua). KEYS[at] is the lock key, KEYS[at + 1] is the
-- queue key, and KEYS[at + 2] is the fencing counter.
local GRANTED = 1 -- the short form of the reply { 'GRANTED' }
local fastPaths = {}

-- Build the reply to a rejected acquisition, which acquire.lua describes. The holder's lock value is a secret, so the
-- reply contains only its digest.
local function heldReply(highestTicket, remaining, holder, owner)
	return { 'HELD', highestTicket, remaining, holder and redis.sha1hex(holder) or '', owner }
end

function fastPaths.ACQUIRE(value, options, at, token)
	if options.tokens > 1 or redis.call('PTTL', KEYS[at + 1]) ~= -2 then
		return false
	elseif not redis.call('SET', KEYS[at], value, 'PX', options.ttl, 'NX') then
		-- A burst of duplicate requests consists of rejections. The general path is needed to queue a caller that
		-- waits, and for a shared lock, a repeated request or a key without an expiry.
		local holder = options.waiterSuffix == '' and redis.pcall('GET', KEYS[at])
		if type(holder) ~= 'string' or holder == value then
			return false
		end
		local remaining = redis.call('PTTL', KEYS[at])
		return remaining >= 0 and heldReply(0, remaining, holder, ownerOf(holder))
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
	if options.ttl ~= '0' or options.lifetime ~= '0' or redis.call('PTTL', KEYS[at + 1]) ~= -2 then
		return false
	end
	local holder = redis.pcall('GET', KEYS[at])
	if holder ~= value then
		-- A rejected caller undoes its attempt on each node that has not responded yet, and finds the holder's key.
		return type(holder) == 'string' and { 'MISSING' }
	end
	redis.call('DEL', KEYS[at])
	return GRANTED
end
