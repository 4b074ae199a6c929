import { me, peers, reply, send, serve, write } from '../stdio.mjs';

// Causal broadcast. BUG: after 50 ms, it gives up on a missing message, delivers the later one, and discards the missing one when it comes.
const vc = {};
let held = [];
const ready = (b) => Object.entries(b.deps).every(([id, n]) => (vc[id] ?? 0) >= n);
function deliver(b) {
  for (const [id, n] of Object.entries({ ...b.deps, [b.origin]: b.n })) vc[id] = Math.max(vc[id] ?? 0, n);
  write({ kind: 'deliver', origin: b.origin, n: b.n });
}
function drain() {
  for (;;) {
    held = held.filter((b) => b.n > (vc[b.origin] ?? 0));
    const next = held.find(ready);
    if (next === undefined) return;
    deliver(next);
  }
}
const on = {
  say(m) {
    const b = { type: 'chat', origin: me, n: (vc[me] ?? 0) + 1, deps: { ...vc } };
    for (const peer of peers) send(peer, b);
    deliver(b);
    reply(m, { type: 'say_ok' });
  },
  chat(_, b) {
    held.push(b);
    drain();
    setTimeout(() => {
      if (held.includes(b)) {
        deliver(b);
        drain();
      }
    }, 50);
  },
};

serve(on);
