-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- Part of the LOCK script (see LockScript.java for all files). It follows request.lua. It uses:
--   request.lua: keys, firstCounter, value, ttl, permits, index, member, lastToken
--
-- This file defines the functions that read and change the holders of a resource. The holders are stored in the lock
-- key of the resource. Mutual exclusion depends on no other key.
--
-- For an exclusive lock, the lock key is a string that contains the holder's lock value. Other Redlock clients use the
-- same format. For a read lock or a semaphore, the lock key is a sorted set with two kinds of members:
--   "shared<bitmap>"   The header is the first member. Its score is the negated number of permits in use. Bit n of the
--                      big-endian bitmap is set if the permit with index n is in use.
--   "<index>:<value>"  Each holder has one member, which consists of its permit index (0 for a reader) and its lock
--                      value. The score is the time at which the holder expires, in milliseconds.
-- A key in any other format is treated as an exclusive lock that another client holds.
--
-- When an exclusive lock is downgraded to a read lock, its lock value does not change. If a node misses the downgrade,
-- the lock key on that node remains a string. A reader whose lock value matches that string is still treated as the
-- holder. The reader can therefore release the key, and the reader's next extension converts the key to a sorted set.

local HEADER = 'shared'
local NO_EXPIRY = 2 ^ 40
-- A request removes at most this many expired holders or waiters from a key. Leaving the rest for later is safe,
-- because an expired entry can cause a request to be rejected but never to be granted.
local MAX_EXPIRED = 50

-- Run a command as redis.call does, but return nil instead of failing if the key has the wrong type for the command.
local function callIfTypeMatches(...)
	local reply = redis.pcall(...)
	if type(reply) ~= 'table' or not reply.err then
		return reply
	elseif string.find(reply.err, 'WRONGTYPE', 1, true) then
		return nil
	end
	return redis.call(...)
end

local function isTaken(lock, permit)
	local at = #lock.bitmap - math.floor(permit / 8)
	return at > 0 and math.floor(string.byte(lock.bitmap, at) / 2 ^ (permit % 8)) % 2 == 1
end

-- Mark a permit as in use (change = 1) or as free (change = -1) in the description of a lock, and return the former
-- header. The caller replaces it in the same commands that change the holder, because the append-only file and the
-- replicas receive each write with the whole key.
local function changePermit(lock, permit, change)
	local former = HEADER .. lock.bitmap
	local bytes = 1 + math.floor(permit / 8)
	local bitmap = string.rep('\0', math.max(bytes - #lock.bitmap, 0)) .. lock.bitmap
	local at = #bitmap - bytes + 1
	local byte = string.char(string.byte(bitmap, at) + change * 2 ^ (permit % 8))
	lock.bitmap = string.sub(bitmap, 1, at - 1) .. byte .. string.sub(bitmap, at + 1)
	lock.taken = lock.taken + change
	return former
end

-- Remove a holder that is a member of the sorted set. If only the header would remain, delete the key instead.
local function removeHolder(lock, holder)
	local permit, formerHeader = tonumber(string.match(holder, '^%d+')), nil
	if permit > 0 then
		formerHeader = changePermit(lock, permit, -1)
		lock.freedPermit = permit
	end
	if lock.taken == 0 and (lock.onlyHolder == holder or #redis.call('ZRANGE', lock.key, '2', '2') == 0) then
		redis.call('DEL', lock.key)
		lock.shared = false
	elseif formerHeader then
		redis.call('ZREM', lock.key, holder, formerHeader)
		redis.call('ZADD', lock.key, 0 - lock.taken, HEADER .. lock.bitmap)
	else
		redis.call('ZREM', lock.key, holder)
	end
end

local function removeExpiredHolders(lock)
	local expired = redis.call('ZRANGEBYSCORE', lock.key, '1', lock.now, 'LIMIT', '0', MAX_EXPIRED)
	if #expired == MAX_EXPIRED and tonumber(redis.call('ZRANGE', lock.key, -1, -1, 'WITHSCORES')[2]) <= lock.now then
		redis.call('DEL', lock.key)
		lock.shared, lock.bitmap, lock.taken = false, '', 0
		return
	end
	for _, holder in ipairs(expired) do
		removeHolder(lock, holder)
	end
end

local startTime -- the server time is read only once, and applies to all requests of an invocation

-- Return the server time in milliseconds. If the server does not allow scripts to call TIME, return 0 for an exclusive
-- lock request instead of failing. Exclusive locks must also work on such servers.
local function currentTime()
	if not startTime then
		local time = permits > 1 and redis.call('TIME') or redis.pcall('TIME')
		startTime = not time.err and time[1] * 1000 + math.floor(time[2] / 1000)
	end
	return startTime or 0
end

-- Read the lock key of a resource, remove its expired holders, and return a table that describes the lock.
local function readLock(resource)
	-- Declaring the common fields here saves the time to grow the table.
	local lock = {
		key = keys[resource], exclusive = false, shared = false, owned = false, bitmap = '', taken = 0, now = false,
		expiry = false, onlyHolder = false, freedPermit = false, expiryChanged = false
	}
	if permits == 1 then
		local current = callIfTypeMatches('GET', lock.key)
		if current ~= nil then
			lock.exclusive, lock.holder, lock.owned = current ~= false, current, current == value
			return lock
		end
	end
	lock.now = currentTime()
	-- The members are sorted by their expiry, so the first two holders usually answer all further questions.
	local first = callIfTypeMatches('ZRANGE', lock.key, '0', '2', 'WITHSCORES')
	if not first or (first[1] and string.sub(first[1], 1, #HEADER) ~= HEADER) then
		lock.exclusive = true
		lock.owned = permits > 1 and index == 0 and callIfTypeMatches('GET', lock.key) == value
	elseif first[1] then
		lock.shared, lock.bitmap, lock.taken = true, string.sub(first[1], #HEADER + 1), 0 - first[2]
		local earliest = tonumber(first[4])
		if earliest and earliest <= lock.now then
			removeExpiredHolders(lock)
		elseif not first[5] then
			lock.onlyHolder = first[3]
		end
		if lock.onlyHolder then
			lock.expiry = lock.onlyHolder == member and earliest
		else
			lock.expiry = member and tonumber(redis.call('ZSCORE', lock.key, member))
		end
		lock.owned = lock.expiry and true or false
	end
	return lock
end

-- Return whether another client holds the resource in a mode that is incompatible with the requested mode.
local function conflicts(lock)
	return not lock.owned and (lock.exclusive or (lock.shared and permits == 1))
end

local function isIndexTaken(lock)
	return index > 0 and not lock.owned and isTaken(lock, index)
end

local function remainingTtl(lock)
	local ms = redis.call('PTTL', lock.key)
	return ms < 0 and NO_EXPIRY or ms
end

-- Replace the caller's exclusive lock with a read lock that has the same expiry time.
local function downgrade(lock)
	local remaining = math.max(redis.call('PTTL', lock.key), 1)
	lock.exclusive, lock.shared, lock.downgraded, lock.expiry = false, true, true, lock.now + remaining
	redis.call('DEL', lock.key)
	redis.call('ZADD', lock.key, 0, HEADER, lock.expiry, member)
	redis.call('PEXPIRE', lock.key, remaining)
end

-- Raise the TTL of the lock key to the requested one. The TTL is written even if it does not change, because WAIT covers
-- only the writes of its own connection.
local function raiseTtl(lock)
	redis.call('PEXPIRE', lock.key, math.max(redis.call('PTTL', lock.key), ttl))
end

-- Add the caller as a holder of the resource, or extend the lock if the caller is already a holder. An existing TTL is
-- never shortened, because a delayed request can arrive after a newer request that has set a longer TTL.
local function hold(lock)
	if permits == 1 and not lock.owned then
		redis.call('SET', lock.key, value, 'PX', ttl)
		lock.exclusive = true
		return
	end
	-- Extend an existing key first. A full server accepts the other commands only after a script has written.
	local exists = lock.owned or lock.shared
	if exists then
		raiseTtl(lock)
	end
	if permits > 1 then
		if lock.exclusive and lock.owned then
			downgrade(lock)
		elseif index > 0 and not lock.owned then
			local formerHeader = changePermit(lock, index, 1)
			if exists then
				redis.call('ZREM', lock.key, formerHeader)
			end
		elseif not lock.shared then
			lock.bitmap = ''
		end
		local expiry = math.max(lock.now + ttl, lock.expiry or 0)
		if lock.owned then
			redis.call('ZADD', lock.key, expiry, member)
		else
			redis.call('ZADD', lock.key, 0 - lock.taken, HEADER .. lock.bitmap, expiry, member)
		end
		lock.shared = true
	end
	if not exists then
		redis.call('PEXPIRE', lock.key, ttl)
	end
end

local function raiseCounters()
	for i = firstCounter, #keys do
		if tonumber(redis.call('ZSCORE', keys[i], 't') or 0) < tonumber(lastToken) then
			redis.call('ZADD', keys[i], lastToken, 't')
		end
	end
end
