-- Report the holders of a resource. With an argument, also delete the lock key if one of the holders seen earlier still
-- holds it. A delayed request therefore cannot affect the next holder.
-- KEYS: the lock key
-- ARGV: [the digests from an earlier reply]
-- Reply: { TTL in ms or a negative number, the digests of the holders' values, the beginning of each value... }
local MAX_HOLDERS, MAX_VALUE_LENGTH = 1000, 200
local key, seen = KEYS[1], ARGV[1]
local value, values = redis.pcall('GET', key), {}
if type(value) ~= 'table' then
	values[1] = value or nil
elseif string.find(value.err, 'WRONGTYPE', 1, true) then
	-- See holders.lua. A key that is neither a string nor a sorted set causes an error and is not deleted.
	for _, member in ipairs(redis.call('ZRANGE', key, 0, MAX_HOLDERS)) do
		values[#values + 1] = string.match(member, '^%d+:(.*)')
	end
else
	return value
end
local reply, digests, known = { redis.call('PTTL', key), '' }, {}, #values == 0
for i, each in ipairs(values) do
	digests[i] = redis.sha1hex(each)
	known = known or (seen and string.find(seen, digests[i], 1, true))
	reply[2 + i] = string.sub(each, 1, MAX_VALUE_LENGTH)
end
reply[2] = table.concat(digests, ' ')
if seen and known then
	redis.call('DEL', key)
end
return reply
