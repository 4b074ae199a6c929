CREATE TABLE elements (element int, tags text[] DEFAULT '{new}');

CREATE PROCEDURE add(element int) LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO elements VALUES (element);

END $$;
