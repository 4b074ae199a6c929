CREATE TABLE wallets (id int PRIMARY KEY, balance int NOT NULL);
CREATE TABLE payouts (amount int NOT NULL);
INSERT INTO wallets VALUES (1, 50);
