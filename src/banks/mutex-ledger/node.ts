import type { LedgerBlock } from '../../history/block-hash.js';
import { errorBody } from '../../hosts/node-api/errors.js';
import type { Body, Message } from '../../hosts/node-api/message.js';
import type { Handlers, NodeProgram } from '../../hosts/node-api/program.js';
import type { LedgerConfig } from './config.js';
import {
  appendBlock,
  applyBlock,
  createLedger,
  extendsChain,
  type LedgerLeg,
  type LedgerTransfer,
  nextBlock,
} from './ledger.js';
import { createLamportMutex } from './mutex.js';

/** Maximum number of accounts in one reply to `dump`. */
const DUMP_PAGE_SIZE = 500;

/** A transfer that a client has requested at this node. */
interface Job extends LedgerTransfer {
  /** The messages to reply to. There are several if the client retries. */
  requests: Message[];
  reply?: Body;
}

/** The reference implementation of a ledger node. See specs/mutex-ledger/README.md. */
export const program: NodeProgram<LedgerConfig> = (node, config) => {
  const ledger = createLedger(config.hashProfile, config.balances);
  /** Blocks that arrived before their predecessor, by height. */
  const earlyBlocks = new Map<number, LedgerBlock>();
  const mutex = createLamportMutex(node);
  /** All transfers requested at this node, by transaction ID. Unfinished ones are also queued in `waiting`. */
  const jobs = new Map<string, Job>();
  const waiting: Job[] = [];

  function requestLock(job: Job): void {
    mutex.request({ tx: job.tx }, () => {
      if (config.holdMs === 0) perform(job);
      else node.after(config.holdMs, () => perform(job));
    });
  }

  /** Runs inside the critical section: decides the transfer, then releases the lock. */
  function perform(job: Job): void {
    const { tx, amount } = job;
    const { version, balance } = ledger.table.get(node.id)!;
    if (ledger.byTx.has(tx)) {
      mutex.release();
      finish(job, errorBody('txnConflict', `transaction ${tx} is already in the ledger`));
    } else if (amount > balance) {
      node.record('refuse', { request: mutex.currentRequest(), tx, account: node.id, version, balance });
      mutex.release();
      finish(job, { type: 'transfer_ok', result: 'refused', tx, account: node.id, version, balance });
    } else {
      const block = nextBlock(ledger, job);
      const legs = extend(block);
      mutex.broadcast('BLOCK', block);
      mutex.release();
      finish(job, { type: 'transfer_ok', result: 'applied', tx, account: node.id, legs });
    }
  }

  function finish(job: Job, reply: Body): void {
    job.reply = reply;
    for (const client of job.requests) node.reply(client, reply);
    waiting.shift();
    if (waiting.length > 0) requestLock(waiting[0]!);
  }

  /** Handles a repeated request without applying it again. */
  function handleRetry(job: Job, { to, amount }: LedgerTransfer, client: Message): void {
    if (job.to !== to || job.amount !== amount) {
      node.reply(
        client,
        errorBody('malformedRequest', `transaction ID ${job.tx} is already used by a different transfer`),
      );
    } else if (job.reply === undefined) job.requests.push(client);
    else node.reply(client, job.reply);
  }

  function extend(block: LedgerBlock): LedgerLeg[] {
    node.record('block', block);
    appendBlock(ledger, block);
    return applyBlock(ledger, block);
  }

  /**
   * Appends another node's block and any buffered successors. There is no order across links, so a block can arrive before
   * a predecessor from a different node.
   */
  function receiveBlock(received: LedgerBlock): void {
    if (received.height > ledger.blocks.length + 1) return void earlyBlocks.set(received.height, received);
    for (
      let block: LedgerBlock | undefined = received;
      block !== undefined;
      block = earlyBlocks.get(block.height + 1)
    ) {
      earlyBlocks.delete(block.height);
      if (!extendsChain(ledger, block)) return node.record('reject', block);
      extend(block);
    }
  }

  /** Wraps a handler for messages from other nodes. A duplicate advances the clock but does not reach the handler. */
  function fromPeer(handler: (message: Message) => void): (message: Message) => void {
    return (message) => {
      if (mutex.receive(message)) handler(message);
    };
  }

  return {
    transfer(message) {
      const { to, amount, tx } = message.body as Body & LedgerTransfer;
      const job: Job = { from: node.id, to, amount, tx, requests: [message] };
      const error = validateTransfer(job, ledger.table);
      if (error !== undefined) return node.reply(message, errorBody('malformedRequest', error));
      const existing = jobs.get(tx);
      if (existing !== undefined) return handleRetry(existing, job, message);
      jobs.set(tx, job);
      waiting.push(job);
      if (waiting.length === 1) requestLock(job);
    },
    balance(message) {
      node.reply(message, { type: 'balance_ok', result: 'read', account: node.id, ...ledger.table.get(node.id)! });
    },
    REQUEST: fromPeer(mutex.onRequest),
    REPLY: fromPeer(mutex.onReply),
    RELEASE: fromPeer(mutex.onRelease),
    BLOCK: fromPeer(({ body }) => {
      const { height, prev, hash, from, to, amount, tx } = body as Body & LedgerBlock;
      receiveBlock({ height, prev, hash, from, to, amount, tx });
    }),
    dump(message) {
      const after = (message.body.after ?? '') as string;
      const names = [...ledger.table.keys()].filter((name) => name > after).sort();
      const accounts = names.slice(0, DUMP_PAGE_SIZE).map((account) => ({ account, ...ledger.table.get(account)! }));
      node.reply(message, { type: 'dump_ok', accounts, more: names.length > DUMP_PAGE_SIZE });
    },
    outcome(message) {
      const tx = message.body.tx as string;
      const wasRefused = jobs.get(tx)?.reply?.result === 'refused';
      const outcome = ledger.byTx.has(tx) ? 'applied' : wasRefused ? 'never' : 'unknown';
      node.reply(message, { type: 'outcome_ok', tx, outcome });
    },
  } satisfies Handlers;
};

/** Returns an error message if the transfer is invalid. */
export function validateTransfer(
  { from, to, amount, tx }: LedgerTransfer,
  accounts: ReadonlyMap<string, unknown>,
): string | undefined {
  if (typeof tx !== 'string' || tx === '') return 'a transfer needs a tx';
  if (!Number.isSafeInteger(amount) || amount <= 0) return 'the amount must be a positive integer';
  if (!accounts.has(to)) return `there is no account ${to}`;
  return from === to ? 'an account cannot pay itself' : undefined;
}
