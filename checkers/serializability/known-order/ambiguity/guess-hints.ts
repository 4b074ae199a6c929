import type { GuessHints } from './guess-writers.js';

/** After so many strikes most has been tried once. */
export const MAX_REPEATED_GUESSES = 7;

/**
 * What did not fit, and what is tried in its place: each time that a transaction does not, something else.
 *
 *     b -ww-> a by x, a -rw-> c by y, and who knows what a made
 *     the next guess has a write y later, the one after that x earlier, then has it do nothing
 */
export function createGuessHints() {
  const excluded = new Set<number>();
  const late = new Map<number, Set<number>>();
  const early = new Map<number, Set<number>>();
  const conflicts = new Map<number, number>();

  function addHint(hintsByKey: Map<number, Set<number>>, k: number | undefined, t: number): void {
    if (k === undefined) return;
    const others = hintsByKey.get(k);
    if (others === undefined) hintsByKey.set(k, new Set([t]));
    else others.add(t);
  }

  return {
    excluded,
    late,
    early,
    /** How often a transaction did not fit. */
    conflictCount: (t: number) => conflicts.get(t) ?? 0,
    /**
     * Notes that a transaction is on a cycle, which comes to it by a version of one key and leaves it by one of another.
     * `keys`: all that it wrote.
     */
    recordConflict(
      t: number,
      incomingKey: number | undefined,
      outgoingKey: number | undefined,
      keys: readonly number[],
    ): void {
      const times = conflicts.get(t) ?? 0;
      const attempt = times % (keys.length + 4);
      conflicts.set(t, times + 1);
      if (attempt === 0) addHint(late, outgoingKey, t);
      else if (attempt === 1) addHint(early, incomingKey, t);
      else {
        for (const hintsByKey of [late, early]) for (const others of hintsByKey.values()) others.delete(t);
        if (attempt < keys.length + 2) addHint(late, keys[attempt - 2], t);
        else if (attempt === keys.length + 2) excluded.add(t);
        else excluded.delete(t);
      }
    },
  } satisfies GuessHints & Record<string, unknown>;
}
