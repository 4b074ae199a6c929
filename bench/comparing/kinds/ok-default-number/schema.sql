CREATE SEQUENCE invoice_numbers;
CREATE TABLE invoices (
  number text PRIMARY KEY DEFAULT 'INV-' || to_char(nextval('invoice_numbers'), 'FM000000') CHECK (number ~ '^INV-[0-9]{6}$')
);
