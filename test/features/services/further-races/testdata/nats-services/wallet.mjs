// Replicas of a wallet behind one queue group. The one named in BUG never applies a peer's entry.
import { connect } from '@nats-io/transport-node';

const { NAME, BUG, NATS_URL, NATS_TOKEN } = process.env;
const nats = await connect({ servers: NATS_URL, token: NATS_TOKEN || undefined, noEcho: true });
const balances = { ann: 50, bob: 50 };
const on = (subject, queue, handle) => nats.subscribe(subject, { queue, callback: (_, message) => handle(message) });

function book({ from, to, amount }) {
  balances[from] -= amount;
  balances[to] += amount;
}

on('wallet.entry', undefined, (message) => NAME !== BUG && book(message.json()));
if (NAME === 'n1')
  on('wallet.pay', undefined, (message) => {
    book(message.json());
    nats.publish('wallet.entry', message.data);
    message.respond('{"result":"applied"}');
  });
if (NAME !== process.env.UNSUBSCRIBED)
  on('wallet.sheet', 'wallet', (message) => message.respond(JSON.stringify({ balances })));
await nats.flush();
console.log('ready');
