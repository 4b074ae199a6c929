// Like most users of `pg`, it has no listener for the errors of a connection.
import { createServer } from 'node:http';
import pg from 'pg';

const db = new pg.Client(process.env.DATABASE_URL);
await db.connect();
createServer(async (_request, response) =>
  response.end(JSON.stringify((await db.query('SELECT 1 AS one')).rows[0])),
).listen(process.env.PORT);
