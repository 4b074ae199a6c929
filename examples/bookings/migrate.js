const { Pool } = require('pg');

new Pool({ connectionString: process.env.DATABASE_URL, allowExitOnIdle: true }).query(`
  CREATE TABLE sessions (token uuid PRIMARY KEY DEFAULT gen_random_uuid(), name text NOT NULL);
  CREATE TABLE bookings (id serial PRIMARY KEY, seat int NOT NULL, paid boolean NOT NULL DEFAULT false)`);
