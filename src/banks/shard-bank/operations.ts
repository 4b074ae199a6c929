import type { ClientOperation, ClientProgram } from '../../system/clients/operation.js';
import { TX_ARGUMENT } from '../../system/clients/operation-builders.js';
import {
  CLUSTER_READ_ARGUMENTS,
  clusterTransferArguments,
  withoutEnvelope,
} from '../common/cluster/operation-arguments.js';
import { contactCluster, contactServersOf, hasRejectedAll, requestFromClusters } from './cluster-requests.js';
import { ABORTED_WITHOUT_QUORUM, coordinateTransfer } from './coordinator.js';

const transfer: ClientProgram = {
  says: 'transfer an amount between two accounts; the client coordinates it if they are in different clusters',
  ...clusterTransferArguments({
    tx: TX_ARGUMENT,
    via: {
      type: 'string',
      format: 'node',
      description: "the node of the receiver's cluster that the client contacts first",
    },
    waitForQuorum: {
      type: 'boolean',
      description:
        'keep retrying if the contact node has no quorum, instead of aborting; a leader then proposes at once',
    },
  }),
  contacts: { via: 'to' },
  *program({ from, to, amount, tx, via, waitForQuorum }, client) {
    const request = {
      tx: (tx as string | undefined) ?? client.tx,
      from: String(from),
      to: String(to),
      amount: amount as number,
    };
    const senderNodes = contactServersOf(client, request.from, client.at);
    const receiverNodes = contactServersOf(client, request.to, via as string | undefined);
    const sender = contactCluster(senderNodes);
    const confirmsQuorum = waitForQuorum !== true;
    if (!senderNodes.includes(receiverNodes[0]!))
      return yield* coordinateTransfer(client, request, [sender, contactCluster(receiverNodes)], confirmsQuorum);
    const [reply] = yield* requestFromClusters(client, [sender], { type: 'transfer', ...request }, { confirmsQuorum });
    if (hasRejectedAll(sender)) return ABORTED_WITHOUT_QUORUM;
    return reply?.type === 'transfer_ok' ? { result: withoutEnvelope(reply) } : undefined;
  },
};

function createReadOperation(mode: 'latest' | 'copy', says: string): ClientProgram {
  return {
    says,
    ...CLUSTER_READ_ARGUMENTS,
    *program({ account }, client) {
      const cluster = contactCluster(contactServersOf(client, String(account), client.at));
      const request = { type: 'balance', account: String(account), read: mode };
      const [reply] = yield* requestFromClusters(client, [cluster], request);
      return reply?.type === 'balance_ok' ? { result: withoutEnvelope(reply) } : undefined;
    },
  };
}

export const SHARD_BANK_OPERATIONS: Record<string, ClientOperation> = {
  transfer,
  balance: createReadOperation('latest', 'read a balance that reflects every previously completed operation'),
  'balance-copy': createReadOperation('copy', "read a possibly stale balance from the receiving node's replica"),
};
