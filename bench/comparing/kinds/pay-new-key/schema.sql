CREATE TABLE bills (id int PRIMARY KEY, status text DEFAULT 'open', charge_id text);
INSERT INTO bills (id) VALUES (1);
