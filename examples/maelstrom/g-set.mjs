#!/usr/bin/env node
// The g-set workload. A node sends each new element to all other nodes.
import { createOutbox, node, peers, plantedBug, serve } from './node.mjs';

const bug = plantedBug('skips-first-node', 'invents');
const enqueue = createOutbox('merge');
const elements = new Set(bug === 'invents' ? [-1] : []);

const handlers = {
  add({ element }) {
    elements.add(element);
    for (const peer of peers()) if (bug !== 'skips-first-node' || peer !== node.ids[0]) enqueue(peer, element);
  },
  merge({ items }) {
    for (const element of items) elements.add(element);
  },
  read: () => ({ value: [...elements] }),
};

serve(handlers, { state: () => ({ elements }) });
