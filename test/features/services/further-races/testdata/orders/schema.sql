CREATE TABLE carts (id serial PRIMARY KEY);
CREATE TABLE orders (id serial PRIMARY KEY, cart integer, state text, refunded boolean DEFAULT false);
