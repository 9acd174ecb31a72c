-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- Part of the INSPECT script (see LockScript.java for all files). It follows owner.lua. It uses:
--   owner.lua: ownerOf
--
-- Report who holds a resource and how many callers are waiting for it.
--
-- Listing thousands of holders would block the server, so a call reports one page of them, in the order of their expiry
-- times. An extension moves a holder to a later page, so the holder can be reported twice, but is not missed.
--
-- To force a release, the client passes the digests of the holders' lock values, as returned by an earlier call of this
-- script. The script then deletes the lock key, but only if one of those holders still holds the lock. This check
-- prevents a delayed request from deleting a lock that another client has acquired in the meantime.
-- The digests are also added to the revocation key, so that repair.lua does not restore the keys of those holders.
--
-- KEYS: the lock key, the queue key and the revocation key
-- ARGV: the expiry time at which the page starts, or 0 for the first page. To force a release, also the holder digests
--       from earlier replies, and how long to keep them in milliseconds.
-- Reply: the number of waiters, the start of the next page or 0, and then for each holder
--        "<permit index, or 0> <digest of the lock value> <kind> <TTL in ms, or -1> <owner>".
--        A forced release reports no holders.
local PAGE_SIZE, MAX_DIGESTED_LENGTH = 1000, 200
local key, queue, seen = KEYS[1], KEYS[2], ARGV[2]
local reply, revoking, known = { 0, 0 }, {}, false
for digest in string.gmatch(seen or '', '%x+') do
	revoking[digest] = true
end

local function report(index, value, kind, ttl, owner)
	local digest = redis.sha1hex(string.sub(value, 1, MAX_DIGESTED_LENGTH))
	if seen then
		known = revoking[digest]
	else
		reply[#reply + 1] = string.format('%s %s %s %.0f %s', index, digest, kind, ttl, owner or '')
	end
end

-- Report one page of readers and permit holders, and return the start of the next page or 0. A page includes all holders
-- that expire at the same time as its last one.
local function reportPage(start, now, ttl)
	local last = redis.call('ZRANGEBYSCORE', key, start, '+inf', 'WITHSCORES', 'LIMIT', PAGE_SIZE - 1, 1)[2]
	local holders = redis.call('ZRANGEBYSCORE', key, start, last or '+inf', 'WITHSCORES')
	for i = 1, #holders, 2 do
		local index, held = string.match(holders[i], '^(%d+):(.*)')
		if index and not known then
			report(index, held, index == '0' and 'READ' or 'PERMIT', math.min(holders[i + 1] - now, ttl), ownerOf(held))
		end
	end
	return last and last + 1 or 0
end

-- The formats of the lock key are described in holders.lua.
local value, ttl = redis.pcall('GET', key), redis.call('PTTL', key)
if seen and ttl == -1 then
	return redis.error_reply('REDLOCK the key was not deleted, because it has no expiry and is therefore not a lock')
elseif type(value) == 'string' then
	local owner = ttl >= 0 and ownerOf(value)
	report('0', value, owner and 'EXCLUSIVE' or 'FOREIGN', ttl, owner)
elseif value and not string.find(value.err, 'WRONGTYPE', 1, true) then
	return value
elseif value then
	local header = redis.pcall('ZRANGE', key, 0, 0, 'WITHSCORES')
	if ttl >= 0 and header[1] and string.sub(header[1], 1, 6) == 'shared' and tonumber(header[2]) <= 0 then
		local time = redis.call('TIME')
		local now = time[1] * 1000 + math.floor(time[2] / 1000)
		reply[2] = reportPage(math.max(ARGV[1] + 0, now + 1), now, ttl)
		while seen and not known and reply[2] > 0 do
			reply[2] = reportPage(reply[2], now, ttl)
		end
	elseif seen then
		return redis.error_reply('REDLOCK the key was not deleted, because its type is not that of a lock')
	else
		report('0', '', 'FOREIGN', ttl)
	end
end

-- Count the waiters. As described in queue.lua, the waiters have the score -3 and are the first members of the sorted
-- set. The number of waiters is therefore the rank of the last waiter plus one.
local last = redis.call('ZREVRANGEBYSCORE', queue, -3, -3, 'LIMIT', 0, 1)[1]
reply[1] = last and redis.call('ZRANK', queue, last) + 1 or 0
if known then
	redis.call('DEL', key)
end
if seen and ARGV[3] ~= '0' then
	local revoked = (redis.call('GET', KEYS[3]) or '') .. ' ' .. seen
	redis.call('SET', KEYS[3], revoked, 'PX', math.max(ARGV[3] + 0, ttl, redis.call('PTTL', KEYS[3])))
end
return reply
