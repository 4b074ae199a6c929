/**
 * `conform` has four stages. A feature may replace all but the third (suite.ts).
 *
 * 1. Running: plan the suite, and run its scenarios (run-suite.ts).
 * 2. Searching: if no scenario has a new failure in the simulator, try some generated scenarios too.
 * 3. Concluding: apply the baseline, and decide the exit code and what to fix next (conclude-suite.ts).
 * 4. Following up: shrink the first failure, and save failures as scenario files.
 */

import type { AppContext } from '../app/context.js';
import { EXIT } from '../app/exit-code.js';
import type { RunRequest } from '../app/options/run-request.js';
import { resolveSystemArgument } from '../app/system-argument.js';
import { escapeTerminal } from '../report/escape.js';
import { addBrokenRequirements } from '../report/requirements.js';
import { PLAIN_LAYOUT } from '../report/terminal/layout.js';
import { withSharedWorkers } from '../run/worker-pool.js';
import { addIfAbsent } from '../support/collections.js';
import { GENERATED_SEARCH } from './baseline/gaps.js';
import { concludeSuite, type TestedSuite } from './conclude-suite.js';
import { formatConformanceConclusion, quoteRequirementOf } from './conclusion.js';
import type { ConformanceResults, ConformHooks, SuiteVerdict } from './conform-hooks.js';
import { keepFailedSteps } from './keep-failed-steps.js';
import { type ConformanceTest, type FollowUpResult, SUITES } from './suite.js';
import { openWrittenSuite } from './written-suite.js';

export interface ConformanceOutcome extends ConformanceResults {
  /** What the baseline excuses, and what to fix next. */
  conclusion: string;
  verdict: SuiteVerdict;
  followUp: FollowUpResult;
  /** Why the simulation has stopped the suite, if it has. */
  stopReason: ReturnType<TestedSuite['guard']['stopReason']>;
  code: number;
}

/** Runs a system's reference scenarios, easiest first, and applies the baseline. Throws UsageError or ScenarioError before any runs. */
export async function testConformance(
  nameOrPath: string,
  given: RunRequest,
  context: AppContext,
  hooks: ConformHooks = {},
): Promise<ConformanceOutcome> {
  const system = resolveSystemArgument(nameOrPath);
  // An inherited scenario names the built-in system, so the command that repeats it must name the file.
  const request =
    system.inheritsScenariosOf === undefined ? given : { ...given, flags: { ...given.flags, system: nameOrPath } };
  const deadline = performance.now() + (given.for ?? Infinity);
  const quietContext = withDistinctNotices(context);
  const test: ConformanceTest = { nameOrPath, system, context, quietContext, hooks, deadline };
  const stages = openWrittenSuite(test);
  for (const suite of Object.values(SUITES))
    if (suite.appliesTo(system, request)) Object.assign(stages, await suite.open(test));

  const tested = withSearchFindings(await withSharedWorkers(async () => stages.search(await stages.run(request))));

  const verdict = concludeSuite(tested, nameOrPath, context.program);
  const { results } = verdict;
  hooks.onSummary?.(verdict);
  const concluded = { ...tested, results };
  const planned = stages.planFollowUp(concluded, verdict.code);
  const layout = planned.explainsFailure ? undefined : (hooks.layout ?? PLAIN_LAYOUT);
  const advice =
    verdict.advice ??
    formatConformanceConclusion(results.runs, results.summary, results.isExcused, context.program, layout);
  const ofSearch = results.search?.failures.find((report) => report === verdict.toFix);
  const quote =
    ofSearch === undefined ? [] : quoteRequirementOf(ofSearch, results.summary, GENERATED_SEARCH).map(escapeTerminal);
  const gaps = verdict.newGaps.map((line) => `not in the baseline: ${escapeTerminal(line)}\n`).join('');
  const conclusion = gaps + verdict.baselineNotes + [advice, ...quote].join('\n');
  hooks.onConclusion?.(conclusion);

  const followUp = await planned.perform();
  const hasKeptFile = tested.hasKeptFile || followUp.hasKeptFile;
  const notice = keepFailedSteps(concluded, hasKeptFile, verdict.code === EXIT.notAsExpected);
  if (notice !== undefined) context.onNotice(notice);
  // The follow-up comes after the verdict is printed, and the user may interrupt that too.
  const code = results.interrupted || followUp.interrupted ? EXIT.interrupted : verdict.code;
  return { ...results, conclusion, verdict, followUp, stopReason: tested.guard.stopReason(), code };
}

function withSearchFindings(tested: TestedSuite): TestedSuite {
  const { summary, search } = tested.results;
  if (search === undefined || summary.requirements === undefined) return tested;
  const failures = search.failures.map((report) => ({ ...report, file: GENERATED_SEARCH }));
  const requirements = addBrokenRequirements(summary.requirements, failures);
  return { ...tested, results: { ...tested.results, summary: { ...summary, requirements } } };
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
