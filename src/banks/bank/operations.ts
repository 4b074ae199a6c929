import { ERROR_CODES } from '../../history/error-codes.js';
import type { Body } from '../../hosts/node-api/message.js';
import { isExactNumber } from '../../support/exact-numbers.js';
import type {
  ClientContext,
  ClientOperation,
  ClientProgram,
  OperationCoroutine,
} from '../../system/clients/operation.js';
import { TX_ARGUMENT } from '../../system/clients/operation-builders.js';
import { CLUSTER_READ_ARGUMENTS, clusterTransferArguments } from '../common/cluster/operation-arguments.js';

/** The entry of `features` in `init_ok` by which a node offers the `journal` request. */
export const JOURNAL_FEATURE = 'journal';

const NO_ARGUMENTS = {
  arguments: { type: 'object', additionalProperties: false, properties: {} },
  draw: () => ({}),
};

const transfer: ClientProgram = {
  says: 'transfer an amount between two accounts',
  ...clusterTransferArguments({ tx: TX_ARGUMENT }),
  *program({ from, to, amount, tx }, client) {
    const request = { type: 'transfer', tx: tx ?? client.tx, from: String(from), to: String(to), amount };
    const reply = yield* requestUntilAvailable(client, request);
    if (reply?.result !== 'applied' && reply?.result !== 'refused') return undefined;
    return { result: { result: reply.result, tx: request.tx, ...evidenceIn(reply) } };
  },
};

const balance: ClientProgram = {
  says: 'read the balance of one account',
  ...CLUSTER_READ_ARGUMENTS,
  *program(args, client) {
    const account = String(args.account);
    const reply = yield* requestUntilAvailable(client, { type: 'balance', account });
    if (!isExactNumber(reply?.balance)) return undefined;
    return { result: { result: 'read', account, balance: reply.balance, ...evidenceIn(reply) } };
  },
};

const read: ClientProgram = {
  says: 'read the balances of all accounts at once',
  ...NO_ARGUMENTS,
  *program(_args, client) {
    const reply = yield* requestUntilAvailable(client, { type: 'read' });
    if (!isBalanceTable(reply?.balances)) return undefined;
    return { result: { result: 'read', balances: reply!.balances, ...evidenceIn(reply!) } };
  },
};

/** Bounds the read if a node never stops setting `more`. */
const MAX_JOURNAL_PAGES = 1000;

const journal: ClientProgram = {
  says: 'list the applied transfers with their positions (optional; the harness sends it at the end of a run)',
  feature: JOURNAL_FEATURE,
  ...NO_ARGUMENTS,
  *program(_args, client) {
    const transfers: unknown[] = [];
    for (let page = 0; page < MAX_JOURNAL_PAGES; page++) {
      const reply = (yield { ask: [{ to: client.at, body: { type: 'journal', start: transfers.length } }] })!.body;
      if (reply.type !== 'journal_ok' || !Array.isArray(reply.transfers)) return undefined;
      for (const entry of reply.transfers) transfers.push(entry);
      if (reply.more !== true || reply.transfers.length === 0) break;
    }
    return { result: { transfers } };
  },
};

export const BANK_OPERATIONS: Record<string, ClientOperation> = { transfer, balance, read, journal };

/** The pauses before the retries, in ms. Together they outlast a usual election. */
const RETRY_PAUSES = [0, 10, 20, 40, 80, 160, 320, 640];

/**
 * Sends a request, and sends it again after "temporarily unavailable": to the `leader` that the error names, or else to
 * the next node. That error is definite, so a bank need not recognize repeated requests. Returns the reply if it has
 * the expected type.
 */
function* requestUntilAvailable({ at, placement }: ClientContext, body: Body): OperationCoroutine<Body | undefined> {
  const nodes = placement.holders(String(body.from ?? body.account ?? ''));
  let to = at;
  for (let retries = 0; ; retries++) {
    const reply = (yield { ask: [{ to, body }] })!.body;
    const isUnavailable = reply.type === 'error' && reply.code === ERROR_CODES.temporarilyUnavailable.code;
    const pause = RETRY_PAUSES[retries];
    if (!isUnavailable || pause === undefined) return reply.type === `${body.type}_ok` ? reply : undefined;
    to = nodes.find((node) => node === reply.leader) ?? nodes[(nodes.indexOf(to) + 1) % nodes.length]!;
    if (pause > 0) yield { wait: pause * 1e6 };
  }
}

function evidenceIn({ position, versions }: Body): Record<string, unknown> {
  return { ...(position !== undefined && { position }), ...(versions !== undefined && { versions }) };
}

function isBalanceTable(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return Object.values(value).every(isExactNumber);
}
