SELECT DISTINCT trx_mysql_thread_id, trx_started FROM information_schema.innodb_trx
JOIN performance_schema.data_locks ON engine_transaction_id = trx_id
WHERE lock_status = 'GRANTED' AND lock_data LIKE '%KEY%';
KILL SESSION;
