-- Transfer all resources from the previous value (the last argument) to the caller's value, or change nothing. The
-- TTL restarts. This script never adds a holder, so a late request cannot revive a lock that has ended.
--   GRANTED
--   MISSING  neither value holds one of the resources
local previous = ARGV[#ARGV]
local previousMember = index .. ':' .. previous
local locks = {}
for i = 1, resources do
	local lock = readLock(i)
	local found = lock.holder == previous or (member and lock.shared and redis.call('ZSCORE', lock.key, previousMember))
	if not found and not lock.owned then
		return { 'MISSING' }
	end
	locks[i] = lock
end
for _, lock in ipairs(locks) do
	if lock.shared then
		-- The permit stays taken.
		redis.call('ZREM', lock.key, previousMember)
		lock.owned = true
	end
	hold(lock)
end
return { 'GRANTED' }
