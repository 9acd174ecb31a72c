-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- This file is a complete script.
--
-- Replace the heartbeat record of one application instance, and return the records of all instances.
-- KEYS: the sorted set of heartbeat records, then the synchronization marker. The marker identifies the node list whose
--       fencing counters have been synchronized.
-- ARGV: the instance ID, the new record, the lifetime of the record in milliseconds (0 deletes the record), and the new
--       marker (an empty string keeps the current marker)
-- Reply: the marker, followed by "<age in ms>|<instance ID>|<record>" for each record as it was before this call. The
--        records of other instances are omitted if the marker is current and no instance can be in conflict with the caller.
local records, marker = KEYS[1], KEYS[2]
local id, record, lifetime, newMarker = ARGV[1], ARGV[2], tonumber(ARGV[3]), ARGV[4]
if newMarker ~= '' then
	redis.call('SET', marker, newMarker)
end
local reply = { redis.call('GET', marker) or '' }

local function lastExpiry()
	return tonumber(redis.call('ZRANGE', records, -1, -1, 'WITHSCORES')[2] or '')
end

-- The score of each record is its expiry time, and the key expires together with the last record to expire. The current
-- time is therefore the highest score minus the remaining TTL of the key. Computing the time in this way also works on
-- servers that do not allow scripts to call TIME.
local expiry = lastExpiry()
local now = expiry and expiry - redis.call('PTTL', records) or 0
for _, member in ipairs(redis.call('ZRANGEBYSCORE', records, '-inf', now)) do
	redis.call('ZREM', records, member)
end

-- A record ends with the comma-separated node list of its instance. Instances that have the same list, or that list only
-- this server, cannot be in conflict. They need each other's records only to update the marker. Every call still reads
-- all records, so the total time in this script grows with the square of the number of instances.
local members, list = redis.call('ZRANGE', records, 0, -1), string.match(record, '|([^|]+)$')

local function allAgree()
	if not string.find(list, ',', 1, true) then
		return not string.find(table.concat(members), ',', 1, true)
	end
	local sub, ending = string.sub, '|' .. list
	for i = 1, #members do
		if sub(members[i], -#ending) ~= ending then
			return false
		end
	end
	return true
end

local omitOthers = list == reply[1] and allAgree()
local find, ownField = string.find, '|' .. id .. '|'
for i = 1, #members do
	local member = members[i]
	if not omitOthers or find(member, ownField, 1, true) then
		local writtenAt, owner, text = string.match(member, '^(%-?%d+)|([^|]*)|(.*)')
		if owner then
			reply[#reply + 1] = (now - writtenAt) .. '|' .. owner .. '|' .. text
		end
		if not owner or owner == id then
			redis.call('ZREM', records, member)
		end
		if omitOthers and owner == id then
			break
		end
	end
end
if lifetime > 0 then
	redis.call('ZADD', records, now + lifetime, now .. '|' .. id .. '|' .. record)
end
redis.call('PEXPIRE', records, (lastExpiry() or now) - now)
return reply
