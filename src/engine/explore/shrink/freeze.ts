import { rowsOfKind } from '../../../../checkers/analysis/event-index.js';
import { harnessOf } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import { FAULTS } from '../../../runtime/faults/registry.js';
import { parseDuration } from '../../../runtime/node-api/duration.js';
import { formatScenarioDuration, type PlannedOperation, type ScenarioFields } from './candidate.js';

/** Returns the client operations invoked before event `end`, each with its start time. */
export function extractOperations(history: History, end = history.length): PlannedOperation[] {
  const invoke = history.kindOf('client', 'invoke');
  const operations: PlannedOperation[] = [];
  const start = workloadStartTime(history);
  for (let row = 0; row < end; row++) {
    if (history.kind[row] !== invoke) continue;
    const client = history.processes[history.process[row]!]!.participant;
    if (client === harnessOf(history.header)) continue;
    const { do: operation, at, tx: _tx, intended: _intended, ...rest } = history.body(row);
    const after = history.time[row]! - start;
    operations.push({ client, at: String(at), operation: String(operation), arguments: rest, after });
  }
  return operations;
}

/**
 * Replaces `random` fault entries with the concrete faults that began before event `before`, each with its time plus
 * `laterNs`.
 */
export function freezeRandomFaults(
  faults: readonly ScenarioFields[],
  history: History,
  before = history.length,
  laterNs = 0,
): ScenarioFields[] {
  const declared = faults.flatMap((fault, i) =>
    isGenerator(fault) || wasPreventedByCalm(i + 1, history) ? [] : [withActualDuration(fault, i + 1, history)],
  );
  return [...declared, ...listUndeclaredFaults(history, before, laterNs)];
}

/** Like `freezeRandomFaults`, but also leaves out the declared faults that had not begun before event `before`. */
export function freezeBegunFaults(
  faults: readonly ScenarioFields[],
  history: History,
  before: number,
): ScenarioFields[] {
  const begins = [...rowsOfKind(history, 'fault', 'begin')].filter(
    (row) => row < before && history.body(row).entry === undefined,
  );
  const numbers = new Set(begins.map((row) => history.seq[row]));
  const declared = faults.flatMap((fault, i) =>
    isGenerator(fault) || !numbers.has(i + 1) ? [] : [withActualDuration(fault, i + 1, history)],
  );
  return [...declared, ...listUndeclaredFaults(history, before, 0)];
}

function isGenerator(fault: ScenarioFields): boolean {
  return 'random' in fault || 'nemesis' in fault;
}

/** Returns the faults that generators and steps began. */
function listUndeclaredFaults(history: History, before: number, laterNs: number): ScenarioFields[] {
  const begin = history.kindOf('fault', 'begin');
  const end = history.kindOf('fault', 'end');
  const start = workloadStartTime(history);
  const randomFaults = new Map<number, { entry: ScenarioFields; from: number; to: number }>();
  for (let row = 0; row < history.length; row++) {
    const faultNumber = history.seq[row]!;
    if (history.kind[row] === begin) {
      const { entry } = history.body(row) as { entry?: ScenarioFields };
      if (entry !== undefined && row < before)
        randomFaults.set(faultNumber, { entry, from: history.time[row]!, to: Infinity });
    } else if (history.kind[row] === end && randomFaults.has(faultNumber))
      randomFaults.get(faultNumber)!.to = history.time[row]!;
  }
  return [...randomFaults.values()].map(({ entry, from, to }) => ({
    at: formatScenarioDuration(from - start + laterNs),
    // A step can heal a fault at the instant it began. `for` cannot be zero, and without it the fault would never end.
    ...(to < Infinity && { for: formatScenarioDuration(Math.max(1, to - from)) }),
    ...entry,
  }));
}

/** Steps have no calm phase, so such a fault could begin during the operations of that phase. */
function wasPreventedByCalm(number: number, history: History): boolean {
  const hasFired = (k: string) => rowsOfKind(history, 'fault', k).some((row) => history.seq[row] === number);
  return rowsOfKind(history, 'run', 'calm').length > 0 && !hasFired('begin') && !hasFired('strike');
}

/** The end of a workload cuts a fault short, but the end of the steps that replace it may not. */
function withActualDuration(fault: ScenarioFields, number: number, history: History): ScenarioFields {
  const [begins, ends] = ['begin', 'end'].map((k) =>
    rowsOfKind(history, 'fault', k).filter((row) => history.seq[row] === number),
  );
  if (fault.for === undefined || ends.length !== 1) return fault;
  const calm = history.time[rowsOfKind(history, 'run', 'calm')[0]] ?? Infinity;
  // In a cluster, the `end` event also waits for the members to recover.
  const end = Math.min(history.time[ends[0]], calm);
  if (fault.until !== undefined && end !== calm) return fault;
  const actual = Math.max(1, end - history.time[begins[0]]);
  return actual < parseDuration(fault.for)! ? { ...fault, for: formatScenarioDuration(actual) } : fault;
}

/** Returns the time in ns from the last client event of the workload until faults were healed. */
export function measureTailNs(history: History): number {
  const { kind, kinds, time } = history;
  const healed = kind.lastIndexOf(history.kindOf('run', 'healed'));
  const last = kind.findLastIndex((eventKind, row) => row < healed && kinds[eventKind]!.v === 'client');
  return last < 0 ? 0 : time[healed]! - time[last]!;
}

/** The workload starts when the last node becomes ready. */
export function workloadStartTime(history: History): number {
  const ready = history.kindOf('run', 'ready');
  const nodes = new Set<string>();
  for (let row = 0; row < history.length; row++) {
    if (history.kind[row] !== ready) continue;
    nodes.add(history.processes[history.process[row]!]!.participant);
    if (nodes.size === history.header.nodes.length) return history.time[row]!;
  }
  return 0;
}

/**
 * Converts the outcome of each message sent before faults were healed into a fault that targets only that message: a
 * delay if it took longer than `baseDelayNs`, a loss if it was dropped in transit, or a duplicate if it arrived twice.
 * The result includes the effects of the run's own faults on messages.
 */
export function freezeMessageOutcomes(history: History, baseDelayNs: number): ScenarioFields[] {
  const kinds = {
    send: history.kindOf('relay', 'send'),
    deliver: history.kindOf('relay', 'deliver'),
    drop: history.kindOf('relay', 'drop'),
    healed: history.kindOf('run', 'healed'),
  };
  const patterns = new Map<number, ScenarioFields>();
  const sendCounts = new Map<string, number>();
  const deliveredAt = new Map<number, number>();
  const faults: ScenarioFields[] = [];
  let isHealed = false;
  for (let row = 0; row < history.length; row++) {
    const kind = history.kind[row];
    if (kind === kinds.healed) isHealed = true;
    if (kind === kinds.send && !isHealed) {
      const pattern = patternFor(history, row, sendCounts);
      if (pattern !== undefined) patterns.set(row, pattern);
    }
    const send = history.ref[row]!;
    if ((kind !== kinds.deliver && kind !== kinds.drop) || !patterns.has(send)) continue;
    const when = patterns.get(send)!;
    const isBetweenServers = [row, send].every(
      (eventRow) => history.processes[history.process[eventRow]!]?.role !== 'client',
    );
    if (kind === kinds.drop) {
      if (isLoss(history.why(row))) faults.push({ when, loss: 1 });
    } else if (deliveredAt.has(send)) {
      const by = history.time[row]! - deliveredAt.get(send)!;
      faults.push({ when, duplicate: 1, ...(by > 0 && { by: formatScenarioDuration(by) }) });
    } else {
      deliveredAt.set(send, history.time[row]!);
      // The network delay does not apply to clients.
      const delay = history.time[row]! - history.time[send]! - (isBetweenServers ? baseDelayNs : 0);
      if (delay > 0) faults.push({ when, delay: formatScenarioDuration(delay) });
    }
  }
  return faults;
}

/** Returns a `when` pattern that matches only this message. */
function patternFor(history: History, row: number, sendCounts: Map<string, number>): ScenarioFields | undefined {
  const message = history.types[history.type[row]!];
  const from = history.processes[history.process[row]!]!.participant;
  const to = history.participants[history.to[row]!];
  if (message === undefined || to === undefined || [from, to].includes(harnessOf(history.header))) return undefined;
  const key = `${message} ${from} ${to}`;
  const nth = (sendCounts.get(key) ?? 0) + 1;
  sendCounts.set(key, nth);
  return { message, from, to, nth };
}

/** Whether a fault dropped the message in transit, as opposed to a drop at the receiver. */
function isLoss(why: string): boolean {
  return Object.hasOwn(FAULTS, why);
}

/** Returns the faults that act on nodes rather than on messages. */
export function selectNodeFaults(faults: readonly ScenarioFields[]): ScenarioFields[] {
  return faults.filter((fault) => Object.keys(fault).some((name) => FAULTS[name]?.actions !== undefined));
}
