-- Tables and data used only by the demo page.
CREATE TABLE demo_instance (
	id VARCHAR(100) PRIMARY KEY,
	last_seen TIMESTAMP WITH TIME ZONE NOT NULL,
	state VARCHAR(1000000) NOT NULL
);

-- An instance counts as stopped if it has not stored its state for five seconds.
CREATE VIEW demo_active_instance AS
	SELECT * FROM demo_instance WHERE last_seen > DATEADD(SECOND, -5, CURRENT_TIMESTAMP);

CREATE TABLE demo_event (
	id BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	at BIGINT NOT NULL,
	instance VARCHAR(100) NOT NULL,
	level VARCHAR(20) NOT NULL,
	text VARCHAR(500) NOT NULL
);

CREATE TABLE demo_fencing (
	id INT PRIMARY KEY CHECK (id = 1),
	run UUID NOT NULL,
	instance VARCHAR(100) NOT NULL,
	progress VARCHAR(1000000) NOT NULL
);

CREATE TABLE demo_sale (
	show_name VARCHAR(100) PRIMARY KEY REFERENCES show ON DELETE CASCADE,
	locked BOOLEAN NOT NULL,
	opens_at TIMESTAMP WITH TIME ZONE NOT NULL,
	-- The reason why the sale did not start.
	refusal VARCHAR(500),
	-- TRUE or NULL, so that the constraint allows only one running sale.
	running BOOLEAN UNIQUE
);

CREATE TABLE demo_buyer (
	show_name VARCHAR(100) NOT NULL REFERENCES demo_sale ON DELETE CASCADE,
	number INT NOT NULL,
	instance VARCHAR(100) NOT NULL,
	instance_name VARCHAR(100) NOT NULL,
	claimed BOOLEAN DEFAULT FALSE NOT NULL,
	outcome VARCHAR(20),
	finished_at TIMESTAMP WITH TIME ZONE,
	PRIMARY KEY (show_name, number)
);

CREATE INDEX ON demo_buyer (outcome);

INSERT INTO show (name, capacity, available) VALUES ('premiere', 50, 50);
