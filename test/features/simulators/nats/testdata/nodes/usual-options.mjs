import assert from 'node:assert/strict';
import { client, IN, LOGIN, reply } from '../nats-kit.mjs';

const authenticator = client.usernamePasswordAuthenticator(LOGIN.user, LOGIN.pass);
const servers = [new URL(LOGIN.servers).host];
const nc = await client.connect({
  servers,
  authenticator,
  name: 'my node',
  timeout: 60_000,
  noEcho: true,
  verbose: true,
  pedantic: true,
  maxReconnectAttempts: -1,
  pingInterval: 20_000,
  tls: null,
});
assert.equal(nc.getServer(), servers[0]);
assert.equal(nc.info.max_payload, 8 * 2 ** 20);
assert.equal(typeof nc.info.go, 'string');
assert.ok((await nc.rtt()) >= 0);
console.log(nc);
let count = 0;
for await (const message of nc.subscribe(IN, { queue: 'workers' })) {
  console.log(message, `${message}`);
  assert.equal(message.subject, IN);
  assert.equal(message.reply.startsWith('_INBOX.'), ++count === 1);
  assert.equal({ ...message }.data, undefined);
  if (count > 1) assert.equal(message.respond(), false);
  const headers = client.headers();
  headers.set('Ts-Seq', String(count));
  headers.set('Ts-Seen', message.headers.get('Ts-Delivery'));
  headers.set('Trace', 'é');
  reply(nc, message, { headers });
}
