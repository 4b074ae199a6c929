CREATE TABLE readers (id int PRIMARY KEY);
CREATE TABLE loans (id serial PRIMARY KEY, reader_id int NOT NULL REFERENCES readers);
INSERT INTO readers VALUES (1);
