CREATE TABLE tallies (n int);
INSERT INTO tallies VALUES (0);
CREATE TABLE labels (kind text);
