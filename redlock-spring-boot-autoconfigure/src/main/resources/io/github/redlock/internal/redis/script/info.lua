-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- This file is a complete script.
--
-- Return the INFO output of the server that runs this script. Unlike a plain INFO command, a script can be sent in the
-- same pipeline as the lock scripts.
-- ARGV: the name of the INFO section to return
return { redis.call('INFO', ARGV[1]) }
