import type { Body } from '../../node-api/message.js';
import type {
  ClientContext,
  ClientOperation,
  ClientProgram,
  OperationCoroutine,
  SessionMemory,
} from '../../run/workload/operation.js';
import {
  CLUSTER_READ_ARGUMENTS,
  clusterTransferArguments,
  withoutEnvelope,
} from '../cluster-bank/operation-arguments.js';

/** How long a client waits for an answer before it asks another node, in ns, and how often it asks. */
const REPLY_TIMEOUT_NS = 200e6;
const MAX_ATTEMPTS = 15;

/** What a read promises, by the name of its operation. */
const READS = {
  balance: ['leader', 'read an item from the leader of its cluster'],
  'balance-linearizable': ['linearizable', 'read an item as it is after all that was answered before'],
  'balance-eventual': ['eventual', 'read an item from the copy of the node asked'],
  'balance-own-writes': ['own-writes', 'read an item with all that this client knows of it'],
} as const;

export type PaxosBankReadMode = (typeof READS)[keyof typeof READS][0];

/** What a client has last seen of each account. */
interface Known extends SessionMemory {
  versions?: Record<string, number>;
}

const transfer: ClientProgram = {
  says: 'pay an amount from one item to another, of the same cluster or not',
  ...clusterTransferArguments(),
  program: ({ from, to, amount }, client) =>
    requestWithRetries(client, String(from), {
      type: 'transfer',
      tx: client.tx,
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
      const since = mode === 'own-writes' ? { since: (client.memory as Known).versions?.[String(account)] ?? 0 } : {};
      return requestWithRetries(client, String(account), {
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
};

/** Asks the nodes that hold an account, one after the other, until one of them knows the answer. */
function* requestWithRetries({ at, holders, memory }: ClientContext, account: string, body: Body): OperationCoroutine {
  const nodes = holders(account);
  let index = Math.max(0, nodes.indexOf(at));
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    let reply = yield { ask: [{ to: nodes[index % nodes.length]!, body }], wait: REPLY_TIMEOUT_NS };
    // Who is refused for the moment waits, in which an earlier question may still be answered.
    while (reply !== undefined && isTransientError(reply.body)) reply = yield { wait: REPLY_TIMEOUT_NS / 4 };
    index++;
    if (reply === undefined) continue;
    if (reply.body.type !== `${body.type}_ok`) return undefined;
    const result = withoutEnvelope(reply.body);
    rememberVersions(memory, result);
    return { result };
  }
  return undefined;
}

/** Nobody leads, or another payment holds the item: that passes. */
function isTransientError({ code }: Body): boolean {
  return code === 11 || code === 30;
}

function rememberVersions(memory: Known, { legs, account, version }: Record<string, unknown>): void {
  memory.versions ??= {};
  const observed = (legs ?? [{ account, version }]) as { account: string; version: number }[];
  for (const leg of observed) memory.versions[leg.account] = Math.max(leg.version, memory.versions[leg.account] ?? 0);
}
