-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- Part of the LOCK script (see LockScript.java for all files). It follows acquire.lua. It uses:
--   uncontended.lua: GRANTED
--   request.lua: resources, commands
--   holders.lua: readLock, conflicts, remainingTtl, hold, raiseCounters
--   queue.lua: readQueue, advanceQueue
--
-- If the caller holds all of the requested resources, extend the locks and raise the fencing counters to the caller's
-- fencing token. Otherwise, change nothing. If the caller requests a read lock on a resource that the caller already
-- holds exclusively, this command also downgrades the exclusive lock to a read lock.
--
-- The reply has one of the following statuses:
--   GRANTED  The locks were extended.
--   HELD     Another client holds one of the resources. The detail is the remaining TTL of that lock in milliseconds.
--   MISSING  At least one of the resources is not held by the caller.
function commands.EXTEND()
	local locks, held, missing = {}, nil, false
	for i = 1, resources do
		locks[i] = readLock(i)
		if conflicts(locks[i]) then
			held = math.max(held or 0, remainingTtl(locks[i]))
		end
		missing = missing or not locks[i].owned
	end
	if held then
		return { 'HELD', 0, held }
	elseif missing then
		return { 'MISSING' }
	end
	for i = 1, resources do
		hold(locks[i])
		if locks[i].downgraded then
			advanceQueue(locks[i], readQueue(i))
		end
	end
	raiseCounters()
	return GRANTED
end
