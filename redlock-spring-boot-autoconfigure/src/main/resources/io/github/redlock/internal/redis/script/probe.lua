-- Check that the node can run the commands that an exclusive lock, its queue and its fencing counter need.
-- KEYS: the probe key; it is left unchanged if a client has locked it
local key, value, ttl = KEYS[1], 'probe', 1000
if redis.call('SET', key, value, 'PX', ttl, 'NX') or redis.call('GET', key) == value then
	if redis.call('PTTL', key) <= ttl and redis.call('GET', key) == value then
		redis.call('PEXPIRE', key, ttl)
		redis.call('DEL', key)
		-- These commands run on the missing key, so that a denied command leaves nothing behind.
		redis.call('ZSCORE', key, value)
		redis.call('ZRANK', key, value)
		redis.call('ZRANGE', key, 0, 0)
		redis.call('ZRANGEBYSCORE', key, 0, 0)
		redis.call('ZREVRANGEBYSCORE', key, 0, 0)
		redis.call('ZREM', key, value)
		redis.call('ZADD', key, 1, value)
		redis.call('DEL', key)
	end
end
return { 'GRANTED' }
