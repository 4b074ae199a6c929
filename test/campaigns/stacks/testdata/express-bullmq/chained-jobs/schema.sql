CREATE TABLE visits (id int PRIMARY KEY, count int);
INSERT INTO visits VALUES (1, 0);
