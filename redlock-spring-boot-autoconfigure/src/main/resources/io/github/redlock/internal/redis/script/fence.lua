-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- This file is a complete script.
--
-- Set a fencing counter to the given token, unless the counter already has the same or a higher value.
-- KEYS: the key of the fencing counter
-- ARGV: the token, or 0 to read the counter without changing it
-- Reply: the resulting value of the counter, or 0 if the counter does not exist
local stored = redis.pcall('ZSCORE', KEYS[1], 't')
if type(stored) == 'table' then
	-- If the key is not a sorted set, report the counter as missing. Skipping such a counter is safe, because
	-- acquire.lua fails every request that needs the counter. This node therefore cannot accept an outdated token.
	return string.find(stored.err, 'WRONGTYPE', 1, true) and 0 or stored
end
local number = tonumber(stored or 0)
if number >= tonumber(ARGV[1]) then
	return number
end
redis.call('ZADD', KEYS[1], ARGV[1], 't')
return tonumber(ARGV[1])
