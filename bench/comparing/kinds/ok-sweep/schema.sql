CREATE TABLE reservations (
  id serial PRIMARY KEY,
  status text NOT NULL DEFAULT 'held',
  expires_at timestamptz NOT NULL DEFAULT now() + interval '10 seconds'
);
