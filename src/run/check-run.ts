import type { Checker } from '../../checkers/core/checker.js';
import { matchesExpectedVerdict } from '../../checkers/core/expected-verdict.js';
import { createCheckerRequest, runCheckers } from '../../checkers/core/run-checkers.js';
import { computeRunVerdict, type RunVerdict } from '../../checkers/core/run-verdict.js';
import { countOperationOutcomes } from '../../checkers/core/run-warnings.js';
import type { History } from '../history/history.js';
import type { Scenario } from '../scenario/scenario.js';
import { SYSTEMS } from '../systems/registry.js';
import { findUnmetExpectations } from './expectations.js';
import type { RunResult, UnmetExpectation } from './result.js';
import { countPlannedOperations } from './runner/progress.js';

/**
 * What a recorded run comes to: every check, the scenario's own expectations, and whether all is as expected. A run that
 * broke or ended early (`stopped` says why) can still show what is wrong, and not that all is right.
 */
export function checkRun(
  scenario: Scenario,
  history: History,
  stopped?: string,
  { blackBox, minOk, checkers = [] }: CheckOverrides = {},
  onProgress?: (text: string) => void,
): Pick<RunResult, 'checks' | 'unmet' | 'verdict' | 'asExpected'> {
  const requests = [
    ...scenario.checks.map((check) => (checkers.includes(check.name) ? { ...check, named: true } : check)),
    ...checkers
      .filter((one) => !scenario.checks.some(({ name }) => name === one))
      .map((one) => createCheckerRequest(one)),
  ];
  const checks = runCheckers(history, requests, onProgress);
  const unmet = [...findUnmetExpectations(scenario, history, stopped !== undefined), ...checkMinOk(history, minOk)];
  const { promises } = SYSTEMS[scenario.system]?.spec ?? {};
  const verdict = downgradeIfStopped(stopped, computeRunVerdict(checks, requests, history, { promises, blackBox }));
  if (stopped === undefined) verdict.remarks.push(...warnNeverStarted(scenario, history));
  const expected = 'fail' in scenario.expect ? scenario.expect : scenario.expect.verdict;
  const isMet = matchesExpectedVerdict(expected, verdict.verdict, checks);
  // A scenario that expects unknown does not mean this.
  const asExpected = unmet.length === 0 && isMet && (stopped === undefined || verdict.verdict === 'fail');
  return { checks, unmet, verdict, asExpected };
}

/** What is left to a client that is down for good is left undone, and shows in no count. */
function warnNeverStarted(scenario: Scenario, history: History): string[] {
  const planned = countPlannedOperations(scenario);
  const missing = planned - countOperationOutcomes(history).operations;
  return missing > 0 ? [`${missing} of ${planned} operations never began, as their clients were down`] : [];
}

/** A run that was `stopped` before its end, for the reason given, does not pass. */
export function downgradeIfStopped(stopped: string | undefined, verdict: RunVerdict): RunVerdict {
  if (stopped === undefined || verdict.verdict !== 'pass') return verdict;
  return { ...verdict, verdict: 'unknown', because: stopped, onTrust: [] };
}

/** What a user asks for on the command line, whatever the scenario says. */
export interface CheckOverrides {
  /** Promises that only a node's own events can show are taken on trust. */
  blackBox?: boolean | undefined;
  /** The least share of operations that have to succeed. */
  minOk?: number | undefined;
  /** By whom a run is judged besides the checks of its scenario. */
  checkers?: readonly (string | Checker)[];
}

/** Too few operations that succeeded, as an expectation that was not met. */
export function checkMinOk(history: History, minOk: number | undefined): UnmetExpectation[] {
  const { operations, ok } = countOperationOutcomes(history);
  if (minOk === undefined || ok >= minOk * operations) return [];
  const percent = (share: number) => `${Math.floor(share * 1000) / 10}%`;
  const summary = `${ok} of ${operations} operations succeeded, ${percent(ok / operations)}; at least ${percent(minOk)} were asked for`;
  return [{ where: '--min-ok', summary, events: [] }];
}
