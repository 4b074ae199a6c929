CREATE TABLE log (id serial, step text);
