import { availableParallelism } from 'node:os';
import type { AppContext } from '../../../app/context.js';
import { checkOverridesOf, type RunRequest } from '../../../app/options/run-request.js';
import type { History } from '../../../history/history.js';
import { searchHostOf } from '../../../run/host-traits.js';
import type { RunResult } from '../../../run/result.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { checkInterruptibly } from '../explore/check-interruptibly.js';
import { scenarioOfSeed } from '../explore/scenario-source.js';
import { withoutHungSeed } from '../explore/try-seeds.js';
import { writeKeptFailure } from '../kept/kept-file.js';
import { listNearbySchedules } from '../kept/nearby-schedule.js';
import { tryNearbySchedules } from '../kept/try-nearby.js';
import { findRuleViolation, listFaultsHit } from '../variants/variant.js';
import type { ExploreReport } from './explore-report.js';

/** A kept failure gets as many nearby schedules as it takes for `failures` to fail, so that a rare one gets more. */
const SCHEDULES = { failures: 18, min: 60, max: 600 };
/** For runs that take seconds. */
const COSTLY_SCHEDULES = { failures: 6, min: 10, max: 40 };
/** Limits the time that a kept failure with long runs adds to a test suite. */
const MAX_EVENTS = 1_500_000;
const FRAGILE_BELOW = 3;

/**
 * Keeps a scenario that violates `rule` in the folder of `--save-failures`. `run` is its result, if that is at hand. Returns the
 * file, or undefined if the failure does not repeat.
 */
export function keepFailure(
  failure: { scenario: Scenario; run?: RunResult },
  rule: string,
  request: RunRequest,
  context: AppContext,
  signal: AbortSignal,
): Promise<string | undefined> {
  const progress = context.openProgress({ isMinor: true });
  const onProgress = (text: string): void => progress.show('keeping the failure', text);
  return measureAndKeep(failure, rule, request, { ...context, signal, onProgress }).finally(progress.clear);
}

async function measureAndKeep(
  { scenario: failing, run }: { scenario: Scenario; run?: RunResult },
  rule: string,
  request: RunRequest,
  { onNotice, onProgress, signal }: AppContext & { signal: AbortSignal; onProgress(text: string): void },
): Promise<string | undefined> {
  const folder = request.saveFailures!;
  const options = { jobs: request.jobs ?? availableParallelism(), signal, overrides: checkOverridesOf(request) };

  onProgress('trying nearby schedules');
  const { checks = [], log } = run ?? (await checkInterruptibly(signal, failing, Infinity, options.overrides)) ?? {};
  const violation = findRuleViolation(checks, rule);
  if (violation === undefined) return undefined;
  const schedules = schedulesOf(failing);
  let tried = 0;
  let failures = 0;
  let events = 0;
  const candidates = listNearbySchedules(failing.source as ScenarioFields, schedules.max);
  for await (const nearby of tryNearbySchedules(failing, candidates, options)) {
    tried = nearby.index;
    failures += Number(nearby.violated.length > 0);
    events += nearby.events;
    onProgress(`${failures} of ${pluralize(tried, 'nearby schedule')} failed`);
    if (failures === schedules.failures || events > MAX_EVENTS) break;
  }
  const path = writeKeptRun(failing, log!, { rule, summary: violation.summary, tried }, folder);
  if (failures < FRAGILE_BELOW && !signal.aborted)
    onNotice(`Warning: ${failures} of ${tried} schedules near ${path} fail, so an unrelated edit may hide this bug.`);
  return path;
}

function schedulesOf({ definition }: Scenario): typeof SCHEDULES {
  return searchHostOf(definition, true).hasCostlyRuns ? COSTLY_SCHEDULES : SCHEDULES;
}

/** Writes the kept file of a failing run, and returns its path. `tried` is the number of nearby schedules that were needed. */
export function writeKeptRun(
  failing: Scenario,
  log: History,
  { rule, summary, tried = 0 }: { rule: string; summary: string; tried?: number },
  folder: string,
): string {
  const hit = listFaultsHit(log);
  const idle = failing.faults.map(({ number }) => number).filter((number) => !hit.includes(number));
  const kept = { rule, nearby: Math.max(schedulesOf(failing).min, tried), ...(idle.length > 0 && { idle }) };
  return writeKeptFailure(failing, kept, summary, folder);
}

/** Keeps the whole scenario of the first failing seed, for each of `rules` that has no shrunk one. */
export async function keepUnshrunkFailures(
  { scenario, exploration, outcome, shrunk, alreadyKept }: ExploreReport,
  rules: readonly string[],
  request: RunRequest,
  context: AppContext,
  onKept: (rule: string) => void,
): Promise<void> {
  if (rules.length === 0 && outcome.kind === 'not as expected')
    context.onNotice('Note: no failure was kept. That needs a violated rule, in a run that this machine can repeat.');
  await context.interruptible(async (signal) => {
    for (const rule of rules.filter((one) => !shrunk.some((file) => file.rule === one && 'path' in file))) {
      const [seed] = withoutHungSeed(exploration.tally.rules[rule]?.seeds ?? [], exploration.stop);
      if (seed === undefined || alreadyKept?.has(rule) || signal.aborted) continue;
      const kept = await keepFailure({ scenario: scenarioOfSeed(scenario, seed) }, rule, request, context, signal);
      if (kept === undefined) continue;
      onKept(rule);
      context.onNotice(`Note: seed ${seed} is kept in ${kept} without shrinking.`);
    }
    exploration.interrupted = signal.aborted;
  });
}
