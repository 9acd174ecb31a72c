-- Describe the server that runs this script: the server of the current batch, or one shard of a cluster.
-- KEYS: any key, for routing
-- ARGV: the INFO section
return { redis.call('INFO', ARGV[1]) }
