import { runInterruptibly } from '../user-code/user-code-guards.js';
import { UserError } from '../user-error.js';

/** A pattern in a user's schema backtracks too much. */
export class SlowPatternError extends UserError {
  override name = 'SlowPatternError';
}

/** The part of a RegExp that validators use. Ajv tells patterns apart by `toString`. */
export interface UserPattern {
  test(text: string): boolean;
  toString(): string;
}

/** The time that the slow matches of one pattern may take together. Signals are not handled meanwhile. */
const TIME_LIMIT_MS = 3000;
/** Only the time beyond this counts for a match, so that a long history does not use up the limit. */
const SLOW_MATCH_MS = 20;
/** A time limit costs more than most matches, so a match that needs at most this many steps runs without one. */
const CHEAP_STEPS = 1e6;

const patterns = new Map<string, UserPattern>();

/** Compiles the `pattern` of a JSON Schema. Its `test` throws SlowPatternError instead of blocking the process. */
export function compileUserPattern(source: string): UserPattern {
  if (!patterns.has(source)) patterns.set(source, withTimeLimit(new RegExp(source, 'u')));
  return patterns.get(source)!;
}

function withTimeLimit(pattern: RegExp): UserPattern {
  const cheapLength = findCheapLength(pattern.source);
  let spentMs = 0;
  return {
    toString: () => String(pattern),
    test(text) {
      if (text.length <= cheapLength) return pattern.test(text);
      const start = performance.now();
      try {
        const timeout = Math.ceil(Math.max(TIME_LIMIT_MS - spentMs, SLOW_MATCH_MS));
        const isMatch = runInterruptibly(() => pattern.test(text), { timeout });
        const elapsedMs = performance.now() - start;
        // A busy machine delays a few matches of any pattern. The many fast ones make up for those.
        spentMs = Math.max(0, spentMs + elapsedMs - SLOW_MATCH_MS);
        return isMatch;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
        spentMs = 0;
        throw new SlowPatternError(
          `The schema pattern ${pattern.source} reached its time limit of ${TIME_LIMIT_MS / 1000} s, on a string of ` +
            `${text.length} characters. Rewrite it so that it backtracks less. The usual cause is a repetition inside ` +
            'a repetition, as in (a+)*.',
        );
      }
    },
  };
}

/** Returns a length up to which no string makes the pattern backtrack much. The estimate is generous. */
function findCheapLength(source: string): number {
  const structure = source.replace(/\\[pPu]\{[^}]*\}|\\.|\[(?:\\.|[^\]\\])*\]/gs, 'x').replaceAll('(?', '(');
  const count = (token: RegExp) => structure.match(token)?.length ?? 0;
  if (/\)[*+{]/.test(structure)) return 8;
  // Each choice may double the work, and each repetition may multiply it by the length. So may an unanchored start.
  const steps = CHEAP_STEPS / 2 ** count(/[?|]/g);
  const degree = count(/[*+]|,\d*\}/g) + Number(!structure.startsWith('^') || structure.includes('|'));
  return steps < 1 ? 0 : steps ** (1 / Math.max(degree, 1));
}
