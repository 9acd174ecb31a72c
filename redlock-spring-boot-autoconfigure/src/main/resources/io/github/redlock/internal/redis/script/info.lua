-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- This file is a complete script.
--
-- Return the INFO output of the server that runs this script. Unlike a plain INFO command, a script can be sent in the
-- same pipeline as the lock scripts, and can be routed to a specific shard of a cluster.
-- KEYS: any key, which is used only to route the script to a server
-- ARGV: the name of the INFO section to return
return { redis.call('INFO', ARGV[1]) }
