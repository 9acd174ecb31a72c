-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- Part of the LOCK script (see LockScript.java for all files). It follows holders.lua. It uses:
--   request.lua: keys, resources, permits, waiter, lifetime
--   holders.lua: MAX_EXPIRED, callIfTypeMatches
--
-- This file defines the functions that manage the queue of waiters for a resource. Waiters are ordered by ticket. A
-- ticket is a number that represents the waiter's arrival time. The queue can cause a request to be rejected but never
-- to be granted, so mutual exclusion does not depend on the queue.
--
-- Each waiter has a name of the form "<16-digit ticket>:<permits>:<notification channel>". The queue is a single sorted
-- set that contains the three lists of names defined below. All members of a list have the same score, so Redis sorts
-- the members by name and therefore by ticket. Each list adds its own one-letter prefix to the names, so that a waiter
-- can be in several lists. The sorted set also contains a member "d<name>" for each waiter. The score of that member is
-- the waiter's deadline, the time at which the waiter expires from the queue.
--
-- Suppose that a writer W and a later reader R wait while another client holds the lock. With the tickets shortened,
-- their names are W = "1001:1:waiters:a" and R = "1002:2147483647:waiters:b", and the sorted set contains:
--
--   score  member    meaning
--   -3     q<W>      WAITERS: W is first,
--   -3     q<R>      and R is second.
--   -2     w<W>      WRITERS: R cannot join the current readers, if any, because W is ahead.
--   -1     b<W>      BLOCKED: both still need a notification.
--   -1     b<R>
--   900    d<W>      The deadlines in milliseconds, which each poll moves forward.
--   950    d<R>
--   950    EXPIRY    The latest deadline.
--
-- When the holder releases the lock, the script notifies W and removes b<W>. W then acquires the lock and leaves the
-- queue, and its release notifies R.
local WAITERS = { prefix = 'q', score = '-3' }
local WRITERS = { prefix = 'w', score = '-2' } -- the waiters for an exclusive lock
local BLOCKED = { prefix = 'b', score = '-1' } -- the waiters that must be notified when it is their turn
local DEADLINE = 'd'

-- The score of the EXPIRY member is the time at which the queue key expires. The scripts compute the current time as
-- this score minus the remaining TTL of the key, so they do not need the TIME command. The member is deliberately
-- longer than 64 bytes so that Redis stores the sorted set as a skip list. Otherwise, Redis would use its compact
-- encoding for small sets. With that encoding, every command requires a linear scan.
local EXPIRY = 'expiry time of this key, on the same clock as the deadlines of its waiters'

local NO_TICKET = '~' -- stands in for a caller without a ticket and sorts after the names of all waiters
-- Once it is a waiter's turn, the waiter stays in the queue for at most this many milliseconds. This limits how long a
-- waiter that has crashed can keep other callers from acquiring a free lock.
local ELIGIBLE_LIFETIME = 500
-- A script notifies at most this many waiters of a resource. The remaining waiters are notified by the scripts that run
-- when the notified waiters retry.
local MAX_NOTIFICATIONS = 100

local function permitsOf(name)
	return tonumber(string.match(name, ':(%d+):'))
end

local function first(queue, list)
	local entry = redis.call('ZRANGEBYSCORE', queue.key, list.score, list.score, 'LIMIT', '0', '1')[1]
	return entry and string.sub(entry, 2)
end

-- Return the number of waiters ahead of the given name. If the name is not in the queue, return the number of waiters
-- that would be ahead of that name.
local function rank(queue, name)
	local entry = WAITERS.prefix .. name
	local ahead = redis.call('ZRANK', queue.key, entry)
	if not ahead then
		redis.call('ZADD', queue.key, WAITERS.score, entry)
		ahead = redis.call('ZRANK', queue.key, entry)
		redis.call('ZREM', queue.key, entry)
	end
	return ahead
end

local function dequeue(queue, name)
	if queue.exists and name ~= '' then
		redis.call('ZREM', queue.key, WAITERS.prefix .. name, WRITERS.prefix .. name, BLOCKED.prefix .. name,
			DEADLINE .. name)
	end
end

-- Return whether the caller is in the queue of a resource. This is much cheaper than reading that queue.
local function isQueued(resource)
	return callIfTypeMatches('ZSCORE', keys[resources + resource], WAITERS.prefix .. waiter)
end

-- Read the queue of a resource, remove its expired waiters, and return a table that describes the queue.
local function readQueue(resource)
	local queue = { key = keys[resources + resource], exists = false, now = 0, expiry = 0 }
	local remaining = redis.call('PTTL', queue.key)
	if remaining == -1 then
		-- Discard a queue that has no TTL. Such a queue is left behind if a script fails before setting the TTL.
		redis.call('DEL', queue.key)
	elseif remaining >= 0 then
		queue.exists, queue.expiry = true, tonumber(redis.call('ZSCORE', queue.key, EXPIRY))
		queue.now = math.max(queue.expiry - remaining, 0)
		local expired = redis.call('ZRANGEBYSCORE', queue.key, '0', queue.now - 1, 'LIMIT', '0', MAX_EXPIRED)
		for _, entry in ipairs(expired) do
			dequeue(queue, string.sub(entry, 2))
		end
	end
	return queue
end

-- Return whether it is the named waiter's turn. A waiter has its turn if neither the current holders nor earlier
-- waiters prevent it from acquiring the resource. An empty name stands for a caller that ranks behind all waiters.
local function isEligible(lock, queue, name, wanted)
	if lock.exclusive or (lock.shared and wanted == 1) then
		return false
	elseif lock.taken >= wanted then
		return false -- whatever the rank, which takes up to four commands to find
	end
	local ahead = queue.exists and rank(queue, name ~= '' and name or NO_TICKET) or 0
	if ahead >= wanted - lock.taken then
		return false
	end
	local writer = ahead > 0 and first(queue, WRITERS)
	return not writer or rank(queue, writer) >= ahead
end

-- Add the caller to the queue, or renew the caller's deadline if the caller is already queued.
local function enqueue(queue, eligible)
	if waiter == '' then
		return
	end
	local deadline = queue.now + (eligible and math.min(lifetime, ELIGIBLE_LIFETIME) or lifetime)
	local entry, deadlineEntry, blocked = WAITERS.prefix .. waiter, DEADLINE .. waiter, BLOCKED.prefix .. waiter
	if eligible then
		redis.call('ZADD', queue.key, WAITERS.score, entry, deadline, deadlineEntry)
		redis.call('ZREM', queue.key, blocked)
	else
		redis.call('ZADD', queue.key, WAITERS.score, entry, deadline, deadlineEntry, BLOCKED.score, blocked)
	end
	if permits == 1 then
		redis.call('ZADD', queue.key, WRITERS.score, WRITERS.prefix .. waiter)
	end
	if deadline > queue.expiry then
		redis.call('ZADD', queue.key, deadline, EXPIRY)
		redis.call('PEXPIRE', queue.key, deadline - queue.now)
	end
	queue.exists = true
end

-- Notify a waiter by publishing "<ticket> <free permit index, or 0>" on the waiter's pub/sub channel. A failure to
-- publish is ignored, because a waiter that receives no notification still retries periodically.
local function notify(name, permit)
	local ticket, channel = string.match(name, '^(%d+):%d+:(.*)')
	redis.pcall('PUBLISH', channel, ticket .. ' ' .. permit)
end

local function notifyEligible(lock, queue)
	local head = (lock.freedPermit or lock.expiryChanged) and first(queue, WAITERS)
	if head and head ~= waiter and (lock.expiryChanged or head ~= first(queue, BLOCKED)) then
		-- The first waiter needs a notification in two cases that the loop below does not cover. Either the lock now
		-- expires at a different time, or the waiter already has its turn but has not yet found a free permit index.
		notify(head, 0)
	end
	local permit = lock.freedPermit or 0
	for _ = 1, MAX_NOTIFICATIONS do
		local name = first(queue, BLOCKED)
		if not name or not isEligible(lock, queue, name, permitsOf(name)) then
			return
		end
		redis.call('ZREM', queue.key, BLOCKED.prefix .. name)
		if tonumber(redis.call('ZSCORE', queue.key, DEADLINE .. name)) > queue.now + ELIGIBLE_LIFETIME then
			redis.call('ZADD', queue.key, queue.now + ELIGIBLE_LIFETIME, DEADLINE .. name)
		end
		notify(name, permit)
		permit = 0
	end
end

-- Notify the waiters whose turn has come, and delete the queue if it is empty. Return the highest ticket number in the
-- queue, or 0 if there are no waiters.
local function advanceQueue(lock, queue)
	if not queue.exists then
		return 0
	end
	local last = redis.call('ZREVRANGEBYSCORE', queue.key, WAITERS.score, WAITERS.score, 'LIMIT', '0', '1')[1]
	if not last then
		redis.call('DEL', queue.key)
		return 0
	end
	if not lock.exclusive or lock.expiryChanged then
		notifyEligible(lock, queue)
	end
	return tonumber(string.match(last, '%d+'))
end
