-- Lock all resources or none. A request can be repeated, because the caller's own value counts as free.
--   GRANTED
--   HELD   another client holds a resource or is ahead in its queue; detail: ms until that holder or waiter expires,
--          followed by the SHA-1 of the value of an exclusive holder (empty unless the request is exclusive too) and
--          the owner that this value names
--   TAKEN  the caller is eligible, but the permit index is in use; detail: the bitmap of taken permits
--   STALE  the keys are set, but the client must store a higher token with extend.lua; detail: the fencing counter

local function timeUntilRetry(lock, queue)
	if conflicts(lock) then
		return remainingTtl(lock)
	elseif lock.taken >= permits then
		return math.max(redis.call('ZRANGE', lock.key, 1, 1, 'WITHSCORES')[2] - lock.now, 1)
	end
	local earliest = redis.call('ZRANGEBYSCORE', queue.key, 0, '+inf', 'WITHSCORES', 'LIMIT', 0, 1)
	return math.max(earliest[2] - queue.now, 1)
end

local counter = -1
for i = FIRST_COUNTER, #KEYS do
	local stored = callIfTypeMatches('ZSCORE', KEYS[i], 't')
	local token = stored == false and 0 or tonumber(stored or -1)
	if not token or token < 0 or token >= 2 ^ 53 then
		return redis.error_reply('REDLOCK fence key ' .. KEYS[i] .. ' does not hold a fencing token')
	end
	counter = math.max(counter, token)
end

local locks, queues, status, detail, holder, owner = {}, {}, 'GRANTED', nil, nil, nil
for i = 1, resources do
	local lock, queue = readLock(i), readQueue(i)
	locks[i], queues[i] = lock, queue
	if not lock.owned and not isEligible(lock, queue, waiter, permits) then
		lock.rejected, status, detail = true, 'HELD', math.max(detail or 0, timeUntilRetry(lock, queue))
		holder = lock.holder and redis.sha1hex(lock.holder) or holder or ''
		local current = lock.holder or (lock.exclusive and callIfTypeMatches('GET', lock.key))
		owner = current and redis.call('PTTL', lock.key) >= 0 and ownerOf(current) or owner
	elseif isIndexTaken(lock) then
		lock.rejected, status, detail = true, 'TAKEN', lock.bitmap
	end
end

if status == 'GRANTED' then
	for i = 1, resources do
		hold(locks[i])
	end
	if firstToken and counter >= tonumber(firstToken) then
		status, detail = 'STALE', counter
	else
		for i = FIRST_COUNTER, #KEYS do
			redis.call('ZADD', KEYS[i], lastToken, 't')
		end
	end
end

-- A caller waits only for the resources that rejected it. Reserving the others could deadlock with nested locks.
local highestTicket = 0
for i = 1, resources do
	if locks[i].rejected then
		enqueue(queues[i], status == 'TAKEN')
	else
		dequeue(queues[i], waiter)
	end
	highestTicket = math.max(highestTicket, advanceQueue(locks[i], queues[i]))
end
return { status, highestTicket, detail, holder, owner }
