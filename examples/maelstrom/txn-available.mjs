#!/usr/bin/env node
// The txn-rw-register workload, totally available and read committed.
// A node runs a transaction on its own copy, and then sends the writes to the others. The highest timestamp wins.
import { createOutbox, node, peers, plantedBug, serve } from './node.mjs';

const bug = plantedBug('interleaves', 'sends-first-write');
const enqueue = createOutbox('replicate');
const registers = new Map();
let clock = 0;

const handlers = {
  async txn({ txn }) {
    const stamp = { time: ++clock, by: node.id };
    const writes = new Map();
    const results = [];
    for (const [action, key, value] of txn) {
      if (bug === 'interleaves') await new Promise((resolve) => setTimeout(resolve, 5));
      if (action === 'w') registers.set(key, { value, ...stamp });
      if (action === 'w' && !(bug === 'sends-first-write' && writes.has(key))) writes.set(key, value);
      results.push([action, key, registers.get(key)?.value ?? null]);
    }
    if (writes.size > 0) for (const peer of peers()) enqueue(peer, { writes: [...writes], ...stamp });
    return { txn: results };
  },
  replicate({ items }) {
    for (const { writes, time, by } of items) {
      clock = Math.max(clock, time);
      for (const [key, value] of writes) {
        const old = registers.get(key) ?? { time: 0 };
        if (time > old.time || (time === old.time && by > old.by)) registers.set(key, { value, time, by });
      }
    }
  },
};

serve(handlers, { state: () => ({ clock, registers }) });
