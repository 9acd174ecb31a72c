-- A lock that several hold at the same time. Its key is a sorted set: of each holder its place, a colon and its value, by
-- the time at which it expires, in ms. A place has one holder. Place 0 has any number of them. The member "shared" tells such
-- a key from others; its score is 0, or, negative, the time until which nobody joins, because somebody wants it alone.
-- KEYS: the lock key
-- ARGV: value, ttl in ms, what to do: ACQUIRE, EXTEND, HEAL or RELEASE, place, number of places [, of a release the channel
-- where it is told of]. A release with a ttl keeps the place for that long.
-- Answers 0 if that was done; -(1 + ms) HELD for that long; 1 MISSING; 1 + n TAKEN, but place n is free. Of a release: see
-- release.lua.
local key, ttl, what, place, places = KEYS[1], tonumber(ARGV[2]), ARGV[3], tonumber(ARGV[4]), tonumber(ARGV[5])
local mine = ARGV[4] .. ':' .. ARGV[1]

-- A key of another type is a usual lock, or not a lock: it has no such member.
local function ask(command, member)
	local answer = redis.pcall(command, key, member)
	if type(answer) == 'table' and not string.find(answer.err, 'WRONGTYPE', 1, true) then
		return redis.call(command, key, member)
	end
	return tonumber(answer)
end

-- Where places are not counted, only somebody who wants it alone waits, for the last one.
local function tell(last)
	local told = ARGV[6] and (last or place > 0) and redis.pcall('PUBLISH', ARGV[6], '') or 0
	if told == 0 then
		return 0
	end
	return type(told) == 'number' and 2 ^ 20 + math.min(told, 2 ^ 20 - 1) or 2 ^ 21
end

if what == 'RELEASE' and ttl == 0 then
	if ask('ZREM', mine) ~= 1 then
		return 1
	end
	local last = redis.call('ZRANGE', key, -1, -1, 'WITHSCORES')
	if last[1] ~= 'shared' then
		return tell(false)
	elseif tonumber(last[2]) == 0 then
		redis.call('DEL', key)
	else
		-- Who wants it alone goes first.
		redis.call('PEXPIRE', key, 100)
	end
	return tell(true)
end

local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local closed = ask('ZSCORE', 'shared')
if not closed then
	local left = redis.call('PTTL', key)
	if what == 'RELEASE' or what == 'EXTEND' and left == -2 then
		return 1
	elseif left ~= -2 then
		return -(1 + (left < 0 and 2 ^ 40 or left))
	end
	redis.call('ZADD', key, 0, 'shared', now + ttl, mine)
	redis.call('PEXPIRE', key, ttl)
	return 0
end
-- Where places are not counted and nobody wants the lock alone, everybody may join: there is nothing to look up.
if what ~= 'ACQUIRE' or place > 0 or closed < 0 then
	redis.call('ZREMRANGEBYSCORE', key, 1, now)
	local known = redis.call('ZSCORE', key, mine)
	if what == 'RELEASE' and known then
		redis.call('ZADD', key, now + ttl, mine)
		redis.call('PEXPIRE', key, redis.call('ZRANGE', key, -1, -1, 'WITHSCORES')[2] - now)
		return tell(false)
	elseif what == 'ACQUIRE' and not known and -closed > now then
		return -(1 - closed - now)
	elseif not known and (what == 'EXTEND' or what == 'RELEASE') then
		return 1
	end
	local holders, taken = not known and place > 0 and redis.call('ZRANGE', key, 1, -1, 'WITHSCORES') or {}, {}
	for i = 1, #holders, 2 do
		taken[tonumber(string.match(holders[i], '^%d+'))] = holders[i + 1] - now
	end
	if taken[place] then
		local left = taken[place]
		-- Anywhere, so that callers do not follow each other.
		local first = tonumber(string.sub(ARGV[1], -4), 16) or place
		for i = first, first + places - 1 do
			local other = i % places + 1
			if not taken[other] then
				return 1 + other
			end
			left = math.min(left, taken[other])
		end
		return -(1 + left)
	end
end
-- A TTL only grows. Redis 6.0 has no GT option for these commands.
if tonumber(redis.call('ZSCORE', key, mine) or 0) < now + ttl then
	redis.call('ZADD', key, now + ttl, mine)
end
if redis.call('PTTL', key) < ttl then
	redis.call('PEXPIRE', key, ttl)
end
return 0
