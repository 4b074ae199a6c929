import { ERROR_CODES } from '../../src/history/error-codes.js';
import type { History } from '../../src/history/history.js';
import { getOrCreate } from '../analysis/collections.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { finalReadsOf } from '../analysis/final-reads.js';
import { isAlive, nodeAt } from '../analysis/incarnations.js';
import { oncePerHistory } from '../analysis/once-per-history.js';
import { ownershipTimelineOf } from '../analysis/ownership.js';
import { type AccountAction, accountActionsOf } from '../analysis/postings.js';
import { clientRepliesOf, isDefiniteErrorReply } from '../analysis/replies.js';
import { involvedGroupsOf } from '../analysis/transfer-groups.js';
import { transferRequestsOf } from '../analysis/transfer-requests.js';
import { step } from '../core/findings.js';
import type { ViolationStep } from '../core/verdict.js';

const MESSAGES = ['prepare', 'vote', 'commit', 'abort', 'acknowledge'] as const;

/** What somebody says of a transaction by a message, or does about it. */
export interface CommitAction {
  kind: (typeof MESSAGES)[number] | AccountAction['action'];
  row: number;
  node: string;
  /** The group of the node; a client that coordinates has none, and is -1. */
  group: number;
  /** Whom a message is for. */
  to?: string;
}

/** A transaction that concerns two groups. */
export interface CrossClusterTransaction {
  tx: string;
  /** The groups that it is to change, by what its client asked for. */
  clusters: readonly number[];
  /** First what is said, then what is done, each in the order of the history; last, votes that are taken back. */
  actions: CommitAction[];
}

/** What was said or done first of its kind, by anybody or by one group. */
export function firstCommitAction(
  { actions }: CrossClusterTransaction,
  kind: CommitAction['kind'],
  group?: number,
): CommitAction | undefined {
  return actions.find((action) => action.kind === kind && (group === undefined || action.group === group));
}

const DESCRIPTIONS: Record<CommitAction['kind'], string> = {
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
export function commitActionStep(action: CommitAction | undefined, prefix = ''): ViolationStep {
  return step(action === undefined ? '' : `${prefix}${action.node} ${DESCRIPTIONS[action.kind]}`, action?.row);
}

/** The groups that have voted to commit it. */
export function votersOf({ actions }: CrossClusterTransaction): Set<number> {
  return new Set(actions.filter(({ kind }) => kind === 'vote').map(({ group }) => group));
}

/** By transaction, in the order in which they are met; none where groups do not commit together. */
export const crossClusterTransactionsOf: (history: History) => ReadonlyMap<string, CrossClusterTransaction> =
  oncePerHistory((history) => {
    const all = new Map<string, CrossClusterTransaction>();
    const { atomicCommit } = history.header.spec;
    if (atomicCommit === undefined) return all;
    const { ofNode } = ownershipTimelineOf(history);
    const transactionOf = (tx: string) => getOrCreate(all, tx, () => ({ tx, clusters: [], actions: [] }));
    for (const request of transferRequestsOf(history).values()) {
      const clusters = involvedGroupsOf(history, request).filter((group) => group >= 0);
      if (clusters.length > 1) transactionOf(request.tx).clusters = clusters;
    }
    const messages = new Map(MESSAGES.map((kind) => [history.typeOf(atomicCommit[kind] ?? ''), kind]));
    messages.delete(-1);
    for (const row of rowsOfKind(history, 'relay', 'send')) {
      const kind = messages.get(history.type[row]);
      if (kind === undefined) continue;
      const { tx, command } = history.body(row) as { tx?: unknown; command?: { tx?: unknown } };
      const name = tx ?? command?.tx;
      const node = nodeAt(history, row);
      const to = history.participants[history.to[row]];
      if (typeof name === 'string') transactionOf(name).actions.push({ kind, row, node, group: ofNode(node), to });
    }
    for (const holding of accountActionsOf(history)) {
      // Who holds something awaits a decision, whatever the client has asked for.
      const transaction = holding.action === 'hold' ? transactionOf(holding.tx) : all.get(holding.tx);
      transaction?.actions.push({ ...holding, kind: holding.action });
    }
    addRetractions(history, all);
    return all;
  });

const RETRACTIONS: readonly unknown[] = [ERROR_CODES.abort.code, ERROR_CODES.preconditionFailed.code];

/** Who has voted, and then answers a prepare or a commit by one of these errors, says that it is aborted. */
function addRetractions(history: History, all: ReadonlyMap<string, CrossClusterTransaction>): void {
  for (const { row, request, node } of clientRepliesOf(history).filter((reply) =>
    isDefiniteErrorReply(history, reply),
  )) {
    if (!RETRACTIONS.includes(history.body(row).code)) continue;
    const { actions = [] } = all.get(String(history.body(request).tx)) ?? {};
    const requested = actions.find(
      (action) => action.row === request && (action.kind === 'prepare' || action.kind === 'commit'),
    );
    const [vote, release] = ['vote', 'release'].map((kind) =>
      actions.find((one) => one.kind === kind && one.node === node),
    );
    // Where it has given the transaction up, what it did is judged.
    if (requested && vote && vote.row < row && !release)
      actions.push({ ...vote, kind: 'abort', row, to: requested.node });
  }
}

/**
 * Transactions between groups that nobody can decide any more: all groups have prepared them, and the client that was to
 * decide has fallen before anybody who lives had heard from it, and no node claims to know the end. Two-phase commit
 * blocks then, through no mistake of a node.
 */
export function undecidableTransactions(history: History): ReadonlySet<string> {
  const known = new Set(
    finalReadsOf(history).outcomes.flatMap(({ tx, outcome }) => (outcome === 'unknown' ? [] : [tx])),
  );
  const isOrphaned = (transaction: CrossClusterTransaction) => {
    const prepare = firstCommitAction(transaction, 'prepare');
    if (known.has(transaction.tx)) return false;
    if (prepare === undefined || firstCommitAction(transaction, 'post') || firstCommitAction(transaction, 'release'))
      return false;
    const process = history.process[prepare.row];
    return (
      history.processes[process].role === 'client' &&
      !isAlive(history, process) &&
      transaction.clusters.every(
        (group) => firstCommitAction(transaction, 'vote', group) ?? firstCommitAction(transaction, 'hold', group),
      )
    );
  };
  const orphaned = [...crossClusterTransactionsOf(history).values()].filter(isOrphaned);
  const deliveredToLive = new Set<number>();
  for (const row of orphaned.length === 0 ? [] : rowsOfKind(history, 'relay', 'deliver'))
    if (isAlive(history, history.process[row])) deliveredToLive.add(history.ref[row]);
  const isDecided = ({ actions }: CrossClusterTransaction) =>
    actions.some(({ kind, row }) => (kind === 'commit' || kind === 'abort') && deliveredToLive.has(row));
  return new Set(orphaned.filter((transaction) => !isDecided(transaction)).map(({ tx }) => tx));
}
