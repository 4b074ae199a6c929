import type { ClientOperation } from '../../run/workload/operation.js';
import {
  createReplyParser,
  noArgumentOperation,
  nodeTransferOperation,
} from '../../run/workload/operation-builders.js';

const NAME = { type: 'string', minLength: 1 };

/** Begins a snapshot; unless it is given a name, it bears that of the operation, which no other one has. */
const snapshot: ClientOperation = {
  says: 'begin a snapshot at the node asked',
  arguments: { type: 'object', additionalProperties: false, properties: { snapshot: NAME } },
  draw: () => ({}),
  request: ({ snapshot }, tx) => ({ type: 'snapshot', snapshot: snapshot ?? tx }),
  outcome: createReplyParser('snapshot', 'begun'),
};

/** A workload asks for the last one that is complete, for it knows no names. */
const collect: ClientOperation = {
  says: 'read what the node asked has recorded of a snapshot: of the last that is complete there unless one is named',
  arguments: { type: 'object', additionalProperties: false, properties: { snapshot: NAME } },
  draw: () => ({}),
  request: ({ snapshot }) => ({ type: 'collect', ...(snapshot === undefined ? {} : { snapshot }) }),
  outcome: createReplyParser('collect', 'collected'),
};

const receive: ClientOperation = {
  says: 'let the node asked take in the next message from another, or from a random one, where it does so only when told to',
  arguments: { type: 'object', additionalProperties: false, properties: { from: { type: 'string' } } },
  draw: () => ({}),
  request: ({ from }) => ({ type: 'receive', ...(from === undefined ? {} : { from }) }),
  outcome: createReplyParser('receive', 'received'),
};

export const SNAPSHOT_OPERATIONS: Record<string, ClientOperation> = {
  send: nodeTransferOperation('send', 'send an amount from the account of the node asked to another node'),
  balance: noArgumentOperation('balance', 'read', 'read the balance of the account of the node asked'),
  snapshot,
  collect,
  create: noArgumentOperation(
    'create',
    'created',
    'let the node asked take part from now on, where it did not from the start',
  ),
  receive,
  receiveAll: noArgumentOperation(
    'receiveAll',
    'received',
    'let the node asked take in all that has come, in random order, and from then on whatever comes',
  ),
  keep: noArgumentOperation(
    'keep',
    'kept',
    'let the node asked keep again what comes, when it has taken in what is there',
  ),
};
