-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- Part of the INSPECT script (see LockScript.java for all files). It follows owner.lua. It uses:
--   owner.lua: ownerOf
--
-- Report who holds a resource and how many callers are waiting for it.
--
-- To force a release, the client passes the digests of the holders' lock values, as returned by an earlier call of this
-- script. The script then deletes the lock key, but only if one of those holders still holds the lock. This check
-- prevents a delayed request from deleting a lock that another client has acquired in the meantime.
-- The digests are also added to the revocation key, so that repair.lua does not restore the keys of those holders.
--
-- KEYS: the lock key, the queue key and the revocation key
-- ARGV: optionally, the holder digests from earlier replies, and how long to keep them in milliseconds
-- Reply: the number of waiters, followed by "<digest of the lock value> <kind> <TTL in ms, or -1> <owner>" per holder
local MAX_HOLDERS, MAX_DIGESTED_LENGTH = 1000, 200
local key, queue, seen = KEYS[1], KEYS[2], ARGV[1]
local reply, known = { 0 }, false

local function report(value, kind, ttl, owner)
	local digest = redis.sha1hex(string.sub(value, 1, MAX_DIGESTED_LENGTH))
	known = known or (seen and string.find(seen, digest, 1, true))
	reply[#reply + 1] = string.format('%s %s %.0f %s', digest, kind, ttl, owner or '')
end

-- The formats of the lock key are described in holders.lua.
local value, ttl = redis.pcall('GET', key), redis.call('PTTL', key)
if seen and ttl == -1 then
	return redis.error_reply('REDLOCK the key was not deleted, because it has no expiry and is therefore not a lock')
elseif type(value) == 'string' then
	local owner = ttl >= 0 and ownerOf(value)
	report(value, owner and 'EXCLUSIVE' or 'FOREIGN', ttl, owner)
elseif value and not string.find(value.err, 'WRONGTYPE', 1, true) then
	return value
elseif value then
	local header = redis.pcall('ZRANGE', key, 0, 0, 'WITHSCORES')
	if ttl >= 0 and header[1] and string.sub(header[1], 1, 6) == 'shared' and tonumber(header[2]) <= 0 then
		local time = redis.call('TIME')
		local now = time[1] * 1000 + math.floor(time[2] / 1000)
		local holders = redis.call('ZRANGEBYSCORE', key, now + 1, '+inf', 'WITHSCORES', 'LIMIT', 0, MAX_HOLDERS)
		for i = 1, #holders, 2 do
			local index, held = string.match(holders[i], '^(%d+):(.*)')
			if index then
				report(held, index == '0' and 'READ' or 'PERMIT', math.min(holders[i + 1] - now, ttl), ownerOf(held))
			end
		end
	elseif seen then
		return redis.error_reply('REDLOCK the key was not deleted, because its type is not that of a lock')
	else
		report('', 'FOREIGN', ttl)
	end
end

-- Count the waiters. As described in queue.lua, the waiters have the score -3 and are the first members of the sorted
-- set. The number of waiters is therefore the rank of the last waiter plus one.
local last = redis.call('ZREVRANGEBYSCORE', queue, -3, -3, 'LIMIT', 0, 1)[1]
reply[1] = last and redis.call('ZRANK', queue, last) + 1 or 0
if known then
	redis.call('DEL', key)
end
if seen and ARGV[2] ~= '0' then
	local revoked = (redis.call('GET', KEYS[3]) or '') .. ' ' .. seen
	redis.call('SET', KEYS[3], revoked, 'PX', math.max(ARGV[2] + 0, ttl, redis.call('PTTL', KEYS[3])))
end
return reply
