SELECT pid, client_addr, state, xact_start FROM pg_stat_activity
WHERE backend_xid = (SELECT xmax FROM redlock_fence WHERE resource_key = 'KEY')
OR pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity WHERE query LIKE 'INSERT INTO %redlock_fence%');
SELECT pg_terminate_backend(SESSION);
