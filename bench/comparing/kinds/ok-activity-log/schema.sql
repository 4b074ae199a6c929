CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL);
INSERT INTO accounts VALUES (1, 100);
CREATE TABLE activity (id serial PRIMARY KEY, action text, duration_ms int, logged_at timestamptz DEFAULT now());
