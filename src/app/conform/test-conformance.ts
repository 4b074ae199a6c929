import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { findingIdOf, listFindingIds } from '../../../checkers/core/finding-id.js';
import { violationsInReportOrder } from '../../../checkers/core/violation-order.js';
import { SYSTEMS } from '../../engine/catalog/registry.js';
import type { ShrunkFile } from '../../engine/explore/shrink/scenario-file.js';
import { findUnsupportedFeature } from '../../engine/run/unsupported-features.js';
import { withSeed } from '../../engine/scenario/overrides.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import type { History } from '../../history/history.js';
import type { SkippedSuite } from '../../report/ci/junit.js';
import { type ConformanceRun, measureCoverage } from '../../report/conformance/conformance-run.js';
import { describeUnsupportedFeature } from '../../report/conformance/render-summary.js';
import {
  type ConformancePlan,
  type ConformanceSummary,
  summarizeConformance,
} from '../../report/conformance/summary.js';
import type { Report } from '../../report/report.js';
import type { System } from '../../systems/api/system.js';
import type { AppContext } from '../context.js';
import { EXIT, worstExitCode } from '../exit-code.js';
import { chooseRuleToShrink, type ShrinkObserver, shrinkFailure } from '../explore/shrink-failures.js';
import type { RunRequest } from '../options/run-request.js';
import { ensureFileWritable } from '../reports/output-paths.js';
import { executeRuns, type FinishedRun, type RunExecutor } from '../run/execute-runs.js';
import { probeLanguageLinks, withNativeFallback, withReportedSimulator } from '../run/native-fallback.js';
import { MAX_PLANNED_RUNS, type PlannedRun, planRuns, planSeeds } from '../run/plan-runs.js';
import { resolveSystemArgument } from '../system-argument.js';
import { UsageError } from '../usage-error.js';
import { compareWithBaseline, createBaseline, formatGap, isNewGap } from './baseline/apply-baseline.js';
import { type Baseline, parseBaseline } from './baseline/parse-baseline.js';
import { chooseRunToFix, failsConformance, formatConformanceConclusion, formatSearchConclusion } from './conclusion.js';
import {
  type ConformanceSearch,
  findSearchFailure,
  formatLongerSearch,
  searchAfterScenarios,
} from './generated-search.js';
import { createSeedMerger } from './seed-merger.js';
import { openConformanceScenarios, selectScenarios } from './select-scenarios.js';
import { createSimulationGuard, type MachineCheck, type SimulationGuard } from './simulation-guard.js';

export interface ConformHooks extends ShrinkObserver {
  /** Moves the runs to other machines. Each selected scenario runs on `seeds` consecutive seeds. */
  distribute?:
    | ((selected: readonly PlannedRun[], seeds: number) => { execute: RunExecutor; checkMachine: MachineCheck })
    | undefined;
  /** Receives the runs in the planned order. `errorText` explains an error that prevented a result. */
  onRun?(run: ConformanceRun, history: History | undefined, errorText: string | undefined): void;
  /** Receives the first run of a scenario that needs an optional feature which the programs lack. */
  onUnsupported?(run: ConformanceRun, feature: string): void;
  /** Receives the run at which the generated search failed. */
  onSearchFailure?(report: Report, history: History | undefined): void;
  /** Called when all runs have ended. `next` is what the conclusion will say to fix: a run, or else an explanation. */
  onSummary?(results: ConformanceResults, next: Report | string | undefined): void;
  /** Called before shrinking, which takes long and may be interrupted. */
  onConclusion?(text: string): void;
}

export interface ConformanceResults {
  runs: ConformanceRun[];
  plannedRuns: number;
  summary: ConformanceSummary;
  /** The scenarios that need an optional feature which the programs lack. */
  skipped: SkippedSuite[];
  interrupted: boolean;
  /** The generated search that followed the scenarios, if one was due. */
  search?: ConformanceSearch | undefined;
}

export interface ConformanceOutcome extends ConformanceResults {
  /** What the baseline excuses, and what to fix next. */
  conclusion: string;
  shrunk: ShrunkFile[];
  /** The lines that suggest a longer search, or '' if there is something to fix first. */
  nextStep: string;
  code: number;
}

/** A simulated run is cheap enough to try several schedules of each scenario by default. */
export const DEFAULT_SIMULATED_SEEDS = 5;

/** Returns where the scenarios run, and on how many seeds each. */
export function conformanceScopeOf({ sim, seeds }: RunRequest): Pick<ConformancePlan, 'host' | 'seeds'> {
  return sim === true ? { host: 'sim', seeds: seeds ?? DEFAULT_SIMULATED_SEEDS } : { host: 'nats', seeds: seeds ?? 1 };
}

/**
 * Runs a system's reference scenarios, easiest first, and applies the baseline. A simulation goes on with a short generated
 * search, and its first failure is shrunk. Throws UsageError or ScenarioError before any scenario runs.
 */
export async function testConformance(
  nameOrPath: string,
  given: RunRequest,
  context: AppContext,
  hooks: ConformHooks = {},
): Promise<ConformanceOutcome> {
  const system = resolveSystemArgument(nameOrPath);
  // An inherited scenario names the built-in system, so the command that repeats it must name the file.
  const named =
    system.inheritsScenariosOf === undefined ? given : { ...given, flags: { ...given.flags, system: nameOrPath } };
  const { request, suite } = await withNativeFallback(named, context, (chosen) => {
    const planned = planSuite(system, chosen, context);
    if (planned.plan.host === 'sim') probeLanguageLinks(planned.selected[0]!.scenario);
    return { request: chosen, suite: planned };
  });
  const { selected, baseline } = suite;
  const { results, codes, guard } = await runSuite(suite, request, context, hooks);
  const { runs, summary } = results;
  let [code, conclusion] = [worstExitCode(codes), ''];
  const canSearch = summary.host === 'sim' && system.outside === undefined && guard.stopReason() === undefined;
  // A baseline has no line for a known bug that a search finds again, and `--first` and `--workers` ask to spare this machine.
  const wantsSearch = request.baseline === undefined && request.first === undefined && hooks.distribute === undefined;
  let searchFailure: Report | undefined;
  if (canSearch && wantsSearch && !results.interrupted && (code === EXIT.asExpected || code === EXIT.undecided))
    results.search = await searchAfterScenarios(nameOrPath, summary.seeds, request, context, (report, history) => {
      if (report.verdict === 'fail') searchFailure ??= report;
      hooks.onSearchFailure?.(report, history);
    });
  const search = results.search && 'report' in results.search ? results.search : undefined;
  results.interrupted ||= search?.code === EXIT.interrupted;
  const { interrupted } = results;
  const searchConclusion = formatSearchConclusion(search);
  const searchFix = searchConclusion === undefined || interrupted ? undefined : (searchFailure ?? searchConclusion);
  hooks.onSummary?.(results, guard.explain() ?? searchFix ?? chooseRunToFix(runs, baseline)?.report);

  if (search !== undefined) code = worstExitCode([code, search.code]);
  const addNote = (text: string): void => void (conclusion += text);
  if (baseline !== undefined) code = compareWithBaseline(baseline, runs, addNote);
  else if (request.baseline !== undefined) code = createBaseline(request.baseline, runs, summary, interrupted, addNote);
  conclusion +=
    guard.explain() ?? searchConclusion ?? formatConformanceConclusion(runs, summary, baseline, context.program);
  hooks.onConclusion?.(conclusion);

  const canShrink =
    summary.host === 'sim' && request.shrink !== false && !interrupted && guard.stopReason() === undefined;
  const failures = runs.filter((run) => failsConformance(run, baseline));
  const target = canShrink
    ? (chooseFailureToShrink(failures, selected, baseline) ?? (search && findSearchFailure(search.report)))
    : undefined;
  const shrunk = target === undefined ? [] : [await shrinkFailure(target.seeded, target.rule, request, context, hooks)];
  const suggestsSearch =
    canSearch && !interrupted && (results.search === undefined ? code === EXIT.asExpected : search !== undefined);
  const nextStep = suggestsSearch ? formatLongerSearch(nameOrPath, request, context.program) : '';
  const isInterrupted = interrupted || shrunk.some((file) => 'interrupted' in file);
  return { ...results, conclusion, shrunk, nextStep, code: isInterrupted ? EXIT.interrupted : code };
}

interface Suite {
  plan: ConformancePlan;
  selected: PlannedRun[];
  baseline: Baseline | undefined;
}

function planSuite(system: System, request: RunRequest, context: AppContext): Suite {
  const { host, seeds } = conformanceScopeOf(request);
  if (host !== 'sim' && request.shrinkTimeout !== undefined)
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--shrink-timeout')} requires ${nameOf('--sim')}, because only simulated runs can be shrunk.`,
    );
  const { selected, scenarios } = selectScenarios(system.name, openConformanceScenarios(system), request, context.env);
  if (selected.length * seeds > MAX_PLANNED_RUNS)
    throw new UsageError(
      (nameOf) => `${nameOf('--seeds')} ${seeds} would start more than ${MAX_PLANNED_RUNS} runs. Use fewer seeds.`,
    );
  const builtIn = SYSTEMS[system.inheritsScenariosOf ?? system.name];
  const isReference = system.node === undefined && builtIn !== undefined && system.program === builtIn.program;
  const userNodes = request.mix === true ? 'first' : request.node === undefined && isReference ? 'none' : 'all';
  const plan: ConformancePlan = { system: system.name, spec: system.spec, userNodes, host, seeds, scenarios };
  return { plan, baseline: readBaseline(request.baseline, plan), selected: planRuns(selected, request, context) };
}

async function runSuite(
  { plan, selected, baseline }: Suite,
  request: RunRequest,
  context: AppContext,
  hooks: ConformHooks,
): Promise<{ results: ConformanceResults; codes: number[]; guard: SimulationGuard }> {
  const planned = selected.flatMap((run) => planSeeds(run, plan.seeds));
  const remote = hooks.distribute?.(selected, plan.seeds);
  const jobs = remote?.execute ?? request.jobs ?? (plan.host === 'sim' ? availableParallelism() : 1);
  const runs: ConformanceRun[] = [];
  const codes: number[] = [];
  const toRun = ({ index, report, code }: FinishedRun): ConformanceRun => ({
    number: Math.floor(index / plan.seeds) + 1,
    report,
    interrupted: code === EXIT.interrupted,
  });
  /** The optional feature that the programs lack, by the number of a scenario that needs it. */
  const unsupported = new Map<number, string>();
  const guard = createSimulationGuard(planned, remote?.checkMachine);
  const seeds = createSeedMerger(plan.seeds, (finished) => {
    const [run, history] = [toRun(finished), finished.coverage === undefined ? finished.loadHistory() : undefined];
    const feature = history && missingFeatureOf(finished, history);
    if (feature !== undefined) {
      if (!unsupported.has(run.number)) hooks.onUnsupported?.(run, feature);
      return void unsupported.set(run.number, feature);
    }
    if (finished.coverage !== undefined) run.coverage = finished.coverage;
    else if (history !== undefined && run.report.broken === undefined && !run.interrupted)
      run.coverage = measureCoverage(run.report, history, plan.spec.promises ?? []);
    runs.push(run);
    codes.push(finished.code);
    // The guard explains the first stop at the end. Parallel runs that stopped too would only repeat it.
    hooks.onRun?.(run, history, finished.stop === undefined ? finished.errorText : undefined);
  });
  const { interrupted, isCutShort } = await executeRuns(planned, jobs, request, context, {
    review: guard.review,
    shouldStop: (finished) =>
      finished.stop !== undefined ||
      (request.failFast === true &&
        failsConformance(toRun(finished), baseline) &&
        missingFeatureOf(finished) === undefined),
    onRun: seeds.add,
  });
  seeds.flush();
  const stoppedBy = interrupted ? 'interrupted' : (guard.stopReason() ?? (isCutShort ? 'workers' : 'fail-fast'));
  const summary = summarizeConformance(plan, runs, stoppedBy, unsupported);
  const skipped = [...unsupported].map(([number, feature]) => ({
    name: selected[number - 1]!.scenario.name,
    why: describeUnsupportedFeature(feature),
  }));
  return { results: { runs, plannedRuns: planned.length, summary, skipped, interrupted }, codes, guard };
}

/**
 * Returns the optional feature for lack of which a run performed no operation. Such a run is left out of the results:
 * all that it could show is how the nodes start, and every other scenario shows that too.
 */
function missingFeatureOf(run: FinishedRun, history = run.loadHistory()): string | undefined {
  const isComplete = run.code !== EXIT.interrupted && run.stop === undefined && run.report.broken === undefined;
  return isComplete && history !== undefined ? findUnsupportedFeature(history) : undefined;
}

/** Returns the first new failure that violates one of its scenario's own checks. Unmet expectations cannot be shrunk. */
function chooseFailureToShrink(
  failures: readonly ConformanceRun[],
  selected: readonly PlannedRun[],
  baseline: Baseline | undefined,
): { rule: string; seeded: Scenario[] } | undefined {
  for (const { number, report } of failures) {
    const { scenario } = selected[number - 1]!;
    const unexcused = violationsInReportOrder(report.checks)
      .map(({ checker, violation }) => findingIdOf(checker, violation))
      .filter((id) => baseline === undefined || isNewGap(formatGap(report, id), baseline));
    const rule = chooseRuleToShrink(scenario, unexcused);
    if (rule === undefined) continue;
    const alike = failures.filter((run) => run.number === number && listFindingIds(run.report.checks).includes(rule));
    const seeded = alike
      .slice(0, MAX_SHRINK_ATTEMPTS)
      .map((run) => withSeed(withReportedSimulator(scenario, run.report), run.report.seed));
    return { rule, seeded };
  }
  return undefined;
}

/** Not every run can be expressed as explicit steps, so a few failing seeds are tried. */
const MAX_SHRINK_ATTEMPTS = 3;

/** Returns the baseline if its file exists. Otherwise checks that it can be written. Throws UsageError. */
function readBaseline(file: string | undefined, { system, scenarios }: ConformancePlan): Baseline | undefined {
  if (file === undefined || !existsSync(file)) return void ensureFileWritable('--baseline', file);
  try {
    return parseBaseline(
      readFileSync(file, 'utf8'),
      system,
      scenarios.map(({ name }) => name),
    );
  } catch (error) {
    throw new UsageError((nameOf) => `${nameOf('--baseline')} cannot read ${file}: ${(error as Error).message}.`);
  }
}
