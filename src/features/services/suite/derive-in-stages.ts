import { canonicalJson } from '../../../history/json/exact-json.js';
import { trialsOf } from '../definition/trials.js';
import type { OperationRow } from '../model/operation-row.js';
import type { TracedRun } from '../model/traced-run.js';
import { chooseComparisonUse } from './comparison.js';
import { deriveSuite } from './derive-suite.js';
import type { DerivedScenario, DerivedSuite, ScriptTracer, SuiteInputs } from './suite.js';

/**
 * Most of a derivation is spent on scripts that look for further states and limits, which the likeliest races do not need. So a suite can
 * be derived twice, from the same traces:
 *
 * 1. The *brief* suite needs only a state in which each operation works. Its first races can run at once.
 * 2. The whole suite follows.
 *
 * After the deadline, no further script is traced, and the suite is the brief one of the operations that have worked so far. A baseline
 * needs the whole suite, because it lists findings by scenario, and a brief suite may show the same finding in another.
 */

export interface Stages {
  /** A value of `performance.now()`. */
  deadline?: number | undefined;
  /** Gets the brief suite with only its first races. Returns false if the whole suite is not needed. */
  onBrief?: ((suite: DerivedSuite) => Promise<boolean>) | undefined;
}

const NOT_IN_BRIEF_SUITE = 'Further states, limits and reads that write';
const OUT_OF_TIME = `${NOT_IN_BRIEF_SUITE}: the search for them would have used up --for.`;
const STOPPED = `${NOT_IN_BRIEF_SUITE}: the suite stopped before the search for them.`;

export async function deriveInStages(
  inputs: SuiteInputs,
  trace: ScriptTracer,
  { deadline = Infinity, onBrief }: Stages,
): Promise<DerivedSuite> {
  if (inputs.needsAllFindings || (deadline === Infinity && onBrief === undefined)) return deriveSuite(inputs, trace);
  const hasNoRules = chooseComparisonUse(inputs.pilot, inputs.hasAddedCheckers) === 'alone';
  const traces = new Map<string, Promise<TracedRun | undefined>>();
  const working: OperationRow[] = [];
  let wasCut = false;

  /** Returns undefined if the deadline has cut it short. That can happen only while `canStop` holds. */
  async function derive(changes: Partial<SuiteInputs>, canStop: () => boolean): Promise<DerivedSuite | undefined> {
    wasCut = false;
    const suite = await deriveSuite({ ...inputs, ...changes, onOperation }, async (scenario, settings) => {
      const { steps, faults = [] } = Object(scenario.source);
      const key = canonicalJson([steps, faults, settings?.changesFrom ?? 0]);
      wasCut ||= !traces.has(key) && performance.now() > deadline && canStop();
      return wasCut ? undefined : traces.getOrInsertComputed(key, () => trace(scenario, settings));
    });
    return wasCut ? undefined : suite;
  }

  function onOperation(row: OperationRow): void {
    // The operation may only have lacked the preparation that a further script would have found.
    if (wasCut) return;
    if (row.problem === undefined) working.push(row);
    inputs.onOperation?.(row);
  }

  // The user's rules need all operations, and so do the scenarios that the user has named.
  const canOmitOperations = () => hasNoRules && !inputs.isWanted && working.some(({ kind }) => kind === 'update');
  const brief = await derive({ isBrief: true }, canOmitOperations);
  if (brief === undefined) {
    const operations = working.map(({ operation }) => operation);
    return markOutOfTime((await derive({ isBrief: true, operations }, () => false))!);
  }
  if (brief.isDiagnostic) return brief;
  const first = onBrief ? listFirstRaces(brief) : [];
  const wantsMore = (await onBrief?.({ ...brief, scenarios: first })) ?? true;
  if (!wantsMore) return { ...brief, omissions: [...brief.omissions, STOPPED] };
  const whole = (await derive({}, () => !inputs.isWanted)) ?? markOutOfTime(brief);
  // The user has seen the numbers of the first races, so those keep their places.
  const moveFirst = (one: DerivedScenario) =>
    first.some(({ name }) => name === one.name) ? { ...one, priority: -1 } : one;
  return { ...whole, scenarios: whole.scenarios.map(moveFirst) };
}

function markOutOfTime(suite: DerivedSuite): DerivedSuite {
  return { ...suite, isOutOfTime: true, omissions: [...suite.omissions, OUT_OF_TIME] };
}

/** Returns the scenarios with which a suite begins, as long as they race an operation with itself. */
function listFirstRaces({ scenarios }: DerivedSuite): DerivedScenario[] {
  const ordered = scenarios.toSorted((a, b) => (a.priority ?? 0) - (b.priority ?? 0));
  const isSelfRace = ({ scenario }: DerivedScenario) =>
    trialsOf(scenario)?.races.some(([a, b]) => a.operation === b.operation) === true;
  const end = ordered.findIndex((one) => !isSelfRace(one) || one.priority !== ordered[0].priority);
  return end < 0 ? ordered : ordered.slice(0, end);
}
