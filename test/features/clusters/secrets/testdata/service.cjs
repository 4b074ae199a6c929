// Replies with its variables, and with what Redis and NATS answer to a client with and without their logins.
const { connect } = require('node:net');

const { REDIS_URL, REDIS_PASSWORD, NATS_URL, NATS_TOKEN, PORT, HOST } = process.env;

function exchange(url, text, end) {
  const { hostname, port } = new URL(url);
  let received = '';
  return new Promise((resolve) => {
    const socket = connect(port, hostname).on('data', (data) => {
      received += data;
      if (end.test(received)) resolve(end.exec(received)[0], socket.destroy());
    });
    socket.write(text);
  });
}

const pingRedis = (login) => exchange(REDIS_URL, `${login}*1\r\n$4\r\nPING\r\n`, /PONG|NOAUTH/);
const pingNats = (login) => exchange(NATS_URL, `CONNECT ${JSON.stringify(login)}\r\nPING\r\n`, /PONG|Violation/);

require('node:http')
  .createServer(async (_request, response) => {
    const auth = `*2\r\n$4\r\nAUTH\r\n$${REDIS_PASSWORD?.length}\r\n${REDIS_PASSWORD}\r\n`;
    const pings = NATS_URL && [pingRedis(''), pingRedis(auth), pingNats({}), pingNats({ auth_token: NATS_TOKEN })];
    response.end(JSON.stringify({ env: process.env, pings: await Promise.all(pings ?? []) }));
  })
  .listen(PORT, HOST);
