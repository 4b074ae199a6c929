import { judgeAll, requestFor } from '../../checkers/judge-all.js';
import { shareOf } from '../../checkers/remarks.js';
import { overallVerdict, type RunVerdict } from '../../checkers/run-verdict.js';
import type { Checker } from '../../checkers/verdict/checker.js';
import type { Verdict } from '../../checkers/verdict/verdict.js';
import type { History } from '../history/history.js';
import type { Expectation, Scenario } from '../scenario/scenario.js';
import { SYSTEMS } from '../systems/registry.js';
import { unmetExpectations } from './expectations.js';
import type { RunResult, Unmet } from './result.js';
import { plannedIn } from './standing.js';

/**
 * What a recorded run comes to: every check, the scenario's own expectations, and whether all is as expected. A run that
 * broke or ended early (`stopped` says why) can still show what is wrong, and not that all is right.
 */
export function judgeRun(
  scenario: Scenario,
  history: History,
  stopped?: string,
  { blackBox, minOk, checkers = [] }: Demands = {},
  onProgress?: (text: string) => void,
): Pick<RunResult, 'checks' | 'unmet' | 'verdict' | 'asExpected'> {
  const requests = [
    ...scenario.checks.map((check) => (checkers.includes(check.name) ? { ...check, named: true } : check)),
    ...checkers.filter((one) => !scenario.checks.some(({ name }) => name === one)).map((one) => requestFor(one)),
  ];
  const checks = judgeAll(history, requests, onProgress);
  const unmet = [...unmetExpectations(scenario, history, stopped !== undefined), ...unmetShare(history, minOk)];
  const { promises } = SYSTEMS[scenario.system]?.spec ?? {};
  const verdict = unlessStopped(stopped, overallVerdict(checks, requests, history, { promises, blackBox }));
  if (stopped === undefined) verdict.remarks.push(...neverBegun(scenario, history));
  const isMet = isExpected(scenario.expect, verdict.verdict, brokenRules(checks));
  // A scenario that expects unknown does not mean this.
  const asExpected = unmet.length === 0 && isMet && (stopped === undefined || verdict.verdict === 'fail');
  return { checks, unmet, verdict, asExpected };
}

/** What is left to a client that is down for good is left undone, and shows in no count. */
function neverBegun(scenario: Scenario, history: History): string[] {
  const planned = plannedIn(scenario);
  const left = planned - shareOf(history).operations;
  return left > 0 ? [`${left} of ${planned} operations never began, as their clients were down`] : [];
}

/** A run that was `stopped` before its end, for the reason given, does not pass. */
export function unlessStopped(stopped: string | undefined, judged: RunVerdict): RunVerdict {
  if (stopped === undefined || judged.verdict !== 'pass') return judged;
  return { ...judged, verdict: 'unknown', because: stopped, onTrust: [] };
}

/** What a user asks for on the command line, whatever the scenario says. */
export interface Demands {
  /** Promises that only a node's own events can show are taken on trust. */
  blackBox?: boolean | undefined;
  /** The least share of operations that have to succeed. */
  minOk?: number | undefined;
  /** By whom a run is judged besides the checks of its scenario. */
  checkers?: readonly (string | Checker)[];
}

/** Too few operations that succeeded, as an expectation that was not met. */
export function unmetShare(history: History, minOk: number | undefined): Unmet[] {
  const { operations, ok } = shareOf(history);
  if (minOk === undefined || ok >= minOk * operations) return [];
  const percent = (share: number) => `${Math.floor(share * 1000) / 10}%`;
  const summary = `${ok} of ${operations} operations succeeded, ${percent(ok / operations)}; at least ${percent(minOk)} were asked for`;
  return [{ where: '--min-ok', summary, events: [] }];
}

/** The rules that were violated, as checker/rule, sorted and each once. */
export function brokenRules(checks: readonly Verdict[]): string[] {
  const rules = checks.flatMap(({ checker, violations }) => violations.map(({ rule }) => `${checker}/${rule}`));
  return [...new Set(rules)].sort();
}

function isExpected(expect: Expectation, verdict: string, broken: readonly string[]): boolean {
  if ('verdict' in expect) return verdict === expect.verdict;
  const expected = [...new Set(expect.fail)].sort();
  return expected.length === broken.length && expected.every((rule, place) => rule === broken[place]);
}
