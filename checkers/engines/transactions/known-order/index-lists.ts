import { MICRO_OP, type Transactions, TX_OUTCOME } from '../../../../src/history/transactions/model.js';
import {
  computeTransactionStructure,
  INTERNAL_ANOMALY,
  NO_EXTERNAL_READ,
} from '../../../../src/history/transactions/structure.js';
import type { DirectAnomaly } from '../result.js';
import { createPerKeyScratch } from './per-key.js';
import { acknowledgedFlags, type VersionIndex } from './version-index.js';

/**
 * Indexes a list-append log (`append`), following Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from
 * Experimental Observations", VLDB 2020. The longest list read of a key gives its version order, and every other list
 * must be a prefix of it. That includes lists that end with the reader's own appends, because they too are states of
 * the key. The external version of such a read is the last element before the reader's own.
 *
 * Elements that were never read follow all that were, in an unknown order.
 *
 *     x was read as [1 2 3] and as [1 2]     the version order is 1, 2, 3
 *     x was also read as [2 1]               incompatible-order: not a prefix of the longest list
 *     4 was appended and never read          4 follows 3
 */
export function indexListLog(transactions: Transactions): VersionIndex {
  const { micro, key, keys, first, count, outcome, version, versions } = transactions;
  const list = transactions.list!;
  const lists = transactions.lists!;
  const { owner, ownBefore, overwritten, found } = computeTransactionStructure(transactions);
  const committed = acknowledgedFlags(transactions);
  const writer = new Int32Array(versions).fill(-1);
  const source = new Int32Array(micro.length).fill(NO_EXTERNAL_READ);
  const anomalies: DirectAnomaly[] = [];
  for (let op = 0; op < micro.length; op++) if (micro[op] === MICRO_OP.write) writer[version[op]!] = op;

  const lengthOf = (op: number) => list[op + 1]! - list[op]!;
  const longest = new Int32Array(keys).fill(-1);
  const lastRead = createPerKeyScratch(keys);
  /** For each write, the transaction's last earlier read of the same key, or -1. */
  const readBefore = new Int32Array(micro.length).fill(-1);

  function checkRead(t: number, op: number): void {
    const k = key[op]!;
    const last = found[op]!;
    if (last === INTERNAL_ANOMALY) {
      const description = 'read a list that does not end with its own appends';
      anomalies.push({ rule: 'internal', operations: [op, ownBefore[op]!], description });
      return;
    }
    if (last >= 0 && writer[last]! > op && owner[writer[last]!] === t) {
      anomalies.push(futureReadAnomaly(op, writer[last]!));
      return;
    }
    const earlier = lastRead.get(k, t);
    if (earlier >= 0 && source[earlier] !== last) {
      anomalies.push({
        rule: 'non-repeatable-read',
        operations: [op, earlier],
        description: 'read a key twice and observed different lists',
      });
    }
    lastRead.set(k, t, op);
    source[op] = last;
    if (longest[k]! < 0 || lengthOf(op) > lengthOf(longest[k]!)) longest[k] = op;
  }

  for (let t = 0; t < count; t++) {
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      const k = key[op]!;
      if (micro[op] === MICRO_OP.write) {
        readBefore[op] = lastRead.get(k, t);
      } else if (found[op] !== NO_EXTERNAL_READ) checkRead(t, op);
    }
  }

  // The longest list gives each key's ordered prefix, and shows which transactions committed.
  const position = new Int32Array(versions).fill(-1);
  const hasDuplicates = new Uint8Array(keys);
  const length = new Int32Array(keys);
  for (let k = 0; k < keys; k++) {
    const op = longest[k]!;
    if (op < 0) continue;
    let aborted = -1;
    for (let i = 0; i < lengthOf(op); i++) {
      const v = lists[list[op]! + i]!;
      if (position[v]! >= 0) {
        if (hasDuplicates[k] === 0) anomalies.push(duplicateAnomaly(op, v));
        hasDuplicates[k] = 1;
        continue;
      }
      observeElement(op, v);
      const status = writer[v]! >= 0 ? outcome[owner[writer[v]!]!] : TX_OUTCOME.info;
      if (status === TX_OUTCOME.ok && aborted >= 0) {
        const description = `appended after ${transactions.valueName(version[aborted]!)}, which an aborted transaction appended`;
        anomalies.push({ rule: 'dirty-update', operations: [writer[v]!, aborted, op], description });
      }
      if (status !== TX_OUTCOME.info) aborted = status === TX_OUTCOME.fail ? writer[v]! : -1;
      const earlier = writer[v]! >= 0 ? ownBefore[writer[v]!]! : -1;
      if (earlier >= 0 && position[version[earlier]!]! < 0) {
        const description = `read element ${transactions.valueName(v)} without the element that its writer appended before it`;
        anomalies.push({ rule: 'incompatible-order', operations: [op, earlier], description });
      }
      position[v] = length[k]!++;
    }
  }

  function duplicateAnomaly(op: number, v: number): DirectAnomaly {
    const operations = writer[v]! >= 0 ? [op, writer[v]!] : [op];
    return {
      rule: 'duplicate-elements',
      operations,
      description: `read a list that contains ${transactions.valueName(v)} twice`,
    };
  }

  /** Marks the element's writer as committed. If there is no writer or it aborted, reports that and returns false. */
  function observeElement(op: number, v: number): boolean {
    const write = writer[v]!;
    const isValid = write >= 0 && outcome[owner[write]!] !== TX_OUTCOME.fail;
    if (isValid) committed[owner[write]!] = 1;
    else if (write < 0) {
      anomalies.push({
        rule: 'thin-air',
        operations: [op],
        description: `read element ${transactions.valueName(v)}, which no transaction appended`,
      });
    } else {
      anomalies.push({
        rule: 'G1a',
        operations: [op, write],
        description: `read element ${transactions.valueName(v)}, which an aborted transaction appended`,
      });
    }
    return isValid;
  }

  // Every other list must be a prefix of the longest, and must not end with another transaction's intermediate append.
  for (let op = 0; op < micro.length; op++) {
    if (source[op] === NO_EXTERNAL_READ) continue;
    const other = longest[key[op]!]!;
    const from = list[op]!;
    const longestFrom = list[other]!;
    const end = lengthOf(op);
    let i = 0;
    if (op !== other) while (i < end && lists[from + i] === lists[longestFrom + i]) i++;
    else i = end;
    if (i < end) {
      if (hasDuplicates[key[op]!] === 0) reportDivergence(op, other, i);
      source[op] = NO_EXTERNAL_READ;
      continue;
    }
    if (hasDuplicates[key[op]!] === 1) source[op] = NO_EXTERNAL_READ;
    const last = source[op]!;
    const write = last >= 0 ? writer[last]! : -1;
    if (write < 0 || overwritten[write] === 0 || outcome[owner[write]!] === TX_OUTCOME.fail) continue;
    anomalies.push({
      rule: 'G1b',
      operations: [op, write],
      description: `read a list that ends with ${transactions.valueName(last)}, an intermediate append of another transaction`,
    });
  }

  // checkRead catches a future read at the end of a list. This loop catches one that other elements follow.
  for (let op = 0; op < micro.length; op++) {
    const read = readBefore[op]!;
    if (read < 0 || source[read] === NO_EXTERNAL_READ || position[version[op]!]! < 0) continue;
    if (position[version[op]!]! < lengthOf(read)) anomalies.push(futureReadAnomaly(read, op));
  }

  /**
   * Reports a list that differs from the longest from index `at` on. A more specific anomaly, such as G1a, takes
   * precedence.
   */
  function reportDivergence(op: number, longestRead: number, at: number): void {
    const from = list[op]!;
    const end = lengthOf(op);
    const repeatedVersion = findRepeated(lists, from, end);
    if (repeatedVersion >= 0) {
      anomalies.push(duplicateAnomaly(op, repeatedVersion));
      return;
    }
    let isValid = true;
    for (let i = at; i < end; i++) isValid = observeElement(op, lists[from + i]!) && isValid;
    const competingWrite = writer[lists[list[longestRead]! + at]!]!;
    if (!isValid || competingWrite < 0 || outcome[owner[competingWrite]!] === TX_OUTCOME.fail) return;
    const description = 'read a list that is incompatible with another read: neither is a prefix of the other';
    anomalies.push({ rule: 'incompatible-order', operations: [op, longestRead], description });
  }

  const author = new Int32Array(versions).fill(-1);
  for (let v = 0; v < versions; v++) {
    if (writer[v]! >= 0 && committed[owner[writer[v]!]!] === 1) author[v] = owner[writer[v]!]!;
  }
  return {
    transactions,
    committed,
    owner,
    overwritten,
    version,
    writer,
    author,
    source,
    ...layOutVersions(transactions, { writer, author, overwritten, position }, length),
    position,
    shownBy: longest,
    anomalies,
    ambiguity: '',
  };
}

/**
 * Concatenates the version orders of all keys, and converts `position` from a per-key index to an index into `order`.
 * `length` is the number of ordered versions of each key.
 */
function layOutVersions(
  { micro, key, keys, version, versions, keyOf }: Transactions,
  { writer, author, overwritten, position }: Pick<VersionIndex, 'writer' | 'author' | 'overwritten' | 'position'>,
  length: Int32Array,
): Pick<VersionIndex, 'order' | 'first' | 'orderedEnd' | 'run'> {
  const isUnordered = (v: number) => position[v]! < 0 && author[v]! >= 0 && overwritten[writer[v]!] === 0;
  const from = new Int32Array(keys + 1);
  for (let k = 0; k < keys; k++) from[k + 1] = length[k]!;
  for (let v = 0; v < versions; v++) if (isUnordered(v)) from[keyOf[v]! + 1]!++;
  for (let k = 0; k < keys; k++) from[k + 1]! += from[k]!;
  const order = new Int32Array(from[keys]!);
  const run = new Int32Array(from[keys]!);
  const orderedEnd = new Int32Array(keys);
  const next = new Int32Array(keys);
  for (let k = 0; k < keys; k++) {
    orderedEnd[k] = from[k]! + length[k]!;
    next[k] = from[k]! + length[k]!;
    run.fill(from[k]!, from[k]!, orderedEnd[k]!);
  }
  // Micro-operations are stored in the order in which their transactions completed.
  for (let op = 0; op < micro.length; op++) {
    if (micro[op] !== MICRO_OP.write) continue;
    const v = version[op]!;
    if (position[v]! >= 0 || !isUnordered(v)) continue;
    const at = next[key[op]!]!++;
    order[at] = v;
    run[at] = at;
  }
  for (let v = 0; v < versions; v++) {
    if (position[v]! < 0) continue;
    position[v]! += from[keyOf[v]!]!;
    order[position[v]!] = v;
  }
  for (let at = 0; at < order.length; at++) position[order[at]!] = at;
  return { order, first: from, orderedEnd, run };
}

function futureReadAnomaly(read: number, write: number): DirectAnomaly {
  return { rule: 'future-read', operations: [read, write], description: 'read an element before appending it' };
}

function findRepeated(lists: ArrayLike<number>, from: number, length: number): number {
  const seen = new Set<number>();
  for (let i = 0; i < length; i++) {
    const v = lists[from + i]!;
    if (seen.has(v)) return v;
    seen.add(v);
  }
  return -1;
}
