CREATE TABLE notes (id int PRIMARY KEY, deleted_at timestamptz);
INSERT INTO notes VALUES (1), (2);
