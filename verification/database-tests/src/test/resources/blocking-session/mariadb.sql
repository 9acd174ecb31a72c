SELECT DISTINCT trx_mysql_thread_id, trx_started FROM information_schema.innodb_trx
JOIN information_schema.innodb_locks ON lock_trx_id = trx_id
WHERE trx_state <> 'LOCK WAIT' AND lock_data LIKE '%KEY%';
KILL SESSION;
