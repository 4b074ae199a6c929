// Users book and release seats, and refusals come in the data of a 200. The bug: a seat is checked and then taken, so that two users can
// get it. A request needs its user's cookie and token, and is otherwise denied.
const { randomUUID } = require('node:crypto');
const { json } = require('node:stream/consumers');
const Redis = require('ioredis');

const { REDIS_URL, PORT } = process.env;
const redis = new Redis(REDIS_URL);
const refuse = (message) => ({ data: { userErrors: [{ message }] } });

async function book(user, { seat }) {
  const key = `seat:${seat}`;
  if (await redis.get(key)) return refuse('taken');
  await redis.set(key, user);
  return { data: { ticket: `${seat}-${user}`, userErrors: [] } };
}

const RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])";

async function release(user, { ticket }) {
  const [seat, holder] = ticket.split('-');
  if (holder !== user) throw new Error(`${user} has sent the ticket of ${holder}`);
  return (await redis.eval(RELEASE, 1, `seat:${seat}`, user)) ? { data: {} } : refuse('not yours');
}

async function handle(request, response) {
  const body = await json(request);
  if (request.url === '/login') {
    if (body.password !== `secret-of-${body.name}`) return response.writeHead(401).end('{}');
    const [session, token] = [randomUUID(), randomUUID()];
    await redis.mset(`session:${session}`, body.name, `token:${token}`, body.name);
    return response.writeHead(200, { 'set-cookie': `sid=${session}; Path=/` }).end(JSON.stringify({ token }));
  }
  const { cookie = '', authorization = '' } = request.headers;
  const [user, bearer] = await redis.mget(`session:${cookie.slice(4)}`, `token:${authorization.slice(7)}`);
  if (user === null || user !== bearer || '$user' in body) return response.writeHead(401).end('{}');
  response.end(JSON.stringify(await (request.url === '/book' ? book : release)(user, body)));
}

require('node:http').createServer(handle).listen(PORT);
