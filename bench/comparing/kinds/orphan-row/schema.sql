CREATE TABLE posts (id int PRIMARY KEY);
CREATE TABLE comments (id serial PRIMARY KEY, post_id int NOT NULL);
INSERT INTO posts VALUES (1);
