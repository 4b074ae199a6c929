import { errorBody } from '../../hosts/node-api/errors.js';
import type { Body, Message } from '../../hosts/node-api/message.js';
import type { NodeProgram, Timer } from '../../hosts/node-api/program.js';
import type { BankConfig } from './config.js';
import { createRaftLedger, type RaftTransfer } from './ledger.js';
import { startRaft } from './raft.js';
import { openRaftStorage } from './raft-storage.js';

/** A request is passed to the leader again after this long without a result. */
const RETRY_MS = 200;
const MAX_ATTEMPTS = 10;
const JOURNAL_PAGE_SIZE = 5000;

/**
 * A bank on Raft. A node passes each request to the leader until it has a result. Repeating a transfer is safe, because
 * the ledger recognizes its `tx`.
 */
export const program: NodeProgram<BankConfig> = (node, config) => {
  const ledger = createRaftLedger(config);
  const storage = openRaftStorage<RaftTransfer>(node.disk);
  const raft = startRaft(node, storage, ledger.apply);
  /** The clients' requests that this node has yet to answer, by ID. */
  const pending = new Map<string, { request: Message; retry: Timer }>();
  let requestCount = 0;

  function onRequest(request: Message): void {
    const error = findError(request.body);
    if (error !== undefined) return node.reply(request, error);
    // The incarnation keeps a late reply to an earlier one from answering this request, so it must be durable.
    const id = `${storage.incarnation}.${++requestCount}`;
    storage.whenDurable(() => attempt(id, request, 1));
  }

  function findError({ type, tx, from, to, amount, account }: Body): Body | undefined {
    const accounts = type === 'transfer' ? [from, to] : type === 'balance' ? [account] : [];
    if (accounts.some((name) => !ledger.balances.has(name as string)))
      return errorBody('keyDoesNotExist', 'no such account');
    if (type === 'transfer' && !(Number.isSafeInteger(amount) && (amount as number) > 0))
      return errorBody('malformedRequest', 'the amount must be a positive integer');
    if (type === 'transfer' && (typeof tx !== 'string' || tx === ''))
      return errorBody('malformedRequest', 'a transfer needs a tx');
    return undefined;
  }

  function attempt(id: string, request: Message, count: number): void {
    if (count > MAX_ATTEMPTS) {
      // A transfer may still commit, so its error must not be a definite one.
      const error = request.body.type === 'transfer' ? 'timeout' : 'temporarilyUnavailable';
      return finish(id, errorBody(error, 'no leader completed the request in time'));
    }
    pending.set(id, { request, retry: node.after(RETRY_MS, () => attempt(id, request, count + 1)) });
    const leader = raft.leader();
    if (leader === node.id) execute(request.body, (reply) => finish(id, reply));
    else if (leader !== undefined) node.send(leader, { type: 'forward', id, request: request.body });
  }

  function finish(id: string, reply: Body): void {
    const waiting = pending.get(id);
    if (waiting === undefined) return;
    pending.delete(id);
    waiting.retry.cancel();
    node.reply(waiting.request, reply);
  }

  /** Leader only. */
  function execute(request: Body, respond: (reply: Body) => void): void {
    if (request.type !== 'transfer') return raft.confirmRead(() => respond(readLedger(request)));
    const { tx, from, to, amount } = request as Body & RaftTransfer;
    raft.propose({ tx, from, to, amount }, (result) => respond({ type: 'transfer_ok', ...result }));
  }

  function readLedger({ type, account }: Body): Body {
    const position = ledger.journal.length;
    if (type === 'balance') return { type: 'balance_ok', balance: ledger.balances.get(account as string), position };
    return { type: 'read_ok', balances: Object.fromEntries(ledger.balances), position };
  }

  return {
    ...raft.handlers,
    transfer: onRequest,
    balance: onRequest,
    read: onRequest,
    forward({ src, body: { id, request } }) {
      if (raft.leader() === node.id)
        execute(request as Body, (reply) => node.send(src, { type: 'forward_ok', id, reply }));
    },
    forward_ok: ({ body }) => finish(body.id as string, body.reply as Body),
    journal(request) {
      const start = request.body.start as number;
      const page = ledger.journal.slice(start, start + JOURNAL_PAGE_SIZE);
      const transfers = page.map((tx, i) => ({ tx, position: start + i + 1 }));
      node.reply(request, { type: 'journal_ok', transfers, more: start + page.length < ledger.journal.length });
    },
  };
};

program.features = ['journal'];
