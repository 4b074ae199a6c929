/**
 * Turns a verdict into a certificate that an independent verifier can check: an anomaly for a failure, or an order for a pass. An
 * order lists either transactions or points. The points of transaction t are its begin 2t and its commit 2t + 1, so `point >> 1`
 * is the transaction. An orphan version is one that was observed, but that no acknowledged write created.
 */

import type { Certificate } from '../../../../src/history/certificate.js';
import { INITIAL_VERSION, MICRO_OP, TX_OUTCOME, UNKNOWN_VERSION } from '../../../../src/history/transactions/model.js';
import { NO_EXTERNAL_READ } from '../../../../src/history/transactions/structure.js';
import { buildCycleCertificate } from '../cycle-certificate.js';
import { clientOrderOf, ISOLATION_LEVELS, type IsolationLevel } from '../levels.js';
import { buildPairCertificate } from '../pair-certificate.js';
import { toSerialPoints } from '../points.js';
import type { IsolationAnomaly, IsolationResult } from '../result.js';
import { noCertificate } from '../result.js';
import type { VersionIndex } from './version-index.js';

/** Certifies a failure with its simplest provable anomaly. */
export function certifyKnownOrderFailure(
  { transactions, owner }: VersionIndex,
  level: IsolationLevel,
  anomalies: readonly IsolationAnomaly[],
): Certificate {
  // If there are more orphan versions than writes, it is unknown which has no writer. Cycles may then rest on a wrong
  // writer.
  const isShownByCounting = (a: IsolationAnomaly) =>
    a.rule === 'thin-air' && 'operations' in a && a.operations.length > 1;
  const provable = anomalies.filter((a) => !isShownByCounting(a));
  const areAllProvable = provable.length === anomalies.length;
  const first = provable.find((a) => 'operations' in a) ?? (areAllProvable ? provable[0] : undefined);
  if (first === undefined && anomalies.length > 0)
    return noCertificate(level, 'there are more versions than writes, which a certificate cannot express');
  if (first === undefined) return noCertificate(level, 'no anomaly was found');
  if ('operations' in first) return buildPairCertificate(transactions, owner, level, first);
  if ('transactions' in first) return { kind: 'exhausted', level, transactions: first.transactions };
  return buildCycleCertificate(level, first.cycle);
}

/**
 * Certifies a pass with its order. As a safeguard, the order is first replayed without the dependency graph. If it does
 * not explain the reads, the result is `unknown` instead of a pass.
 */
export function certifyKnownOrderPass(
  index: VersionIndex,
  level: IsolationLevel,
  { order, isPoints }: { order: Int32Array; isPoints: boolean },
  counts: Record<string, number>,
): IsolationResult {
  const { transactions } = index;
  const { family } = ISOLATION_LEVELS[level];
  const isSerial = family === 'serializable';
  const isSnapshot = family === 'snapshot-isolation';
  const points = isPoints ? order.filter((point) => point < 2 * transactions.count) : undefined;
  const commits = points === undefined ? order.filter((t) => t < transactions.count) : commitsIn(points);
  const all = points ?? (isSnapshot ? toSerialPoints(commits) : commits);
  const problem =
    validateClientOrder(index, level, commits, points) ??
    (isSerial || (isSnapshot && points === undefined)
      ? validateSerialOrder(index, commits)
      : isSnapshot || family === 'prefix'
        ? validateSnapshotOrder(index, points ?? toSerialPoints(commits), isSnapshot)
        : validateCommitOrder(index, commits));
  if (problem !== undefined) {
    const why = `the order that was found is invalid: ${problem}`;
    return { anomalies: [], unknown: { reason: 'ambiguous', why }, certificate: noCertificate(level, why), counts };
  }
  const made = assignedVersions(index);
  const certificate: Certificate = isSnapshot
    ? { kind: 'begin-commit-order', level, points: Array.from(all), ...made }
    : { kind: isSerial ? 'order' : 'commit-order', level, transactions: Array.from(commits), ...made };
  return { anomalies: [], certificate, counts };
}

/** The versions assigned to indeterminate writes, as the certificate's `made` field. */
function assignedVersions({ transactions, version }: VersionIndex): { made?: [number, number][] } {
  const made: [number, number][] = [];
  for (let op = 0; op < version.length && version !== transactions.version; op++)
    if (transactions.version[op] === UNKNOWN_VERSION && version[op]! >= 0 && version[op]! < transactions.versions)
      made.push([op, version[op]!]);
  return made.length > 0 ? { made } : {};
}

function commitsIn(points: Int32Array): Int32Array {
  return points.filter((point) => (point & 1) === 1).map((point) => point >> 1);
}

/**
 * Checks that the order has all committed transactions, and respects session order and real time if the level requires
 * it.
 */
function validateClientOrder(
  { transactions, committed }: VersionIndex,
  level: IsolationLevel,
  commits: Int32Array,
  points: Int32Array | undefined,
): string | undefined {
  const order = clientOrderOf(level, transactions.enforcesSessionOrder);
  let missing = commits.length;
  for (const isCommitted of committed) missing -= isCommitted;
  if (missing !== 0) return 'transactions are missing';
  const { session, sessions, invoked, completed, outcome } = transactions;
  const last = new Int32Array(sessions).fill(-1);
  const begun = new Int32Array(sessions).fill(-1);
  let latest = -1;
  // Begins record the latest invocation so far. Each commit is checked against the begins before it.
  for (const point of points ?? toSerialPoints(commits)) {
    const t = point >> 1;
    if ((point & 1) === 0) {
      if (invoked[t]! > latest) latest = invoked[t]!;
      if (begun[session[t]!]! < t) begun[session[t]!] = t;
      continue;
    }
    if (order === 'none') continue;
    if (last[session[t]!]! > t || begun[session[t]!]! > t) return 'it violates session order';
    last[session[t]!] = t;
    if (order === 'real-time' && outcome[t] === TX_OUTCOME.ok && completed[t]! >= 0 && completed[t]! < latest) {
      return 'it violates real-time order';
    }
  }
  return undefined;
}

/** Runs the transactions one at a time, and checks that each observes the state that the previous one left. */
function validateSerialOrder(index: VersionIndex, commits: Int32Array): string | undefined {
  const { transactions } = index;
  const { first, micro, key, keys, replaced, list, model } = transactions;
  const { version } = index;
  const state = new Int32Array(keys).fill(INITIAL_VERSION);
  const length = new Int32Array(keys);
  for (const t of commits) {
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      const k = key[op]!;
      if (micro[op] === MICRO_OP.write) {
        if (replaced !== undefined && replaced[op] !== UNKNOWN_VERSION && replaced[op] !== state[k])
          return 'a write replaced a different version';
        state[k] = version[op]!;
        length[k]!++;
      } else if (version[op] !== UNKNOWN_VERSION) {
        if (version[op] !== state[k]) return 'a read returned a different version';
        if (model === 'append' && list![op + 1]! - list![op]! !== length[k])
          return 'a read returned a list of a different length';
      }
    }
  }
  return undefined;
}

/**
 * Checks that each transaction reads the state at its begin, and under snapshot isolation that writers of a key do not
 * overlap.
 */
function validateSnapshotOrder(index: VersionIndex, points: Int32Array, isSnapshot: boolean): string | undefined {
  const { transactions, source, version, overwritten } = index;
  const { first, micro, key, keys } = transactions;
  const state = new Int32Array(keys).fill(INITIAL_VERSION);
  const writtenAt = new Int32Array(keys).fill(-1);
  const begun = new Int32Array(transactions.count);
  for (const [at, point] of points.entries()) {
    const t = point >> 1;
    if ((point & 1) === 0) {
      begun[t] = at;
      for (let op = first[t]!; op < first[t + 1]!; op++) {
        if (source[op] !== NO_EXTERNAL_READ && source[op] !== state[key[op]!])
          return 'a read returned a different version';
      }
      continue;
    }
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      if (micro[op] !== MICRO_OP.write || overwritten[op] === 1) continue;
      const k = key[op]!;
      if (isSnapshot && writtenAt[k]! > begun[t]!) return 'two writers of a key overlap';
      state[k] = version[op]!;
      writtenAt[k] = at;
    }
  }
  return undefined;
}

/** Checks that the commit order agrees with reads-from and with the version order. */
function validateCommitOrder(
  { transactions, source, author, order, first, run }: VersionIndex,
  commits: Int32Array,
): string | undefined {
  const { micro } = transactions;
  const at = new Int32Array(transactions.count).fill(-1);
  for (const [i, t] of commits.entries()) at[t] = i;
  for (let op = 0, t = 0; op < micro.length; op++) {
    while (op >= transactions.first[t + 1]!) t++;
    const writerTx = source[op]! >= 0 ? author[source[op]!]! : -1;
    if (writerTx >= 0 && at[writerTx]! > at[t]!) return 'a transaction precedes one that it read from';
  }
  for (let k = 0; k < transactions.keys; k++) {
    let last = -1;
    for (let i = first[k]!; i < first[k + 1]!; i++) {
      const writerTx = author[order[i]!]!;
      if (i > first[k]! && run[i] !== run[i - 1]) last = -1;
      if (writerTx < 0) continue;
      if (at[writerTx]! < last) return 'the commit order contradicts the version order';
      last = at[writerTx]!;
    }
  }
  return undefined;
}
