import { integerIn, keyedRandom, pickWeighted } from '../../../../src/hosts/node-api/random.js';

/** Random choices, each keyed by a label. They are independent, and a new choice leaves the others of a seed unchanged. */
export interface Choices {
  chance(label: string, probability: number): boolean;
  oneOf<T>(label: string, values: readonly T[]): T;
  weighted<Key extends string>(label: string, weights: Readonly<Record<Key, number>>): Key;
  /** Returns a subset that is not empty, in the given order. */
  someOf<T>(label: string, values: readonly T[], probability?: number): T[];
}

export function createChoices(seed: number): Choices {
  const sample = (label: string, ordinal = 0) => keyedRandom(seed, 'system', label)(ordinal);
  const oneOf = <T>(label: string, values: readonly T[]) => values[integerIn(sample(label), 0, values.length - 1)]!;
  return {
    chance: (label, probability) => sample(label) < probability,
    oneOf,
    weighted: (label, weights) => pickWeighted(sample(label), weights),
    someOf(label, values, probability = 0.5) {
      const chosen = values.filter((_, i) => sample(label, i + 1) < probability);
      return chosen.length > 0 ? chosen : [oneOf(label, values)];
    },
  };
}
