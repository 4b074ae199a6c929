import type { GuessHints } from './guess-writers.js';

/** After this many identical guesses in a row, most hints have been tried. */
export const MAX_REPEATED_GUESSES = 7;

/**
 * Collects hints from failed guesses. Each time an indeterminate transaction lies on a cycle, it gets a different hint.
 *
 *     b -ww-> a on x, a -rw-> c on y, and a is indeterminate
 *     successive guesses: a wrote y later; a wrote x earlier; a wrote one of its keys later; a did not commit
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
    /** The number of cycles that the transaction has been blamed for. */
    conflictCount: (t: number) => conflicts.get(t) ?? 0,
    /**
     * Records that t lies on a cycle, which enters it through `incomingKey` and leaves it through `outgoingKey`. `keys`
     * are all the keys that t wrote.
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
