-- This is the fast path for acquiring an exclusive lock on a single resource that has no holder and no waiters. The
-- fast path comes before the definitions of the helper functions, because Redis evaluates those definitions on every
-- call. That evaluation doubles the cost of a script. If the fast path does not apply, the script continues with
-- acquire.lua.
if resources == 1 and permits == 1 and redis.call('PTTL', KEYS[2]) == -2 then
	local counter = firstToken and tonumber(redis.pcall('ZSCORE', KEYS[FIRST_COUNTER], 't') or 0)
	local tokenAccepted = not firstToken or (counter and counter >= 0 and counter < tonumber(firstToken))
	if tokenAccepted and redis.call('SET', KEYS[1], value, 'PX', ttl, 'NX') then
		if firstToken then
			redis.call('ZADD', KEYS[FIRST_COUNTER], lastToken, 't')
		end
		return { 'GRANTED' }
	end
end
