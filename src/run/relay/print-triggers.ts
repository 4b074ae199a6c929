import { matchWithinLimit, SLOW_PATTERN_ADVICE } from '../../support/patterns/bounded-match.js';
import { compilePrintPattern } from '../../support/patterns/print-pattern.js';
import type { KeyedFault } from './fault-decisions.js';

/** Matches what programs print against the patterns of `when.prints`. */
export interface PrintTriggers {
  /** Returns the lines of one output that this text completes. */
  split(output: string, text: string): string[];
  /** Returns how many of the lines match a fault's pattern. */
  count(plan: KeyedFault, pattern: string, lines: readonly string[]): number;
}

/** Such a pattern needs no time limit, which costs more than a match. */
const PLAIN_TEXT = /^[\w ]+$/;
/** The rest of a longer line is ignored. */
const MAX_LINE_LENGTH = 4096;

/** `missed` is called once for a fault whose pattern does not finish. It is not tried again. */
export function createPrintTriggers(missed: (plan: KeyedFault, why: string) => void): PrintTriggers {
  const unfinished = new Map<string, string>();
  const regexps = new Map<string, RegExp>();
  const abandoned = new Set<KeyedFault>();
  return {
    split(output, text) {
      const lines = ((unfinished.get(output) ?? '') + text).split('\n').map((line) => line.slice(0, MAX_LINE_LENGTH));
      unfinished.set(output, lines.pop()!);
      return lines.map((line) => line.trimEnd());
    },
    count(plan, pattern, lines) {
      if (lines.length === 0 || abandoned.has(plan)) return 0;
      if (PLAIN_TEXT.test(pattern)) return lines.filter((line) => line.includes(pattern)).length;
      const regexp = regexps.getOrInsertComputed(pattern, () => compilePrintPattern(pattern));
      const matched = matchWithinLimit(() => lines.filter((line) => regexp.test(line)).length);
      if (matched !== undefined) return matched.result;
      abandoned.add(plan);
      missed(plan, `its pattern did not finish on a line, so it was not tried again. ${SLOW_PATTERN_ADVICE}`);
      return 0;
    },
  };
}
