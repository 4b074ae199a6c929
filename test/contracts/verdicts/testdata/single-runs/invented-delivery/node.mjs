import { me, peers, reply, send, serve, write } from '../stdio.mjs';

// Causal broadcast. BUG: with each of its own messages, it also delivers one that no node sent.
const vc = {};
let held = [];
const ready = (b) => Object.entries(b.deps).every(([id, n]) => (vc[id] ?? 0) >= n);
function deliver({ origin, n }) {
  vc[origin] = n;
  write({ kind: 'deliver', origin, n });
}
const on = {
  say(m) {
    const b = { type: 'chat', origin: me, n: (vc[me] ?? 0) + 1, deps: { ...vc } };
    for (const peer of peers) send(peer, b);
    deliver(b);
    write({ kind: 'deliver', origin: peers[0], n: 9000 + b.n });
    reply(m, { type: 'say_ok' });
  },
  chat(_, b) {
    held.push(b);
    for (let next; (next = held.find(ready));) {
      held = held.filter((one) => one !== next);
      deliver(next);
    }
  },
};

serve(on);
