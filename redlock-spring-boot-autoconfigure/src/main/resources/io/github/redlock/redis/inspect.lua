-- Tell an operator who holds a resource. With ARGV, also free it if one of the holders that were seen still has it: an
-- order that arrives late must spare the next holder.
-- KEYS: the lock key
-- ARGV: [the channel where its release is told of, the digests of an earlier answer]
-- Answers the time to live in ms, negative for none; the digests of the holders' values; the beginning of each value.
local key, channel, seen = KEYS[1], ARGV[1], ARGV[2]
local value, values = redis.pcall('GET', key), {}
if type(value) ~= 'table' then
	values[1] = value or nil
elseif string.find(value.err, 'WRONGTYPE', 1, true) then
	-- Several hold it, each as "place:value". A key of yet another type fails here, and stays.
	for _, member in ipairs(redis.call('ZRANGE', key, 0, 1000)) do
		values[#values + 1] = string.match(member, ':(.*)')
	end
else
	return value
end
local answer, digests, known = { redis.call('PTTL', key), '' }, {}, #values == 0
for i, each in ipairs(values) do
	digests[i] = redis.sha1hex(each)
	known = known or (seen and string.find(seen, digests[i], 1, true))
	answer[2 + i] = string.sub(each, 1, 200)
end
answer[2] = table.concat(digests, ' ')
if channel and known then
	redis.call('DEL', key)
	redis.pcall('PUBLISH', channel, '')
end
return answer
