import {
  INITIAL_VERSION,
  MICRO_OP,
  type Transactions,
  TX_OUTCOME,
  UNKNOWN_VERSION,
} from '../../../../src/history/transactions/model.js';
import {
  computeTransactionStructure,
  INTERNAL_ANOMALY,
  NO_EXTERNAL_READ,
  type TransactionStructure,
} from '../../../../src/history/transactions/structure.js';
import type { DirectAnomaly } from '../result.js';
import { createPerKeyScratch } from './per-key.js';
import { linkVersionChains } from './version-chains.js';
import { acknowledgedFlags, type VersionIndex } from './version-index.js';

/**
 * Indexes a `versioned` log, in which every write reports the version that it created and the version that it replaced.
 *
 * An orphan version was observed, but no acknowledged write created it, so an indeterminate write did. If there is only
 * one candidate, it becomes the writer. Otherwise the version has no author, the order may have gaps, and `ambiguity`
 * is set. `guess` maps orphan versions to writes, to try out one possibility.
 *
 *     a replaced 1 with 2, and b read 2                  the version order is 1, 2
 *     b read 3, and one writer of x is indeterminate     that writer created 3
 *     b read 3, and several are indeterminate            ambiguous: any of them may have created 3
 */
export function indexVersionedLog(transactions: Transactions, guess?: ReadonlyMap<number, number>): VersionIndex {
  const { micro, outcome, version, versions: reportedVersions, count, first } = transactions;
  const replaced = transactions.replaced!;
  const structure = computeTransactionStructure(transactions);
  const { owner, overwritten } = structure;
  const committed = acknowledgedFlags(transactions);
  const anomalies: DirectAnomaly[] = [];
  const isIndeterminate = (op: number) =>
    micro[op] === MICRO_OP.write &&
    version[op] === UNKNOWN_VERSION &&
    overwritten[op] === 0 &&
    outcome[owner[op]!] === TX_OUTCOME.info;
  let indeterminate = 0;
  for (let op = 0; op < micro.length; op++) if (isIndeterminate(op)) indeterminate++;

  const writer = findWriters();
  const source = findExternalReads(transactions, writer, structure, anomalies);
  const seenBy = new Int32Array(reportedVersions).fill(-1);
  markCommitted();
  findDirtyUpdates();
  findIntermediateReads();
  const orphans = { versions: orphansByKey(), candidates: candidatesByKey() };
  const { unreportedVersions, writerAmbiguity } = assignOrphans();
  const chains = linkVersionChains(transactions, { committed, owner, writer, seenBy, unreportedVersions }, anomalies);
  const author = Int32Array.from(writer, (by) => (by >= 0 && committed[owner[by]!] === 1 ? owner[by]! : -1));
  const shownBy = new Int32Array(transactions.keys).fill(-1);
  const ambiguity = writerAmbiguity || chains.ambiguity;
  return {
    transactions,
    committed,
    owner,
    overwritten,
    version: resolveVersions(),
    writer,
    author,
    source,
    ...chains,
    shownBy,
    anomalies,
    ambiguity,
    orphans,
  };

  /** Returns the `version` column with the versions assigned to indeterminate writes filled in. */
  function resolveVersions(): Int32Array {
    if (indeterminate === 0) return version;
    const all = version.slice();
    for (let v = 0; v < writer.length; v++)
      if (writer[v]! >= 0 && all[writer[v]!] === UNKNOWN_VERSION) all[writer[v]!] = v;
    return all;
  }

  /** If several writes claim a version, an acknowledged one takes precedence. */
  function findWriters(): Int32Array {
    const writeOf = new Int32Array(reportedVersions + indeterminate).fill(-1);
    for (let op = 0; op < micro.length; op++) {
      const v = version[op]!;
      if (micro[op] !== MICRO_OP.write || v < 0) continue;
      const other = writeOf[v]!;
      const isCertain = committed[owner[op]!] === 1;
      if (other >= 0 && isCertain && committed[owner[other]!] === 1) {
        const description = `wrote version ${transactions.valueName(v)}, which another write also created`;
        anomalies.push({ rule: 'duplicate-version', operations: [op, other], description });
      } else if (other < 0 || isCertain) writeOf[v] = op;
    }
    return writeOf;
  }

  /**
   * Reading or replacing a version proves that its writer committed, and so that all its other writes took effect too.
   */
  function markCommitted(): void {
    const work: number[] = [];
    const observe = (v: number, op: number) => {
      if (v < 0 || seenBy[v]! >= 0) return;
      seenBy[v] = op;
      const write = writer[v]!;
      if (write < 0) return;
      const t = owner[write]!;
      if (outcome[t] === TX_OUTCOME.fail) {
        if (micro[op] === MICRO_OP.write) return;
        const description = `read version ${transactions.valueName(v)}, which an aborted transaction wrote`;
        anomalies.push({ rule: 'G1a', operations: [op, write], description });
      } else if (committed[t] === 0) {
        committed[t] = 1;
        work.push(t);
      }
    };
    const observeReplaced = (t: number) => {
      for (let op = first[t]!; op < first[t + 1]!; op++) if (micro[op] === MICRO_OP.write) observe(replaced[op]!, op);
    };
    for (let op = 0; op < micro.length; op++) observe(source[op]!, op);
    for (let t = 0; t < count; t++) if (outcome[t] === TX_OUTCOME.ok) observeReplaced(t);
    for (let t = work.pop(); t !== undefined; t = work.pop()) observeReplaced(t);
  }

  /** A committed write must not replace a version of an aborted transaction. */
  function findDirtyUpdates(): void {
    for (let op = 0; op < micro.length; op++) {
      if (micro[op] !== MICRO_OP.write || committed[owner[op]!] === 0 || replaced[op]! < 0) continue;
      const write = writer[replaced[op]!]!;
      if (write < 0 || outcome[owner[write]!] !== TX_OUTCOME.fail) continue;
      const description = `replaced version ${transactions.valueName(replaced[op]!)}, which an aborted transaction wrote`;
      anomalies.push({ rule: 'dirty-update', operations: [op, write], description });
    }
  }

  /** A read must not return a version that its writer replaced within the same transaction (G1b). */
  function findIntermediateReads(): void {
    for (let op = 0; op < micro.length; op++) {
      const v = source[op]!;
      const write = v >= 0 ? writer[v]! : -1;
      if (write < 0 || overwritten[write] === 0 || committed[owner[write]!] === 0) continue;
      const description = `read version ${transactions.valueName(v)}, an intermediate write of another transaction`;
      anomalies.push({ rule: 'G1b', operations: [op, write], description });
    }
  }

  function orphansByKey(): Map<number, number[]> {
    const byKey = new Map<number, number[]>();
    for (let v = 0; v < reportedVersions; v++) {
      if (seenBy[v]! < 0 || writer[v]! >= 0) continue;
      const k = transactions.keyOf[v]!;
      const others = byKey.get(k);
      if (others === undefined) byKey.set(k, [v]);
      else others.push(v);
    }
    return byKey;
  }

  function candidatesByKey(): Map<number, number[]> {
    const byKey = new Map<number, number[]>();
    for (let op = 0; op < micro.length && indeterminate > 0; op++) {
      if (!isIndeterminate(op)) continue;
      const k = transactions.key[op]!;
      const others = byKey.get(k);
      if (others === undefined) byKey.set(k, [op]);
      else others.push(op);
    }
    return byKey;
  }

  /**
   * Assigns orphan versions to indeterminate writes. The other writes of those transactions get new, unreported
   * versions.
   */
  function assignOrphans(): { unreportedVersions: number; writerAmbiguity: string } {
    let writerAmbiguity = '';
    const assigned = new Set<number>();
    for (const [k, versions] of orphans.versions) {
      const candidates = orphans.candidates.get(k) ?? [];
      for (const v of versions.slice(candidates.length)) anomalies.push(thinAirAnomaly(v, versions, candidates.length));
      for (const [i, v] of versions.entries()) {
        const write = guess?.get(v) ?? (candidates.length === 1 && i === 0 ? candidates[0]! : -1);
        if (write < 0) continue;
        writer[v] = write;
        assigned.add(write);
        committed[owner[write]!] = 1;
      }
      if (candidates.length > 1 && versions.some((v) => writer[v]! < 0)) {
        const name = transactions.keyName(k);
        const value = transactions.valueName(versions[0]!);
        writerAmbiguity ||= `several indeterminate writes of ${name} may have created version ${value}`;
      }
    }
    let unreportedVersions = 0;
    for (const ops of orphans.candidates.values()) {
      for (const op of ops)
        if (committed[owner[op]!] === 1 && !assigned.has(op)) writer[reportedVersions + unreportedVersions++] = op;
    }
    return { unreportedVersions, writerAmbiguity };
  }

  function thinAirAnomaly(v: number, orphans: readonly number[], candidateCount: number): DirectAnomaly {
    const observed = `observed version ${transactions.valueName(v)}`;
    const own = seenBy[v]!;
    if (candidateCount === 0)
      return { rule: 'thin-air', operations: [own], description: `${observed}, which no transaction wrote` };
    const others = orphans.flatMap((other) => (other === v ? [] : [seenBy[other]!]));
    const description = `${observed}, one of ${orphans.length} versions with no known writer, but indeterminate writes can account for only ${candidateCount}`;
    return { rule: 'thin-air', operations: [own, ...others.slice(0, candidateCount)], description };
  }
}

/**
 * For each micro-operation, the external version that an acknowledged read returned. Also reports anomalies within a
 * transaction.
 */
function findExternalReads(
  transactions: Transactions,
  writer: Int32Array,
  { owner, ownBefore, found }: TransactionStructure,
  anomalies: DirectAnomaly[],
): Int32Array {
  const { micro, key, keys, first, count, outcome, version } = transactions;
  const source = new Int32Array(micro.length).fill(NO_EXTERNAL_READ);
  const lastRead = createPerKeyScratch(keys);
  for (let t = 0; t < count; t++) {
    if (outcome[t] !== TX_OUTCOME.ok) continue;
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      if (micro[op] === MICRO_OP.write) checkWrite(op);
      else if (found[op] !== NO_EXTERNAL_READ) checkRead(t, op);
    }
  }
  return source;

  /** A second write of a key in one transaction must replace the first. */
  function checkWrite(op: number): void {
    const own = ownBefore[op]!;
    const old = transactions.replaced![op]!;
    if (own < 0 || version[own]! < 0 || old < INITIAL_VERSION || old === version[own]) return;
    anomalies.push({
      rule: 'internal',
      operations: [op, own],
      description: 'replaced a version other than its own previous write',
    });
  }

  function checkRead(t: number, op: number): void {
    const k = key[op]!;
    const v = found[op]!;
    if (v === INTERNAL_ANOMALY) {
      const description = 'did not observe its own earlier write';
      anomalies.push({ rule: 'internal', operations: [op, ownBefore[op]!], description });
      return;
    }
    const write = v >= 0 ? writer[v]! : -1;
    if (write >= 0 && owner[write] === t) {
      anomalies.push({ rule: 'future-read', operations: [op, write], description: 'read a version before writing it' });
      return;
    }
    const earlier = lastRead.get(k, t);
    if (earlier >= 0 && source[earlier] !== v) {
      const description = 'read a key twice and observed different versions';
      anomalies.push({ rule: 'non-repeatable-read', operations: [op, earlier], description });
    }
    lastRead.set(k, t, op);
    source[op] = v;
  }
}
