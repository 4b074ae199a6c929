/**
 * Guesses which requests have raced. A race that needed exact timing is lost when anything before it is removed. But its
 * operations have overlapped, and they usually race again if they start together on an idle system.
 */

import type { SystemSpec } from '../../../history/header.js';
import { isUpdateIn } from '../../../history/updates.js';
import type { PlannedOperation } from './candidate.js';
import type { TimedOperation } from './timeline.js';

/** Lists of operations in which the racing ones may be. Each is empty if no operation overlapped an update. */
export interface RaceGuesses {
  /** The likeliest pair, started together. */
  onePair: PlannedOperation[];
  /** Many pairs, one after another, each started together. */
  manyPairs: PlannedOperation[];
  /** The same pairs, for a race in which one request must be ahead of the other. */
  withOffsets: PlannedOperation[];
  /** The first updates, for a race that needs the state that earlier ones have left, such as the last free seat. */
  withSetUp: PlannedOperation[];
}

type Performed = Required<TimedOperation>;
type Pair = [Performed, Performed];

/** A larger guess would cost as much as a half of the run. */
const MAX_PAIRS = 32;
const MAX_SET_UP = 200;
/** An operation has this many times the median duration before the next begins, because it may have to connect first. */
const SPACING_FACTOR = 3;
/** Round times need no further runs to become readable. */
const SPACING_UNIT_NS = 50e6;
const START_UNIT_NS = 100e6;

/** Every guess also has the cited operations, which may be needed to show the damage. */
export function guessRaces(operations: readonly TimedOperation[], spec: Pick<SystemSpec, 'readOnly'>): RaceGuesses {
  const isUpdate = ({ planned }: TimedOperation) => isUpdateIn(spec, { ...planned.arguments, do: planned.operation });
  const relevant = operations.filter(
    (one): one is Performed => one.period !== undefined && (one.isWitness || isUpdate(one)),
  );
  const findPairs = (among: readonly Performed[]) =>
    selectDisjoint(rankPairs(listOverlaps(among).filter((pair) => pair.some(isUpdate))));
  const pairs = findPairs(relevant);
  const early = relevant.filter(({ isWitness }, i) => isWitness || i < MAX_SET_UP);
  const cited = relevant.filter(({ isWitness }) => isWitness);
  const durations = relevant.map(({ period }) => period.to - period.from).sort((a, b) => a - b);
  const spacing =
    Math.ceil((SPACING_FACTOR * durations[durations.length >> 1]! + 1) / SPACING_UNIT_NS) * SPACING_UNIT_NS;
  const arrange = (racing: readonly Pair[], others: readonly Performed[], keepsOffsets = false) =>
    pairs.length === 0 ? [] : arrangeInRounds(racing, others, spacing, keepsOffsets);
  return {
    onePair: arrange(pairs.slice(0, 1), cited),
    manyPairs: arrange(pairs.slice(0, MAX_PAIRS), cited),
    withOffsets: arrange(pairs.slice(0, MAX_PAIRS), cited, true),
    withSetUp: arrange(findPairs(early), early),
  };
}

function listOverlaps(operations: readonly Performed[]): Pair[] {
  const sorted = operations.toSorted((a, b) => a.period.from - b.period.from);
  return sorted.flatMap((first, i) =>
    sorted
      .slice(i + 1)
      .filter(({ period }) => period.from < first.period.to)
      .map((second): Pair => [first, second]),
  );
}

/** Prefers cited operations, then those with common arguments such as a key, and then those that began close together. */
function rankPairs(pairs: readonly Pair[]): Pair[] {
  return pairs
    .map((pair) => ({
      pair,
      cited: pair.filter(({ isWitness }) => isWitness).length,
      common: countCommonArguments(pair),
      offset: offsetOf(pair),
    }))
    .sort((a, b) => b.cited - a.cited || b.common - a.common || a.offset - b.offset)
    .map(({ pair }) => pair);
}

function offsetOf([first, second]: Pair): number {
  return second.period.from - first.period.from;
}

function countCommonArguments(pair: Pair): number {
  const [first, second] = pair.map(({ planned }) => new Set(listLeaves(planned.arguments)));
  return [...first!].filter((value) => second!.has(value)).length;
}

function listLeaves(value: unknown): unknown[] {
  if (value === null) return [];
  return typeof value === 'object' ? Object.values(value).flatMap(listLeaves) : [value];
}

/** An operation cannot occur twice, because its arguments may have to be unique. */
function selectDisjoint(pairs: readonly Pair[]): Pair[] {
  const taken = new Set<Performed>();
  return pairs.filter((pair) => {
    if (pair.some((one) => taken.has(one))) return false;
    for (const one of pair) taken.add(one);
    return true;
  });
}

/** Gives each pair, and each other operation, a round of its own. The rounds keep the order of the run. */
function arrangeInRounds(
  pairs: readonly Pair[],
  others: readonly Performed[],
  spacing: number,
  keepsOffsets: boolean,
): PlannedOperation[] {
  const paired = new Set(pairs.flat());
  const rounds = [...pairs, ...others.filter((one) => !paired.has(one)).map((one) => [one])];
  rounds.sort(([a], [b]) => a!.period.from - b!.period.from);
  let start = Math.ceil(rounds[0]![0]!.period.from / START_UNIT_NS) * START_UNIT_NS;
  return rounds.flatMap((round) => {
    const moved = round.map(({ planned, period }) => ({
      ...planned,
      after: start + (keepsOffsets ? period.from - round[0]!.period.from : 0),
    }));
    start = moved.at(-1)!.after + spacing;
    return moved;
  });
}
