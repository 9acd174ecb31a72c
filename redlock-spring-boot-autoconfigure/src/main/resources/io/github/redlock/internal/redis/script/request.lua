-- This file reads the keys and arguments that acquire.lua, extend.lua, repair.lua, swap.lua and release.lua have in
-- common. Each script is built by concatenating several files. The Java enum LockScript lists the files of each script.
--
-- KEYS: the lock key of each resource, then the queue key of each resource, then the distinct keys of their fencing
--       counters if the request uses fencing tokens
-- Reply: { status, highest ticket number in the queues, status-specific detail }. Only the status is always present.

local resources = tonumber(ARGV[1]) -- the number of resources
local value = ARGV[2] -- the caller's lock value, a random secret that proves ownership of the lock
local ttl = tonumber(ARGV[3]) -- the TTL of the lock in milliseconds
local permits = tonumber(ARGV[4]) -- the maximum number of holders: 1 for an exclusive lock, 2^31 - 1 for a read lock
local index = tonumber(ARGV[5]) -- the index of a semaphore permit, starting at 1, or 0 for exclusive and read locks
local waiter = ARGV[6] -- the caller's name in the queue (see queue.lua), or empty if the caller does not wait
local lifetime = tonumber(ARGV[7]) -- how long to keep the caller in the queue, in milliseconds
local firstToken, lastToken = ARGV[8], ARGV[9] -- the range of fencing tokens that the caller wants to reserve, if any

local FIRST_COUNTER = 2 * resources + 1
