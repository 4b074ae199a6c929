import { OBJECT_OP, type ObjectLog } from '../../../src/history/object-log.js';
import { createVersionTable, internKey, internVersion } from '../../../src/history/transactions/version-table.js';

/** Indexes of the operations, on one value or two, that show that a register is not linearizable. */
export type ZoneConflict = readonly number[];

/** The zone of a value spans from the earliest completion to the latest invocation among its operations. */
interface Zones {
  count: number;
  object: Int32Array;
  /** Operation indexes: the write (-1 if there is none), the first to complete, and the last to be invoked. */
  write: Int32Array;
  first: Int32Array;
  last: Int32Array;
}

/**
 * Finds one conflict for each register that has any, in nearly linear time (Gibbons and Korach 1997). If a value is
 * written only once, all its reads are linearized between that write and the next. In a forward zone, the earliest
 * completion precedes the latest invocation, and the register must hold the value throughout. So two forward zones must
 * not overlap, and no other value's zone may lie entirely inside one.
 *
 *     write 1 |--|       read 1 |--|      the register holds 1 in between,
 *            write 2 |--|                 so write 2 cannot be linearized
 *
 * Returns the conflicts by object, or undefined unless the log has only reads and writes of distinct values. A register
 * without a conflict is linearizable. The test assumes that no written value was also the start value, so the caller
 * must confirm a conflict. It may do so on the conflict alone, which includes the write of every value that it reads.
 */
export function findZoneConflicts(log: ObjectLog): Map<number, ZoneConflict> | undefined {
  const zones = log.kind === 'register' ? computeZones(log) : undefined;
  if (zones === undefined || zones.count > MAX_ZONES) return undefined;
  const { object, write, first, last } = zones;
  const endOf = (index: number) => (log.end[index] < 0 ? Number.POSITIVE_INFINITY : log.end[index]);
  const conflicts = new Map<number, ZoneConflict>();
  const addConflict = (...indexes: number[]) => {
    const present = [...new Set(indexes)].filter((index) => index >= 0);
    conflicts.getOrInsertComputed(log.object[present[0]], () => present);
  };
  const from = new Float64Array(zones.count);
  const to = new Float64Array(zones.count);
  for (let v = 0; v < zones.count; v++) {
    // The zone of the initial value starts before all events.
    from[v] = write[v] < 0 ? -1 : endOf(first[v]);
    to[v] = log.invoke[last[v]];
    if (write[v] >= 0 && from[v] < log.invoke[write[v]]) addConflict(first[v], write[v]);
    if (write[v] < 0 && !canStartWith(log, log.value[first[v]])) addConflict(first[v]);
  }
  /** For each object, of the forward zones that have started, the one that ends last. */
  const widest = new Int32Array(log.keys.length).fill(-1);
  for (const v of sortZones(from, to)) {
    const before = widest[object[v]];
    const isForwardZone = from[v] < to[v];
    const isConflict = before >= 0 && from[v] < to[before] && (isForwardZone || to[v] > from[before]);
    if (isConflict) addConflict(...[before, v].flatMap((one) => [write[one], first[one], last[one]]));
    if (isForwardZone && (before < 0 || to[v] > to[before])) widest[object[v]] = v;
  }
  return conflicts;
}

function canStartWith({ start }: ObjectLog, value: number): boolean {
  return start.is === 'free' || Object.is(start.value, value);
}

/**
 * Sorts zones by their earlier endpoint. Packing time and index into one number is much faster than using a comparator.
 */
function sortZones(from: Float64Array, to: Float64Array): Float64Array {
  const order = from.map((time, v) => (Math.min(time, to[v]) + 1) * MAX_ZONES + v);
  return order.sort().map((both) => both % MAX_ZONES);
}

/** An event index (31 bits) and a zone index must fit into the 53 bits of a double. */
const MAX_ZONES = 2 ** 22;

/** Stands for NaN, which the version table cannot hold. Real tokens are multiples of 0.5. */
const ABSENT_TOKEN = 0.25;

function computeZones({ count, object, operation, value, invoke, end, keys }: ObjectLog): Zones | undefined {
  const versions = createVersionTable();
  const keyIds = keys.map((_, index) => internKey(versions, index));
  const column = () => new Int32Array(count).fill(-1);
  const zones: Zones = { count: 0, object: column(), write: column(), first: column(), last: column() };
  const { write, first, last } = zones;
  for (let index = 0; index < count; index++) {
    const isWrite = operation[index] === OBJECT_OP.write;
    if (!isWrite && operation[index] !== OBJECT_OP.read) return undefined;
    const v = internVersion(versions, keyIds[object[index]], Number.isNaN(value[index]) ? ABSENT_TOKEN : value[index]);
    zones.object[v] = object[index];
    if (isWrite && write[v] >= 0) return undefined;
    if (isWrite) write[v] = index;
    if (end[index] >= 0 && (first[v] < 0 || end[index] < end[first[v]])) first[v] = index;
    if (last[v] < 0 || invoke[index] > invoke[last[v]]) last[v] = index;
  }
  const columns = [zones.object, write, first, last];
  for (let v = 0; v < versions.count; v++) {
    // An indeterminate write that was never read may not have happened.
    if (first[v] < 0) continue;
    for (const values of columns) values[zones.count] = values[v];
    zones.count++;
  }
  return zones;
}
