CREATE TABLE shows (show text PRIMARY KEY, sold int NOT NULL);
CREATE TABLE tickets (id int NOT NULL, show text NOT NULL, seats int NOT NULL);
INSERT INTO shows VALUES ('opera', 0), ('circus', 0);
