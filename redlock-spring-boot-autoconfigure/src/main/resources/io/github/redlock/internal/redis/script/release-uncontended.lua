-- This is the fast path for releasing an exclusive lock on a single resource that has no waiters. See
-- acquire-uncontended.lua for why a fast path is needed. If the fast path does not apply, the script continues with
-- release.lua.
if resources == 1 and permits == 1 and ttl == 0 and lifetime == 0 and redis.call('PTTL', KEYS[2]) == -2
	and redis.pcall('GET', KEYS[1]) == value then
	redis.call('DEL', KEYS[1])
	return { 'GRANTED' }
end
