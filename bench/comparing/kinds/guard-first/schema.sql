CREATE TABLE labels (kind text PRIMARY KEY);
