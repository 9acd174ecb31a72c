-- List the masters of a cluster. The topology that a driver has cached can be outdated.
-- KEYS: any key, for routing
-- Reply: "<master ID> <one of its slots>" for each master that has slots
local masters = {}
for line in string.gmatch(redis.call('CLUSTER', 'NODES'), '[^\n]+') do
	local id, first, last = string.match(line, '^(%x+) .*connected (%d+)%-?(%d*)')
	if id then
		-- Resharding moves the lowest slots first, so the last slot of a range is the most stable route.
		masters[#masters + 1] = id .. ' ' .. (last ~= '' and last or first)
	end
end
return masters
