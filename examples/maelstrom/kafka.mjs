#!/usr/bin/env node
// The kafka workload. A single node keeps its logs in memory. Several nodes keep them in the lin-kv service.
import { ERRORS, node, plantedBug, readOr, rpc, serve } from './node.mjs';

const bug = plantedBug('keeps-logs-local', 'skips-an-offset', 'hides-last-message', 'commits-on-send');
const MAX_MESSAGES_PER_POLL = 5;
const memory = new Map();

const isLocal = () => node.ids.length === 1 || bug === 'keeps-logs-local';
const read = (name, initial) => (isLocal() ? (memory.get(name) ?? initial) : readOr('lin-kv', name, initial));

/** Replaces a value atomically, and returns the new one. */
async function update(name, initial, change) {
  if (isLocal()) {
    const changed = change(memory.get(name) ?? initial);
    memory.set(name, changed);
    return changed;
  }
  for (;;) {
    const from = await read(name, initial);
    const to = change(from);
    try {
      await rpc('lin-kv', { type: 'cas', key: name, from, to, create_if_not_exists: true });
      return to;
    } catch (error) {
      if (error.code !== ERRORS.precondition) throw error;
    }
  }
}

const commit = (key, offset) => update(`committed ${key}`, -1, (before) => Math.max(before, offset));

async function pollKey([key, from]) {
  const log = await read(`log ${key}`, []);
  const entries = log.map((msg, offset) => [offset, msg]);
  if (bug === 'hides-last-message') entries.pop();
  const start = bug === 'skips-an-offset' ? from + 1 : from;
  return [key, entries.slice(start, start + MAX_MESSAGES_PER_POLL)];
}

serve({
  async send({ key, msg }) {
    const log = await update(`log ${key}`, [], (before) => [...before, msg]);
    const offset = log.length - 1;
    if (bug === 'commits-on-send') await commit(key, offset);
    return { offset };
  },
  async poll({ offsets }) {
    return { msgs: Object.fromEntries(await Promise.all(Object.entries(offsets).map(pollKey))) };
  },
  async commit_offsets({ offsets }) {
    await Promise.all(Object.entries(offsets).map(([key, offset]) => commit(key, offset)));
  },
  async list_committed_offsets({ keys }) {
    const offsets = await Promise.all(keys.map(async (key) => [key, await read(`committed ${key}`, -1)]));
    return { offsets: Object.fromEntries(offsets.filter(([, offset]) => offset >= 0)) };
  },
});
