/**
 * A service mostly fails through one outage, which damages the work before it, during it or after it. The damage may show
 * much later, so the outage that is nearest to the evidence is only the first guess.
 */

import { faultKindOfEntry } from '../../../history/fault-kinds.js';
import type { SystemSpec } from '../../../history/header.js';
import { isUpdateIn } from '../../../history/updates.js';
import type { PlannedOperation } from './candidate.js';
import type { TimedFault, TimedOperation } from './timeline.js';

interface FailedRun {
  spec: Pick<SystemSpec, 'readOnly'>;
  operations: readonly TimedOperation[];
  faults: readonly TimedFault[];
  /** The times of the cited events. */
  moments: readonly number[];
}

const MAX_SINGLES = 6;
const MAX_OVERLAPS = 2;

/** Returns outages, alone and then with those that they overlap, each with at most three updates. The likeliest comes first. */
export function guessOutages({ spec, operations, faults, moments }: FailedRun) {
  const updates = operations.filter(({ planned }) => isUpdateIn(spec, { do: planned.operation }));
  const outages = faults.filter(({ entry }) => faultKindOfEntry(entry)?.isOutage);
  if (updates.length === 0 || outages.length === 0) return [];
  const last = outages.findLast(({ from }) => from <= moments.at(-1)!) ?? outages[0];
  // Of the outages with the same kind and target, the longest is likely to do whatever the others do.
  const longestFirst = outages.toSorted((a, b) => b.to - b.from - (a.to - a.from));
  const distinct = [...Map.groupBy(longestFirst, describeEffect).values()].map(([longest]) => longest);
  const singles = [...new Set([last, ...distinct])].slice(0, MAX_SINGLES);
  const overlaps = singles
    .map(({ from, to }) => outages.filter((other) => other.from <= to && other.to >= from))
    .filter(({ length }) => length > 1)
    .slice(0, MAX_OVERLAPS);
  return [...singles.map((one) => [one]), ...overlaps].map((kept) => ({
    faults: kept,
    operations: selectAround(updates, kept[0].from, Math.max(...kept.map(({ to }) => to))),
  }));
}

function describeEffect({ entry: { at: _at, for: _for, when: _when, stream: _stream, ...effect } }: TimedFault) {
  return JSON.stringify(effect);
}

/** Selects one update from before the period, one from within it and one from after it. */
function selectAround(updates: readonly TimedOperation[], from: number, to: number): PlannedOperation[] {
  const between = (start: number, end: number) =>
    updates.filter(({ planned: { after } }) => after >= start && after < end);
  // One that certainly had no effect, as on a connection that the outage had closed, would have none again.
  const choose = (nearestFirst: TimedOperation[]) =>
    (nearestFirst.find(({ period }) => period !== undefined) ?? nearestFirst[0])?.planned ?? [];
  return [between(-Infinity, from).reverse(), between(from, to), between(to, Infinity)].flatMap(choose);
}
