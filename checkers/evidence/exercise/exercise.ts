import type { History } from '../../../src/history/history.js';
import { meaningOf } from '../../../src/history/meaning.js';
import { inCheckWords, withCheckFields } from '../../../src/history/meaning-view.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { isBetweenGroups } from '../bank/transfer-groups.js';
import { observableEffectsOf } from '../calls/observable-effects.js';
import { DECLINED, TOOK_EFFECT, UNANSWERED } from '../calls/operation-effects.js';
import { clientOperationsOf, ENDED_FAIL } from '../calls/operations.js';
import { rowsOfKind } from '../events/event-index.js';
import { runMilestonesOf } from '../events/incarnations.js';
import { type FaultExercise, faultImpactOf } from '../faults/fault-impact.js';
import { countLeaderChanges } from '../faults/leader-changes.js';
import { type FinalReadCoverage, measureFinalReads } from './final-read-coverage.js';
import { findUnseenWrites, type UnseenWrites } from './unseen-writes.js';

/** What a run exercised. Its obligations compare it with what the scenario asked for. */
export interface RunExercise {
  /** The clients' operations, without setup and final reads. `due` is the sum of the other counts. */
  operations: Record<'due' | 'tookEffect' | 'declined' | 'unanswered' | 'neverStarted', number>;
  /** The kinds of operation that clients invoked, in order of first use. */
  kinds: KindExercise[];
  /** The operations that were in progress at the same time as another one. */
  overlapping: number;
  /** The updates that overlapped another update. Absent for an imported log, and with fewer than two updates. */
  overlappingUpdates?: number;
  faults: FaultExercise[];
  /** Only for a cluster whose adapter has named a leader. */
  leaderChanges?: number;
  /** What was answered after the last fault or restart that touched the system. Absent if none did. */
  afterFaults?: AnsweredCounts;
  /** What was answered after the wait of `limits.recovery`. Absent if the run had no such wait. */
  afterRecovery?: AnsweredCounts;
  /** Absent unless the run had writes and reads, and no read saw a write. */
  unseenWrites?: UnseenWrites;
  /** Absent if the run had neither final reads nor keys that were written before a fault. */
  finalReads?: FinalReadCoverage;
  /** True if fewer than half of the operations that were due got an answer. */
  starved: boolean;
}

export interface KindExercise {
  /** The operation's name. A transfer between clusters has the suffix ` between clusters`. */
  kind: string;
  invoked: number;
  tookEffect: number;
  declined: number;
  /** The unanswered operations that certainly had no effect. */
  failed: number;
}

export type AnsweredCounts = Record<'operations' | 'finalReads', number>;

/** `planned` is the number of operations that the clients had to perform, if the history does not record it. */
export function measureExercise(recorded: History, planned?: number): RunExercise {
  const history = withCheckFields(recorded);
  const effects = observableEffectsOf(history);
  const { byClients, updates } = ownOperationsOf(history);
  const counts = [0, 0, 0];
  for (const i of byClients) counts[effects[i]]++;
  const tookEffect = counts[TOOK_EFFECT];
  const declined = counts[DECLINED];
  const unanswered = counts[UNANSWERED];
  const started = tookEffect + declined + unanswered;
  const skipped = findSkippedOperations(history).reduce((sum, { operations }) => sum + operations, 0);
  const due = Math.max(started + skipped, planned ?? 0);
  const { faults, lastEnd } = faultImpactOf(history);
  const recovery = findRecoveryStart(history);
  const finalReads = measureFinalReads(history, Math.max(lastEnd, recovery));
  const leaderChanges = countLeaderChanges(history);
  const kinds = countKinds(history);
  const unseenWrites = findUnseenWrites(
    inCheckWords(history),
    kinds.map(({ kind }) => meaningOf(history.header.spec, kind)),
  );
  return {
    operations: { due, tookEffect, declined, unanswered, neverStarted: due - started },
    kinds,
    overlapping: countOverlapping(history, byClients),
    ...(updates.length > 1 && { overlappingUpdates: countOverlapping(history, updates) }),
    faults,
    ...(leaderChanges !== undefined && { leaderChanges }),
    ...(lastEnd >= 0 && { afterFaults: countAnsweredAfter(history, lastEnd) }),
    ...(recovery >= 0 && { afterRecovery: countAnsweredAfter(history, recovery) }),
    ...(unseenWrites && { unseenWrites }),
    ...(finalReads && { finalReads }),
    starved: 2 * (tookEffect + declined) < due,
  };
}

/** The clients' operations without setup and final reads, and the updates among them. */
const ownOperationsOf = oncePerHistory((history) => {
  const { invoke, args, isHarness, isGiven, isProbe } = clientOperationsOf(history);
  const { host, spec } = history.header;
  const byClients = invoke.map((_, i) => i).filter((i) => !isHarness(i) && !isGiven(i) && !isProbe(i));
  return { byClients, updates: byClients.filter((i) => host !== 'import' && isUpdateIn(spec, args(i))) };
});

/** Returns the event at which the wait of `limits.recovery` began, or -1. Nothing is invoked during that wait. */
function findRecoveryStart(history: History): number {
  const { limits } = (history.header.scenario ?? {}) as { limits?: { recovery?: unknown } };
  return Number.parseFloat(String(limits?.recovery)) > 0 ? runMilestonesOf(history).healed : -1;
}

/** Returns what a timed workload has recorded as skipped. The backlog of its warm-up does not matter. */
export function findSkippedOperations(history: History): { operations: number; why: string }[] {
  const warmedUp = rowsOfKind(history, 'run', 'warmed-up').at(-1) ?? -1;
  return [...rowsOfKind(history, 'run', 'skipped')]
    .filter((row) => row > warmedUp)
    .map((row) => ({ operations: Number(history.body(row).operations ?? 0), why: history.why(row) }));
}

/** Counts the answered operations that were invoked after an event. */
export function countAnsweredAfter(history: History, row: number): AnsweredCounts {
  const { count, invoke, isHarness } = clientOperationsOf(history);
  const effects = observableEffectsOf(history);
  const counts = { operations: 0, finalReads: 0 };
  for (let i = count - 1; i >= 0 && invoke[i] > row; i--)
    if (effects[i] !== UNANSWERED) counts[isHarness(i) ? 'finalReads' : 'operations']++;
  return counts;
}

export const BETWEEN_CLUSTERS = ' between clusters';

/** Returns the kind of an operation. Jepsen's logs name it `f`, and logs of transactions do not name it. */
export function kindOfOperation(history: History, operation: number): string {
  const operations = clientOperationsOf(history);
  const { host, groups } = history.header;
  const name = host !== 'import' && groups === undefined ? operations.name(operation) : undefined;
  if (typeof name === 'string') return name;
  const args = operations.args(operation);
  return `${args.do ?? args.f ?? 'txn'}${isBetweenGroups(history, args) ? BETWEEN_CLUSTERS : ''}`;
}

/**
 * Parsing a large log again would take longer than checking it. Beyond this many operations, kinds are therefore counted
 * only while one of them has not taken effect.
 */
const LOG_OPERATIONS_COUNTED = 2000;

function countKinds(history: History): KindExercise[] {
  const { count, ending, isHarness, isGiven, isProbe } = clientOperationsOf(history);
  const effects = observableEffectsOf(history);
  const limit = history.header.host === 'import' ? LOG_OPERATIONS_COUNTED : count;
  const kinds = new Map<string, KindExercise>();
  let ineffective = 0;
  for (let i = 0; i < count && (i < limit || ineffective > 0); i++) {
    if (isHarness(i) || isGiven(i) || isProbe(i)) continue;
    const kind = kindOfOperation(history, i);
    if (!kinds.has(kind)) {
      kinds.set(kind, { kind, invoked: 0, tookEffect: 0, declined: 0, failed: 0 });
      ineffective++;
    }
    const counts = kinds.get(kind)!;
    counts.invoked++;
    if (effects[i] === DECLINED) counts.declined++;
    else if (ending[i] === ENDED_FAIL) counts.failed++;
    else if (effects[i] === TOOK_EFFECT && counts.tookEffect++ === 0) ineffective--;
  }
  return [...kinds.values()];
}

function countOverlapping(history: History, operations: Int32Array): number {
  const { invoke, end } = clientOperationsOf(history);
  let overlapping = 0;
  // Operations that overlap, directly or through others, form a run. Each one in a run of several overlaps another.
  let size = 0;
  let busyUntil = -1;
  for (const i of operations) {
    size = invoke[i] < busyUntil ? size + 1 : 1;
    if (size > 1) overlapping += size === 2 ? 2 : 1;
    busyUntil = Math.max(busyUntil, end[i] < 0 ? history.length : end[i]);
  }
  return overlapping;
}
