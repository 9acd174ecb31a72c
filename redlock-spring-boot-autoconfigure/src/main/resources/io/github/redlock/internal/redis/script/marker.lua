-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- This file is a complete script.
--
-- Advance the marker of the server's data, and exchange what the instances know about a loss (see DataMarker.java).
-- KEYS: the marker, which is a sorted set with a count for each server process, then the notice of a loss
-- ARGV: the run_id of this server, a run_id to look up, the age of the latest loss that the caller knows of (or -1),
--       the lifetime of a notice, and by how much two ages of the same loss can differ. Times are in milliseconds.
-- Reply: the count of this server, the former count of the other run_id, and the age of the stored loss (or -1). A
--        missing count is 0. Failed writes are ignored, because a full server must still be able to renew locks.
local MAX_PROCESSES = 100
local marker, notice = KEYS[1], KEYS[2]
local age, lifetime, tolerance = tonumber(ARGV[3]), tonumber(ARGV[4]), tonumber(ARGV[5])

local function countOf(runId)
	return tonumber(redis.call('ZSCORE', marker, runId) or 0)
end

-- Counts continue across processes, so that the lowest ones belong to the oldest processes.
local found = countOf(ARGV[2])
local count = tonumber(redis.call('ZRANGE', marker, -1, -1, 'WITHSCORES')[2] or 0) + 1
local added = redis.pcall('ZADD', marker, count, ARGV[1])
if type(added) == 'table' then
	count = countOf(ARGV[1])
elseif added == 1 then
	for _, oldest in ipairs(redis.call('ZRANGE', marker, 0, -MAX_PROCESSES - 1)) do
		redis.call('ZREM', marker, oldest)
	end
end

-- A notice contains its whole lifetime, so its remaining TTL gives its age without any clock.
local stored = redis.call('GET', notice)
local storedAge = stored and stored - redis.call('PTTL', notice) or -1
if age >= 0 and age < lifetime and (storedAge < 0 or storedAge - age > tolerance) then
	redis.pcall('SET', notice, ARGV[4], 'PX', lifetime - age)
end
return { count, found, storedAge }
