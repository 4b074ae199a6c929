import type { Verdict } from '../../checkers/core/verdict.js';
import { pluralize } from '../support/pluralize.js';

/**
 * What there is to tell of one judged history, whether it was just run or only read: the input of every renderer.
 * `terminal`, `json` and `junit` are pure functions of it (and of the history, for the events' lines).
 */
export interface Report {
  /** The scenario's title; undefined where the history came from none. */
  scenario?: string;
  system: string;
  nodes: readonly string[];
  seed: number;
  /** Where it ran, in words: "in simulation", "on the embedded broker". */
  where: string;
  /** Path of the history; undefined when it was kept in memory. */
  history?: string;
  /** The file that a user gave: a scenario, a log, or somebody's output; and where in it the first violation is. */
  file?: string;
  line?: number;
  /** How long it took, in seconds; absent where nothing ran. */
  seconds?: number;
  /** Flags that `show` needs to see the same in the history as this report does. */
  showFlags?: readonly string[];
  expected: ExpectedVerdict;
  asExpected: boolean;
  verdict: 'pass' | 'fail' | 'unknown';
  /** One sentence: why this verdict. */
  because: string;
  checks: readonly Verdict[];
  /** Names of checks that ran by default and had nothing to judge. */
  notExercised: readonly string[];
  /** What the run never put to the test, and the like: it changes no verdict. */
  remarks?: readonly string[];
  /** Promises of the system that are taken on trust, since only its nodes' own events could show them. */
  onTrust?: readonly string[];
  /** What the original system would show in the end, line by line; absent where it would not fit. */
  prints?: readonly string[];
  /** Expectations of the scenario's own steps and final states that were not met. */
  unmet: readonly { where: string; summary: string; events: readonly number[] }[];
  /** The harness, the broker, or a node that never answered `init`. */
  broken?: string;
  /** Nodes that have gone silent, in a sentence: the run ended early because of them. */
  silent?: string;
  /** The words that call this program where the user stands: `npx touchstone`. */
  program: readonly string[];
  /** The words, after those, of the command that does it again. */
  again: readonly string[];
}

/** What the scenario expects. A history that is only checked is expected to pass. */
export type ExpectedVerdict = 'pass' | 'unknown' | { fail: readonly string[] };

/** `mutual-exclusion/stale-reply`: the name by which a scenario expects a violation. */
export function violatedRulesOf(checks: readonly Verdict[]): string[] {
  return [...new Set(checks.flatMap((check) => check.violations.map((v) => `${check.checker}/${v.rule}`)))];
}

/** What a reader should know of a result though it changes nothing about it, in sentences. */
export function caveatsOf({ onTrust = [], remarks = [] }: Report): string[] {
  const trusted = onTrust.length === 0 ? [] : [`Taken on trust: ${onTrust.join('; ')}.`];
  return [...trusted, ...remarks.map((warning) => `Note: ${warning}.`)];
}

export function formatExpectedVerdict(expected: ExpectedVerdict): string {
  return typeof expected === 'string' ? expected : `fail: ${expected.fail.join(', ')}`;
}

/**
 * What the scenario expects in vain, in a sentence; undefined where there is nothing, or a violation is worse news. Whoever tells
 * the verdict tells this first: a check that passes makes no such run green.
 */
export function describeMissedExpectation(report: Report): string | undefined {
  const { asExpected, verdict, expected, unmet } = report;
  const [first, ...others] = unmet;
  const takesPrecedence =
    verdict === 'pass' || (first !== undefined && (verdict === 'unknown' || hasExpectedVerdict(report)));
  if (asExpected || !takesPrecedence) return undefined;
  if (first === undefined) return `the scenario expects ${formatExpectedVerdict(expected)}, and every check passed`;
  const more = others.length === 0 ? '' : ` (and ${pluralize(others.length, 'thing')} more)`;
  return `${formatUnmetExpectation(report, first)}${more}`;
}

/** With its place: a line and a column alone look like a time of day. */
export function formatUnmetExpectation({ file }: Report, { where, summary }: Report['unmet'][number]): string {
  return `${file !== undefined && /^\d+:/.test(where) ? `${file.split(/[/\\]/).at(-1)}:` : ''}${where}: ${summary}`;
}

/** Whether the verdict, whatever the steps came to, is the one that the scenario expects. */
export function hasExpectedVerdict({ expected, verdict, checks }: Report): boolean {
  if (typeof expected === 'string') return verdict === expected;
  return [...new Set(expected.fail)].sort().join() === violatedRulesOf(checks).sort().join();
}

/** What a report is called: by the scenario, or else by the file. */
export function reportTitle({ scenario, history, system }: Report): string {
  return scenario ?? history ?? system;
}

/** What it came to in a word: the verdict, `missed` where the scenario expects something in vain, `broken` where there is no verdict at all. */
export function reportOutcome(report: Report): Report['verdict'] | 'missed' | 'broken' {
  if (report.broken !== undefined) return 'broken';
  return describeMissedExpectation(report) === undefined ? report.verdict : 'missed';
}
