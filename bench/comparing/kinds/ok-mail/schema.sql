CREATE TABLE bills (id int PRIMARY KEY, status text DEFAULT 'open');
INSERT INTO bills (id) VALUES (1);
