import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { workloadStartTime } from '../../../../checkers/evidence/events/workload-start.js';
import { scenarioFieldsOf } from '../../../../checkers/verdict/obligations/run-facts.js';
import { harnessOf } from '../../../history/event.js';
import { isFaultGenerator } from '../../../history/fault-kinds.js';
import type { History } from '../../../history/history.js';
import { withCheckFields } from '../../../history/meaning-view.js';
import { formatScenarioDuration, parseDuration } from '../../../hosts/node-api/duration.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { FAULTS } from '../../../system/faults/registry.js';
import type { PlannedOperation } from './candidate.js';
import { readOperationLinks } from './sources.js';
import { type ActiveFault, readFaultPeriods } from './timeline.js';

/** Returns the client operations invoked before event `end`, each with its start time. */
export function extractOperations(history: History, end = history.length): PlannedOperation[] {
  const invoke = history.kindOf('client', 'invoke');
  const operations: PlannedOperation[] = [];
  const start = workloadStartTime(history);
  const links = readOperationLinks(history);
  for (let row = findGivenEnd(history); row < end; row++) {
    if (history.kind[row] !== invoke) continue;
    const client = history.processes[history.process[row]!]!.participant;
    if (client === harnessOf(history.header)) continue;
    const { do: operation, at, tx: _tx, intended: _intended, ...rest } = withCheckFields(history).body(row);
    const after = history.time[row]! - start;
    operations.push({
      client,
      at: String(at),
      operation: String(operation),
      arguments: rest,
      after,
      ...links.get(row),
    });
  }
  return operations;
}

/** A candidate repeats `given` as it is, and its faults count messages from here. */
function findGivenEnd(history: History): number {
  return rowsOfKind(history, 'run', 'given')[0] ?? (scenarioFieldsOf(history).given ? history.length : 0);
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
  // Steps have no calm phase and no episodes, so a fault that those prevented could begin later.
  const hasPhases = rowsOfKind(history, 'run', 'calm').length + rowsOfKind(history, 'run', 'episode').length > 0;
  const declared = freezeDeclaredFaults(faults, history, (periods) => !hasPhases || periods.length > 0);
  return [...declared, ...listUndeclaredFaults(history, before, laterNs)];
}

/** Like `freezeRandomFaults`, but also leaves out the declared faults that had not begun before event `before`. */
export function freezeBegunFaults(
  faults: readonly ScenarioFields[],
  history: History,
  before: number,
): ScenarioFields[] {
  const hasBegun = ({ begin, isStrike, entry }: ActiveFault) => begin < before && !isStrike && entry === undefined;
  const declared = freezeDeclaredFaults(faults, history, (periods) => periods.some(hasBegun));
  return [...declared, ...listUndeclaredFaults(history, before, 0)];
}

/** Returns the declared faults whose periods `keeps` accepts, except those that generate others. */
function freezeDeclaredFaults(
  faults: readonly ScenarioFields[],
  history: History,
  keeps: (periods: readonly ActiveFault[]) => boolean,
): ScenarioFields[] {
  const byNumber = Map.groupBy(readFaultPeriods(history), ({ number }) => number);
  return faults.flatMap((fault, i) => {
    const periods = byNumber.get(i + 1) ?? [];
    const isGenerator = Object.keys(fault).some(isFaultGenerator);
    return isGenerator || !keeps(periods) ? [] : [withActualDuration(fault, periods, history)];
  });
}

/** Returns the faults that generators and steps began. */
function listUndeclaredFaults(history: History, before: number, laterNs: number): ScenarioFields[] {
  const { time } = history;
  const start = workloadStartTime(history);
  return readFaultPeriods(history)
    .filter(({ entry, begin, isStrike }) => entry !== undefined && !isStrike && begin < before)
    .map(({ entry, begin, end }) => ({
      at: formatScenarioDuration(time[begin]! - start + laterNs),
      // A step can heal a fault at the instant it began. `for` cannot be zero, and without it the fault would never end.
      ...(end !== undefined && { for: formatScenarioDuration(Math.max(1, time[end]! - time[begin]!)) }),
      ...entry,
    }));
}

/** The end of a workload cuts a fault short, but the end of the steps that replace it may not. */
function withActualDuration(fault: ScenarioFields, periods: readonly ActiveFault[], history: History): ScenarioFields {
  const ended = periods.filter(({ end, isStrike }) => end !== undefined && !isStrike);
  if (fault.for === undefined || ended.length !== 1) return fault;
  const calm = history.time[rowsOfKind(history, 'run', 'calm')[0]] ?? Infinity;
  // In a cluster, the `end` event also waits for the members to recover.
  const end = Math.min(history.time[ended[0].end!], calm);
  if (fault.until !== undefined && end !== calm) return fault;
  const actual = Math.max(1, end - history.time[ended[0].begin]);
  return actual < parseDuration(fault.for)! ? { ...fault, for: formatScenarioDuration(actual) } : fault;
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
  for (let row = findGivenEnd(history); row < history.length; row++) {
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
