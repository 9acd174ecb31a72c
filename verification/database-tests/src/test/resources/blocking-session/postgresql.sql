SELECT pid, backend_xid = f.xmax AS has_key, client_addr, state, xact_start
FROM pg_stat_activity LEFT JOIN redlock_fence f ON resource_key = 'KEY'
WHERE datname = current_database() AND (backend_xid = f.xmax
OR pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity WHERE query LIKE 'INSERT INTO %redlock_fence%'));
SELECT pg_terminate_backend(SESSION);
