CREATE TABLE items (id int PRIMARY KEY, sold int NOT NULL DEFAULT 0);
CREATE TABLE orders (id int PRIMARY KEY, item int NOT NULL);
CREATE TABLE outbox (order_id int PRIMARY KEY);
CREATE TABLE shipments (order_id int NOT NULL, idempotency_key text PRIMARY KEY);
INSERT INTO items (id) SELECT generate_series(1, 3);
