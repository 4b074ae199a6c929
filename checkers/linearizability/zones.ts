import { OBJECT_OP, type ObjectLog } from '../../src/history/object-log.js';
import { getOrCreate } from '../analysis/collections.js';

/** The operations that show that a register has no order: those of one value, or of two. */
export type ZoneConflict = readonly number[];

/** When a value is in its register: from the first end to the last beginning among its operations. */
interface Zones {
  count: number;
  object: Int32Array;
  /** Places of operations: the write, -1 for none; the one that ended first, and the one that began last. */
  write: Int32Array;
  first: Int32Array;
  last: Int32Array;
}

/**
 * One clash for each register that has any, in nearly linear time (Gibbons and Korach 1997). Of a value that is written once all
 * lies between its write and the next one, so that values follow each other. From the first end to the last beginning among its
 * operations the value must be there: two such spans may not overlap, and no value fits wholly into another's span.
 *
 *     write 1 |--|       read 1 |--|      1 is there in between
 *            write 2 |--|                 and 2 has no room
 *
 * Taken for granted is that nothing was there at the start that somebody writes. `isExact`: registers without a clash have an
 * order, for all values are written once at most, and there is no `cas`.
 */
export function findZoneConflicts(log: ObjectLog): { conflicts: ZoneConflict[]; isExact: boolean } {
  const { spans: zones, isExact } = computeZones(log);
  if (zones.count > MAX_ZONES) return { conflicts: [], isExact: false };
  const { object, write, first, last } = zones;
  const endOf = (index: number) => (log.end[index] < 0 ? Number.POSITIVE_INFINITY : log.end[index]);
  const conflicts = new Map<number, ZoneConflict>();
  const addConflict = (...indexes: number[]) => {
    const present = [...new Set(indexes)].filter((index) => index >= 0);
    getOrCreate(conflicts, log.object[present[0]], () => present);
  };
  const from = new Float64Array(zones.count);
  const to = new Float64Array(zones.count);
  for (let v = 0; v < zones.count; v++) {
    // What was there at the start was there before all.
    from[v] = write[v] < 0 ? -1 : endOf(first[v]);
    to[v] = log.invoke[last[v]];
    if (write[v] >= 0 && from[v] < log.invoke[write[v]]) addConflict(first[v], write[v]);
  }
  /** By object: the span that reaches furthest of those that have begun. */
  const widest = new Int32Array(log.keys.length).fill(-1);
  for (const v of sortZones(from, to)) {
    const before = widest[object[v]];
    const isForwardZone = from[v] < to[v];
    const isConflict = before >= 0 && from[v] < to[before] && (isForwardZone || to[v] > from[before]);
    if (isConflict) addConflict(...[before, v].flatMap((one) => [write[one], first[one], last[one]]));
    if (isForwardZone && (before < 0 || to[v] > to[before])) widest[object[v]] = v;
  }
  return { conflicts: [...conflicts.values()], isExact };
}

/** All spans by the earlier of their two times. Both stand in one number, which sorts many times faster than a comparison. */
function sortZones(from: Float64Array, to: Float64Array): Float64Array {
  const order = from.map((time, v) => (Math.min(time, to[v]) + 1) * MAX_ZONES + v);
  return order.sort().map((both) => both % MAX_ZONES);
}

/** Rows are below 2^31, and both have to fit into 53 bits. */
const MAX_ZONES = 2 ** 22;

function computeZones({ count, object, operation: does, value, newValue: left, invoke, end, keys }: ObjectLog) {
  const byObject = keys.map(() => new Map<number, number>());
  const column = () => new Int32Array(count).fill(-1);
  const zones: Zones = { count: 0, object: column(), write: column(), first: column(), last: column() };
  const { write, first, last } = zones;
  /** By place: the number of the value that it finds or leaves. By that: whether several operations may have put it there. */
  const values = column();
  const hasManyWriters = new Uint8Array(count);
  let isExact = true;
  let valueCount = 0;
  for (let index = 0; index < count; index++) {
    const action = does[index];
    if (action !== OBJECT_OP.read && action !== OBJECT_OP.write) isExact = false;
    if (action === OBJECT_OP['failed-cas']) continue;
    // NaN is a key like any other: nothing was found.
    const resultingValue = action === OBJECT_OP.cas ? left[index] : value[index];
    const known = byObject[object[index]];
    let v = known.get(resultingValue);
    if (v === undefined) known.set(resultingValue, (v = valueCount++));
    values[index] = v;
    zones.object[v] = object[index];
    if (action === OBJECT_OP.cas || (action === OBJECT_OP.write && write[v] >= 0)) hasManyWriters[v] = 1;
    if (action === OBJECT_OP.write) write[v] = index;
    if (end[index] >= 0 && (first[v] < 0 || end[index] < end[first[v]])) first[v] = index;
    if (last[v] < 0 || invoke[index] > invoke[last[v]]) last[v] = index;
  }
  const add = (objectId: number, written: number, firstEnded: number, lastInvoked: number) => {
    zones.object[zones.count] = objectId;
    write[zones.count] = written;
    first[zones.count] = firstEnded;
    last[zones.count++] = lastInvoked;
  };
  for (let v = 0; v < valueCount; v++) {
    // A write without an end that nobody has read has perhaps never happened.
    const mayNotHaveHappened = write[v] >= 0 && end[write[v]] < 0 && first[v] < 0;
    if (hasManyWriters[v] === 0 && !mayNotHaveHappened) add(zones.object[v], write[v], first[v], last[v]);
  }
  if (!hasManyWriters.includes(1)) return { spans: zones, isExact };
  // Of such a value each operation shows no more than that it was there at some moment.
  for (let index = 0; index < count; index++)
    if (end[index] >= 0 && hasManyWriters[values[index]] === 1) add(object[index], index, index, index);
  return { spans: zones, isExact: false };
}
