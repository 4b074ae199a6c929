CREATE TABLE tokens (
  token uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  expires_at timestamptz NOT NULL DEFAULT now() + interval '30 days',
  used_at timestamptz
);
