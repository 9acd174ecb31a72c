-- Add the caller as a holder of all resources and raise the fencing counters, or change nothing. This script is sent
-- only after a quorum has confirmed the lock, so it ignores the queue order and counters above the caller's token.
--   GRANTED
--   HELD   another client holds a resource; detail: its remaining TTL in ms
--   TAKEN  the permit index is in use; detail: the bitmap of taken permits
local locks, held = {}, nil
for i = 1, resources do
	locks[i] = readLock(i)
	if conflicts(locks[i]) then
		held = math.max(held or 0, remainingTtl(locks[i]))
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
return { 'GRANTED' }
