CREATE TABLE parcels (id int PRIMARY KEY, shipped_at timestamptz);
INSERT INTO parcels VALUES (1);
CREATE TABLE labels (kind text);
