#!/usr/bin/env node
// The txn-list-append and txn-rw-register workloads, strictly serializable.
// The whole database is one value in the lin-kv service, and a transaction replaces it with one cas.
import { ERRORS, plantedBug, RpcError, readOr, rpc, serve } from './node.mjs';

const bug = plantedBug('no-cas', 'stale-reads', 'reads-zero');
let lastSeen = {};

function execute(txn, database) {
  return txn.map(([action, key, value]) => {
    if (action === 'r') return [action, key, database[key] ?? (bug === 'reads-zero' ? 0 : null)];
    database[key] = action === 'append' ? [...(database[key] ?? []), value] : value;
    return [action, key, value];
  });
}

async function commit(from, to) {
  const update =
    bug === 'no-cas' ? { type: 'write', value: to } : { type: 'cas', from, to, create_if_not_exists: true };
  try {
    await rpc('lin-kv', { ...update, key: 'root' });
  } catch (error) {
    throw error.code === ERRORS.precondition ? new RpcError(ERRORS.conflict, 'another transaction committed') : error;
  }
}

serve({
  async txn({ txn }) {
    const isReadOnly = txn.every(([action]) => action === 'r');
    const before = isReadOnly && bug === 'stale-reads' ? lastSeen : await readOr('lin-kv', 'root', {});
    const after = { ...before };
    const results = execute(txn, after);
    if (!isReadOnly) await commit(before, after);
    lastSeen = after;
    return { txn: results };
  },
});
