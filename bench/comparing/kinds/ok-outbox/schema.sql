CREATE TABLE orders (id serial PRIMARY KEY);
CREATE TABLE outbox (id serial PRIMARY KEY, payload jsonb NOT NULL, published_at timestamptz);
