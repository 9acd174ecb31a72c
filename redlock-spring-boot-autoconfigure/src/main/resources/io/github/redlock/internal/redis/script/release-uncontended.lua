-- Release an exclusive lock that has no queue; see acquire-uncontended.lua. All other cases continue with release.lua.
if resources == 1 and permits == 1 and ttl == 0 and lifetime == 0 and redis.call('PTTL', KEYS[2]) == -2
	and redis.pcall('GET', KEYS[1]) == value then
	redis.call('DEL', KEYS[1])
	return { 'GRANTED' }
end
