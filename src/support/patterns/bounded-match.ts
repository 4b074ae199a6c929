import { runInterruptibly } from '../user-code/user-code-guards.js';

/** A sound pattern needs microseconds for a line. */
const MATCH_TIMEOUT_MS = 2000;

export const SLOW_PATTERN_ADVICE = 'Remove nested repetitions such as (a+)+';

/** Runs a user's regular expressions. Returns undefined if they backtrack without end. */
export function matchWithinLimit<Result>(match: () => Result): { result: Result } | undefined {
  try {
    return { result: runInterruptibly(match, { timeout: MATCH_TIMEOUT_MS }) };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return undefined;
    throw error;
  }
}

export function findFirstMatch(regexp: RegExp, texts: readonly string[]): RegExpExecArray | undefined {
  for (const text of texts) {
    const match = regexp.exec(text);
    if (match !== null) return match;
  }
  return undefined;
}
