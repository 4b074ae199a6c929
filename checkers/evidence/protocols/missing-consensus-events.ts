import type { History } from '../../../src/history/history.js';
import { accountActionsOf } from '../bank/postings.js';
import { rowsOfKind, txAt } from '../events/event-index.js';
import { isAlive, lastRestoresOf, nodeAt, runMilestonesOf } from '../events/incarnations.js';
import { ownershipTimelineOf } from '../replicas/ownership.js';
import { type EventOmission, sendsOfType, withoutEvent } from './implied-events.js';
import { createInstanceMap, type PaxosInstance, parseBallot, parseInstances } from './paxos-fields.js';

/**
 * Finds the events of a consensus protocol that a node should have reported (see `missingEventsOf`). Each function looks for an
 * effect that only the unreported action explains, so that a gap in the reports is not taken for a bug in the protocol.
 *
 * An instance is one round of consensus. Those of the `ordered` phase are the slots of the log, which hold a transaction's entry.
 * One of another phase holds the decision to commit or abort. A process that may have restored its state, from disk or from a
 * peer, can change accounts without executing their slots, so no executions are expected of it.
 */

/** A node that skips a slot or reports none, but changes accounts for that slot's transaction, has executed it. */
export function* findExecutions(history: History): Iterable<EventOmission> {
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
    slotsByProcess.getOrInsertComputed(history.process[row], () => new Set()).add(number);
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
export function* findChosenExecutions(history: History): Iterable<EventOmission> {
  const { messages, events, ordered } = history.header.spec.consensus ?? {};
  if (messages === undefined || events === undefined) return;
  const restores = lastRestoresOf(history);
  const txIndexes = new Map<string, number>();
  for (const { tx } of accountActionsOf(history)) txIndexes.getOrInsertComputed(tx, () => txIndexes.size);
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
      const { size } = voters
        .getOrInsertComputed(JSON.stringify([key, vote?.number, ballot]), () => new Set())
        .add(node);
      if (size > nodes[ofNode(node)]?.length / 2) chosen.getOrInsertComputed(key, () => row);
    }
  }
  return chosen;
}

/**
 * A leader that executes its own proposal exactly one vote short of a majority has counted its own vote. If it never
 * reports that vote, although it goes on to report others or stays up, then only the event is missing.
 */
export function* findOwnVotes(history: History): Iterable<EventOmission> {
  const { messages, events } = history.header.spec.consensus ?? {};
  if (messages === undefined || events === undefined) return;
  const { ofNode, nodes } = ownershipTimelineOf(history);
  /** Returns a function that finds the first of `rows` in which a node lists an instance. */
  const indexSenders = (rows: Iterable<number>, field: string) => {
    const byNode = new Map<string, ReturnType<typeof createInstanceMap<number>>>();
    for (const row of rows) {
      const firstRows = byNode.getOrInsertComputed(nodeAt(history, row), createInstanceMap<number>);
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
export function* findLeads(history: History): Iterable<EventOmission> {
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
