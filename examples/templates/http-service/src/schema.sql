CREATE TABLE stock (item text PRIMARY KEY, units int NOT NULL);
CREATE TABLE orders (id serial PRIMARY KEY, reference int NOT NULL, item text NOT NULL, idempotency_key text UNIQUE);
CREATE TABLE outbox (order_id int PRIMARY KEY);
CREATE TABLE shipments (order_id int PRIMARY KEY);
INSERT INTO stock VALUES ('hat', 1), ('mug', 10000), ('pen', 10000);
