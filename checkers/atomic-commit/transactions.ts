import { ERROR_CODES } from '../../src/history/error-codes.js';
import type { History } from '../../src/history/history.js';
import { answersOf, isTurnedAway } from '../evidence/answers.js';
import { groupsFor } from '../evidence/concerned.js';
import { finalPhase } from '../evidence/final-phase.js';
import { holdersIn } from '../evidence/holders.js';
import { kept } from '../evidence/kept.js';
import { isAlive, nodeAt } from '../evidence/lives.js';
import { oncePerHistory } from '../evidence/once-per-history.js';
import { ordersOf } from '../evidence/orders.js';
import { type Holding, holdingsOf } from '../evidence/postings.js';
import { rowsOf } from '../evidence/rows.js';
import { step } from '../verdict/findings.js';
import type { Step } from '../verdict/verdict.js';

const MESSAGES = ['prepare', 'vote', 'commit', 'abort', 'acknowledge'] as const;

/** What somebody says of a transaction by a message, or does about it. */
export interface Deed {
  does: (typeof MESSAGES)[number] | Holding['does'];
  row: number;
  node: string;
  /** The group of the node; a client that coordinates has none, and is -1. */
  group: number;
  /** Whom a message is for. */
  to?: string;
}

/** A transaction that concerns two groups. */
export interface Transaction {
  tx: string;
  /** The groups that it is to change, by what its client asked for. */
  concerned: readonly number[];
  /** First what is said, then what is done, each in the order of the history; last, votes that are taken back. */
  deeds: Deed[];
}

/** What was said or done first of its kind, by anybody or by one group. */
export function first({ deeds }: Transaction, does: Deed['does'], group?: number): Deed | undefined {
  return deeds.find((deed) => deed.does === does && (group === undefined || deed.group === group));
}

const SAYS: Record<Deed['does'], string> = {
  prepare: 'asks for it to be prepared',
  vote: 'votes to commit it',
  commit: 'says that it is to be committed',
  abort: 'says that it is aborted',
  acknowledge: 'acknowledges the decision',
  hold: 'holds what it changes',
  release: 'gives it up',
  post: 'carries it out',
};

/** A deed as a step of an argument; none where there was no such deed. */
export function shown(deed: Deed | undefined, when = ''): Step {
  return step(deed === undefined ? '' : `${when}${deed.node} ${SAYS[deed.does]}`, deed?.row);
}

/** The groups that have voted to commit it. */
export function votersOf({ deeds }: Transaction): Set<number> {
  return new Set(deeds.filter(({ does }) => does === 'vote').map(({ group }) => group));
}

/** By transaction, in the order in which they are met; none where groups do not commit together. */
export const transactionsOf: (history: History) => ReadonlyMap<string, Transaction> = oncePerHistory((history) => {
  const all = new Map<string, Transaction>();
  const { atomicCommit } = history.header.spec;
  if (atomicCommit === undefined) return all;
  const { ofNode } = holdersIn(history);
  const transactionOf = (tx: string) => kept(all, tx, () => ({ tx, concerned: [], deeds: [] }));
  for (const order of ordersOf(history).values()) {
    const concerned = groupsFor(history, order).filter((group) => group >= 0);
    if (concerned.length > 1) transactionOf(order.tx).concerned = concerned;
  }
  const messages = new Map(MESSAGES.map((does) => [history.typeOf(atomicCommit[does] ?? ''), does]));
  messages.delete(-1);
  for (const row of rowsOf(history, 'relay', 'send')) {
    const does = messages.get(history.type[row]);
    if (does === undefined) continue;
    const { tx, command } = history.body(row) as { tx?: unknown; command?: { tx?: unknown } };
    const name = tx ?? command?.tx;
    const node = nodeAt(history, row);
    const to = history.participants[history.to[row]];
    if (typeof name === 'string') transactionOf(name).deeds.push({ does, row, node, group: ofNode(node), to });
  }
  for (const holding of holdingsOf(history)) {
    // Who holds something awaits a decision, whatever the client has asked for.
    const transaction = holding.does === 'hold' ? transactionOf(holding.tx) : all.get(holding.tx);
    transaction?.deeds.push(holding);
  }
  addRetractions(history, all);
  return all;
});

const RETRACTIONS: readonly unknown[] = [ERROR_CODES.abort.code, ERROR_CODES.preconditionFailed.code];

/** Who has voted, and then answers a prepare or a commit by one of these errors, says that it is aborted. */
function addRetractions(history: History, all: ReadonlyMap<string, Transaction>): void {
  for (const { row, request, node } of answersOf(history).filter((answer) => isTurnedAway(history, answer))) {
    if (!RETRACTIONS.includes(history.body(row).code)) continue;
    const { deeds = [] } = all.get(String(history.body(request).tx)) ?? {};
    const asked = deeds.find((deed) => deed.row === request && (deed.does === 'prepare' || deed.does === 'commit'));
    const [vote, release] = ['vote', 'release'].map((does) =>
      deeds.find((one) => one.does === does && one.node === node),
    );
    // Where it has given the transaction up, what it did is judged.
    if (asked && vote && vote.row < row && !release) deeds.push({ ...vote, does: 'abort', row, to: asked.node });
  }
}

/**
 * Transactions between groups that nobody can decide any more: all groups have prepared them, and the client that was to
 * decide has fallen before anybody who lives had heard from it, and no node claims to know the end. Two-phase commit
 * blocks then, through no mistake of a node.
 */
export function undecidable(history: History): ReadonlySet<string> {
  const known = new Set(finalPhase(history).outcomes.flatMap(({ tx, outcome }) => (outcome === 'unknown' ? [] : [tx])));
  const isLeft = (transaction: Transaction) => {
    const prepare = first(transaction, 'prepare');
    if (known.has(transaction.tx)) return false;
    if (prepare === undefined || first(transaction, 'post') || first(transaction, 'release')) return false;
    const process = history.process[prepare.row];
    return (
      history.processes[process].role === 'client' &&
      !isAlive(history, process) &&
      transaction.concerned.every((group) => first(transaction, 'vote', group) ?? first(transaction, 'hold', group))
    );
  };
  const left = [...transactionsOf(history).values()].filter(isLeft);
  const heard = new Set<number>();
  for (const row of left.length === 0 ? [] : rowsOf(history, 'relay', 'deliver'))
    if (isAlive(history, history.process[row])) heard.add(history.ref[row]);
  const isDecided = ({ deeds }: Transaction) =>
    deeds.some(({ does, row }) => (does === 'commit' || does === 'abort') && heard.has(row));
  return new Set(left.filter((transaction) => !isDecided(transaction)).map(({ tx }) => tx));
}
