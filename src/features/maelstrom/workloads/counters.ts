import { integerIn } from '../../../hosts/node-api/random.js';
import { isPossibleSum } from '../../../system/final-reads.js';
import { defineMaelstromSystem, type MaelstromSystem, rpcOperation } from './define.js';

const MAX_DELTA = 4;

/** Maelstrom draws from -5..4 and then discards the negative adds, which leaves one add for every two reads. */
export const growOnlyCounterSystem = defineCounter('g-counter', 'grow-only counter', 0, { add: 1, read: 2 });
export const upDownCounterSystem = defineCounter('pn-counter', 'counter that also decreases', -5, { add: 1, read: 1 });

function defineCounter(
  name: string,
  noun: string,
  minDelta: number,
  defaultMix: Record<string, number>,
): MaelstromSystem {
  const delta = { type: 'integer', ...(minDelta === 0 && { minimum: 0 }) };
  const add = { says: 'add to the counter', request: { delta } };
  const read = { says: 'return the value that the node has', reply: { value: { type: 'integer' } } };
  return defineMaelstromSystem({
    name,
    says: `Maelstrom's ${noun}: every node ends with the sum of all adds`,
    rpcs: { add, read },
    operations: {
      add: rpcOperation('add', add, ({ draw }) => ({ delta: integerIn(draw('delta'), minDelta, MAX_DELTA) })),
      read: rpcOperation('read', read),
    },
    defaultMix,
    standardMix: { read: 'read', others: { add: 1 } },
    finalRead: { operations: ['read'], isComplete: isPossibleSum },
    checkOptions: { counter: { consistency: 'eventual' } },
    property: {
      says: 'every node ends with the sum of the adds that took effect',
      rules: ['counter/impossible-value', 'counter/final-value', 'counter/diverged'],
      by: ['add'],
      evidence: 'every node replied to the final read',
    },
  });
}
