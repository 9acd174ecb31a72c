-- Restore the caller's lock on a node that is missing the lock, and raise the fencing counters to the caller's token.
-- The command locks either all of the resources or none of them. The client runs this command only after a quorum of
-- nodes has confirmed the lock. The caller is therefore already the rightful holder. Neither earlier waiters nor a
-- higher fencing counter can cause this request to be rejected.
--
-- The reply has one of the following statuses:
--   GRANTED  The caller now holds all of the resources.
--   HELD     Another client holds one of the resources. The detail is the remaining TTL of that lock in milliseconds.
--   TAKEN    The requested permit index is in use. The detail is a bitmap of the permits that are in use.
function commands.REPAIR()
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
	return GRANTED
end
