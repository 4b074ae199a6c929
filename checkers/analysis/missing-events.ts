import { formatAccount } from '../../src/history/account-names.js';
import type { History } from '../../src/history/history.js';
import { traitsOf } from '../../src/history/traits.js';
import { getOrCreate, groupByKey } from '../../src/support/collections.js';
import { crossClusterTransactionsOf, firstCommitAction, votersOf } from '../atomic-commit/two-phase-commit.js';
import { rowsOfKind, txAt } from './event-index.js';
import { finalReadsOf } from './final-reads.js';
import { isAlive, lastRestoresOf, nodeAt, runMilestonesOf } from './incarnations.js';
import { excludeIfPeersReport, nodesOmittingEvent } from './omitted-events.js';
import { oncePerHistory } from './once-per-history.js';
import { ownershipTimelineOf } from './ownership.js';
import { createInstanceMap, type PaxosInstance, parseBallot, parseInstances } from './paxos-fields.js';
import { accountActionsOf, reportedPostingsOf } from './postings.js';
import { clientResultsOf } from './replies.js';
import { maySkipChange } from './transfer-groups.js';
import { rejectedAt, transferRequestsOf } from './transfer-requests.js';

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

interface Omission {
  /** The missing event has one of these kinds. */
  kinds: string[];
  node: string;
  /** What the node evidently did, as a predicate. */
  proof: string;
}

/** Each version of an account is one change, so a node that has reached version n must have reported n changes. */
function* findPostings(history: History): Iterable<Omission> {
  const { transit, writeSets, postings, hashChain } = history.header.spec;
  const kinds = [transit?.debit, transit?.credit, writeSets?.apply, postings?.post, hashChain?.append].filter(
    (kind) => kind !== undefined,
  );
  const { all, reporting } = reportedPostingsOf(history);
  const { movesOf } = ownershipTimelineOf(history);
  const byNode = groupByKey(all, ({ node }) => node);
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
function* findPostingsOfMovedAccounts(history: History): Iterable<Omission> {
  const { post } = history.header.spec.postings ?? {};
  const { moves, lastMoveOf, ofNode, nodes } = ownershipTimelineOf(history);
  if (post === undefined || moves.length === 0) return;
  const moved = reportedPostingsOf(history).all.filter(({ account }) => lastMoveOf(account) !== undefined);
  const dumps = new Map(finalReadsOf(history).dumps.map(({ node, accounts }) => [node, accounts]));
  for (const postings of groupByKey(moved, ({ node, account }) => `${ofNode(node)} ${account}`).values()) {
    const [{ node: first, account }] = postings;
    const byNode = groupByKey(postings, ({ node }) => node);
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
function* findHolds(history: History): Iterable<Omission> {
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
function* findReleases(history: History): Iterable<Omission> {
  const { release } = history.header.spec.postings ?? {};
  if (release === undefined) return;
  for (const actions of groupByKey(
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

/** A node that skips a slot or reports none, but changes accounts for that slot's transaction, has executed it. */
function* findExecutions(history: History): Iterable<Omission> {
  const { events, ordered } = history.header.spec.consensus ?? {};
  if (events === undefined) return;
  const { ofNode } = ownershipTimelineOf(history);
  const restores = lastRestoresOf(history);
  if (reportsSlotsInSequence(history, restores)) return;
  const txBySlot = new Map<string, unknown>();
  const slotsByProcess = new Map<number, Set<number>>();
  for (const row of rowsOfKind(history, 'node', events.execute)) {
    const { number, phase } = history.body(row);
    if (phase !== ordered || typeof number !== 'number') continue;
    txBySlot.set(`${ofNode(nodeAt(history, row))} ${number}`, txAt(history, row));
    getOrCreate(slotsByProcess, history.process[row], () => new Set()).add(number);
  }
  const executed = new Set(txBySlot.values());
  for (const { action, tx, node, process, row } of accountActionsOf(history)) {
    if (action !== 'post' || slotsByProcess.has(process) || !executed.has(tx)) continue;
    if (!restores.has(process) && isAlive(history, process))
      yield { kinds: [events.execute], node, proof: `executed ${tx} (it applies the transfer in event ${row})` };
  }
  for (const [process, slots] of slotsByProcess) {
    const node = history.processes[process].participant;
    for (const next of restores.has(process) ? [] : slots) {
      const tx = slots.has(next - 1) ? undefined : txBySlot.get(`${ofNode(node)} ${next - 1}`);
      if (typeof tx !== 'string') continue;
      const change = accountActionsOf(history).find((one) => one.process === process && one.tx === tx);
      if (change !== undefined)
        yield {
          kinds: [events.execute],
          node,
          proof: `executed slot ${next - 1} (it acts on ${tx} in event ${change.row})`,
        };
    }
  }
}

/** Whether every process that changes accounts reports slots 1, 2, 3 and so on. If so, the slots need no index. */
function reportsSlotsInSequence(history: History, restores: ReadonlyMap<number, number>): boolean {
  const { events, ordered } = history.header.spec.consensus!;
  const last = new Float64Array(history.processes.length);
  for (const row of rowsOfKind(history, 'node', events.execute)) {
    const { number, phase } = history.body(row);
    const process = history.process[row];
    if (phase !== ordered || typeof number !== 'number') continue;
    if (restores.has(process) ? number < 1 : number !== ++last[process]) return false;
  }
  return accountActionsOf(history).every(({ process }) => last[process] > 0 || restores.has(process));
}

/**
 * A node that holds or applies a change after a majority voted for it has executed that instance, even if no node
 * reports it. Applying a held change executes the decision. Without the majority, the change is a violation instead.
 */
function* findChosenExecutions(history: History): Iterable<Omission> {
  const { messages, events, ordered } = history.header.spec.consensus ?? {};
  if (messages === undefined || events === undefined) return;
  const restores = lastRestoresOf(history);
  const txIndexes = new Map<string, number>();
  for (const { tx } of accountActionsOf(history)) getOrCreate(txIndexes, tx, () => txIndexes.size);
  /** For each process that cannot have restored its state, and each transaction: the bits below. */
  const flagsByProcess: Uint8Array[] = [];
  const flagsOf = (process: number) => (flagsByProcess[process] ??= new Uint8Array(txIndexes.size));
  const EXECUTED_ENTRY = 1;
  const EXECUTED_DECISION = 2;
  const HELD = 4;
  for (const row of rowsOfKind(history, 'node', events.execute)) {
    const flag = history.body(row).phase === ordered ? EXECUTED_ENTRY : EXECUTED_DECISION;
    const process = history.process[row];
    const index = txIndexes.get(String(txAt(history, row)));
    if (index !== undefined && !restores.has(process)) flagsOf(process)[index] |= flag;
  }
  let chosen: ReturnType<typeof findMajorities> | undefined;
  for (const { action, tx, node, group, process, row } of accountActionsOf(history)) {
    if (action === 'release' || restores.has(process) || !isAlive(history, process)) continue;
    const flags = flagsOf(process);
    const index = txIndexes.get(tx)!;
    if (action === 'hold') flags[index] |= HELD;
    const isDecision = action === 'post' && (flags[index] & HELD) !== 0;
    if (flags[index] & EXECUTED_DECISION || (!isDecision && flags[index] & EXECUTED_ENTRY)) continue;
    chosen ??= findMajorities(history);
    if (chosen.get(`${group} ${tx} ${isDecision}`)! < row)
      yield {
        kinds: [events.execute],
        node,
        proof: `executed ${isDecision ? 'the decision on ' : ''}${tx} (it acts on it in event ${row})`,
      };
  }
}

/** Returns the leaders' own votes and the vote messages, in the order of the history. */
function voteRowsOf(history: History): Int32Array {
  const { messages, events } = history.header.spec.consensus!;
  return Int32Array.from([...rowsOfKind(history, 'node', events.vote), ...sendsOfType(history, messages.vote)]).sort();
}

/** Maps a cluster, a transaction and whether the instance is its decision to the vote that completed a majority. */
function findMajorities(history: History): ReadonlyMap<string, number> {
  const { ordered } = history.header.spec.consensus!;
  const { ofNode, nodes } = ownershipTimelineOf(history);
  const voters = new Map<string, Set<string>>();
  const chosen = new Map<string, number>();
  for (const row of voteRowsOf(history)) {
    const { ballot, accepted } = history.body(row);
    const node = nodeAt(history, row);
    for (const vote of Array.isArray(accepted) ? accepted : []) {
      const key = `${ofNode(node)} ${vote?.tx} ${vote?.phase !== ordered}`;
      const { size } = getOrCreate(voters, JSON.stringify([key, vote?.number, ballot]), () => new Set()).add(node);
      if (size > nodes[ofNode(node)]?.length / 2) getOrCreate(chosen, key, () => row);
    }
  }
  return chosen;
}

/**
 * A leader that executes its own proposal exactly one vote short of a majority has counted its own vote. If it never
 * reports that vote, although it goes on to report others or stays up, then only the event is missing.
 */
function* findOwnVotes(history: History): Iterable<Omission> {
  const { messages, events } = history.header.spec.consensus ?? {};
  if (messages === undefined || events === undefined) return;
  const { ofNode, nodes } = ownershipTimelineOf(history);
  /** Returns a function that finds the first of `rows` in which a node lists an instance. */
  const indexSenders = (rows: Iterable<number>, field: string) => {
    const byNode = new Map<string, ReturnType<typeof createInstanceMap<number>>>();
    for (const row of rows) {
      const firstRows = getOrCreate(byNode, nodeAt(history, row), createInstanceMap<number>);
      for (const [instance] of parseInstances(history.body(row)[field]) ?? [])
        firstRows.getOrCreate(instance, () => row);
    }
    return (node: string, instance: PaxosInstance) => byNode.get(node)?.get(instance);
  };
  const ownVotes = rowsOfKind(history, 'node', events.vote);
  const lastVotes = new Map(Array.from(ownVotes, (row) => [history.process[row], row]));
  const voteOf = indexSenders(voteRowsOf(history), 'accepted');
  let proposalOf: typeof voteOf | undefined;
  for (const row of rowsOfKind(history, 'node', events.execute)) {
    const node = nodeAt(history, row);
    const process = history.process[row];
    const [[instance] = []] = parseInstances([history.body(row)]) ?? [];
    if (instance === undefined || voteOf(node, instance) !== undefined) continue;
    if (!(isAlive(history, process) || lastVotes.get(process)! > row)) continue;
    const cluster = nodes[ofNode(node)];
    const votes = cluster?.filter((voter) => voteOf(voter, instance)! < row).length;
    if (votes !== Math.floor(cluster?.length / 2)) continue;
    proposalOf ??= indexSenders(
      messages.propose.flatMap((type) => [...sendsOfType(history, type)]),
      'entries',
    );
    if (proposalOf(node, instance) !== undefined)
      yield {
        kinds: [events.vote],
        node,
        proof: `counted its own vote for slot ${instance.number} (it executes the slot in event ${row})`,
      };
  }
}

/** A node that proposes in its own ballot has become leader. It may crash before it reports that. */
function* findLeads(history: History): Iterable<Omission> {
  const { messages, events } = history.header.spec.consensus ?? {};
  if (messages === undefined || events === undefined) return;
  const { settled } = runMilestonesOf(history);
  const proposals = Int32Array.from(messages.propose.flatMap((type) => [...sendsOfType(history, type)]));
  for (const row of withoutEvent(history, events.lead, proposals, 'ballot')) {
    const node = nodeAt(history, row);
    const ballot = parseBallot(history.body(row).ballot);
    if (ballot?.node === node && row < settled && isAlive(history, history.process[row]))
      yield { kinds: [events.lead], node, proof: `led ballot ${ballot.number} (it proposes in event ${row})` };
  }
}

/** A request message implies a request event. A release message implies that the node entered and left. */
function* findSectionEvents(history: History): Iterable<Omission> {
  const spec = history.header.spec.mutualExclusion;
  if (spec?.messages === undefined || spec.request === undefined) return;
  const { request, release } = spec.messages;
  const impliedByRelease = release === undefined ? [] : [spec.enter, spec.leave].map((kind) => [kind, release]);
  for (const [kind, type] of [[spec.request, request], ...impliedByRelease])
    for (const row of withoutEvent(history, kind, sendsOfType(history, type), 'request')) {
      const number = history.body(row).request;
      // The messages of a user's own protocol need not carry the number.
      if (number === undefined && !traitsOf(history.header.spec).prescribesProtocol) continue;
      yield { kinds: [kind], node: nodeAt(history, row), proof: `sent ${type} for request ${number} (event ${row})` };
    }
}

/** A node that sends a marker has recorded its state. One that returns a channel to a client has recorded it. */
function* findSnapshotEvents(history: History): Iterable<Omission> {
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

function sendsOfType(history: History, name: string): Int32Array {
  const type = history.typeOf(name);
  return rowsOfKind(history, 'relay', 'send').filter((row) => history.type[row] === type);
}

/** Returns those of `rows` whose process never reports an event of `kind` with the same value of `field`. */
function withoutEvent(history: History, kind: string, rows: Int32Array, field: string): Int32Array {
  const valueAt = (row: number) => String(history.body(row)[field]);
  const reported = history.processes.map(() => new Set<string>());
  for (const row of rowsOfKind(history, 'node', kind)) reported[history.process[row]].add(valueAt(row));
  return rows.filter((row) => !reported[history.process[row]].has(valueAt(row)));
}
