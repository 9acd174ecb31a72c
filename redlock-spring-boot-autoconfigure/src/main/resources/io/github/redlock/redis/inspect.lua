-- Tell an operator who holds a resource, and free it if a channel is given.
-- KEYS: the lock key
-- ARGV: [the channel where its release is told of]
-- Answers the time to live in ms, negative for none, and then the value of each holder.
local key, channel = KEYS[1], ARGV[1]
local answer = { redis.call('PTTL', key) }
local value = redis.pcall('GET', key)
if type(value) ~= 'table' then
	answer[2] = value or nil
elseif string.find(value.err, 'WRONGTYPE', 1, true) then
	-- Several hold it, each as "place:value". A key of yet another type fails here, and stays.
	for _, member in ipairs(redis.call('ZRANGE', key, 0, -1)) do
		answer[#answer + 1] = string.match(member, ':(.*)')
	end
else
	return value
end
if channel then
	redis.call('DEL', key)
	redis.pcall('PUBLISH', channel, '')
end
return answer
