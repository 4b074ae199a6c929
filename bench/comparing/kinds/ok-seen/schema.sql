CREATE TABLE users (id int PRIMARY KEY, seen_at timestamptz);
INSERT INTO users VALUES (1);
CREATE TABLE tallies (n int);
INSERT INTO tallies VALUES (0);
