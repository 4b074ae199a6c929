import type { Body } from '../../node-api/message.js';
import { integerIn } from '../../node-api/random.js';
import type { SessionMemory, SingleRequestOperation } from '../../run/workload/operation.js';
import { createReplyParser } from '../../run/workload/operation-builders.js';
import { type BranchWriteSet, EMPTY_WRITE_SET, parseWriteSet, unionWriteSets } from './write-set.js';

/** What a customer keeps in mind: its clock, and the writes that it has made or seen. */
interface SessionState extends SessionMemory {
  clock?: number;
  set?: BranchWriteSet;
}

/** In phase 2 of the original a request has a number, which everything that comes of it carries. */
const REQUEST = { type: 'integer', description: "The original's number of this request." };

const query: SingleRequestOperation = {
  says: 'read the balance at the branch asked',
  arguments: { type: 'object', additionalProperties: false, properties: { request: REQUEST } },
  draw: () => ({}),
  request: (args, _tx, memory) => buildRequest('query', args, memory),
  outcome: trackObservedWrites('query', 'read'),
};

export const BRANCH_OPERATIONS: Record<string, SingleRequestOperation> = {
  query,
  deposit: writeOperation('deposit', 'pay an amount in at the branch asked'),
  withdraw: writeOperation('withdraw', 'take an amount out at the branch asked, if the balance there covers it'),
};

function writeOperation(name: 'deposit' | 'withdraw', says: string): SingleRequestOperation {
  return {
    says,
    arguments: {
      type: 'object',
      additionalProperties: false,
      required: ['amount'],
      properties: { amount: { type: 'integer' }, request: REQUEST },
    },
    draw: ({ amount: [low, high], draw }) => ({ amount: integerIn(draw('amount'), low, high) }),
    request: (args, tx, memory) => buildRequest(name, { ...args, tx }, memory),
    outcome: trackObservedWrites(name, 'applied', 'refused'),
  };
}

/** A customer's clock goes up before it sends; it does not take in those of others, as replies carry none. */
function buildRequest(type: string, args: Record<string, unknown>, memory: SessionMemory): Body {
  const session = memory as SessionState;
  session.clock = (session.clock ?? 0) + 1;
  return { type, ...args, clock: session.clock, ...(session.set ?? EMPTY_WRITE_SET) };
}

/** A customer keeps in mind the writes that an answer tells of. */
function trackObservedWrites(name: string, ...results: string[]): SingleRequestOperation['outcome'] {
  const read = createReplyParser(name, ...results);
  return (reply, memory) => {
    const outcome = read(reply, memory);
    const session = memory as SessionState;
    if (outcome !== undefined)
      session.set = unionWriteSets(session.set ?? EMPTY_WRITE_SET, parseWriteSet(outcome.result));
    return outcome;
  };
}
