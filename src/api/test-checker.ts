import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Checker, CheckerError } from '../../checkers/core/checker.js';
import { runChecker } from '../../checkers/core/run-checker.js';
import { UNKNOWN_REASONS, type Verdict } from '../../checkers/core/verdict.js';
import { adaptCustomChecker, type CustomChecker } from '../app/custom-checker.js';
import { UsageError } from '../app/usage-error.js';
import type { History } from '../history/history.js';
import { readLog } from '../history/import/formats.js';
import { historyFromEvents } from '../history/io/hand-written.js';
import { describeArgument } from './arguments.js';
import { withTrimmedStack } from './trim-stack.js';

/**
 * The contract suite for authors of checkers. `histories` is a folder of small logs whose names say what each must come to:
 * `pass-WHAT`, `fail-RULE-WHAT`, `unknown-REASON-WHAT`. Throws an error with all that the checker does not keep.
 */
export function testChecker(checker: CustomChecker, histories: string): void {
  withTrimmedStack(testChecker, () => {
    const problems = findCheckerContractProblems(
      adaptCustomChecker(checker, checker?.name ?? 'the checker'),
      loadCheckerFixtures(histories),
    );
    if (problems.length > 0)
      throw new CheckerError(
        `${checker.name} does not keep the contract of checkers:\n${problems.map((one) => `  ${one}\n`).join('')}`,
      );
  });
}

/** A history whose name says what it must come to. */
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
    throw new UsageError(`there is no folder of histories ${describeArgument(folder)}: ${(error as Error).message}.`);
  }
  const misnamed = files.find((file) => !FIXTURE_NAME.test(file));
  if (misnamed !== undefined)
    throw new UsageError(
      `${join(folder, misnamed)}: expected the name to say what it must come to, as in pass-at-rest.jsonl, fail-RULE.jsonl, unknown-vacuous.jsonl.`,
    );
  return files.map((name) => ({ name, history: readLog(join(folder, name)) }));
}

/** What a checker owes to whoever judges by it, as far as histories show: everything that it does not keep, in words. */
export function findCheckerContractProblems(checker: Checker, fixtures: readonly CheckerFixture[]): string[] {
  const rules = Object.keys(checker.rules);
  const violatedRules = new Set<string>();
  const problems: string[] = [];
  if (runChecker(checker, historyFromEvents({}, [])).verdict !== 'unknown')
    problems.push('an empty history does not come to unknown, though there is nothing in it to judge');
  for (const { name, history } of fixtures) {
    const before = fingerprint(history);
    const verdict = checkWithHeaderOptions(checker, deepFreeze(history));
    const again = checkWithHeaderOptions(checker, history);
    if (JSON.stringify(again) !== JSON.stringify(verdict))
      problems.push(`${name}: judged twice, it comes to two verdicts`);
    if (fingerprint(history) !== before) problems.push(`${name}: the checker changes the history`);
    const mismatch = describeMismatch(name, verdict, rules);
    if (mismatch !== undefined) problems.push(`${name}: ${mismatch}`);
    for (const { rule } of verdict.violations) violatedRules.add(rule);
  }
  for (const rule of rules)
    if (!violatedRules.has(rule)) problems.push(`no history breaks ${rule}: add fail-${rule}.jsonl`);
  if (!fixtures.some(({ name }) => name.startsWith('pass-'))) problems.push('no history passes: add pass-WHAT.jsonl');
  return problems;
}

/** With the options that the history's header asks for. */
export function checkWithHeaderOptions(checker: Checker, history: History): Verdict {
  return runChecker(checker, history, history.header.checks.find(({ name }) => name === checker.name)?.options);
}

/** Why a verdict is not the one that the history's name tells; undefined: it is. */
function describeMismatch(
  name: string,
  { verdict, reason, why, violations }: Verdict,
  rules: readonly string[],
): string | undefined {
  const [, expected, suffix] = FIXTURE_NAME.exec(name) as unknown as [string, Verdict['verdict'], string];
  const allowed = { pass: [], fail: rules, unknown: UNKNOWN_REASONS }[expected];
  const named = longestPrefix(suffix, allowed);
  if (expected !== 'pass' && named === undefined)
    return `after ${expected}- its name has ${expected === 'fail' ? 'no rule' : 'no reason'}: one of ${allowed.join(', ')}`;
  const found = [...new Set(violations.map(({ rule }) => rule))];
  const matches = verdict === expected && reason === (expected === 'unknown' ? named : undefined);
  if (matches && found.join() === (expected === 'fail' ? named : '')) return undefined;
  const because = {
    pass: '',
    fail: ` (${found.join(', ')}: ${violations[0]?.summary})`,
    unknown: ` (${reason}: ${why})`,
  };
  return `comes to ${verdict}${because[verdict]}`;
}

/** The longest word that a name begins with. */
function longestPrefix(name: string, words: readonly string[]): string | undefined {
  return words.filter((word) => name === word || name.startsWith(`${word}-`)).sort((a, b) => b.length - a.length)[0];
}

/** Everything that a history says, so that a change would be seen. */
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
