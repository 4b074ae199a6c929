import { ERROR_CODES } from '../../../src/history/error-codes.js';
import type { History } from '../../../src/history/history.js';
import { step } from '../../base/findings.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import type { ViolationStep } from '../../base/verdict.js';
import { type AccountAction, accountActionsOf } from '../bank/postings.js';
import { involvedGroupsOf, isPlacementKnown, mayHaveMovedAccounts } from '../bank/transfer-groups.js';
import { transferRequestsOf } from '../bank/transfer-requests.js';
import { findRejectedRawRequests } from '../calls/raw-requests.js';
import { clientRepliesOf, isDefiniteErrorReply } from '../calls/replies.js';
import { rowsOfKind } from '../events/event-index.js';
import { isAlive, nodeAt } from '../events/incarnations.js';
import { finalReadsOf } from '../replicas/final-reads.js';
import { migrationRequestsOf } from '../replicas/migration-requests.js';
import { ownershipTimelineOf } from '../replicas/ownership.js';

const MESSAGES = ['prepare', 'vote', 'commit', 'abort', 'acknowledge'] as const;

/** A two-phase commit message, or a local event that locks, releases or changes an account for a transaction. */
export interface CommitAction {
  kind: (typeof MESSAGES)[number] | AccountAction['action'];
  tx: string;
  row: number;
  node: string;
  /** The sender's cluster, or -1 for a coordinating client. */
  group: number;
  /** The recipient. Only messages have one. */
  to?: string;
}

/** A transaction that spans two clusters. */
export interface CrossClusterTransaction {
  tx: string;
  /** The clusters that own the accounts named in the client's request. */
  clusters: readonly number[];
  /** Messages first, then local events, each in history order. Retracted votes come last. */
  actions: CommitAction[];
}

/** Returns the first action of a kind, optionally restricted to one cluster. */
export function firstCommitAction(
  { actions }: CrossClusterTransaction,
  kind: CommitAction['kind'],
  group?: number,
): CommitAction | undefined {
  return actions.find((action) => action.kind === kind && (group === undefined || action.group === group));
}

const VERBS: Record<CommitAction['kind'], string> = {
  prepare: 'sends a prepare for',
  vote: 'votes to commit',
  commit: 'sends a commit for',
  abort: 'sends an abort for',
  acknowledge: 'acknowledges the decision on',
  hold: 'locks an account for',
  release: 'aborts',
  post: 'applies',
};

/** Formats an action as a violation step, followed by `note`. Without an action the step is empty and gets dropped. */
export function commitActionStep(action: CommitAction | undefined, note = ''): ViolationStep {
  return step(action === undefined ? '' : `${action.node} ${VERBS[action.kind]} ${action.tx}${note}`, action?.row);
}

/** Returns the clusters that voted to commit. */
export function votersOf({ actions }: CrossClusterTransaction): Set<number> {
  return new Set(actions.filter(({ kind }) => kind === 'vote').map(({ group }) => group));
}

/** Cross-cluster transactions by id, in order of discovery. Empty if the spec has no `atomicCommit` section. */
export const crossClusterTransactionsOf: (history: History) => ReadonlyMap<string, CrossClusterTransaction> =
  oncePerHistory((history) => {
    const all = new Map<string, CrossClusterTransaction>();
    const { atomicCommit } = history.header.spec;
    if (atomicCommit === undefined) return all;
    const { ofNode } = ownershipTimelineOf(history);
    const transactionOf = (tx: string) => all.getOrInsertComputed(tx, () => ({ tx, clusters: [], actions: [] }));
    for (const request of transferRequestsOf(history).values()) {
      const clusters = involvedGroupsOf(history, request).filter((group) => group >= 0);
      if (clusters.length > 1 && isPlacementKnown(history, request)) transactionOf(request.tx).clusters = clusters;
    }
    const messages = new Map(MESSAGES.map((kind) => [history.typeOf(atomicCommit[kind] ?? ''), kind]));
    messages.delete(-1);
    const rejected = findRejectedRawRequests(history);
    for (const row of rowsOfKind(history, 'relay', 'send')) {
      const kind = messages.get(history.type[row]);
      if (kind === undefined || rejected.has(row)) continue;
      const { tx, command } = history.body(row) as { tx?: unknown; command?: { tx?: unknown } };
      const name = tx ?? command?.tx;
      const node = nodeAt(history, row);
      const to = history.participants[history.to[row]];
      if (typeof name === 'string')
        transactionOf(name).actions.push({ kind, tx: name, row, node, group: ofNode(node), to });
    }
    for (const { action: kind, tx, row, node, group } of accountActionsOf(history)) {
      // A lock implies a pending decision, even if no client request or message names the transaction.
      const transaction = kind === 'hold' ? transactionOf(tx) : all.get(tx);
      // List the fields: a spread followed by another field takes several times the memory.
      transaction?.actions.push({ kind, tx, row, node, group });
    }
    addRetractions(history, all);
    dropEffectsOfMoves(history, all);
    return all;
  });

/**
 * A leader with an outdated placement may send a prepare for a transfer that other clusters apply. Two things follow. A
 * later owner of an account may answer with a vote, from the outcome that came with the account, and so may the cluster that
 * decided; that vote prepares nothing. And a transfer that one cluster applied without a lock or a decision never was a
 * cross-cluster transaction, even if such a vote is then answered with a commit.
 */
function dropEffectsOfMoves(history: History, all: Map<string, CrossClusterTransaction>): void {
  for (const transaction of migrationRequestsOf(history).size === 0 ? [] : all.values()) {
    const { tx, clusters, actions } = transaction;
    const request = transferRequestsOf(history).get(tx);
    const post = firstCommitAction(transaction, 'post');
    const commit = firstCommitAction(transaction, 'commit');
    const decidedAt = Math.min(post?.row ?? Infinity, commit?.row ?? Infinity);
    if (request === undefined || !mayHaveMovedAccounts(history, request)) continue;
    transaction.actions = actions.filter(
      ({ kind, row, group }) =>
        kind !== 'vote' || row < decidedAt || (clusters.includes(group) && group !== commit?.group),
    );
    if (post === undefined || clusters.length > 0) continue;
    const lateVote = actions.find(({ kind, row }) => kind === 'vote' && row > decidedAt);
    const answersLateVote = ({ kind, row }: CommitAction) =>
      (kind === 'commit' || kind === 'acknowledge') && row > (lateVote?.row ?? Infinity);
    const isLocal = ({ kind, group }: CommitAction) => kind === 'prepare' || (kind === 'post' && group === post.group);
    if (transaction.actions.every((action) => isLocal(action) || answersLateVote(action))) all.delete(tx);
  }
}

const RETRACTIONS: readonly unknown[] = [ERROR_CODES.abort.code, ERROR_CODES.preconditionFailed.code];

/** A node that votes and then rejects a prepare or commit with one of the errors above has in effect sent an abort. */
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
    // If the node also released its lock, the rules on local events cover the case.
    if (requested && vote && vote.row < row && !release)
      actions.push({ ...vote, kind: 'abort', row, to: requested.node });
  }
}

/**
 * Returns the transactions that can no longer be decided: every cluster has prepared, the coordinating client crashed
 * before any surviving process received its decision, and no node claims to know the outcome. Two-phase commit blocks in
 * this case, so the remaining locks are not a bug.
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
