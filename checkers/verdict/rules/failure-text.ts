import { basename } from 'node:path';
import { inspect, stripVTControlCharacters, types } from 'node:util';
import { truncateText } from '../../../src/support/text/format-text.js';
import { isUsersFile, listStackFrames } from '../../../src/support/user-code/assertion-errors.js';
import { EndlessCallError } from '../../../src/support/user-code/user-code-guards.js';
import type { RuleFailure } from './call-rule.js';

const MAX_VALUE_LENGTH = 80;
const MAX_ASSERTION_LENGTH = 240;

export function formatRuleValue(value: unknown, maxLength = MAX_VALUE_LENGTH): string {
  return truncateText(inspect(value, { breakLength: Infinity, compact: true, depth: 4 }), maxLength);
}

/** Returns " at FILE:LINE" for the innermost frame in the user's code, or nothing. */
export function formatThrowSite(error: unknown): string {
  const frame = listStackFrames(error).find(({ file }) => isUsersFile(file));
  return frame === undefined ? '' : ` at ${basename(frame.file)}:${frame.line}`;
}

/** Returns the message of an assertion error as one line. Generated diffs are replaced by the two values. */
export function describeAssertion(error: unknown): string {
  const { message, generatedMessage, operator, matcherResult, showDiff } = Object(error);
  const { actual, expected } = Object(matcherResult ?? error);
  const text = stripVTControlCharacters(String(message));
  const line = truncateText(
    text
      .replace(/ \/\/ .*/, '')
      .replace(/\s+/g, ' ')
      .trim(),
    MAX_ASSERTION_LENGTH,
  );
  const comparison = () => formatComparison(actual, expected);
  if (matcherResult !== undefined) return /^- Expected/m.test(text) && expected !== undefined ? comparison() : line;
  // Chai and Vitest abbreviate long values.
  if (generatedMessage === undefined)
    return showDiff && /…|Array\(|Object \(/.test(line)
      ? line.replace(/expected .* to (deeply |strictly )?equal .*/, comparison)
      : line;
  const isTruthTest = operator === '==' && expected === true;
  const isEquality = !isTruthTest && /^(==|strictEqual|deepEqual|deepStrictEqual)$/.test(operator);
  // Node.js looks for the expression at a column that compiling TypeScript has moved.
  if (generatedMessage) return isTruthTest ? 'the asserted condition is false' : isEquality ? comparison() : line;
  // Node.js appends a diff to the user's message.
  return isEquality ? `${truncateText(text.split('\n')[0], MAX_ASSERTION_LENGTH)} (${comparison()})` : line;
}

/** Long values are shown from shortly before their first difference. */
function formatComparison(actual: unknown, expected: unknown): string {
  const options = { breakLength: Infinity, compact: true, depth: 8, maxArrayLength: null, sorted: true };
  const [got, wanted] = [actual, expected].map((value) => inspect(value, options));
  let same = 0;
  while (same < got.length && got[same] === wanted[same]) same++;
  const from = same < MAX_VALUE_LENGTH * 0.75 ? 0 : same - MAX_VALUE_LENGTH / 2;
  const show = (text: string) => `${from > 0 ? '…' : ''}${truncateText(text.slice(from), MAX_VALUE_LENGTH)}`;
  return `expected ${show(wanted)}, but got ${show(got)}`;
}

const ADVICE: readonly [error: RegExp, advice: string][] = [
  [/read only|not extensible|Cannot delete/, 'What a rule gets is read-only: change a copy, as in [...list].sort()'],
  [/(expect|assert) is not defined/, 'Import assert from "node:assert", or expect from the package "expect" or "chai"'],
  [/^TypeError.*undefined/, 'Check the names of the fields, and that the outcome is "ok" before you read a result'],
  [/^/, 'Only an assertion error is a violation: use assert or expect'],
];

/** Completes a sentence that begins with the rule's name. `when` names the call. */
export function describeBrokenRule(failure: RuleFailure, when: string): string {
  if (failure.kind === 'async')
    return 'returned a promise, or left one unfinished. A rule must be synchronous: remove "async", also from its callbacks, and read the system in an operation';
  if (failure.kind === 'returned') {
    const value = formatRuleValue([failure.value].flat().find(types.isNativeError)?.toString() ?? failure.value);
    return `returned ${value} ${when}. A rule must throw: write assert(condition, message)`;
  }
  const { error } = failure;
  if (error instanceof EndlessCallError) return error.message;
  const { name, message } = Object(error);
  const thrown = message === undefined ? formatRuleValue(error) : `${name}: ${String(message).split('\n')[0]}`;
  const [, advice] = ADVICE.find(([pattern]) => pattern.test(thrown))!;
  return `threw ${truncateText(thrown, MAX_ASSERTION_LENGTH)}${formatThrowSite(error)}, ${when}. ${advice}`;
}
