-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- This file is a complete script.
--
-- Return the name of Sentinel's channel and its number of subscribers. Each Sentinel subscribes to that channel on every
-- server that it monitors. This is not part of info.lua, because a server may deny the command.
return redis.call('PUBSUB', 'NUMSUB', '__sentinel__:hello')
