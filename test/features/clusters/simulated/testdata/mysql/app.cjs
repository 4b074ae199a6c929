// With autocommit, the payment and the balance are written in two transactions, which is a bug.
const { json } = require('node:stream/consumers');
const { createConnection } = require('mysql2/promise');

async function handle(request) {
  const db = (await createConnection(process.env.DATABASE_URL)).on('error', () => {});
  try {
    if (request.method === 'GET') return (await db.query('SELECT * FROM audit'))[0][0];
    const { ref } = await json(request);
    await db.query(`SET autocommit = ${process.env.AUTOCOMMIT}`);
    await db.query('SELECT total FROM wallet FOR UPDATE');
    const [{ affectedRows }] = await db.execute('INSERT IGNORE INTO `payments` (`ref`) VALUES (?)', [ref]);
    if (affectedRows > 0) await db.query('CALL credit()');
    await db.commit();
    return { ref };
  } finally {
    db.end().catch(() => {});
  }
}

require('node:http')
  .createServer((request, response) =>
    handle(request).then(
      (body) => response.end(JSON.stringify(body)),
      () => response.writeHead(503).end(),
    ),
  )
  .listen(process.env.PORT);
