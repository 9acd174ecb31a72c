-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- This file is a complete script.
--
-- Replace the heartbeat record of one application instance, and return the records of all instances.
-- KEYS: the sorted set of heartbeat records, then the synchronization marker. The marker identifies the node list whose
--       fencing counters have been synchronized.
-- ARGV: the instance ID, the new record, the lifetime of the record in milliseconds (0 deletes the record), and the new
--       marker (an empty string keeps the current marker)
-- Reply: the marker, followed by "<age in ms>|<instance ID>|<record>" for each record as it was before this call
local records, marker = KEYS[1], KEYS[2]
local id, record, lifetime, newMarker = ARGV[1], ARGV[2], tonumber(ARGV[3]), ARGV[4]
if newMarker ~= '' then
	redis.call('SET', marker, newMarker)
end
local reply = { redis.call('GET', marker) or '' }

-- The score of each record is its expiry time, and the key expires together with the last record to expire. The current
-- time is therefore the highest score minus the remaining TTL of the key. Computing the time in this way also works on
-- servers that do not allow scripts to call TIME.
local stored = redis.call('ZRANGE', records, 0, -1, 'WITHSCORES')
local now = #stored > 0 and stored[#stored] - redis.call('PTTL', records) or 0
local lastExpiry = now + lifetime
for i = 1, #stored, 2 do
	local member, expiry = stored[i], tonumber(stored[i + 1])
	local writtenAt, owner, text = string.match(member, '^(%-?%d+)|([^|]*)|(.*)')
	local live = owner and expiry > now
	if live then
		reply[#reply + 1] = (now - writtenAt) .. '|' .. owner .. '|' .. text
	end
	if live and owner ~= id then
		lastExpiry = math.max(lastExpiry, expiry)
	else
		redis.call('ZREM', records, member)
	end
end
if lifetime > 0 then
	redis.call('ZADD', records, now + lifetime, now .. '|' .. id .. '|' .. record)
end
redis.call('PEXPIRE', records, lastExpiry - now)
return reply
