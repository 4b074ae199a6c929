CREATE TABLE orders (id serial PRIMARY KEY);
CREATE TABLE outbox (order_id int PRIMARY KEY);
