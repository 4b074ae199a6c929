import { rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { isDeath } from '../../../../checkers/base/finding-id.js';
import { decide, isBlocking, type Obligation, obligate } from '../../../../checkers/base/obligation.js';
import { clientOperationsOf } from '../../../../checkers/evidence/calls/operations.js';
import { directFaultLookupOf } from '../../../../checkers/evidence/faults/fault-lookup.js';
import { concludeObligations } from '../../../../checkers/verdict/obligations/conclude.js';
import {
  decideRuns,
  excuseByOtherRuns,
  type ManyRunsResult,
  mergeRuns,
} from '../../../../checkers/verdict/obligations/many-runs.js';
import type { RunResult } from '../../../run/result.js';
import { runScenario } from '../../../run/run.js';
import type { ScenarioRunOptions } from '../../../run/run-options.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { hasStallableNodes } from '../../simulators/stalls/plan.js';
import { listedStallsOf, listUnreachedStalls } from '../../simulators/stalls/section.js';
import { listPassedPlaces, planStallSchedules } from './moved-stalls.js';
import {
  countNearbySchedules,
  type KeptSchedule,
  listNearbySchedules,
  listStretchedSchedules,
} from './nearby-schedule.js';
import { keptOf } from './section.js';
import { openNearbySchedule, tryNearbySchedules } from './try-nearby.js';
import { type WeighedSchedule, weighSchedule, withoutUntestedHits } from './weigh-schedule.js';

const INTERRUPTED = 'the nearby schedules were interrupted';

/** Continues the simulated run of a failure that gets nearby schedules. Returns the run to report. */
export async function runNearbySchedules(
  exact: RunResult,
  options: ScenarioRunOptions,
  jobs: number,
): Promise<RunResult> {
  const { expect, isMigrated } = exact.scenario;
  if ('fail' in expect) return isMigrated ? findExpectedViolation(exact, options, jobs) : exact;
  return findViolation(exact, options, jobs);
}

/** An old file may expect a violation that its exact schedule no longer shows. Returns the first schedule that does. */
async function findExpectedViolation(exact: RunResult, options: ScenarioRunOptions, jobs: number): Promise<RunResult> {
  if (exact.asExpected || exact.broken !== undefined) return exact;
  const { scenario } = exact;
  const { signal, checkOverrides: overrides = {} } = options;
  const plan = await planSchedules(exact, signal);
  const schedules = 'problem' in plan ? [] : plan.schedules;
  for await (const { index, asExpected } of tryNearbySchedules(scenario, schedules, { jobs, signal, overrides }))
    if (asExpected) return replaceRun(exact, schedules[index - 1], 'misses its expectation', options);
  return exact;
}

/** `outcome` says how the exact schedule has ended. */
async function replaceRun(
  exact: RunResult,
  schedule: KeptSchedule,
  outcome: string,
  options: ScenarioRunOptions,
): Promise<RunResult> {
  rmSync(dirname(exact.history!), { recursive: true });
  const result = await runScenario(openNearbySchedule(exact.scenario, schedule)!, { ...options, recorded: undefined });
  return withRemark(result, `this is ${schedule.label}. Its exact schedule ${outcome}`);
}

/**
 * Tries the nearby schedules of a failure whose exact schedule shows no violation. Returns the first that fails or breaks.
 * Otherwise all are decided together, and it returns one that has that result by itself, so that `check` agrees on its history.
 */
async function findViolation(exact: RunResult, options: ScenarioRunOptions, jobs: number): Promise<RunResult> {
  if (!needsNearbySchedules(exact)) return exact;
  const { scenario } = exact;
  const { signal, checkOverrides: overrides = {}, onProgress } = options;
  const plan = await planSchedules(exact, signal);
  if (signal?.aborted) return leaveOpen(exact, INTERRUPTED);
  if ('problem' in plan) return leaveOpen(exact, plan.problem);
  const { description } = plan;
  const control = planControlSchedule(exact);
  const planned = [...plan.schedules, ...control];
  const count = planned.length;

  async function runInstead(index: number): Promise<RunResult> {
    if (index === 0) return exact;
    return replaceRun(exact, planned[index - 1], exact.asExpected ? 'passes' : 'is undecided', options);
  }

  async function confirm(index: number): Promise<RunResult> {
    const result = await runInstead(index);
    return result.asExpected ? leaveOpen(result, 'a nearby schedule failed, but passed when it was repeated') : result;
  }

  // With a control schedule, all that is asked is that the process survives the faults.
  const own = weighSchedule(exact);
  const tried = [{ ...(control.length > 0 ? own : withoutUntestedHits(own)), index: 0, asExpected: exact.asExpected }];
  const schedules = pluralize(count, 'nearby schedule');
  onProgress?.(`0 of ${schedules}`);
  for await (const nearby of tryNearbySchedules(scenario, planned, { jobs, signal, overrides })) {
    const { index, asExpected } = nearby;
    onProgress?.(`${index} of ${schedules}`);
    if (nearby.violated.length > 0 || nearby.end !== 'complete') return confirm(index);
    tried.push({ ...withoutUntestedHits(nearby.weighed!), index, asExpected });
  }
  if (signal?.aborted) return leaveOpen(exact, INTERRUPTED);

  if (!tried.slice(1).some(({ isDecided }) => isDecided) && listUnreachedStalls(scenario, exact.log!).length > 0)
    return leaveOpen(exact, `no nearby schedule was decided${description}`);
  const all = decideRuns(mergeRuns(tried));
  const countNearby = (key: 'isDecided' | 'hasMissedExpectation') => tried.slice(1).filter((one) => one[key]).length;
  const missed = countNearby('hasMissedExpectation');
  const miss = all.shared.find((one) => one.kind === 'expectation' && isBlocking(one));
  const advice = miss ? ` (${miss.why}). If it holds only for the exact times, remove it or set "nearby: 0"` : '';
  const misses = missed === 0 ? '' : `, but ${missed} missed an expectation${advice}`;
  const summary = `${countNearby('isDecided')} of ${schedules} passed, and none failed${misses}${description}`;
  const result = await runInstead(chooseScheduleToShow(tried, all)?.index ?? 0);
  if (all.verdict !== 'pass')
    return result.asExpected ? leaveOpen(result, `only ${summary}`) : withRemark(result, summary);
  const { standing, isDecided } = weighSchedule(result);
  if (result.asExpected || !isDecided) return withRemark(result, summary);
  const obligations = excuseByOtherRuns({ standing, obligations: [...result.verdict.obligations] }, all);
  return withRemark(decideAgain(result, obligations), summary);
}

function chooseScheduleToShow<One extends WeighedSchedule & { asExpected: boolean }>(
  tried: readonly One[],
  { verdict, reason }: ManyRunsResult,
): One | undefined {
  if (verdict === 'pass') return tried.find(({ asExpected }) => asExpected) ?? tried.find(({ isDecided }) => isDecided);
  // By itself, a missed expectation would be reported as a failure.
  const undecided = tried.filter(({ hasMissedExpectation }) => !hasMissedExpectation);
  return (
    undecided.find(({ standing }) => standing === 'unknown') ??
    undecided.find(({ obligations }) => obligations.includes(reason!)) ??
    undecided.find(({ standing }) => standing === 'starved')
  );
}

/**
 * The faults of a shrunk crash may leave no operation a chance, even after the fix. That the process survives them is evidence
 * enough, if each operation has met a fault, and the same steps succeed without them.
 */
function planControlSchedule({ scenario, verdict, log }: RunResult): KeptSchedule[] {
  const open = verdict.obligations.filter(isBlocking);
  const isStarved = open.some(({ kind }) => kind === 'answers') && open.every(({ cause }) => cause === 'starvation');
  if (
    !isStarved ||
    !isDeath(keptOf(scenario)?.rule ?? '') ||
    scenario.steps === undefined ||
    scenario.faults.length === 0
  )
    return [];
  const { invoke, end, isHarness } = clientOperationsOf(log!);
  const isDisturbed = directFaultLookupOf(log!);
  if (invoke.some((row, i) => !isHarness(i) && !isDisturbed(row, end[i]))) return [];
  const document = { ...(scenario.source as ScenarioFields), faults: undefined };
  return [
    { label: 'the kept failure without its faults. With them, nothing crashed, but no operation succeeded', document },
  ];
}

/** `description` continues a sentence about the schedules. */
async function planSchedules(
  { scenario, log }: RunResult,
  signal: AbortSignal | undefined,
): Promise<{ schedules: KeptSchedule[]; description: string } | { problem: string }> {
  const source = scenario.source as ScenarioFields;
  const nearby = countNearbySchedules(scenario)!;
  const varyTimes = (document: ScenarioFields) => [
    ...listNearbySchedules(document, nearby),
    // A user who lowers `nearby` wants few runs.
    ...listStretchedSchedules(document, log!.time[log!.length - 1], scenario.limits).slice(0, Math.floor(nearby / 2)),
  ];
  const isRace =
    (listedStallsOf(scenario)?.length ?? 0) > 0 || (source.stalls === 'random' && hasStallableNodes(scenario));
  const places = isRace ? await listPassedPlaces(scenario, signal) : [];
  const gone = listUnreachedStalls(scenario, log!).join(' or ');
  if (places.length === 0)
    return gone === ''
      ? { schedules: varyTimes(source), description: '' }
      : {
          problem: `nothing stalled at ${gone}, and the run passes no other place to stall at, so this file no longer tests its failure. Update it or delete it`,
        };
  const { likely, others, placeCount } = await planStallSchedules(scenario, places, log!.length, signal);
  const tried = `stalled at ${placeCount} of the ${pluralize(places.length, 'place')} that the run passes, and at random`;
  return {
    schedules: [...likely, ...varyTimes(gone === '' ? source : likely[0].document), ...others],
    description: gone === '' ? `. They ${tried}` : `. Nothing stalled at ${gone}, so they ${tried}`,
  };
}

function needsNearbySchedules({ scenario, log, host, verdict, unmet, broken }: RunResult): boolean {
  const { expect } = scenario;
  const expectsPass = 'verdict' in expect && expect.verdict === 'pass';
  const hasFailed = verdict.verdict === 'fail' || unmet.length > 0 || broken !== undefined;
  if (host !== 'sim' || !expectsPass || hasFailed) return false;
  return countNearbySchedules(scenario)! > 0 || listUnreachedStalls(scenario, log!).length > 0;
}

function withRemark(result: RunResult, remark: string): RunResult {
  return { ...result, verdict: { ...result.verdict, remarks: [remark, ...result.verdict.remarks] } };
}

function leaveOpen(result: RunResult, why: string): RunResult {
  const open = obligate('search', 'the nearby schedules test the kept failure', 'kept').open(why);
  return decideAgain(result, [open, ...result.verdict.obligations]);
}

function decideAgain(result: RunResult, obligations: readonly Obligation[]): RunResult {
  const { verdict, checks } = result;
  const concluded = concludeObligations(obligations, checks, verdict.notExercised);
  const asExpected = decide(obligations).verdict === 'pass';
  return { ...result, asExpected, verdict: { ...verdict, ...concluded, remarks: verdict.remarks } };
}
