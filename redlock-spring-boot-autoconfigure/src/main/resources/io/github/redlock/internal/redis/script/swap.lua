-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- Part of the LOCK script (see LockScript.java for all files). It follows repair.lua. It uses:
--   uncontended.lua: GRANTED
--   request.lua: resources, index, member, previous, commands
--   holders.lua: readLock, hold
--
-- Hand off a lock by replacing the previous holder's lock value with the caller's lock value. The TTL of the lock
-- restarts. The command changes either all of the resources or none of them. The command never locks a free resource,
-- so a delayed request cannot restore a lock that has been released or has expired.
--
-- The reply has one of the following statuses:
--   GRANTED  The caller now holds all of the resources.
--   MISSING  At least one of the resources is held by neither the previous holder nor the caller.
function commands.SWAP()
	local previousMember = index .. ':' .. previous
	local locks = {}
	for i = 1, resources do
		local lock = readLock(i)
		local found = lock.holder == previous
			or (member and lock.shared and redis.call('ZSCORE', lock.key, previousMember))
		if not found and not lock.owned then
			return { 'MISSING' }
		end
		locks[i] = lock
	end
	for _, lock in ipairs(locks) do
		if lock.shared then
			-- Remove the previous holder without freeing its permit, because the caller takes over that permit.
			redis.call('ZREM', lock.key, previousMember)
			lock.owned = true
		end
		hold(lock)
	end
	return GRANTED
end
