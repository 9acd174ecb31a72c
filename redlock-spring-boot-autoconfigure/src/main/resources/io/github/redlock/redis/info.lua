-- Identify the server that runs the current batch, for connections that the driver can reopen without notice.
-- Returns an array with the "server" section of INFO.
return { redis.call('INFO', 'server') }
