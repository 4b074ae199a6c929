import { formatScenarioDuration, parseDuration } from '../../../hosts/node-api/duration.js';
import { integerIn, keyedRandom, randomSequence } from '../../../hosts/node-api/random.js';
import type { Scenario, ScenarioLimits } from '../../../scenario/scenario.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { LONG_OUTAGE_MS } from '../generate/time-scales.js';
import { keptOf } from './section.js';

/** By how much a schedule may stretch or compress times, as the logarithm of the factor. */
const SPREADS = [0.05, 0.15, 0.15, 0.4, 0.7];
const INTERVAL_SPREAD = 0.7;
const STRETCHES = [2, 3, 4, 2, 3, 4];
/** The keys of steps and faults that hold times, or other such keys. */
const TIME_KEYS = /^(steps|faults?|together|when|wait|after|since|at|for|delay|constant|uniform|exponential)$/;

/** A changed document of a kept failure. `label` names it in a report. */
export interface KeptSchedule {
  label: string;
  document: ScenarioFields;
}

/** The stored failures of real bugs have needed up to 8 after a change of the simulator. */
const MIN_SCHEDULES_OF_OLD_FAILURE = 20;

/**
 * Returns how many nearby schedules `run` tries, or undefined unless the scenario is a failure that gets any. That of an earlier
 * release may have lost its exact schedule. A history records one schedule, so its replay tries no other.
 */
export function countNearbySchedules(scenario: Scenario): number | undefined {
  const { isMigrated, isRecorded, source } = scenario;
  const kept = keptOf(scenario);
  if (isRecorded) return undefined;
  const isOldFailure = isMigrated && (kept !== undefined || (source as ScenarioFields).generated === true);
  // With 0, the user states that the times are bounds.
  if (!isOldFailure || kept?.nearby === 0) return kept?.nearby;
  return Math.max(kept?.nearby ?? 0, MIN_SCHEDULES_OF_OLD_FAILURE);
}

export function listNearbySchedules(document: ScenarioFields, count: number): KeptSchedule[] {
  return Array.from({ length: count }, (_, i) => ({
    label: `nearby schedule ${i + 1} of the kept failure`,
    // Most searches stop long before the last one.
    get document() {
      return createNearbySchedule(document, i + 1);
    },
  }));
}

/**
 * Shrinking leaves each time barely longer than the program's timer, so a timer that has doubled is out of the usual reach. No run
 * is stretched past the longest outage that a search asks a system to survive. The limits grow too, so that a correct system
 * still has the time to answer.
 */
export function listStretchedSchedules(
  document: ScenarioFields,
  durationNs: number,
  limits: ScenarioLimits,
): KeptSchedule[] {
  if (document.steps === undefined) return [];
  return STRETCHES.filter((factor) => factor * durationNs <= LONG_OUTAGE_MS.max * 1e6).map((factor, i) => ({
    label: `the kept failure with times that are ${factor} times as long`,
    document: {
      ...(stretchTimes(document, factor) as ScenarioFields),
      limits: { ...(document.limits as object), ...stretchLimits(limits, factor) },
      ...(i > 0 && { seed: 2000 + i }),
    },
  }));
}

function stretchLimits({ timeout, settle, patience }: ScenarioLimits, factor: number): ScenarioFields {
  const limits = Object.entries({ timeout, settle, ...(patience && { patience }) });
  return Object.fromEntries(limits.map(([name, ns]) => [name, formatScenarioDuration(ns * factor)]));
}

function stretchTimes(value: unknown, factor: number): unknown {
  const ns = parseDuration(value);
  if (ns) return formatScenarioDuration(ns * factor);
  if (Array.isArray(value)) return value.map((one) => stretchTimes(one, factor));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, one]) => [key, TIME_KEYS.test(key) ? stretchTimes(one, factor) : one]),
  );
}

/**
 * Returns schedule number `index` near a scenario document. It has the same operations and faults, at other times.
 *
 * An edited timer moves what the nodes do, so all times are scaled together, which keeps their order. Shrinking leaves
 * each fault barely long enough, so some schedules also vary each fault by itself. An added message changes the random
 * choices that follow it, so half of the schedules have another seed. Every third schedule scales each interval between two
 * actions by itself, for a bug that lies between two timers of which only one has changed.
 */
function createNearbySchedule(document: ScenarioFields, index: number): ScenarioFields {
  const random = randomSequence(keyedRandom(index, 'nearby', 'schedule'));
  if (index % 3 === 0) return varyIntervals(document, () => Math.exp(INTERVAL_SPREAD * (2 * random() - 1)));
  const spread = SPREADS[index % SPREADS.length];
  const drawFactor = (): number => Math.exp(spread * (2 * random() - 1));
  const pace = drawFactor();
  const variesEachFault = random() < 0.5;
  const ownFactor = (): number => (variesEachFault && random() < 0.5 ? drawFactor() : 1);

  function varyTrigger(when: ScenarioFields): ScenarioFields {
    const varied = scaleFields(when, ['since', 'after'], () => pace);
    if (typeof when.nth !== 'number' || !variesEachFault || random() < 0.5) return varied;
    return { ...varied, nth: Math.max(1, Math.round(when.nth * drawFactor()) + integerIn(random(), -1, 1)) };
  }

  function varyFault(fault: ScenarioFields): ScenarioFields {
    // A larger clock offset could exceed what the system is meant to tolerate.
    const keys = ['at', 'for', 'delay', ...('skew' in fault ? [] : ['by'])];
    const varied = scaleFields(fault, keys, () => pace * ownFactor());
    return fault.when === undefined ? varied : { ...varied, when: varyTrigger(fault.when as ScenarioFields) };
  }

  const varied = mapActions(document, (step) => scaleFields(step, ['wait', 'after'], () => pace), varyFault);
  return index % 2 === 0 ? { ...varied, seed: 1000 + index } : varied;
}

/**
 * Adds `pause` to all or some of the intervals between operations, and makes the network's delays equal. Operations that start together
 * then arrive together, and no stall keeps the ones that prepare a race from ending before it. Returns undefined unless the steps
 * are all that matters.
 */
export function separateOperations(document: ScenarioFields, pause: number, index: number): ScenarioFields | undefined {
  const { steps, faults = [] } = document as Record<string, ScenarioFields[] | undefined>;
  if (steps === undefined || faults.length > 0 || JSON.stringify(steps).includes('"expect":')) return undefined;
  const random = randomSequence(keyedRandom(index, 'nearby', 'pauses'));
  const share = index % 3 === 0 ? 0.5 : 1;
  const separated = varyIntervals(document, (ns) => (ns > 0 && random() < share ? 1 + pause / ns : 1));
  return { ...separated, network: { ...(document.network as object), delay: '1ms', inbox: '0ms' } };
}

/** Moves the starts of operations, and the starts and ends of faults, without changing their order. */
function varyIntervals(document: ScenarioFields, drawFactor: (ns: number) => number): ScenarioFields {
  const { steps, faults } = document as Record<string, ScenarioFields[] | undefined>;
  const timeOf = (value: unknown): number => parseDuration(value) ?? 0;
  const times = [
    ...(steps ?? []).flatMap((step) => (step.together ?? []) as ScenarioFields[]).map(({ after }) => timeOf(after)),
    ...(faults ?? []).flatMap((fault) => [timeOf(fault.at), timeOf(fault.at) + timeOf(fault.for)]),
  ];
  const moved = new Map([[0, 0]]);
  let previous = 0;
  for (const time of times.sort((a, b) => a - b)) {
    moved.set(time, moved.get(previous)! + (time - previous) * drawFactor(time - previous));
    previous = time;
  }
  const move = (fields: ScenarioFields, key: string, from = 0): ScenarioFields =>
    scaleFields(fields, [key], (ns) => (moved.get(from + ns)! - moved.get(from)!) / ns);
  const moveFault = (fault: ScenarioFields): ScenarioFields =>
    scaleFields(move(move(fault, 'for', timeOf(fault.at)), 'at'), ['delay'], drawFactor);
  const moveStep = (step: ScenarioFields, isTogether: boolean) =>
    isTogether ? move(step, 'after') : scaleFields(step, ['wait'], drawFactor);
  return mapActions(document, moveStep, moveFault);
}

function mapActions(
  document: ScenarioFields,
  mapStep: (step: ScenarioFields, isTogether: boolean) => ScenarioFields,
  mapFault: (fault: ScenarioFields) => ScenarioFields,
): ScenarioFields {
  const { steps, faults } = document as Record<string, ScenarioFields[] | undefined>;
  const visit = (step: ScenarioFields) =>
    Array.isArray(step.together)
      ? { ...step, together: step.together.map((one) => mapStep(one, true)) }
      : mapStep(step, false);
  return { ...document, ...(steps && { steps: steps.map(visit) }), ...(faults && { faults: faults.map(mapFault) }) };
}

/** Scales those of the fields that hold a single duration, and rounds them up to microseconds. */
function scaleFields(
  fields: ScenarioFields,
  keys: readonly string[],
  factorOf: (ns: number) => number,
): ScenarioFields {
  const scaled = keys.flatMap((key) => {
    const ns = parseDuration(fields[key]);
    return ns ? [[key, formatScenarioDuration(Math.ceil((ns * factorOf(ns)) / 1e3) * 1e3)]] : [];
  });
  return scaled.length === 0 ? fields : { ...fields, ...Object.fromEntries(scaled) };
}
