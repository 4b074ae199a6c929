import type { EventColumns } from './columns.js';
import type { IncarnationTable } from './incarnations.js';

/**
 * Matches replies to requests. The request is the send whose `msg_id` equals the reply's `in_reply_to`, whose sender is
 * the reply's destination, and which was delivered to the replying incarnation.
 *
 * Most requests are among the last few deliveries. For the others, a hash table of `deliver` events is built on demand.
 * It stores only event indexes and reads the keys from the columns.
 */
export interface ReplyIndex {
  /** The indexes of `deliver` events. -1 marks a free slot. */
  table: Int32Array;
  count: number;
  /** All events before this index have been added to the table. */
  indexedRows: number;
  /**
   * For each process, its highest msgId, the receivers of that msgId (a bit set), and whether it never sent one
   * receiver the same msgId twice.
   */
  readonly lastId: number[];
  readonly lastTo: number[];
  readonly hasUniqueIds: boolean[];
}

export function createReplyIndex(): ReplyIndex {
  return { table: new Int32Array(1024).fill(-1), count: 0, indexedRows: 0, lastId: [], lastTo: [], hasUniqueIds: [] };
}

/** The number of recent deliveries to search before using the hash table. */
const LOOK_BACK = 16;

/** Updates `hasUniqueIds` for a send. As long as a process's IDs increase, no receiver can get the same ID twice. */
export function trackMessageId(index: ReplyIndex, process: number, to: number, msgId: number): void {
  const { lastId, lastTo, hasUniqueIds } = index;
  const last = lastId[process];
  const bit = to < 31 ? 1 << to : 0;
  if (last === undefined) hasUniqueIds[process] = true;
  if (last === undefined || msgId > last) {
    lastId[process] = msgId;
    lastTo[process] = bit;
  } else if (msgId < last || bit === 0 || (lastTo[process]! & bit) !== 0) {
    hasUniqueIds[process] = false;
  } else lastTo[process]! |= bit;
}

/**
 * Returns the index of the send from `sender` with this msgId that was delivered to `process` before `row`, or -1. If
 * one incarnation sent several, the first one delivered wins. If several incarnations of the sender used the msgId, the
 * match is ambiguous and the result is -1.
 */
export function findRequest(
  index: ReplyIndex,
  row: number,
  process: number,
  sender: number,
  msgId: number,
  columns: EventColumns,
  incarnations: IncarnationTable,
): number {
  const delivered = incarnations.delivered[process]!;
  const count = delivered.length;
  const oldest = Math.max(0, count - LOOK_BACK);
  let found = false;
  for (let n = count - 1; n >= oldest && !found; n--) {
    const send = columns.ref[delivered[n]!]!;
    const from = columns.process[send]!;
    found = columns.msgId[send] === msgId && incarnations.participant[from] === sender;
    if (found && index.hasUniqueIds[from] && incarnations.incarnationCounts[sender] === 1) return send;
  }
  if (!found && oldest === 0) return -1;
  indexDeliveries(index, row, columns, incarnations.participant);
  return lookUp(index.table, process, sender, msgId, columns, incarnations.participant);
}

/** Adds the `deliver` events before `end` to the table, if their messages have a msgId. */
function indexDeliveries(index: ReplyIndex, end: number, columns: EventColumns, participant: readonly number[]): void {
  for (let row = index.indexedRows; row < end; row++) {
    // `hold` and `drop` also refer to sends. Only a `deliver` has a `seq` but no `position`.
    const send = columns.ref[row]!;
    if (send < 0 || columns.seq[row]! < 0 || columns.position[row]! >= 0 || Number.isNaN(columns.msgId[send]!))
      continue;
    if (index.count * 2 >= index.table.length) {
      const old = index.table;
      index.table = new Int32Array(old.length * 2).fill(-1);
      for (const entry of old) if (entry >= 0) insert(index.table, entry, columns, participant);
    }
    if (insert(index.table, row, columns, participant)) index.count++;
  }
  index.indexedRows = end;
}

function lookUp(
  table: Int32Array,
  process: number,
  sender: number,
  msgId: number,
  columns: EventColumns,
  participant: readonly number[],
): number {
  const mask = table.length - 1;
  let found = -1;
  for (let slot = slotOf(process, sender, msgId, mask); ; slot = (slot + 1) & mask) {
    const row = table[slot]!;
    if (row < 0) return found;
    const send = columns.ref[row]!;
    if (columns.process[row] !== process || columns.msgId[send] !== msgId) continue;
    if (participant[columns.process[send]!] !== sender) continue;
    if (found >= 0) return -1;
    found = send;
  }
}

/** Returns false if the table already has this msgId for the same sending and receiving incarnations. */
function insert(table: Int32Array, row: number, columns: EventColumns, participant: readonly number[]): boolean {
  const mask = table.length - 1;
  const send = columns.ref[row]!;
  const process = columns.process[row]!;
  const from = columns.process[send]!;
  const msgId = columns.msgId[send]!;
  let slot = slotOf(process, participant[from]!, msgId, mask);
  for (let entry = table[slot]!; entry >= 0; entry = table[slot]!) {
    const other = columns.ref[entry]!;
    if (columns.process[entry] === process && columns.process[other] === from && columns.msgId[other] === msgId) {
      return false;
    }
    slot = (slot + 1) & mask;
  }
  table[slot] = row;
  return true;
}

function slotOf(process: number, sender: number, msgId: number, mask: number): number {
  const low =
    msgId >= 0 && msgId < 2 ** 31 ? msgId | 0 : Math.imul(Math.floor(msgId / 2 ** 32), 0x9e3779b1) ^ (msgId | 0);
  let h = Math.imul(process ^ Math.imul(sender, 0x9e3779b1), 0x85ebca6b) ^ low;
  h = Math.imul(h ^ (h >>> 15), 0x2c1b3c6d);
  h = Math.imul(h ^ (h >>> 12), 0x297a2d39);
  return (h ^ (h >>> 15)) & mask;
}
