-- Return one page of key names from the server that runs this script.
-- KEYS: any key, for routing
-- ARGV: the cursor, the pattern, the ID of the cluster master that the cursor belongs to (empty to skip this check)
-- Reply: { next cursor, key... }
if ARGV[3] ~= '' and redis.call('CLUSTER', 'MYID') ~= ARGV[3] then
	return redis.error_reply('REDLOCK the cluster topology changed during the scan; try again')
end
local page = redis.pcall('SCAN', ARGV[1], 'MATCH', ARGV[2], 'COUNT', 1000)
if page.err then
	return redis.error_reply('REDLOCK listing locks requires the SCAN command (ACL rule +scan): ' .. page.err)
end
table.insert(page[2], 1, page[1])
return page[2]
