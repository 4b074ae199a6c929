import { findingIdOf, listFindingIds } from '../../../checkers/core/finding-id.js';
import { decide, obligate, sortObligations } from '../../../checkers/core/obligations/obligation.js';
import { violationsInReportOrder } from '../../../checkers/core/violation-order.js';
import type { ShrunkFile } from '../../engine/explore/shrink/scenario-file.js';
import { withSeed } from '../../engine/scenario/overrides.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import { createSessionPool } from '../../engine/service/perform/session-pool.js';
import type { ConformanceRun } from '../../report/conformance/conformance-run.js';
import { escapeTerminal } from '../../report/escape.js';
import type { Report } from '../../report/report.js';
import { PLAIN_LAYOUT } from '../../report/terminal/layout.js';
import { addIfAbsent } from '../../support/collections.js';
import { type AppContext, withSignal } from '../context.js';
import { EXIT, exitCodeOf, worstExitCode } from '../exit-code.js';
import { chooseRuleToShrink, shrinkFailure } from '../explore/shrink-failures.js';
import { asPathArgument } from '../options/command-line.js';
import { formatOptions, type RunRequest } from '../options/run-request.js';
import { probeLanguageLinks, withNativeFallback, withReportedSimulator } from '../run/native-fallback.js';
import type { PlannedRun } from '../run/plan-runs.js';
import { resolveSystemArgument } from '../system-argument.js';
import {
  compareWithBaseline,
  createBaseline,
  createExcuseTest,
  formatGap,
  isNewGap,
} from './baseline/apply-baseline.js';
import type { Baseline } from './baseline/parse-baseline.js';
import { chooseRunToFix, failsConformance, formatConformanceConclusion, formatSearchConclusion } from './conclusion.js';
import type { ConformanceResults, ConformHooks } from './conform-hooks.js';
import { findSearchFailure, formatLongerSearch, searchAfterScenarios } from './generated-search.js';
import { keepFailedScenario, keepFinding } from './keep-findings.js';
import { planSuite } from './plan-suite.js';
import { runSuite } from './run-suite.js';
import { reportOnStop, reportOnSuite } from './suite-report.js';

export interface ConformanceOutcome extends ConformanceResults {
  /** What the baseline excuses, and what to fix next. */
  conclusion: string;
  shrunk: ShrunkFile[];
  /** The lines that suggest a longer search, or '' if there is something to fix first. */
  nextStep: string;
  code: number;
}

const STEPS_KNOWN = obligate('search', 'the steps of every operation are known', 'operations');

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
  const deadline = performance.now() + (given.for ?? Infinity);
  // The scenarios and the search run the same programs, whose notices should appear once.
  const shown = new Set<string>();
  const quiet = { ...context, onNotice: (text: string) => void (addIfAbsent(shown, text) && context.onNotice(text)) };
  const sessions = createSessionPool();
  // Deriving a suite takes runs too, so both parts share one signal.
  const { request, suite, results, codes, guard, obligations } = await context
    .interruptible(async (signal) => {
      const planned = await withNativeFallback(named, context, async (request) => {
        const suite = await planSuite(system, request, quiet, {
          signal,
          sessions,
          observer: { onOperation: hooks.onOperation },
          isOnWorkers: hooks.distribute !== undefined,
        });
        if (suite.plan.host === 'sim') probeLanguageLinks(suite.selected[0]!.scenario);
        return { request, suite };
      });
      hooks.onPlanned?.();
      const options = {
        request: planned.request,
        context: withSignal(quiet, signal),
        hooks,
        sessions,
        signal,
        deadline,
      };
      return { ...planned, ...(await runSuite(planned.suite, options)) };
    })
    .finally(sessions.close);
  const { selected, baseline } = suite;
  const { runs, summary } = results;
  if (summary.comparison !== undefined && request.saveFailures !== undefined)
    summary.comparison.findings = summary.comparison.findings.map((one) => keepFinding(one, request.saveFailures!));
  let code = worstExitCode(codes);
  let conclusion = '';
  // Without rules, nothing could check a generated scenario.
  const hasRules = suite.plan.derived?.comparison !== 'alone';
  const canSearch =
    hasRules && summary.host === 'sim' && system.outside === undefined && guard.stopReason() === undefined;
  // A baseline has no line for a known bug that a search finds again, and the other options ask to spare this machine.
  const wantsSearch = [request.baseline, request.first, request.for, request.only?.[0], hooks.distribute].every(
    (one) => one === undefined,
  );
  let searchFailure: Report | undefined;
  if (canSearch && wantsSearch && !results.interrupted && (code === EXIT.asExpected || code === EXIT.undecided))
    results.search = await searchAfterScenarios(nameOrPath, summary, request, quiet, (report, history) => {
      if (report.verdict === 'fail') searchFailure ??= report;
      hooks.onSearchFailure?.(report, history);
    });
  const search = results.search && 'report' in results.search ? results.search : undefined;
  results.interrupted ||= search?.code === EXIT.interrupted;
  const { interrupted } = results;
  const whyUnknown = escapeTerminal(suite.plan.derived?.whyUnknown ?? '');
  const isSelection = summary.notRun.some(({ reason }) => ['first', 'only', 'for'].includes(reason));
  // The scenario that should show why there are no trials may run, and then would ask for rules instead.
  const showsNoCause =
    suite.plan.derived?.isDiagnostic === true &&
    code === EXIT.undecided &&
    runs.every(({ report }) => decide(sortObligations(report.obligations ?? [])).reason?.kind === 'safety');
  const lacksSteps =
    request.baseline === undefined && !isSelection && (code === EXIT.asExpected || showsNoCause) && whyUnknown !== '';
  if (lacksSteps) obligations.push(STEPS_KNOWN.open(whyUnknown));
  const again = [
    'conform',
    asPathArgument(nameOrPath),
    ...formatOptions(request.flags, ['sim', 'config', 'seeds']),
    ...formatOptions(request.flags),
  ];
  const command = { program: context.program, again };
  results.suiteReport = reportOnSuite(
    { system: summary.system, obligations, search: searchFailure ? undefined : search?.report.outcome, interrupted },
    command,
  );
  if (results.suiteReport !== undefined) code = worstExitCode([code, exitCodeOf(results.suiteReport)]);
  const searchConclusion =
    formatSearchConclusion(search) ??
    (lacksSteps && !interrupted ? `Fix next: no scenario failed, but ${whyUnknown}` : undefined);
  const searchFix = searchConclusion === undefined || interrupted ? undefined : (searchFailure ?? searchConclusion);

  if (search !== undefined) code = worstExitCode([code, search.code]);
  const addNote = (text: string): void => void (conclusion += text);
  if (baseline !== undefined) {
    code = compareWithBaseline(baseline, runs, addNote);
    results.isExcused = createExcuseTest(baseline, runs);
  } else if (request.baseline !== undefined) {
    const tested = {
      system: system.inheritsScenariosOf ?? system.name,
      notRun: summary.notRun,
      hasStopped: guard.stopReason() === 'nondeterministic',
    };
    code = createBaseline(request.baseline, runs, tested, interrupted, addNote);
    if (code === EXIT.asExpected) results.isExcused = ({ asExpected }) => !asExpected;
  }
  // A baseline speaks only of runs, so it would hide members that do not repeat.
  if (guard.stopReason() === 'nondeterministic') code = worstExitCode([code, EXIT.broken]);
  if (request.baseline !== undefined && code === EXIT.asExpected && whyUnknown !== '')
    addNote(`The suite is incomplete, which does not count with --baseline: ${whyUnknown}\n`);
  const hasFailingRun = runs.some(
    ({ report }) => exitCodeOf(report) !== EXIT.asExpected && !results.isExcused?.(report),
  );
  if (code !== EXIT.asExpected && !hasFailingRun && searchFailure === undefined)
    results.suiteReport ??= reportOnStop(summary.system, guard.explain() ?? conclusion.trim(), command);
  hooks.onSummary?.(results, guard.explain() ?? searchFix ?? chooseRunToFix(runs, baseline)?.report);

  const canShrink =
    summary.host === 'sim' && request.shrink !== false && !interrupted && guard.stopReason() === undefined;
  const failures = runs.filter((run) => failsConformance(run, baseline));
  const target = canShrink
    ? (chooseFailureToShrink(failures, selected, baseline) ?? (search && findSearchFailure(search.report)))
    : undefined;
  // A shrunk scenario comes with its own explanation.
  const layout = target === undefined ? (hooks.layout ?? PLAIN_LAYOUT) : undefined;
  conclusion +=
    guard.explain() ??
    searchConclusion ??
    formatConformanceConclusion(runs, summary, baseline, context.program, layout);
  hooks.onConclusion?.(conclusion);

  const shrunk = target === undefined ? [] : [await shrinkFailure(target.seeded, target.rule, request, context, hooks)];
  const failedSteps = failures
    .flatMap(({ number, report }) =>
      report.verdict === 'fail' ? withSeed(selected[number - 1]!.scenario, report.seed) : [],
    )
    .find(({ steps, trials }) => steps !== undefined && trials === undefined);
  if (request.saveFailures !== undefined && summary.host !== 'sim' && failedSteps !== undefined)
    context.onNotice(`Kept the failed scenario as ${keepFailedScenario(failedSteps, request.saveFailures)}.`);
  else if (
    request.saveFailures !== undefined &&
    code === EXIT.notAsExpected &&
    !shrunk.some((file) => 'path' in file) &&
    !summary.comparison?.findings.length
  )
    context.onNotice(
      'Note: no failure was kept. That needs a finding of the comparison, a failed step in real time, or a failure that was shrunk.',
    );
  const suggestsSearch =
    canSearch && !interrupted && (results.search === undefined ? code === EXIT.asExpected : search !== undefined);
  const nextStep = suggestsSearch ? formatLongerSearch(nameOrPath, request, context.program) : '';
  const isInterrupted = interrupted || shrunk.some((file) => 'interrupted' in file);
  return { ...results, conclusion, shrunk, nextStep, code: isInterrupted ? EXIT.interrupted : code };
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
    if (rule === undefined || scenario.trials !== undefined) continue;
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
