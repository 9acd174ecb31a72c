-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- This file is a complete script.
--
-- Return the marker that identifies the server's data, and create it if it is missing.
-- KEYS: the marker
-- ARGV: the value of a new marker
-- Reply: the marker, or nothing if the server cannot store it. A full server must still be able to renew locks.
local marker = redis.call('GET', KEYS[1])
if marker then
	return { marker }
end
return redis.pcall('SET', KEYS[1], ARGV[1]).err and {} or { ARGV[1] }
