CREATE SEQUENCE notes_seq;
CREATE TABLE notes (id bigint PRIMARY KEY);
