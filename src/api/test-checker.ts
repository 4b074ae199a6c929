import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Checker, CheckerError } from '../../checkers/base/checker.js';
import { UNKNOWN_REASONS, type Verdict } from '../../checkers/base/verdict.js';
import { adaptCustomChecker, type CustomChecker } from '../../checkers/verdict/custom-checker.js';
import type { AnyRules } from '../../checkers/verdict/rules/types.js';
import { runChecker } from '../../checkers/verdict/run-checker.js';
import { UsageError } from '../app/usage-error.js';
import type { History } from '../history/history.js';
import { historyFromEvents } from '../history/io/hand-written.js';
import { readLog } from '../history/logs/read-log.js';
import { describeArgument } from './arguments.js';
import { withTrimmedStack } from './trim-stack.js';

/**
 * Tests a custom checker against the contract that all checkers must meet.
 *
 * @param checker The checker or the rules to test.
 * @param histories A directory of small logs. Each file name gives the expected verdict: `pass-NAME`, `fail-RULE-NAME`
 *   or `unknown-REASON-NAME`.
 * @throws An error that lists every way in which the checker breaks the contract.
 * @example
 * test('meets the checker contract', () => testChecker(smallTransfers, 'testdata'));
 */
export function testChecker(checker: CustomChecker | AnyRules, histories: string): void {
  withTrimmedStack(testChecker, () => {
    const adapted = adaptCustomChecker(checker, (checker as CustomChecker)?.name ?? 'the checker');
    const problems = findCheckerContractProblems(adapted, loadCheckerFixtures(histories));
    if (problems.length > 0)
      throw new CheckerError(
        `${adapted.name} does not meet the checker contract:\n${problems.map((problem) => `  ${problem}\n`).join('')}`,
      );
  });
}

/** A history whose file name gives its expected verdict. */
export interface CheckerFixture {
  name: string;
  history: History;
}

const FIXTURE_NAME = /^(pass|fail|unknown)-([A-Za-z0-9-]+)\.\w+(\.gz)?$/;

export function loadCheckerFixtures(folder: string): CheckerFixture[] {
  let files: string[];
  try {
    files = readdirSync(folder)
      .filter((file) => !file.endsWith('golden.txt'))
      .sort();
  } catch (error) {
    throw new UsageError(
      `cannot read the directory of histories ${describeArgument(folder)}: ${(error as Error).message}.`,
    );
  }
  const misnamed = files.find((file) => !FIXTURE_NAME.test(file));
  if (misnamed !== undefined)
    throw new UsageError(
      `${join(folder, misnamed)}: the file name must give the expected verdict, as in pass-NAME.jsonl, fail-RULE.jsonl or unknown-vacuous.jsonl.`,
    );
  return files.map((name) => ({ name, history: readLog(join(folder, name)) }));
}

/** Runs a checker on its fixtures and returns one message for each breach of the checker contract. */
export function findCheckerContractProblems(checker: Checker, fixtures: readonly CheckerFixture[]): string[] {
  const rules = Object.keys(checker.rules);
  const violatedRules = new Set<string>();
  const problems: string[] = [];
  if (runChecker(checker, historyFromEvents({}, [])).verdict !== 'unknown')
    problems.push('the verdict for an empty history must be unknown, because there is nothing to check');
  for (const { name, history } of fixtures) {
    const before = fingerprint(history);
    const verdict = checkWithHeaderOptions(checker, deepFreeze(history));
    const again = checkWithHeaderOptions(checker, history);
    if (JSON.stringify(again) !== JSON.stringify(verdict))
      problems.push(`${name}: two runs of the checker gave different verdicts`);
    if (fingerprint(history) !== before) problems.push(`${name}: the checker modified the history`);
    const mismatch = describeMismatch(name, verdict, rules);
    if (mismatch !== undefined) problems.push(`${name}: ${mismatch}`);
    for (const { rule } of verdict.violations) violatedRules.add(rule);
  }
  for (const rule of rules)
    if (!violatedRules.has(rule)) problems.push(`no history violates ${rule}: add fail-${rule}.jsonl`);
  if (!fixtures.some(({ name }) => name.startsWith('pass-'))) problems.push('no history passes: add pass-NAME.jsonl');
  return problems;
}

/** Runs a checker with the options that the history's header gives for it. */
export function checkWithHeaderOptions(checker: Checker, history: History): Verdict {
  return runChecker(checker, history, history.header.checks.find(({ name }) => name === checker.name)?.options);
}

/** Describes how a verdict differs from the one in the fixture's name. Returns undefined if they match. */
function describeMismatch(
  name: string,
  { verdict, reason, why, violations }: Verdict,
  rules: readonly string[],
): string | undefined {
  const [, expected, suffix] = FIXTURE_NAME.exec(name) as unknown as [string, Verdict['verdict'], string];
  const allowed = { pass: [], fail: rules, unknown: UNKNOWN_REASONS }[expected];
  const named = longestPrefix(suffix, allowed);
  if (expected !== 'pass' && named === undefined)
    return `"${expected}-" must be followed by ${expected === 'fail' ? 'a rule' : 'a reason'}: one of ${allowed.join(', ')}`;
  const found = [...new Set(violations.map(({ rule }) => rule))];
  const matches = verdict === expected && reason === (expected === 'unknown' ? named : undefined);
  if (matches && found.join() === (expected === 'fail' ? named : '')) return undefined;
  const because = {
    pass: '',
    fail: ` (${found.join(', ')}: ${violations[0]?.summary})`,
    unknown: ` (${reason}: ${why})`,
  };
  return `the verdict is ${verdict}${because[verdict]}`;
}

/** Returns the longest of `words` that `name` starts with, as a whole hyphen-separated prefix. */
function longestPrefix(name: string, words: readonly string[]): string | undefined {
  return words.filter((word) => name === word || name.startsWith(`${word}-`)).sort((a, b) => b.length - a.length)[0];
}

/** Serializes a history's header and columns, to detect whether a checker modifies them. */
function fingerprint(history: History): string {
  const columns = Object.entries(history).filter(([, value]) => ArrayBuffer.isView(value));
  const values = columns.map(([name, column]) => [name, Array.from(column as Int32Array)]);
  return JSON.stringify([history.header, history.kinds, history.processes, values]);
}

function deepFreeze<T>(value: T): T {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || Object.isFrozen(value)) return value;
  Object.freeze(value);
  for (const part of Object.values(value)) deepFreeze(part);
  return value;
}
