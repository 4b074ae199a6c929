/**
 * `conform` has four stages:
 *
 * 1. Running: plan the suite, and run its scenarios (run-suite.ts).
 * 2. Searching: if no scenario has a new failure in the simulator, try some generated scenarios too (generated-search.ts).
 * 3. Concluding: apply the baseline, and decide the exit code and what to fix next (conclude-suite.ts).
 * 4. Keeping: shrink the first failure, and save failures as scenario files (keep-findings.ts).
 */

import { type AppContext, withSignal } from '../app/context.js';
import { EXIT } from '../app/exit-code.js';
import type { RunRequest } from '../app/options/run-request.js';
import { probeLanguageLinks, withNativeFallback } from '../app/run/launcher-fallback.js';
import { resolveSystemArgument } from '../app/system-argument.js';
import type { System } from '../banks/system/system.js';
import { shrinkFailure } from '../features/search/session/shrink-failures.js';
import type { ShrunkFile } from '../features/search/shrink/scenario-file.js';
import {
  completedSearchOf,
  formatLongerSearch,
  searchAfterScenarios,
} from '../features/search/suite/generated-search.js';
import {
  chooseFailureToShrink,
  keepComparisonFindings,
  keepFailedSteps,
} from '../features/search/suite/keep-findings.js';
import { createFirstRaces } from '../features/services/conform/first-races.js';
import { createSessionPool } from '../features/services/perform/sessions/session-pool.js';
import { PLAIN_LAYOUT } from '../report/terminal/layout.js';
import { addIfAbsent } from '../support/collections.js';
import { concludeAfterShrinking, concludeSuite, exitCodeOfRuns, type TestedSuite } from './conclude-suite.js';
import { formatConformanceConclusion } from './conclusion.js';
import type { ConformanceResults, ConformHooks } from './conform-hooks.js';
import { planSuite } from './plan-suite.js';
import { runSuite } from './run-suite.js';

export interface ConformanceOutcome extends ConformanceResults {
  /** What the baseline excuses, and what to fix next. */
  conclusion: string;
  shrunk: ShrunkFile[];
  /** The lines that suggest a longer search, or '' if there is something to fix first. */
  nextStep: string;
  code: number;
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
  // The scenarios and the search run the same programs, whose notices should appear once.
  const quietContext = withDistinctNotices(context);
  const ran = await planAndRunSuite(nameOrPath, system, given, { context, quietContext, hooks });
  const { request } = ran;
  if (request.saveFailures !== undefined) keepComparisonFindings(ran.results.summary, request.saveFailures);

  const tested = isSearchDue(ran, hooks) ? await addGeneratedSearch(ran, quietContext, hooks) : ran;

  const verdict = concludeSuite(tested, context.program);
  const { results } = verdict;
  hooks.onSummary?.(results, verdict.toFix);
  const concluded = { ...tested, results };
  const target = chooseFailureToShrink(concluded);
  // A shrunk scenario comes with its own explanation.
  const layout = target === undefined ? (hooks.layout ?? PLAIN_LAYOUT) : undefined;
  const advice =
    verdict.advice ??
    formatConformanceConclusion(results.runs, results.summary, results.isExcused, context.program, layout);
  const conclusion = verdict.baselineNotes + advice;
  hooks.onConclusion?.(conclusion);

  const shrinking = { ...request, deadline: ran.deadline };
  const shrunk =
    target === undefined ? [] : [await shrinkFailure(target.seeded, target.rule, shrinking, context, hooks)];
  const notice = keepFailedSteps(concluded, shrunk, verdict.code === EXIT.notAsExpected);
  if (notice !== undefined) context.onNotice(notice);

  const nextStep = suggestsLongerSearch(tested, verdict.code)
    ? formatLongerSearch(nameOrPath, request, context.program)
    : '';
  return { ...results, conclusion, shrunk, nextStep, code: concludeAfterShrinking(verdict, shrunk) };
}

function withDistinctNotices(context: AppContext): AppContext {
  const shown = new Set<string>();
  return {
    ...context,
    onNotice(text) {
      if (addIfAbsent(shown, text)) context.onNotice(text);
    },
  };
}

async function planAndRunSuite(
  nameOrPath: string,
  system: System,
  given: RunRequest,
  { context, quietContext, hooks }: { context: AppContext; quietContext: AppContext; hooks: ConformHooks },
): Promise<TestedSuite & { deadline: number }> {
  // An inherited scenario names the built-in system, so the command that repeats it must name the file.
  const named =
    system.inheritsScenariosOf === undefined ? given : { ...given, flags: { ...given.flags, system: nameOrPath } };
  const deadline = performance.now() + (given.for ?? Infinity);
  const sessions = createSessionPool();
  // Deriving a suite takes runs too, so planning and running share one signal.
  return context
    .interruptible(async (signal) => {
      const options = { context: withSignal(quietContext, signal), hooks, sessions, signal, deadline };
      const firstRaces = createFirstRaces(options);
      const { request, suite } = await withNativeFallback(named, context, async (request) => {
        const suite = await planSuite(system, request, quietContext, {
          signal,
          sessions,
          // The scenarios get the other half of the time.
          tracingDeadline: deadline - (given.for ?? 0) / 2,
          runFirstRaces: (scenarios) => firstRaces.run(scenarios, request),
          observer: { onOperation: hooks.onOperation },
          isOnWorkers: hooks.distribute !== undefined,
        });
        if (suite.plan.host === 'sim') probeLanguageLinks(suite.selected[0]!.scenario);
        return { request, suite };
      });
      hooks.onPlanned?.();
      return {
        nameOrPath,
        system,
        request,
        suite,
        deadline,
        ...(await runSuite(suite, { ...options, request, firstRaces })),
      };
    })
    .finally(sessions.close);
}

function canSearch({ system, suite, results, guard }: TestedSuite): boolean {
  // Without rules, nothing could check a generated scenario.
  const hasRules = suite.plan.derived?.comparison !== 'alone';
  return hasRules && results.summary.host === 'sim' && system.outside === undefined && guard.stopReason() === undefined;
}

function isSearchDue(tested: TestedSuite, hooks: ConformHooks): boolean {
  const { request, results } = tested;
  // These options ask to spare this machine.
  const optionsAgainstSearch = [request.first, request.for, request.only?.[0], hooks.distribute];
  const isWanted = optionsAgainstSearch.every((option) => option === undefined);
  const worstRunCode = exitCodeOfRuns(tested);
  const hasNoFailure = worstRunCode === EXIT.asExpected || worstRunCode === EXIT.undecided;
  return canSearch(tested) && isWanted && !results.interrupted && hasNoFailure;
}

async function addGeneratedSearch(tested: TestedSuite, context: AppContext, hooks: ConformHooks): Promise<TestedSuite> {
  const { nameOrPath, request, results } = tested;
  const search = await searchAfterScenarios(nameOrPath, results.summary, request, context, (report, history) =>
    hooks.onSearchFailure?.(report, history),
  );
  const interrupted = results.interrupted || completedSearchOf(search)?.code === EXIT.interrupted;
  return { ...tested, results: { ...results, search, interrupted } };
}

/** A longer search is suggested after a short one, or after a suite that has passed without one. */
function suggestsLongerSearch(tested: TestedSuite, code: number): boolean {
  const { search, interrupted } = tested.results;
  if (!canSearch(tested) || interrupted) return false;
  return search === undefined ? code === EXIT.asExpected : completedSearchOf(search) !== undefined;
}
