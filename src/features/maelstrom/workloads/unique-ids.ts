import { defineMaelstromSystem, rpcOperation } from './define.js';

const generate = { says: 'ask a node for a new ID, which may be any JSON value', reply: { id: {} } };

export const uniqueIdsSystem = defineMaelstromSystem({
  name: 'unique-ids',
  says: "Maelstrom's ID generator: no ID is issued twice",
  rpcs: { generate },
  operations: { generate: rpcOperation('generate', generate) },
  // A node that has restarted shows what it forgot only when it issues another ID.
  finalRead: { operations: [], requestsFor: () => [{ operation: 'generate', arguments: {} }] },
  property: {
    says: 'no ID is issued twice',
    rules: ['unique-ids/duplicate'],
    by: ['generate'],
    evidence: 'every reply had an ID',
  },
});
