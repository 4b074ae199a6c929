CREATE TABLE orders (id serial PRIMARY KEY, status text NOT NULL DEFAULT 'new');
CREATE TABLE stock (remaining int NOT NULL);
INSERT INTO stock VALUES (100);
