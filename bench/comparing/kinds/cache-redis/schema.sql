CREATE TABLE products (id int PRIMARY KEY, price int);
INSERT INTO products VALUES (1, 10);
-- Only the corrected version uses this table.
CREATE TABLE versions (product_id int PRIMARY KEY, version int NOT NULL);
INSERT INTO versions VALUES (1, 1);
