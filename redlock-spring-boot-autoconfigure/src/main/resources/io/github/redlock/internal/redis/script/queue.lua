-- The waiters of a resource, in ticket order. The queue can only reject requests, so safety does not depend on it.
--
-- A waiter's name is "<ticket, 16 digits>:<permits>:<channel>". One sorted set holds three lists of names. The score
-- selects the list, and Redis sorts members with equal scores by name, that is, by ticket. Each list has a one-letter
-- prefix to keep its members distinct. The same set stores the deadline of each waiter as the score of "d<name>".
local WAITERS = { prefix = 'q', score = '-3' }
local WRITERS = { prefix = 'w', score = '-2' } -- the waiters for an exclusive lock
local BLOCKED = { prefix = 'b', score = '-1' } -- the waiters that need a notification when they become eligible
local DEADLINE = 'd'

-- The score of this member is the time at which the key expires. Subtracting the TTL of the key gives a clock that
-- does not need the TIME command. The name is longer than 64 bytes, so that Redis stores the set as a skip list. The
-- compact encoding of small sets needs a linear scan for every command.
local EXPIRY = 'expiry time of this key, on the same clock as the deadlines of its waiters'

local NO_TICKET = '~' -- sorts after all tickets
local ELIGIBLE_LIFETIME = 500 -- how long a crashed waiter can keep a free lock idle, in ms
local MAX_NOTIFICATIONS = 100 -- per script; the scripts of the notified waiters continue with the rest

local function permitsOf(name)
	return tonumber(string.match(name, ':(%d+):'))
end

local function first(queue, list)
	local entry = redis.call('ZRANGEBYSCORE', queue.key, list.score, list.score, 'LIMIT', '0', '1')[1]
	return entry and string.sub(entry, 2)
end

-- Return the number of waiters ahead of a name, which does not have to be in the queue.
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

-- Read the queue of a resource and remove expired waiters.
local function readQueue(resource)
	local queue = { key = KEYS[resources + resource], exists = false, now = 0, expiry = 0 }
	local remaining = redis.call('PTTL', queue.key)
	if remaining == -1 then
		-- A script failed before it could set the TTL.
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

-- Return whether a waiter, or a caller without a ticket, is next in line and compatible with the current holders.
local function isEligible(lock, queue, name, wanted)
	if lock.exclusive or (lock.shared and wanted == 1) then
		return false
	end
	local ahead = queue.exists and rank(queue, name ~= '' and name or NO_TICKET) or 0
	if ahead >= wanted - lock.taken then
		return false
	end
	local writer = ahead > 0 and first(queue, WRITERS)
	return not writer or rank(queue, writer) >= ahead
end

-- Add the caller to the queue, or refresh its entry.
local function enqueue(queue, eligible)
	if waiter == '' then
		return
	end
	local deadline = queue.now + (eligible and math.min(lifetime, ELIGIBLE_LIFETIME) or lifetime)
	redis.call('ZADD', queue.key, WAITERS.score, WAITERS.prefix .. waiter, deadline, DEADLINE .. waiter)
	if permits == 1 then
		redis.call('ZADD', queue.key, WRITERS.score, WRITERS.prefix .. waiter)
	end
	if eligible then
		redis.call('ZREM', queue.key, BLOCKED.prefix .. waiter)
	else
		redis.call('ZADD', queue.key, BLOCKED.score, BLOCKED.prefix .. waiter)
	end
	if deadline > queue.expiry then
		redis.call('ZADD', queue.key, deadline, EXPIRY)
		redis.call('PEXPIRE', queue.key, deadline - queue.now)
	end
	queue.exists = true
end

-- Publish "<ticket> <permit index or 0>". Failures are ignored, because waiters also poll.
local function notify(name, permit)
	local ticket, channel = string.match(name, '^(%d+):%d+:(.*)')
	redis.pcall('PUBLISH', channel, ticket .. ' ' .. permit)
end

local function notifyEligible(lock, queue)
	local head = (lock.freedPermit or lock.expiryChanged) and first(queue, WAITERS)
	if head and head ~= waiter and (lock.expiryChanged or head ~= first(queue, BLOCKED)) then
		-- The first waiter needs the new expiry time, or it is eligible but has not found a free permit index.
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

-- Notify the waiters that have become eligible, and delete an empty queue. Return the highest ticket, or 0.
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
