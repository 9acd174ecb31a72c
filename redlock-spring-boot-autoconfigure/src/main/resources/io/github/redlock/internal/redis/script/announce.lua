-- Replace the heartbeat record of one instance and return all records.
-- KEYS: the sorted set of records; the marker that names the node list whose fencing counters are synchronized
-- ARGV: instance id, record, lifetime of the record in ms (0 deletes it), new marker (empty to keep it)
-- Returns the marker, followed by "age in ms|instance id|record" for each record as it was before this call.
local records, marker = KEYS[1], KEYS[2]
local id, record, lifetime, newMarker = ARGV[1], ARGV[2], tonumber(ARGV[3]), ARGV[4]
if newMarker ~= '' then
	redis.call('SET', marker, newMarker)
end
local reply = { redis.call('GET', marker) or '' }

-- A score is the expiry time of a record, and the key expires with its last record. The key's TTL therefore serves as a
-- clock, which also works on servers that deny TIME to scripts.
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
