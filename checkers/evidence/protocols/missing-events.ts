import { formatAccount } from '../../../src/history/account-names.js';
import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { accountActionsOf, reportedPostingsOf } from '../bank/postings.js';
import { maySkipChange } from '../bank/transfer-groups.js';
import { rejectedAt, transferRequestsOf } from '../bank/transfer-requests.js';
import { clientResultsOf } from '../calls/replies.js';
import { rowsOfKind } from '../events/event-index.js';
import { isAlive, nodeAt } from '../events/incarnations.js';
import { excludeIfPeersReport, nodesOmittingEvent } from '../events/omitted-events.js';
import { finalReadsOf } from '../replicas/final-reads.js';
import { ownershipTimelineOf } from '../replicas/ownership.js';
import { type EventOmission, sendsOfType, withoutEvent } from './implied-events.js';
import { findChosenExecutions, findExecutions, findLeads, findOwnVotes } from './missing-consensus-events.js';
import { crossClusterTransactionsOf, firstCommitAction, votersOf } from './two-phase-commit.js';

/** Evidence that no rule may rest on. */
export interface EvidenceDefect {
  /** What is wrong, as a clause. */
  why: string;
  /** The kinds of local event and the message types that it makes unreliable. */
  events?: readonly string[];
  messages?: readonly string[];
  /** The publications that have the defect. */
  rows?: number[];
}

/**
 * Finds kinds of local event that a node reports, but not every time. An event counts as missing only if the node's own
 * messages, replies or other events show that the action happened. Otherwise its absence means that the node skipped
 * the action, which the checkers decide.
 */
export const missingEventsOf = oncePerHistory((history): readonly EvidenceDefect[] => {
  if (!history.kinds.some(({ v, k }) => v === 'node' && Object.hasOwn(history.header.spec.events, k))) return [];
  const defects = new Map<string, EvidenceDefect>();
  for (const find of [
    findPostings,
    findPostingsOfMovedAccounts,
    findHolds,
    findReleases,
    findExecutions,
    findChosenExecutions,
    findOwnVotes,
    findLeads,
    findSectionEvents,
    findSnapshotEvents,
  ])
    for (const { kinds, node, proof } of find(history)) {
      if (defects.has(kinds.join()) || kinds.every((kind) => neverReports(history, node, kind))) continue;
      const why = `an event is missing: ${node} ${proof}, but did not report the "${kinds.join('" or "')}" event for it`;
      defects.set(kinds.join(), { why, events: kinds });
    }
  return [...defects.values()];
});

/** Each kind of local event is optional. Checkers allow for a program that never reports one. */
function neverReports(history: History, node: string, kind: string): boolean {
  return excludeIfPeersReport(history, kind, nodesOmittingEvent(history, kind)).has(node);
}

/** Each version of an account is one change, so a node that has reached version n must have reported n changes. */
function* findPostings(history: History): Iterable<EventOmission> {
  const { transit, writeSets, postings, hashChain } = history.header.spec;
  const kinds = [transit?.debit, transit?.credit, writeSets?.apply, postings?.post, hashChain?.append].filter(
    (kind) => kind !== undefined,
  );
  const { all, reporting } = reportedPostingsOf(history);
  const { movesOf } = ownershipTimelineOf(history);
  const byNode = Map.groupBy(all, ({ node }) => node);
  for (const node of history.header.nodes) {
    const own = byNode.get(node) ?? [];
    if (all.length === 0 || (own.length > 0 && !reporting.has(node))) continue;
    const counts = new Map<string, number>();
    for (const { account } of own) counts.set(account, (counts.get(account) ?? 0) + 1);
    const final = finalReadsOf(history).dumps.find((dump) => dump.node === node)?.accounts ?? [];
    // A node that reports no change at all may have raised a version without applying anything.
    const newest = new Map<string, { version: number; row: number }>(
      [...final].filter(([account, { balance }]) => own.length > 0 || balance !== history.header.accounts[account]),
    );
    for (const posting of own)
      if (posting.version > (newest.get(posting.account)?.version || 0)) newest.set(posting.account, posting);
    for (const [account, { version, row }] of newest) {
      const reported = counts.get(account) ?? 0;
      if (version > reported && movesOf(account).length === 0)
        yield {
          kinds,
          node,
          proof: `changed account ${formatAccount(history, account)} (it is at version ${version} in event ${row}, after ${reported} reported ${reported === 1 ? 'change' : 'changes'})`,
        };
    }
  }
}

/**
 * A node inherits the versions that other clusters created, so counting does not work for an account that moves. A node
 * that has reached a version must have reported the earlier ones that its peers reported.
 */
function* findPostingsOfMovedAccounts(history: History): Iterable<EventOmission> {
  const { post } = history.header.spec.postings ?? {};
  const { moves, lastMoveOf, ofNode, nodes } = ownershipTimelineOf(history);
  if (post === undefined || moves.length === 0) return;
  const moved = reportedPostingsOf(history).all.filter(({ account }) => lastMoveOf(account) !== undefined);
  const dumps = new Map(finalReadsOf(history).dumps.map(({ node, accounts }) => [node, accounts]));
  for (const postings of Map.groupBy(moved, ({ node, account }) => `${ofNode(node)} ${account}`).values()) {
    const [{ node: first, account }] = postings;
    const byNode = Map.groupBy(postings, ({ node }) => node);
    for (const node of nodes[ofNode(first)] ?? []) {
      const own = byNode.get(node) ?? [];
      const versions = new Set(own.map(({ version }) => version));
      const newest = dumps.get(node)?.get(account) ?? own.at(-1);
      if (newest === undefined) continue;
      const maySkip = (tx: string) => maySkipChange(history, node, tx, account);
      const skipped = postings.find(
        ({ tx, version }) => version <= newest.version && !versions.has(version) && !maySkip(tx),
      );
      if (skipped !== undefined)
        yield {
          kinds: [post],
          node,
          proof: `created version ${skipped.version} of account ${formatAccount(history, account)} (it is at version ${newest.version} in event ${newest.row})`,
        };
    }
  }
}

/** A node that aborts a prepared transaction, or applies one that it voted for once it is decided, has held its change. */
function* findHolds(history: History): Iterable<EventOmission> {
  const { hold } = history.header.spec.postings ?? {};
  if (hold === undefined) return;
  for (const transaction of crossClusterTransactionsOf(history).values()) {
    const { tx, actions } = transaction;
    const holders = new Set(actions.filter(({ kind }) => kind === 'hold').map(({ node }) => node));
    const decidedAt = firstCommitAction(transaction, 'commit')?.row ?? Infinity;
    const voters = [...votersOf(transaction)].map((group) => firstCommitAction(transaction, 'vote', group)!.node);
    for (const { kind, node, group, row } of actions) {
      if (holders.has(node) || !(kind === 'release' || (kind === 'post' && voters.includes(node) && row > decidedAt)))
        continue;
      const isPrepared = ['hold', 'vote', 'prepare'] as const;
      if (isPrepared.some((sign) => firstCommitAction(transaction, sign, group)))
        yield { kinds: [hold], node, proof: `prepared ${tx} (it completes the transaction in event ${row})` };
    }
  }
}

/** After an abort, a node has released its lock if it uses the account again, or if its dump no longer lists the lock. */
function* findReleases(history: History): Iterable<EventOmission> {
  const { release } = history.header.spec.postings ?? {};
  if (release === undefined) return;
  for (const actions of Map.groupBy(
    accountActionsOf(history),
    ({ process, account }) => `${process} ${account}`,
  ).values())
    for (const [i, { action, tx, node, process, account }] of actions.entries()) {
      const next = actions[i + 1];
      // A lock that was taken on top of another one is a violation in itself.
      if (action !== 'hold' || next?.tx === tx || actions[i - 1]?.action === 'hold') continue;
      const request = transferRequestsOf(history).get(tx);
      const abort = firstCommitAction(crossClusterTransactionsOf(history).get(tx)!, 'abort');
      const abortedAt = Math.min(abort?.row ?? Infinity, (request && rejectedAt(request)) ?? Infinity);
      const dump = finalReadsOf(history).dumps.find((one) => one.node === node);
      if (dump?.held.some((one) => one.tx === tx) || actions.some((one, k) => k > i && one.tx === tx)) continue;
      const listsLocks =
        dump?.isComplete && isAlive(history, process) && Array.isArray(history.body(dump.rows[0]).held);
      const row = next?.row ?? (listsLocks ? dump.rows[0] : -1);
      if (abortedAt < row)
        yield {
          kinds: [release],
          node,
          proof: `released account ${formatAccount(history, account)} after ${tx} aborted (it is free in event ${row})`,
        };
    }
}

/** A request message implies a request event. A release message implies that the node entered and left. */
function* findSectionEvents(history: History): Iterable<EventOmission> {
  const spec = history.header.spec.mutualExclusion;
  if (spec?.messages === undefined || spec.request === undefined || spec.lease !== undefined) return;
  const { request, release } = spec.messages;
  const impliedByRelease = release === undefined ? [] : [spec.enter!, spec.leave!].map((kind) => [kind, release]);
  for (const [kind, type] of [[spec.request, request], ...impliedByRelease])
    for (const row of withoutEvent(history, kind, sendsOfType(history, type), 'request')) {
      const number = history.body(row).request;
      // The messages of a user's own protocol need not carry the number.
      if (number === undefined && !traitsOf(history.header.spec).prescribesProtocol) continue;
      yield { kinds: [kind], node: nodeAt(history, row), proof: `sent ${type} for request ${number} (event ${row})` };
    }
}

/** A node that sends a marker has recorded its state. One that returns a channel to a client has recorded it. */
function* findSnapshotEvents(history: History): Iterable<EventOmission> {
  const { record, channel, marker = '' } = history.header.spec.snapshots ?? {};
  if (record === undefined || channel === undefined) return;
  const channels = rowsOfKind(history, 'node', channel);
  for (const row of withoutEvent(history, record, sendsOfType(history, marker), 'snapshot'))
    yield {
      kinds: [record],
      node: nodeAt(history, row),
      proof: `sent a marker for snapshot ${history.body(row).snapshot} (event ${row})`,
    };
  const recorded = new Set(
    Array.from(channels, (row) => `${nodeAt(history, row)} ${history.body(row).snapshot} ${history.body(row).from}`),
  );
  for (const { row, node, result } of clientResultsOf(history))
    for (const entry of Array.isArray(result.channels) ? result.channels : [])
      if (!recorded.has(`${node} ${result.snapshot} ${entry?.from}`))
        yield {
          kinds: [channel],
          node,
          proof: `returned the channel from ${entry?.from} in snapshot ${result.snapshot} (event ${row})`,
        };
}
