-- Tables and data used only by the demo page.
CREATE TABLE demo_instance (
	id VARCHAR(100) PRIMARY KEY,
	last_seen TIMESTAMP WITH TIME ZONE NOT NULL,
	state VARCHAR(1000000) NOT NULL
);

CREATE TABLE demo_event (
	id BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	at TIMESTAMP WITH TIME ZONE DEFAULT CURRENT_TIMESTAMP NOT NULL,
	instance VARCHAR(100) NOT NULL,
	level VARCHAR(20) NOT NULL,
	text VARCHAR(500) NOT NULL
);

CREATE TABLE demo_sale (
	id BIGINT PRIMARY KEY,
	locked BOOLEAN NOT NULL
);

CREATE TABLE demo_allocation (
	sale BIGINT NOT NULL REFERENCES demo_sale,
	instance VARCHAR(100) NOT NULL,
	buyers INT NOT NULL,
	sold_out INT DEFAULT 0 NOT NULL,
	rejected INT DEFAULT 0 NOT NULL,
	failed INT DEFAULT 0 NOT NULL,
	no_quorum INT DEFAULT 0 NOT NULL,
	finished BOOLEAN DEFAULT FALSE NOT NULL,
	PRIMARY KEY (sale, instance)
);

INSERT INTO show (name, capacity, available) VALUES
	('gala', 100, 100),
	('premiere', 50, 50);
