CREATE TABLE numbering (last int NOT NULL);
INSERT INTO numbering VALUES (0);
CREATE TABLE invoices (number int PRIMARY KEY, customer text NOT NULL);
