#!/usr/bin/env node
// The broadcast workload. The first node relays every message, so a message takes at most two hops.
// With --follow-topology, the node gossips to the neighbors that it is given instead.
import { createOutbox, node, peers, plantedBug, serve } from './node.mjs';

const bug = plantedBug('no-retries', 'repeats');
const enqueue = createOutbox('gossip', { retries: bug !== 'no-retries' });
const messages = new Set();
let neighbors = [];

function learn(message, from) {
  if (messages.has(message)) return;
  messages.add(message);
  for (const neighbor of neighbors) if (neighbor !== from) enqueue(neighbor, message);
}

const handlers = {
  topology({ topology }) {
    const [hub] = node.ids;
    if (process.argv.includes('--follow-topology')) neighbors = topology[node.id];
    else neighbors = node.id === hub ? peers() : [hub];
  },
  broadcast: ({ message }, src) => learn(message, src),
  gossip({ items }, src) {
    for (const message of items) learn(message, src);
  },
  read: () => ({ messages: bug === 'repeats' ? [...messages, ...messages] : [...messages] }),
};

serve(handlers, { state: () => ({ messages }) });
