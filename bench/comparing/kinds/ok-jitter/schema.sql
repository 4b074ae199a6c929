CREATE TABLE jobs (run_at timestamptz);
