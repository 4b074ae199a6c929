import { me, peers, reply, send, serve, write } from '../stdio.mjs';

// Causal broadcast. It sends a message long after it has acknowledged the request.
const vc = {};
let held = [];
const ready = (b) => Object.entries(b.deps).every(([id, n]) => (vc[id] ?? 0) >= n);
function deliver({ origin, n }) {
  vc[origin] = n;
  write({ kind: 'deliver', origin, n });
}
const on = {
  say(m) {
    setTimeout(() => {
      const b = { type: 'chat', origin: me, n: (vc[me] ?? 0) + 1, deps: { ...vc } };
      for (const peer of peers) send(peer, b);
      deliver(b);
    }, 20_000);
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
