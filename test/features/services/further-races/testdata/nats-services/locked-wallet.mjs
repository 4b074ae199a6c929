// Three correct replicas. A transfer takes a lock in KV, and its entry goes to the peers over core NATS, with catch-up.
import { setTimeout as sleep } from 'node:timers/promises';
import { Kvm } from '@nats-io/kv';
import { connect, headers } from '@nats-io/transport-node';

const { NAME, NATS_URL, NATS_TOKEN } = process.env;
const patience = { maxReconnectAttempts: -1, reconnectTimeWait: 200, waitOnFirstConnect: true };
const nats = await connect({ servers: NATS_URL, token: NATS_TOKEN || undefined, ...patience });
const bucket = await new Kvm(nats).create('wallet');
const accounts = { ann: 50, bob: 50, cy: 50, di: 50 };
const log = [];
const received = new Map();
const publish = (subject, body) => nats.publish(subject, JSON.stringify(body));
const catchUp = () => publish('wallet.sync', { have: log.length });

function take(entry) {
  received.set(entry.seq, entry);
  while (received.has(log.length + 1)) {
    const next = received.get(log.length + 1);
    log.push(next);
    accounts[next.from] -= next.cents;
    accounts[next.to] += next.cents;
  }
}

async function reach(seq) {
  for (let i = 0; log.length < seq; i++) {
    if (i > 60) throw new Error('behind');
    if (i % 10 === 9) catchUp();
    await sleep(20);
  }
}

async function lock() {
  for (let i = 0; i < 60; i++, await sleep(20)) {
    const entry = await bucket.get('lock');
    const state = entry?.json() ?? { seq: 0 };
    if (state.holder) continue;
    const mine = JSON.stringify({ ...state, holder: NAME });
    try {
      await (entry ? bucket.update('lock', mine, entry.revision) : bucket.create('lock', mine));
      return state.seq;
    } catch {}
  }
  throw new Error('busy');
}

const operations = {
  async pay({ ref, from, to, cents }) {
    let seq = await lock();
    console.log('locked');
    try {
      await reach(seq);
      await sleep(2);
      if (accounts[from] < cents) return { status: 'insufficient', seen: seq };
      const entry = { seq: ++seq, ref, from, to, cents };
      take(entry);
      publish('wallet.entry', entry);
      return { status: 'booked', seen: seq };
    } finally {
      console.log('unlocked');
      await bucket.put('lock', JSON.stringify({ seq }));
    }
  },
  async sheet({ seen = 0 }) {
    await reach(seen);
    return { accounts: { ...accounts }, seen: log.length };
  },
};

async function serve(operation, message) {
  try {
    message.respond(JSON.stringify(await operation(message.data.length ? message.json() : {})));
  } catch (error) {
    const failure = headers();
    failure.set('Nats-Service-Error-Code', '503');
    failure.set('Nats-Service-Error', error.message);
    message.respond('', { headers: failure });
  }
}

nats.subscribe('wallet.entry', { callback: (_, message) => take(message.json()) });
nats.subscribe('wallet.sync', {
  callback(_, message) {
    for (const entry of log.slice(message.json().have)) publish('wallet.entry', entry);
  },
});
setInterval(catchUp, 1000);
for (const [name, operation] of Object.entries(operations))
  nats.subscribe(`wallet.${name}`, { queue: 'wallet', callback: (_, message) => void serve(operation, message) });
console.log('ready');
