import type { Checker, TimeBudget } from '../../checkers/base/checker.js';
import { decide, type Obligation } from '../../checkers/base/obligation.js';
import type { Verdict } from '../../checkers/base/verdict.js';
import { rowsOfKind } from '../../checkers/evidence/events/event-index.js';
import { measureExercise } from '../../checkers/evidence/exercise/exercise.js';
import { attachModel } from '../../checkers/verdict/model-checkers.js';
import { concludeRun } from '../../checkers/verdict/obligations/conclude.js';
import {
  type CheckerRequest,
  createCheckerRequest,
  runCheckers,
  withInvariantsCheck,
} from '../../checkers/verdict/run-checkers.js';
import { SYSTEMS } from '../banks/registry.js';
import { ADMIN_CLIENT } from '../history/event.js';
import type { History } from '../history/history.js';
import { rememberHistorySecrets } from '../history/output-masking.js';
import { traitsOf } from '../history/traits.js';
import type { Scenario } from '../scenario/scenario.js';
import { isDrivenBySection } from '../scenario/section.js';
import { countPlannedOperations } from './drivers/scenario-driver.js';
import { earlyStopReason, findUnmetExpectations } from './expectations.js';
import { hasAdminClient } from './header.js';
import { ownCheckersOf } from './open-system.js';
import type { RunResult, UnmetExpectation } from './result.js';
import { authorOf } from './scenario-author.js';
import {
  listExpectations,
  listPlanObligations,
  requireCompletion,
  requireExpectedVerdict,
  requireProxiedTraffic,
} from './scenario-obligations.js';
import { type RunFindings, testbedOf } from './testbed.js';

/**
 * Runs the checkers on a recorded run and compares the result with the scenario's expectations. If the run was aborted or
 * ended early, `stopped` gives the reason. Such a run can still fail, but it cannot pass.
 */
export function checkRun(
  scenario: Scenario,
  history: History,
  stopped = earlyStopReason(history),
  overrides: CheckOverrides = {},
  onProgress?: (text: string) => void,
  budget?: TimeBudget,
): Pick<RunResult, 'checks' | 'unmet' | 'verdict' | 'asExpected'> {
  const expected = 'fail' in scenario.expect ? scenario.expect : scenario.expect.verdict;
  const { checks, verdict, unmet } =
    testbedOf(scenario).checkOutcome?.(scenario, history, budget) ??
    checkOperations(scenario, history, stopped, overrides, onProgress, budget);
  const obligations = requireExpectedVerdict(verdict, expected, checks);
  return { checks, unmet, verdict: { ...verdict, obligations }, asExpected: decide(obligations).verdict === 'pass' };
}

function checkOperations(
  scenario: Scenario,
  history: History,
  stopped: string | undefined,
  overrides: CheckOverrides,
  onProgress: ((text: string) => void) | undefined,
  budget: TimeBudget | undefined,
): RunFindings {
  // Another checker might see acknowledged requests undone.
  const { checkers = [] } = isDrivenBySection(scenario) ? {} : overrides;
  const own = ownCheckersOf(scenario.definition);
  const listed = [
    ...scenario.checks.map((check) => ({
      ...check,
      ...(checkers.includes(check.name) && { named: true, optional: false }),
      ...(own.has(check.name) && { custom: own.get(check.name)! }),
    })),
    ...checkers
      .filter((one) => !scenario.checks.some(({ name }) => name === one))
      .map((one) => createCheckerRequest(one)),
  ];
  const requests = attachModel(withInvariantsCheck(listed, history), scenario.definition);
  const checks = runCheckers(history, requests, onProgress, budget);
  return { checks, ...decideVerdict({ history, requests, checks, scenario, stopped }, overrides) };
}

/** A history whose checkers have run. */
interface CheckedHistory {
  history: History;
  requests: readonly CheckerRequest[];
  /** The result of each request. */
  checks: readonly Verdict[];
  /** An imported log has none. */
  scenario: Scenario | undefined;
  /** Why the run cannot pass, such as an early end. */
  stopped: string | undefined;
  /** True if the user asked about these checks alone. The scenario's expectations and `stopped` then do not count. */
  isSelection?: boolean;
}

/** Decides the verdict of a new or a stored history. Every command and the library get theirs here, so they agree. */
export function decideVerdict(
  { history, requests, checks, scenario, stopped, isSelection = false }: CheckedHistory,
  { blackBox, minOk }: CheckOverrides,
): Pick<RunResult, 'verdict' | 'unmet'> {
  const { spec, system } = history.header;
  const promises = spec.promises ?? SYSTEMS[system]?.spec.promises;
  const planned = scenario && stopped === undefined ? countDueOperations(scenario, history) : undefined;
  const author = authorOf(history.header);
  const bypass = requireProxiedTraffic(history);
  if (bypass !== undefined)
    return { verdict: concludeRun(checks, requests, history, { amend: () => [bypass] }), unmet: [] };
  const asked = isSelection ? undefined : scenario;
  const unmet = [
    ...(asked ? findUnmetExpectations(asked, history, stopped !== undefined) : []),
    ...checkMinOk(history, minOk, planned),
  ];
  const amend = (obligations: Obligation[]) => [
    ...(isSelection ? obligations : requireCompletion(obligations, history, stopped)),
    ...(asked ? listPlanObligations(asked, history, author) : []),
    ...listExpectations(asked ?? {}, unmet, stopped, history),
  ];
  const verdict = concludeRun(checks, requests, history, { promises, blackBox, planned, isSelection, author, amend });
  // The report may quote the history. Most seeds of a search are spared the scan, because a pass of nodes quotes nothing.
  if (verdict.verdict !== 'pass' || unmet.length > 0 || !traitsOf(spec).recordsTestedProcesses)
    rememberHistorySecrets(history);
  return { verdict, unmet };
}

/** Returns the number of operations of a scenario that ran to its end, unless that depends on timing. */
function countDueOperations(scenario: Scenario, history: History): number | undefined {
  const planned = countPlannedOperations(scenario);
  // Steps that were skipped for lack of a value have an obligation of their own.
  const skipped = scenario.steps === undefined ? 0 : rowsOfKind(history, 'run', 'unresolved').length;
  return planned === undefined ? undefined : planned - skipped + countAdminOperations(scenario, history);
}

/** The migrations of `move` and `reshard` are operations too, but their number is not known in advance. */
function countAdminOperations(scenario: Scenario, history: History): number {
  if (!hasAdminClient(scenario)) return 0;
  const invokes = rowsOfKind(history, 'client', 'invoke');
  return invokes.filter((row) => history.processes[history.process[row]!]!.participant === ADMIN_CLIENT).length;
}

/** Options from the command line or the library, which apply regardless of the scenario. */
export interface CheckOverrides {
  /** Assumes, rather than requires evidence for, properties that only a node's local events can show. */
  blackBox?: boolean | undefined;
  /** The minimum fraction of operations that must succeed. */
  minOk?: number | undefined;
  /** Checkers to run in addition to the scenario's. */
  checkers?: readonly (string | Checker)[];
}

/**
 * Returns an unmet expectation if fewer than `minOk` of the operations succeeded, counting those that were due but never
 * started.
 */
function checkMinOk(history: History, minOk: number | undefined, planned: number | undefined): UnmetExpectation[] {
  if (minOk === undefined) return [];
  const counts = measureExercise(history, planned).operations;
  const operations = counts.due;
  const ok = counts.tookEffect + counts.declined;
  if (ok >= minOk * operations) return [];
  const neverStarted = counts.neverStarted > 0 ? `; ${counts.neverStarted} never started` : '';
  const percent = (share: number) => `${Math.floor(share * 1000) / 10}%`;
  const summary = `${ok} of ${operations} operations succeeded (${percent(ok / operations)}), but at least ${percent(minOk)} must succeed${neverStarted}`;
  return [{ where: '--min-ok', summary, events: [] }];
}
