// Bug: the payment and the balance are written in two transactions.
const { json } = require('node:stream/consumers');
const db = require('mysql2/promise').createPool(process.env.DATABASE_URL);
const rows = async (sql, ...values) => (await db.query(sql, values))[0];
async function handle(request) {
  if (request.method === 'GET')
    return (await rows('SELECT total, (SELECT count(*) FROM payments) AS payments FROM wallet'))[0];
  const { ref } = await json(request);
  if ((await rows('SELECT * FROM wallet')).length === 0) return { refused: true };
  if ((await rows('SELECT * FROM payments WHERE ref = ?', ref)).length > 0) return { ref };
  await rows('INSERT INTO payments VALUES (?)', ref);
  await rows('UPDATE wallet SET total = total + 1');
  return { ref };
}
require('node:http')
  .createServer((request, response) =>
    handle(request).then(
      (body) => response.end(JSON.stringify(body)),
      () => response.writeHead(503).end(),
    ),
  )
  .listen(process.env.PORT);
