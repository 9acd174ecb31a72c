-- Raise a fencing counter to at least the given token.
-- KEYS: the key of the counter
-- ARGV: the token, or 0 to only read the counter
-- Reply: the resulting value of the counter, or 0 if it does not exist
local stored = redis.pcall('ZSCORE', KEYS[1], 't')
if type(stored) == 'table' then
	-- A key of another type holds no token. Acquisitions that need this counter fail, so it can be skipped.
	return string.find(stored.err, 'WRONGTYPE', 1, true) and 0 or stored
end
local number = tonumber(stored or 0)
if number >= tonumber(ARGV[1]) then
	return number
end
redis.call('ZADD', KEYS[1], ARGV[1], 't')
return tonumber(ARGV[1])
