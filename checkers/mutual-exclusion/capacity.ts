/**
 * Says which critical sections of one lock may overlap:
 *
 *     the system file has     sections that may be inside together
 *     neither key             one
 *     permits: 3              any three
 *     shared: FIELD           any number of shared ones, or one exclusive one
 *     both                    three shared ones, or one exclusive one
 */

import type { History } from '../../src/history/history.js';
import type { MutualExclusionSpec } from '../../src/history/lock-spec.js';
import { readNamedField } from '../../src/history/rename.js';
import { joinWithAnd, truncateText } from '../../src/support/text/format-text.js';
import type { FindingsBuilder } from '../base/findings.js';
import { formatIncarnation } from '../evidence/events/incarnations.js';

type Capacity = Pick<MutualExclusionSpec, 'permits' | 'shared'>;

export interface Holder {
  process: number;
  /** Set only if the spec has `shared`. */
  isShared?: boolean | undefined;
}

/** The earlier sections that leave no room for a new one, provided that `needed` of them are really inside. */
export interface Crowd<Section extends Holder = Holder> {
  rivals: Section[];
  needed: number;
}

export function allowsOverlap({ permits = 1, shared }: Capacity): boolean {
  return permits > 1 || shared !== undefined;
}

/** Returns how many sections may be inside together, if none of them is exclusive. */
export function permitsOf({ permits, shared }: Capacity): number {
  return permits ?? (shared === undefined ? 1 : Infinity);
}

export function isExclusive({ isShared }: Holder): boolean {
  return isShared === false;
}

/** Whether two sections must not overlap, however many permits there are. */
export function excludeEachOther(a: Holder, b: Holder): boolean {
  return isExclusive(a) || isExclusive(b);
}

/** Returns each reason why a section must not begin while those in `inside` last. */
export function findCrowds<Section extends Holder>(
  spec: Capacity,
  entering: Holder,
  inside: readonly Section[],
): Crowd<Section>[] {
  const conflicting = inside.filter((other) => excludeEachOther(other, entering));
  const compatible = inside.filter((other) => !excludeEachOther(other, entering));
  const crowds = [
    { rivals: conflicting, needed: 1 },
    { rivals: compatible, needed: permitsOf(spec) },
  ];
  return crowds.filter(({ rivals, needed }) => rivals.length >= needed);
}

/** Returns the overlaps without those of a crowd that no longer has enough of them. */
export function keepCrowded<Overlap extends { crowd?: Crowd }>(overlaps: readonly Overlap[]): Overlap[] {
  const byCrowd = Map.groupBy(overlaps, ({ crowd }) => crowd);
  return overlaps.filter(({ crowd }) => crowd === undefined || byCrowd.get(crowd)!.length >= crowd.needed);
}

/** A pattern reads a printed Boolean as text. */
const BOOLEANS = new Map<unknown, boolean>([
  [true, true],
  [false, false],
  ['true', true],
  ['false', false],
  ['True', true],
  ['False', false],
]);

/**
 * Returns a function that reads `isShared` from one of the events `rows`. A missing field means false, unless they all lack it:
 * its name may then be wrong. A section that cannot be read counts as shared, which cannot cause a violation, and leaves the check undecided.
 */
export function createModeReader({ history, unjudged }: FindingsBuilder, { shared }: Capacity, rows: Iterable<number>) {
  const valueAt = (row: number) => readNamedField(history.body(row), shared!);
  const hasField = shared !== undefined && Iterator.from(rows).some((row) => valueAt(row) !== undefined);
  return (row: number): boolean | undefined => {
    if (shared === undefined) return undefined;
    const value = valueAt(row);
    const isShared = hasField ? BOOLEANS.get(value ?? false) : undefined;
    if (isShared !== undefined) return isShared;
    const why = hasField
      ? `the field "${shared}" of event ${row} is ${truncateText(JSON.stringify(value), 40)}. mutualExclusion.shared must name a field that is true or false`
      : `no section began with the field "${shared}" (event ${row}). Report it as true or false, or correct mutualExclusion.shared`;
    unjudged('physical-overlap', 'ambiguous', why, 'unstated-assumption');
    return true;
  };
}

/** Formats holders as `n1, n2 (2 sections) and n3`. */
export function formatHolders(history: History, holders: readonly Holder[]): string {
  const byName = Map.groupBy(holders, ({ process }) => formatIncarnation(history, process));
  return joinWithAnd([...byName].map(([name, own]) => (own.length > 1 ? `${name} (${own.length} sections)` : name)));
}

/** Returns the clause that says why these sections must not be inside together. */
export function formatBrokenLimit(history: History, spec: Capacity, holders: readonly Holder[]): string {
  const exclusive = holders.findLast(isExclusive);
  if (exclusive !== undefined) return `${formatIncarnation(history, exclusive.process)} had exclusive access`;
  return permitsOf(spec) === 1 ? 'it admits only one' : `it has only ${permitsOf(spec)} permits`;
}

export function formatAccess({ isShared }: Holder): string {
  return isShared === undefined ? '' : ` with ${isShared ? 'shared' : 'exclusive'} access`;
}
