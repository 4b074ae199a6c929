import { INVARIANT_KINDS } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { traitsOf } from '../../history/traits.js';
import { NO_FOCUS } from './event-label.js';
import { type FaultSpan, listFaultEvents } from './faults.js';
import {
  findBroadcast,
  findCarrier,
  findCompletion,
  findLastReceived,
  findSendOutcome,
  isBetweenNodes,
  kindNameAt,
  participantAt,
} from './messages.js';
import type { Candidate } from './relevance.js';
import { findInput } from './required-events.js';
import { RELEVANCE } from './step.js';
import { listKeysOfEvent } from './topics.js';

/** The events from which an explanation is chosen. */
interface Selection {
  witness: readonly number[];
  /** What is shown with the witness in any case. */
  required: readonly number[];
  /** Crashes first, and each kind in the order of its distance from the witness. */
  faults: readonly FaultSpan[];
  candidates: readonly Candidate[];
  /** Whether the run has so few operations that each of them, and each fault, is probably needed. */
  isScripted: boolean;
}

/** A fault on messages also shows in the notes of those that it hit, so its own lines matter less than those of a crash. */
const NETWORK_FAULT_RELEVANCE = 11;
const NODE_FAULT_RELEVANCE = 20;
const RESTART_SHARE = 0.4;
/** What follows the evidence is a consequence, and rarely the cause. */
const AFTERMATH_SHARE = 0.4;
const DECISIVE_BONUS = 10;
const MESSAGES_BEFORE_CRASH = 2;
/** Makes the scores of most candidates positive. */
const SCORE_OFFSET = 4;

/** Rates the events of an explanation, so that a short report can keep the best. See ExplanationStep.relevance. */
export function rateEvents(history: History, selection: Selection): Map<number, number> {
  const { witness, required, faults, candidates, isScripted } = selection;
  const ratings = new Map<number, number>();
  const rate = (rows: readonly number[], value: number) => {
    for (const row of rows) ratings.set(row, Math.max(ratings.get(row) ?? 0, value));
  };
  const isUnrelated = createUnrelatedTest(history, selection);
  const decisive = findDecisiveMessages(history, selection);
  const last = Math.max(...witness);
  for (const { row, score } of candidates.filter(({ row }) => !isUnrelated(row))) {
    // Such an operation neither overlaps the witness nor wrote what it read.
    if (isOperation(history, row) && score <= 0) continue;
    const value = Math.max(score + SCORE_OFFSET, 1) + (decisive.has(row) ? DECISIVE_BONUS : 0);
    rate(isOperation(history, row) ? [history.ref[row]!, row] : [row], row > last ? value * AFTERMATH_SHARE : value);
  }
  for (const span of faults) {
    const nearer = faults.filter(({ name }) => name === span.name).indexOf(span);
    const isProminent = span.name === 'down' || (!isScripted && (span.nodes.length > 0 || span.name === 'partition'));
    // A history has no messages of members, which would otherwise show the fault.
    const hasNoMessageNotes = span.nodes.length > 0 || !traitsOf(history.header.spec).recordsPeerMessages;
    const base = isProminent ? RELEVANCE.fault : hasNoMessageNotes ? NODE_FAULT_RELEVANCE : NETWORK_FAULT_RELEVANCE;
    const value = isScripted ? base - nearer : base / (1 + nearer);
    // A node's next action shows that it has restarted, but nothing else shows that a partition has ended.
    for (const row of listFaultEvents(history, span))
      rate([row], span.name === 'down' && row === span.end ? value * RESTART_SHARE : value);
  }
  for (const [i, row] of required.entries()) if (!isUnrelated(row)) rate([row], RELEVANCE.input + i / required.length);
  for (const row of witness) rate([findInput(history, row) ?? []].flat(), RELEVANCE.input + row / history.length);
  return ratings;
}

/** Returns a test for events that say nothing about the witness: invariants that hold, and the operations of others. */
function createUnrelatedTest(history: History, { witness, required, isScripted }: Selection): (row: number) => boolean {
  const isInvariant = (row: number) => INVARIANT_KINDS.some((kind) => kindNameAt(history, row) === `node ${kind}`);
  const keys = new Set(
    witness.filter((row) => isOperation(history, row)).flatMap((row) => listKeysOfEvent(history, row)),
  );
  const last = Math.max(...witness.map((row) => findCompletion(history, row) ?? row));
  return (row) => {
    if (isInvariant(row)) return !witness.some(isInvariant);
    if (row > last && history.processes[history.process[row]!]?.role === 'client' && !required.includes(row))
      return true;
    if (isScripted) return false;
    const own = listKeysOfEvent(history, row);
    return keys.size > 0 && own.length > 0 && !own.some((key) => keys.has(key));
  };
}

/**
 * Returns the messages in which a node commits itself, where most protocol bugs show: those around its crash, the vote that
 * elects a leader, and the last one that a node of the witness sent to another.
 */
function findDecisiveMessages(history: History, { witness, faults, candidates }: Selection): Set<number | undefined> {
  const rows = candidates.map(({ row }) => row).sort((a, b) => a - b);
  const sentBy = (node: string | undefined) =>
    rows.filter((row) => isBetweenNodes(history, row) && participantAt(history, row) === node);
  const aroundCrashes = faults
    .filter(({ name }) => name === 'down')
    .flatMap(({ nodes: [node], begin, end }) => [
      ...sentBy(node)
        .filter((row) => row < begin)
        .slice(-MESSAGES_BEFORE_CRASH),
      sentBy(node).find((row) => row > end),
    ]);
  const leads = rows.filter((row) => kindNameAt(history, row) === 'node lead');
  const carriers = witness.map((row) => findCarrier(history, row));
  const sentByActors = [...new Set(carriers.map((row) => participantAt(history, row)))].map(sentBy);
  const betweenActors = carriers.flatMap((event) => {
    const hasReached = (send: number) => {
      const { to, arrivals } = findSendOutcome(history, send);
      return to === participantAt(history, event) && arrivals[0]! < event;
    };
    return sentByActors.map((sends) => sends.findLast(hasReached));
  });
  // The first election is routine, and a later one is shown with its request, on which the vote depends.
  const votes = leads.slice(1).flatMap((row) => findLastReceived(history, row) ?? []);
  const requests = votes
    .flatMap((row) => findLastReceived(history, row) ?? [])
    .flatMap((row) => findBroadcast(history, row, NO_FOCUS));
  return new Set([...aroundCrashes, ...leads.slice(1), ...votes, ...requests, ...betweenActors]);
}

function isOperation(history: History, row: number): boolean {
  return kindNameAt(history, row).startsWith('client ');
}
