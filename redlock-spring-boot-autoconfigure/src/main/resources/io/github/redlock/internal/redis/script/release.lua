-- Release each resource that the caller holds, and remove the caller from the queues.
-- With a TTL, the hold ends exactly after that time instead. With a lifetime, this is the rollback of a failed attempt:
-- the caller keeps waiting, and returns to the queue that the grant removed it from.
--   GRANTED  the caller held all resources
--   MISSING  it did not hold at least one

local function release(lock)
	if ttl == 0 and lock.shared then
		removeHolder(lock, member)
	elseif ttl == 0 then
		redis.call('DEL', lock.key)
		lock.exclusive = false
	elseif lock.shared then
		redis.call('ZADD', lock.key, lock.now + ttl, member)
		redis.call('PEXPIRE', lock.key, redis.call('ZRANGE', lock.key, -1, -1, 'WITHSCORES')[2] - lock.now)
	else
		redis.call('PEXPIRE', lock.key, ttl)
	end
	lock.expiryChanged = ttl > 0
end

local locks, status = {}, 'GRANTED'
for i = 1, resources do
	locks[i] = readLock(i)
	if locks[i].owned then
		release(locks[i])
	else
		status = 'MISSING'
	end
end
for i = 1, resources do
	local queue = readQueue(i)
	if lifetime == 0 then
		dequeue(queue, waiter)
	elseif locks[i].owned and resources == 1 then
		enqueue(queue, isEligible(locks[i], queue, waiter, permits))
	end
	advanceQueue(locks[i], queue)
end
return { status }
