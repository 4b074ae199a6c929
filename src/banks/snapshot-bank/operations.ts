import type { ClientOperation } from '../../system/clients/operation.js';
import { createReplyParser, noArgumentOperation } from '../../system/clients/operation-builders.js';
import { nodeTransferOperation } from '../common/node-transfer.js';

const NAME = { type: 'string', minLength: 1, description: 'the name of the snapshot' };

/** The name defaults to the operation's transaction ID, which is unique. */
const snapshot: ClientOperation = {
  says: 'start a snapshot at the target node',
  arguments: { type: 'object', additionalProperties: false, properties: { snapshot: NAME } },
  draw: () => ({}),
  request: ({ snapshot }, tx) => ({ type: 'snapshot', snapshot: snapshot ?? tx }),
  outcome: createReplyParser('snapshot', 'begun'),
};

/** A random workload knows no snapshot names, so it collects the latest complete snapshot. */
const collect: ClientOperation = {
  says: 'read what the target node recorded for the named snapshot, or for its latest complete one',
  arguments: { type: 'object', additionalProperties: false, properties: { snapshot: NAME } },
  draw: () => ({}),
  request: ({ snapshot }) => ({ type: 'collect', ...(snapshot === undefined ? {} : { snapshot }) }),
  outcome: createReplyParser('collect', 'collected'),
};

const receive: ClientOperation = {
  says: 'in manual mode, make the target node consume the next message from a given node or a random channel',
  arguments: {
    type: 'object',
    additionalProperties: false,
    properties: { from: { type: 'string', description: 'the sender whose channel to consume from' } },
  },
  draw: () => ({}),
  request: ({ from }) => ({ type: 'receive', ...(from === undefined ? {} : { from }) }),
  outcome: createReplyParser('receive', 'received'),
};

export const SNAPSHOT_OPERATIONS: Record<string, ClientOperation> = {
  send: nodeTransferOperation('send', "send an amount from the target node's account to another node"),
  balance: noArgumentOperation('balance', 'read', "read the balance of the target node's account"),
  snapshot,
  collect,
  create: noArgumentOperation('create', 'created', 'make the target node join the bank, if it is not a member yet'),
  receive,
  receiveAll: noArgumentOperation(
    'receiveAll',
    'received',
    'make the target node consume all waiting messages in random order, and later messages as they arrive',
  ),
  keep: noArgumentOperation(
    'keep',
    'kept',
    'undo receiveAll: the target node consumes the messages that are waiting, then buffers later ones again',
  ),
};
