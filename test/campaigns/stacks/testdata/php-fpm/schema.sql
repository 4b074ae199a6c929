CREATE TABLE products (id serial PRIMARY KEY, name text NOT NULL, stock integer NOT NULL);
CREATE TABLE customers (id serial PRIMARY KEY, name text NOT NULL, points integer NOT NULL DEFAULT 0);
CREATE TABLE orders (
  id serial PRIMARY KEY,
  product_id integer NOT NULL REFERENCES products,
  customer_id integer NOT NULL REFERENCES customers,
  created_at timestamp NOT NULL DEFAULT now()
);
CREATE TABLE jobs (id serial PRIMARY KEY, payload text NOT NULL, created_at timestamp NOT NULL DEFAULT now());

INSERT INTO products (name, stock) VALUES ('Lamp', 100);
INSERT INTO customers (name) VALUES ('Ann');
