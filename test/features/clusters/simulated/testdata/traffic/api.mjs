import { createServer } from 'node:http';
import pg from 'pg';

const url = process.env.DATABASE_URL;
const pool = new pg.Pool({ connectionString: url });

async function serve({ method, url: path }) {
  if (method === 'GET') return (await pool.query('SELECT n FROM elements')).rows.map(({ n }) => n);
  await pool.query('INSERT INTO elements SELECT $1::int, $2 WHERE $1 <> 2', [path.slice(1), new URL(url).password]);
  return 'added';
}

createServer((request, response) =>
  serve(request).then(
    (result) => response.end(JSON.stringify(result)),
    () => response.writeHead(503).end(),
  ),
).listen(Number(process.argv[3]), process.argv[2]);
