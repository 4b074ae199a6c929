CREATE TABLE product (id bigserial PRIMARY KEY, name text NOT NULL, stock integer NOT NULL);
CREATE TABLE customer (id bigserial PRIMARY KEY, name text NOT NULL, points integer NOT NULL DEFAULT 0);
CREATE TABLE purchase (
  id bigserial PRIMARY KEY,
  product_id bigint NOT NULL REFERENCES product,
  customer_id bigint NOT NULL REFERENCES customer,
  rewarded boolean NOT NULL,
  created_at timestamptz NOT NULL
);

INSERT INTO product (name, stock) VALUES ('Lamp', 100);
INSERT INTO customer (name) VALUES ('Ann');
