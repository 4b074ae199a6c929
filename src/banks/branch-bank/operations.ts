import type { Body } from '../../hosts/node-api/message.js';
import { integerIn } from '../../hosts/node-api/random.js';
import type { SessionMemory, SingleRequestOperation } from '../../system/clients/operation.js';
import { createReplyParser, TX_ARGUMENT } from '../../system/clients/operation-builders.js';
import { type BranchWriteSet, EMPTY_WRITE_SET, unionWriteSets, writeSetOfBody } from './write-set.js';

/** A customer's session state: its clock, and the writes that it has made or seen. */
interface SessionState extends SessionMemory {
  clock?: number;
  set?: BranchWriteSet;
}

/** In phase 2 of the assignment each request has an ID, which every event that it causes carries. */
const REQUEST = { type: 'integer', description: "the request's ID in the assignment input" };

const query: SingleRequestOperation = {
  says: 'read the balance at the target branch',
  arguments: { type: 'object', additionalProperties: false, properties: { request: REQUEST } },
  draw: () => ({}),
  request: (args, _tx, memory) => buildRequest('query', args, memory),
  outcome: trackObservedWrites('query', 'read'),
};

export const BRANCH_OPERATIONS: Record<string, SingleRequestOperation> = {
  query,
  deposit: writeOperation('deposit', 'deposit an amount at the target branch'),
  withdraw: writeOperation('withdraw', "withdraw an amount at the target branch, if that branch's balance covers it"),
};

function writeOperation(name: 'deposit' | 'withdraw', says: string): SingleRequestOperation {
  return {
    says,
    arguments: {
      type: 'object',
      additionalProperties: false,
      required: ['amount'],
      properties: { amount: { type: 'integer' }, request: REQUEST, tx: TX_ARGUMENT },
    },
    draw: ({ amount: [low, high], draw }) => ({ amount: integerIn(draw('amount'), low, high) }),
    request: (args, newTx, memory) => buildRequest(name, { ...args, tx: args.tx ?? newTx }, memory),
    outcome: trackObservedWrites(name, 'applied', 'refused'),
  };
}

/** A customer increments its clock before each request. It never merges other clocks, because replies carry none. */
function buildRequest(type: string, args: Record<string, unknown>, memory: SessionMemory): Body {
  const session = memory as SessionState;
  session.clock = (session.clock ?? 0) + 1;
  return { type, ...args, clock: session.clock, ...(session.set ?? EMPTY_WRITE_SET) };
}

/** Returns a reply parser that also adds the reply's write set to the session's. */
function trackObservedWrites(name: string, ...results: string[]): SingleRequestOperation['outcome'] {
  const read = createReplyParser(name, ...results);
  return (reply, memory) => {
    const outcome = read(reply, memory);
    const session = memory as SessionState;
    if (outcome !== undefined)
      session.set = unionWriteSets(session.set ?? EMPTY_WRITE_SET, writeSetOfBody(outcome.result));
    return outcome;
  };
}
