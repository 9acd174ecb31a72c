-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- Part of the LOCK script (see LockScript.java for all files). It follows extend.lua. It uses:
--   uncontended.lua: GRANTED
--   request.lua: keys, resources, value, waiter, commands
--   holders.lua: readLock, conflicts, isIndexTaken, remainingTtl, hold, raiseCounters
--   queue.lua: dequeue, readQueue, advanceQueue
--
-- Restore the caller's lock on a node that is missing the lock, and raise the fencing counters to the caller's token.
-- The command locks either all of the resources or none of them. The client sends it while its lock is valid, or while a
-- restarted server pauses and the work of a lost lock goes on. Neither earlier waiters nor a higher fencing counter can
-- cause this request to be rejected, but a forced release does (see inspect.lua).
--
-- The reply has one of the following statuses:
--   GRANTED  The caller now holds all of the resources.
--   HELD     Another client holds one of the resources, or the caller's release was forced. The detail is the remaining
--            TTL of that lock in milliseconds, and 0 only after a forced release.
--   TAKEN    The requested permit index is in use. The detail is a bitmap of the permits that are in use.
function commands.REPAIR()
	local locks, held = {}, nil
	for i = 1, resources do
		locks[i] = readLock(i)
		local revoked = redis.call('GET', keys[2 * resources + i])
		if revoked and string.find(revoked, redis.sha1hex(value), 1, true) then
			return { 'HELD', 0, 0 }
		elseif conflicts(locks[i]) then
			held = math.max(held or 1, remainingTtl(locks[i]))
		elseif isIndexTaken(locks[i]) then
			return { 'TAKEN', 0, locks[i].bitmap }
		end
	end
	if held then
		return { 'HELD', 0, held }
	end
	for i = 1, resources do
		hold(locks[i])
		local queue = readQueue(i)
		dequeue(queue, waiter)
		advanceQueue(locks[i], queue)
	end
	raiseCounters()
	return GRANTED
end
