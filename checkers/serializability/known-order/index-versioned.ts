import {
  INITIAL_VERSION,
  MICRO_OP,
  type Transactions,
  TX_OUTCOME,
  UNKNOWN_VERSION,
} from '../../../src/history/transactions/model.js';
import {
  computeTransactionStructure,
  INTERNAL_ANOMALY,
  NO_EXTERNAL_READ,
  type TransactionStructure,
} from '../../../src/history/transactions/structure.js';
import type { DirectAnomaly } from '../result.js';
import { createPerKeyScratch } from './per-key.js';
import { linkVersionChains } from './version-chains.js';
import { acknowledgedFlags, type VersionIndex } from './version-index.js';

/**
 * Reads a history of versions (`versioned`), in which every write says which version it made and which it replaced.
 *
 * A version that somebody saw and no answered write made was made by an unanswered one. Where only one can have made
 * it, that one did; else it stays without author, the order may have gaps, and there is `doubt`. `guess` gives versions to
 * unanswered writes: one way in which it may have been.
 *
 *     a made 2 in place of 1, and b read 2                  1, then 2
 *     b read 3, and of those who wrote x one had no answer  that one made it
 *     b read 3, and several had no answer                   doubt: any of them may have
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

  /** What each wrote or read, with the versions that were given to unanswered writes. */
  function resolveVersions(): Int32Array {
    if (indeterminate === 0) return version;
    const all = version.slice();
    for (let v = 0; v < writer.length; v++)
      if (writer[v]! >= 0 && all[writer[v]!] === UNKNOWN_VERSION) all[writer[v]!] = v;
    return all;
  }

  /** Of several writers of a version one that is known to have taken effect counts. */
  function findWriters(): Int32Array {
    const writeOf = new Int32Array(reportedVersions + indeterminate).fill(-1);
    for (let op = 0; op < micro.length; op++) {
      const v = version[op]!;
      if (micro[op] !== MICRO_OP.write || v < 0) continue;
      const other = writeOf[v]!;
      const isCertain = committed[owner[op]!] === 1;
      if (other >= 0 && isCertain && committed[owner[other]!] === 1) {
        const description = `made version ${transactions.valueName(v)}, which another write had made as well`;
        anomalies.push({ rule: 'duplicate-version', operations: [op, other], description });
      } else if (other < 0 || isCertain) writeOf[v] = op;
    }
    return writeOf;
  }

  /** Who saw a version, by reading or replacing it, proves that it was made, and with it all that its transaction did. */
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
        const description = `found version ${transactions.valueName(v)}, whose transaction was aborted`;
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

  /** Nobody who took effect replaces a version of somebody who did not. */
  function findDirtyUpdates(): void {
    for (let op = 0; op < micro.length; op++) {
      if (micro[op] !== MICRO_OP.write || committed[owner[op]!] === 0 || replaced[op]! < 0) continue;
      const write = writer[replaced[op]!]!;
      if (write < 0 || outcome[owner[write]!] !== TX_OUTCOME.fail) continue;
      const description = `replaced version ${transactions.valueName(replaced[op]!)}, whose transaction was aborted`;
      anomalies.push({ rule: 'dirty-update', operations: [op, write], description });
    }
  }

  /** Nobody sees a version that its own transaction replaced. */
  function findIntermediateReads(): void {
    for (let op = 0; op < micro.length; op++) {
      const v = source[op]!;
      const write = v >= 0 ? writer[v]! : -1;
      if (write < 0 || overwritten[write] === 0 || committed[owner[write]!] === 0) continue;
      const description = `found version ${transactions.valueName(v)}, which the same transaction then replaced`;
      anomalies.push({ rule: 'G1b', operations: [op, write], description });
    }
  }

  /** Versions that were seen and that no write is known to have made. */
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

  /** Gives holes to unanswered writes of the same key; what else those did made versions that nobody was told of. */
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
        const [name, value] = [transactions.keyName(k), transactions.valueName(versions[0]!)];
        writerAmbiguity ||= `several unanswered writes of ${name} may have made version ${value}`;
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
    const found = `found version ${transactions.valueName(v)}`;
    const own = seenBy[v]!;
    if (candidateCount === 0)
      return { rule: 'thin-air', operations: [own], description: `${found}, which nobody made` };
    const others = orphans.flatMap((other) => (other === v ? [] : [seenBy[other]!]));
    const description = `${found}, and the ${candidateCount} unanswered writes of that key can have made the ${others.length} others at most`;
    return { rule: 'thin-air', operations: [own, ...others.slice(0, candidateCount)], description };
  }
}

/** What each answered read found, except what its own transaction had written. */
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

  /** What a transaction writes twice it replaces itself. */
  function checkWrite(op: number): void {
    const own = ownBefore[op]!;
    const old = transactions.replaced![op]!;
    if (own < 0 || version[own]! < 0 || old < INITIAL_VERSION || old === version[own]) return;
    anomalies.push({
      rule: 'internal',
      operations: [op, own],
      description: 'did not replace what it had itself written',
    });
  }

  function checkRead(t: number, op: number): void {
    const k = key[op]!;
    const v = found[op]!;
    if (v === INTERNAL_ANOMALY) {
      const description = 'did not find what it had itself written';
      anomalies.push({ rule: 'internal', operations: [op, ownBefore[op]!], description });
      return;
    }
    const write = v >= 0 ? writer[v]! : -1;
    if (write >= 0 && owner[write] === t) {
      anomalies.push({ rule: 'future-read', operations: [op, write], description: 'found what it wrote only later' });
      return;
    }
    const earlier = lastRead.get(k, t);
    if (earlier >= 0 && source[earlier] !== v) {
      const description = 'read a key twice and found different versions';
      anomalies.push({ rule: 'non-repeatable-read', operations: [op, earlier], description });
    }
    lastRead.set(k, t, op);
    source[op] = v;
  }
}
