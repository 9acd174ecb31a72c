-- For MySQL and MariaDB.
CREATE TABLE IF NOT EXISTS redlock_fence (
	resource_key VARCHAR(64) NOT NULL PRIMARY KEY,
	token BIGINT NOT NULL,
	version BIGINT NOT NULL
) ENGINE = InnoDB;
