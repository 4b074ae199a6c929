import { findFaultKind, isFaultGenerator } from '../../../src/history/fault-kinds.js';
import type { History } from '../../../src/history/history.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../events/event-index.js';
import { createTouchTest, type FaultInstance } from './fault-touch.js';

/** What one fault of the scenario did. `random` has one of these for each kind of fault that it injected. */
export interface FaultExercise {
  /** The position among the scenario's `faults`, from 1. The faults of steps follow those. */
  fault: number;
  /** The kind of fault that was injected, such as `partition`, or else the kind that the scenario names. */
  kind: string;
  /** How many times it began. A fault that applies to single messages counts once for each. */
  fired: number;
  /** How many of those times it affected a message, a process, a disk or a connection of the system under test. */
  touched: number;
}

type Fields = Record<string, unknown>;

/** A fault as the scenario states it. `step` counts from 1, and is absent for an entry of `faults`. */
export interface ScenarioFault {
  kind: string;
  entry: Fields;
  step?: number;
}

/** Returns the faults of the recorded scenario, in the order of their numbers. */
export const scenarioFaultsOf = oncePerHistory(({ header }: History): readonly ScenarioFault[] => {
  const { faults, steps } = (header.scenario ?? {}) as { faults?: unknown; steps?: unknown };
  const listIn = (value: unknown): (Fields | null)[] => (Array.isArray(value) ? value : []);
  const withKind = (value: unknown) => {
    const entry = (value ?? {}) as Fields;
    return { kind: Object.keys(entry).find(findFaultKind) ?? 'unknown', entry };
  };
  return [
    ...listIn(faults).map(withKind),
    ...listIn(steps).flatMap((step, i) => (step?.fault === undefined ? [] : { ...withKind(step.fault), step: i + 1 })),
  ];
});

/** Returns the distinct kinds of event that trigger the scenario's faults. */
export function listTriggerEvents(history: History): string[] {
  const kinds = scenarioFaultsOf(history).map(({ entry }) => Object(entry.when).event);
  return [...new Set(kinds)].filter((kind) => typeof kind === 'string');
}

/**
 * Returns what each fault did. Of the faults that touched the system, `firstEnd` is the event at which the first one
 * ended, and `lastEnd` that at which the last one ended or a node last restarted. Both are -1 if there are none.
 */
export const faultImpactOf = oncePerHistory((history: History) => {
  const planned = scenarioFaultsOf(history);
  const instances = faultInstancesOf(history);
  const hasTouched = createTouchTest(history);
  let generators: FaultInstance[] = [];
  const byFault = new Map<string, FaultExercise>();
  let firstEnd = -1;
  let lastEnd = -1;
  for (const instance of instances) {
    const { fault: number, kind, end } = instance;
    if (isFaultGenerator(kind)) {
      generators = [...generators.filter((one) => one.end > instance.begin), instance];
      continue;
    }
    const isTouched = hasTouched(instance);
    const parents = number > planned.length ? generators.filter((one) => mayHaveGenerated(one, instance)) : [];
    for (const { fault } of parents.length > 0 ? parents : [instance]) {
      const counts = byFault.getOrInsertComputed(`${fault} ${kind}`, () => ({ fault, kind, fired: 0, touched: 0 }));
      counts.fired++;
      counts.touched += Number(isTouched);
    }
    // A power loss that finds nothing on the disk is still a crash, from which the members must recover.
    if (isTouched || (kind === 'power-loss' && instance.hasMissed))
      [firstEnd, lastEnd] = [firstEnd < 0 ? end : Math.min(firstEnd, end), Math.max(lastEnd, end)];
  }
  const fired = [...byFault.values()];
  const firedNumbers = new Set(fired.map(({ fault }) => fault));
  const never = planned.flatMap(({ kind }, i) =>
    firedNumbers.has(i + 1) ? [] : { fault: i + 1, kind, fired: 0, touched: 0 },
  );
  if (lastEnd >= 0) lastEnd = Math.max(lastEnd, rowsOfKind(history, 'run', 'start').findLast(isNodeEvent) ?? -1);
  return { faults: [...fired, ...never].sort((a, b) => a.fault - b.fault), firstEnd, lastEnd };

  function isNodeEvent(row: number): boolean {
    return history.processes[history.process[row]].role === 'node';
  }
});

/** Returns every activation of a fault, in order. */
export const faultInstancesOf = oncePerHistory(findInstances);

function findInstances(history: History): FaultInstance[] {
  const planned = scenarioFaultsOf(history);
  const rows = ['begin', 'strike', 'missed', 'end'].flatMap((k) => [...rowsOfKind(history, 'fault', k)]);
  const instances: FaultInstance[] = [];
  const active = new Map<number, FaultInstance>();
  for (const row of rows.sort((a, b) => a - b)) {
    const fault = history.seq[row];
    const { k } = history.kinds[history.kind[row]];
    const current = active.get(fault);
    if (k === 'begin' || k === 'strike') {
      const { kind: plannedKind = 'unknown', entry = {} } = planned[fault - 1] ?? {};
      const { name: kind = plannedKind, options = {} } = history.body(row) as { name?: string; options?: Fields };
      const instance = { fault, kind, options, entry, begin: row, end: k === 'strike' ? row : history.length };
      instances.push(instance);
      if (k === 'begin') active.set(fault, instance);
    } else if (current !== undefined && k === 'missed') current.hasMissed = true;
    else if (current !== undefined) {
      current.end = row;
      active.delete(fault);
    }
  }
  return instances;
}

/** A history does not record which entry generated a fault. If several may have, it counts for each of them. */
function mayHaveGenerated(
  { options: { of }, begin, end }: FaultInstance,
  { kind, begin: row }: FaultInstance,
): boolean {
  return begin < row && row < end && (of === kind || Object.hasOwn(Object(of), kind));
}

/** Ends a sentence about a period at the end of the run in which no fault was active. */
export function describeCalm(history: History): string {
  return faultImpactOf(history).lastEnd < 0 ? 'without any fault' : 'after the last fault';
}
