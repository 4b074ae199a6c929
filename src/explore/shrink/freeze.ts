import { FAULTS } from '../../faults/registry.js';
import { HARNESS } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { formatScenarioDuration, type PlannedOperation, type ScenarioFields } from './candidate.js';

/** The operations that a run performed before a row, each with the time at which it began. */
export function extractOperations(history: History, end = history.length): PlannedOperation[] {
  const invoke = history.kindOf('client', 'invoke');
  const operations: PlannedOperation[] = [];
  const start = workloadStartTime(history);
  for (let row = 0; row < end; row++) {
    if (history.kind[row] !== invoke) continue;
    const client = history.processes[history.process[row]!]!.participant;
    if (client === HARNESS) continue;
    const { do: operation, at, tx: _tx, ...rest } = history.body(row);
    const after = history.time[row]! - start;
    operations.push({ client, at: String(at), operation: String(operation), arguments: rest, after });
  }
  return operations;
}

/** The faults with those that were drawn at random before a row in the place of what drew them, each with its time. */
export function freezeRandomFaults(
  faults: readonly ScenarioFields[],
  history: History,
  before = history.length,
): ScenarioFields[] {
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
  const explicit = [...randomFaults.values()].map(({ entry, from, to }) => ({
    at: formatScenarioDuration(from - start),
    ...(to > from && to < Infinity && { for: formatScenarioDuration(to - from) }),
    ...entry,
  }));
  return [...faults.filter((fault) => !('random' in fault)), ...explicit];
}

/** How long a run went on after its last operation until faults were healed, in ns. */
export function measureTailNs(history: History): number {
  const { kind, kinds, time } = history;
  const healed = kind.lastIndexOf(history.kindOf('run', 'healed'));
  const last = kind.findLastIndex((eventKind, row) => row < healed && kinds[eventKind]!.v === 'client');
  return last < 0 ? 0 : time[healed]! - time[last]!;
}

/** When the workload began: as the last node that was waited for got ready. */
function workloadStartTime(history: History): number {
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
 * What became of each message until faults healed, as faults aimed at that message: a delay for what took longer than
 * `base` ns, loss for what was lost on the way, duplicate for what came twice. What other faults did is in them too.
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
  const delivered = new Set<number>();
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
    const isBetweenNodes = [row, send].every(
      (eventRow) => history.processes[history.process[eventRow]!]?.role === 'node',
    );
    if (kind === kinds.drop) {
      if (isLoss(history.why(row))) faults.push({ when, loss: 1 });
    } else if (delivered.has(send)) {
      faults.push({ when, duplicate: 1 });
    } else {
      delivered.add(send);
      // Only links between nodes take the network's time.
      const delay = history.time[row]! - history.time[send]! - (isBetweenNodes ? baseDelayNs : 0);
      if (delay > 0) faults.push({ when, delay: formatScenarioDuration(delay) });
    }
  }
  return faults;
}

/** A pattern that no other message fits. */
function patternFor(history: History, row: number, sendCounts: Map<string, number>): ScenarioFields | undefined {
  const message = history.types[history.type[row]!];
  const from = history.processes[history.process[row]!]!.participant;
  const to = history.participants[history.to[row]!];
  if (message === undefined || to === undefined || from === HARNESS || to === HARNESS) return undefined;
  const key = `${message} ${from} ${to}`;
  const nth = (sendCounts.get(key) ?? 0) + 1;
  sendCounts.set(key, nth);
  return { message, from, to, nth };
}

/** Whether a message that was dropped was lost on the way, and not at its receiver. */
function isLoss(why: string): boolean {
  return Object.hasOwn(FAULTS, why);
}

/** The faults that concern nodes themselves, and not messages. */
export function selectNodeFaults(faults: readonly ScenarioFields[]): ScenarioFields[] {
  return faults.filter((fault) => Object.keys(fault).some((name) => FAULTS[name]?.actions !== undefined));
}
