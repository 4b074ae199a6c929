import { integerIn, keyedRandom, pickWeighted, randomSequence } from '../../../hosts/node-api/random.js';

/** A sequence of random choices. It uses exact arithmetic only, so a seed gives the same scenario on every machine. */
export interface Draws {
  chance(probability: number): boolean;
  between(low: number, high: number): number;
  integer(low: number, high: number): number;
  /** Like `between`, but each doubling of the value is about equally likely. `low` must be positive. */
  magnitude(low: number, high: number): number;
  pick<Item>(items: readonly Item[]): Item;
  /** Returns up to `count` distinct items, each chosen in proportion to its weight. */
  sample<Item>(items: readonly Item[], count: number, weightOf?: (item: Item) => number): Item[];
}

/** Each `purpose` has its own sequence, so a change to one part of a scenario leaves the others as they were. */
export function createDraws(seed: number, purpose: string): Draws {
  const random = randomSequence(keyedRandom(seed, 'generate', purpose));
  const between = (low: number, high: number) => low + random() * (high - low);
  const integer = (low: number, high: number) => integerIn(random(), low, high);
  return {
    between,
    integer,
    chance: (probability) => random() < probability,
    pick: (items) => items[integer(0, items.length - 1)]!,
    magnitude(low, high) {
      const starts = [low];
      while (starts.at(-1)! * 2 < high) starts.push(starts.at(-1)! * 2);
      const start = starts[integer(0, starts.length - 1)]!;
      return between(start, Math.min(2 * start, high));
    },
    sample(items, count, weightOf = () => 1) {
      const rest = [...items];
      return Array.from({ length: Math.min(count, items.length) }, () => {
        const weights = Object.fromEntries(rest.map((item, index) => [index, weightOf(item)]));
        return rest.splice(Number(pickWeighted(random(), weights)), 1)[0]!;
      });
    },
  };
}

/** Formats milliseconds as a positive duration of a scenario. */
export function toDuration(ms: number): string {
  return `${ms < 10 ? Math.max(0.1, Math.round(ms * 10) / 10) : Math.round(ms)}ms`;
}
