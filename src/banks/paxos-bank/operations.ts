import type { Body } from '../../hosts/node-api/message.js';
import {
  accountEntriesOf,
  type ClientContext,
  type ClientOperation,
  type ClientProgram,
  type OperationCoroutine,
  type SessionMemory,
} from '../../system/clients/operation.js';
import { TX_ARGUMENT } from '../../system/clients/operation-builders.js';
import {
  CLUSTER_READ_ARGUMENTS,
  clusterTransferArguments,
  withoutEnvelope,
} from '../common/cluster/operation-arguments.js';
import { migrateOperation } from './migrate-operation.js';
import { requestWithRetries } from './request-routing.js';

/** The read operations by name, each with its consistency level and its description. */
const READS = {
  balance: ['leader', "read an account's balance from the leader of its cluster"],
  'balance-linearizable': ['linearizable', 'read a balance that reflects every previously completed operation'],
  'balance-eventual': ['eventual', "read a possibly stale balance from the receiving node's replica"],
  'balance-own-writes': ['own-writes', 'read a balance that reflects everything this client has written or read'],
} as const;

export type PaxosBankReadMode = (typeof READS)[keyof typeof READS][0];

/** The latest version of each account that a client has seen. */
interface SeenVersions extends SessionMemory {
  versions?: Record<string, number>;
}

const transfer: ClientProgram = {
  says: 'transfer an amount between two accounts, in the same cluster or in different ones',
  ...clusterTransferArguments({ tx: TX_ARGUMENT }),
  program: ({ from, to, amount, tx }, client) =>
    requestAtOwner(client, [String(from), String(to)], {
      type: 'transfer',
      tx: tx ?? client.tx,
      from: String(from),
      to: String(to),
      amount,
    }),
};

function createReadOperation(mode: PaxosBankReadMode, says: string): ClientProgram {
  return {
    says,
    ...CLUSTER_READ_ARGUMENTS,
    program({ account }, client) {
      const since =
        mode === 'own-writes' ? { since: (client.memory as SeenVersions).versions?.[String(account)] ?? 0 } : {};
      return requestAtOwner(client, [String(account)], {
        type: 'balance',
        account: String(account),
        read: mode,
        ...since,
      });
    },
  };
}

export const PAXOS_BANK_OPERATIONS: Record<string, ClientOperation> = {
  transfer,
  ...Object.fromEntries(Object.entries(READS).map(([name, [mode, says]]) => [name, createReadOperation(mode, says)])),
  migrate: migrateOperation,
};

/** Sends a request to the cluster that owns the first of its accounts, and follows redirects. */
function* requestAtOwner(client: ClientContext, accounts: string[], body: Body): OperationCoroutine {
  const reply = yield* requestWithRetries(client, { accounts, follow: accounts[0]! }, body);
  if (reply?.type !== `${body.type}_ok`) return undefined;
  const result = withoutEnvelope(reply);
  rememberVersions(client.memory, result);
  return { result };
}

function rememberVersions(memory: SeenVersions, { legs, account, version }: Record<string, unknown>): void {
  memory.versions ??= {};
  for (const leg of accountEntriesOf(legs ?? [{ account, version }]))
    memory.versions[leg.account] = Math.max(leg.version ?? 0, memory.versions[leg.account] ?? 0);
}
