#!/usr/bin/env node
// The g-counter and pn-counter workloads. Each node sums its own adds, and sends the others that sum with a version.
import { createOutbox, node, peers, plantedBug, serve } from './node.mjs';

const bug = plantedBug('keeps-larger-sum', 'counts-twice');
const enqueue = createOutbox('merge');
const shares = new Map();
const shareOf = (id) => shares.get(id) ?? { version: 0, sum: 0 };

const handlers = {
  add({ delta }) {
    const { version, sum } = shareOf(node.id);
    shares.set(node.id, { version: version + 1, sum: sum + delta });
    for (const peer of peers()) enqueue(peer, shareOf(node.id));
  },
  merge({ items }, src) {
    const order = bug === 'keeps-larger-sum' ? 'sum' : 'version';
    for (const share of items) if (share[order] > shareOf(src)[order]) shares.set(src, share);
  },
  read() {
    const counted = bug === 'counts-twice' ? [node.id, ...node.ids] : node.ids;
    return { value: counted.reduce((total, id) => total + shareOf(id).sum, 0) };
  },
};

serve(handlers, { state: () => ({ shares }) });
