// The service of docs/services.md. It checks that a seat is free, and then books it without a lock.
const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');
const { connect } = require('@nats-io/transport-node');
const { Pool } = require('pg');

const pool = new Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}));
const query = async (text, ...values) => (await pool.query(text, values)).rows;
const queryOne = async (...args) => (await query(...args))[0];
const findSession = (header = '') => queryOne('SELECT name FROM sessions WHERE token = $1', header.split(' ')[1]);
const UNIQUE_VIOLATION = '23505';
const statusOf = ({ code }) => (code === UNIQUE_VIOLATION ? 409 : 503);

async function serve(request) {
  const { method, url, headers } = request;
  if (url === '/login')
    return [200, await queryOne('INSERT INTO sessions (name) VALUES ($1) RETURNING token', (await json(request)).user)];
  if (!url.startsWith('/bookings')) return [404, { error: 'no such route' }];
  if (!(await findSession(headers.authorization))) return [401, { error: 'log in first' }];
  if (method === 'GET') return [200, await query('TABLE bookings ORDER BY id')];
  if (method === 'DELETE')
    return [(await queryOne('DELETE FROM bookings WHERE id = $1 RETURNING id', url.split('/')[2])) ? 204 : 404];
  const { seat } = await json(request);
  if (await queryOne('SELECT id FROM bookings WHERE seat = $1', seat)) return [409, { error: 'taken' }];
  return [201, await queryOne('INSERT INTO bookings (seat) VALUES ($1) RETURNING id', seat)];
}

async function pay(message) {
  if (!(await findSession(message.headers?.get('Authorization')))) return { status: 401, error: 'log in first' };
  const paid = await queryOne('UPDATE bookings SET paid = true WHERE id = $1 RETURNING id', message.json().booking);
  return { ok: paid !== undefined };
}

connect({
  servers: process.env.NATS_URL,
  token: process.env.NATS_TOKEN,
  waitOnFirstConnect: true,
  maxReconnectAttempts: -1,
}).then((nats) => {
  nats.subscribe('payments.create', {
    async callback(_, message) {
      message.respond(JSON.stringify(await pay(message).catch((error) => ({ error: error.message }))));
    },
  });
  createServer(async (request, response) => {
    const [status, body] = await serve(request).catch((error) => [statusOf(error), { error: error.message }]);
    response.writeHead(status).end(JSON.stringify(body));
  }).listen(3000, process.env.HOST ?? '127.0.0.1');
});
