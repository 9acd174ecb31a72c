-- Grant a free exclusive lock that has no queue. This precedes the helper functions, because Redis creates them anew on
-- every call, which doubles the cost of a script. All other cases continue with acquire.lua.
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
