-- The keys and arguments of acquire.lua, extend.lua, heal.lua, swap.lua and release.lua. LockScript lists the files
-- that are concatenated to form each script.
--
-- KEYS: one lock key per resource, then one queue key per resource, then the distinct fencing counters (if any)
-- Reply: { status, highest ticket in the queues, detail }; trailing elements can be absent

local resources = tonumber(ARGV[1]) -- the number of resources
local value = ARGV[2] -- proves ownership
local ttl = tonumber(ARGV[3]) -- in ms
local permits = tonumber(ARGV[4]) -- 1 for an exclusive lock, 2^31 - 1 for a read lock
local index = tonumber(ARGV[5]) -- the permit index, starting at 1; 0 for exclusive and read locks
local waiter = ARGV[6] -- the caller's name in the queue, or empty if it has no ticket
local lifetime = tonumber(ARGV[7]) -- how long to keep the caller in the queue, in ms
local firstToken, lastToken = ARGV[8], ARGV[9] -- the reserved fencing tokens, if any

local FIRST_COUNTER = 2 * resources + 1
