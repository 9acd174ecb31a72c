-- Extend the caller's hold on all resources and raise the fencing counters, or change nothing.
-- If the caller is a reader and still has an exclusive key, this script also downgrades the key.
--   GRANTED
--   HELD     another client holds a resource; detail: its remaining TTL in ms
--   MISSING  the caller does not hold a resource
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
return { 'GRANTED' }
