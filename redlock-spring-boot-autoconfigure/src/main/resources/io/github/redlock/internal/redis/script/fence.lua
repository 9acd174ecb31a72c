-- Raise a fence to at least a token, or read it.
-- KEYS: the fence key
-- ARGV: the token, 0 to read only
-- Answers the highest token that is stored, 0 for none.
local stored = redis.pcall('ZSCORE', KEYS[1], 't')
if type(stored) == 'table' then
	-- Somebody's key of another type: acquisitions do without this fence, too.
	return string.find(stored.err, 'WRONGTYPE', 1, true) and 0 or stored
end
local number = tonumber(stored or 0)
if number >= tonumber(ARGV[1]) then
	return number
end
redis.call('ZADD', KEYS[1], ARGV[1], 't')
return tonumber(ARGV[1])
