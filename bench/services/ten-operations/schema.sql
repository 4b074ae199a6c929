CREATE TABLE users (name text PRIMARY KEY, credit int NOT NULL, city text, updated_at timestamptz DEFAULT now());
CREATE TABLE items (name text PRIMARY KEY, price int NOT NULL, units int NOT NULL);
CREATE TABLE orders (id serial PRIMARY KEY, buyer text REFERENCES users, item text REFERENCES items, price int, state text DEFAULT 'open');
CREATE TABLE shipments (order_id int PRIMARY KEY REFERENCES orders, code uuid DEFAULT gen_random_uuid());
CREATE TABLE reviews (id serial PRIMARY KEY, item text, stars int, at timestamptz DEFAULT now());
INSERT INTO users VALUES ('ann', 100), ('bob', 100);
INSERT INTO items VALUES ('hat', 7, 10), ('mug', 3, 10);
INSERT INTO reviews (item, stars) SELECT 'pen', n % 5 FROM generate_series(1, 100) n;
