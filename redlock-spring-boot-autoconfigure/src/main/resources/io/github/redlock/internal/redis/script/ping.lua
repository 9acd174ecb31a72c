-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- This file is a complete script.
--
-- Check that the connection works. Unlike PING, a script can be sent in the same pipeline as the lock scripts.
-- KEYS: in a Redis Cluster, optionally a key of the shard. It is not accessed, but its redirect reveals a moved slot.
return { 'PONG' }
