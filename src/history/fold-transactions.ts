/**
 * Shows each transaction of transaction-steps.ts as one `txn` operation, so that the checks of transactions need not know about
 * steps. Every event keeps its index. The first invocation and the deciding completion stand for the transaction, and its other
 * events get a kind that no checker reads.
 */

import { stringifyExactJson } from '../support/exact-numbers.js';
import type { History, Kind } from './history.js';
import { canonicalJson } from './json/exact-json.js';
import { listScannedKeys, readScannedValues } from './scans.js';
import { type RecordedStep, type RecordedTransaction, recordedTransactionsOf } from './transaction-steps.js';

type Fields = Record<string, unknown>;
type Access = [kind: 'r' | 'w', key: unknown, value: unknown];

export const READ_MEANINGS: readonly string[] = ['read', 'get'];
export const WRITE_MEANINGS: readonly string[] = ['write', 'put'];
/** The meanings whose effects the result of `foldTransactions` shows. */
export const FOLDED_MEANINGS: readonly string[] = [
  ...['begin', 'commit', 'abort', 'scan', 'cas'],
  ...READ_MEANINGS,
  ...WRITE_MEANINGS,
];

const INNER_EVENT: Kind = { v: 'run', k: 'transaction-step' };

/** `view` is in the checks' words, step by step. The result is cached. */
export function foldTransactions(view: History): History {
  return view.readings.getOrInsertComputed(foldTransactions, () => createFoldedView(view)) as History;
}

function createFoldedView(view: History): History {
  const all = recordedTransactionsOf(view);
  const transactions = all.filter(({ steps }) => FOLDED_MEANINGS.includes(steps[0].meaning));
  const listAccesses = createAccessLister(all.flatMap(({ steps }) => steps));
  const missing = ['ok', 'fail', 'info'].filter((k) => view.kindOf('client', k) < 0);
  const kinds: Kind[] = [...view.kinds, ...missing.map((k) => ({ v: 'client' as const, k })), INNER_EVENT];
  const kindOf: History['kindOf'] = (v, k) => kinds.findIndex((one) => one.v === v && one.k === k);
  const kind = view.kind.slice();
  const ref = view.ref.slice();
  const process = view.process.slice();
  const processes = [...view.processes];
  const bodies = new Map<number, Fields>();
  const folded = new Set(transactions);
  /** For each process: the last event of its latest operation in the result. */
  const busyUntil = new Map<number, number>();
  for (const transaction of all) {
    const { steps, outcome, last } = transaction;
    const { invoke, args } = steps[0];
    // A process has one operation at a time, so a transaction that overlaps another of its client becomes a session of its own.
    if (invoke < (busyUntil.get(process[invoke]) ?? -1))
      process[invoke] = processes.push(processes[process[invoke]]) - 1;
    busyUntil.set(process[invoke], last.end < 0 ? Infinity : last.end);
    if (last.end >= 0) process[last.end] = process[invoke];
    if (!folded.has(transaction)) continue;
    for (const row of steps.flatMap((step) => [step.invoke, step.end]))
      if (row >= 0 && row !== invoke && row !== last.end) kind[row] = kinds.length - 1;
    const ops = listAccesses(transaction);
    bodies.set(invoke, { do: 'txn', ops: ops.map((op) => (op[0] === 'r' ? op.with(2, null) : op)), at: args.at });
    if (last.end < 0) continue;
    kind[last.end] = kindOf('client', outcome);
    ref[last.end] = invoke;
    bodies.set(last.end, outcome === 'ok' ? { ops, ...pickPossibleStatuses(last) } : {});
  }
  const bytes = new Map<number, Buffer>();
  const bytesOf = (row: number) =>
    bytes.getOrInsertComputed(row, () => Buffer.from(stringifyExactJson(bodies.get(row))));
  return {
    ...view,
    ...{ kinds, kind, kindOf, ref, process, processes },
    readings: new Map(),
    body: (row) => bodies.get(row) ?? view.body(row),
    bodyText: (row) => (bodies.has(row) ? bytesOf(row).toString() : view.bodyText(row)),
    bodyBytes: (row) => (bodies.has(row) ? bytesOf(row) : view.bodyBytes(row)),
    bodyStart: (row) => (bodies.has(row) ? 0 : view.bodyStart(row)),
    bodyLength: (row) => (bodies.has(row) ? bytesOf(row).length : view.bodyLength(row)),
  };
}

/**
 * Returns the fields of the reply to a commit that may be an unmapped refusal, so that verdict/mapping can try that reading. A number
 * or a text with digits is rather an ID, a version or a time.
 */
function pickPossibleStatuses({ meaning, result }: RecordedStep): Fields {
  const mayBeStatus = (value: unknown) =>
    typeof value === 'boolean' || (typeof value === 'string' && !/\d/.test(value));
  const entries = meaning === 'commit' ? Object.entries(result) : [];
  return Object.fromEntries(entries.filter(([name, value]) => name !== 'txn' && name !== 'ops' && mayBeStatus(value)));
}

const versionOf = ([, key, value]: Access) => canonicalJson([key, value]);

/** Returns a function that lists the reads and writes of a transaction. A read without a result is left out. */
function createAccessLister(allSteps: readonly RecordedStep[]): (transaction: RecordedTransaction) => Access[] {
  const keys = listScannedKeys(allSteps.map(({ args }) => args));
  function listOwn({ meaning, args, result, outcome }: RecordedStep): Access[] {
    const { key = 'the register' } = args;
    if (WRITE_MEANINGS.includes(meaning)) return [['w', key, args.value ?? null]];
    if (meaning === 'cas' && (result.ok === false || result.result === 'refused')) return [];
    if (meaning === 'cas') return [...(outcome === 'ok' ? [['r', key, args.from] as Access] : []), ['w', key, args.to]];
    if (outcome !== 'ok') return [];
    if (meaning === 'scan') return (readScannedValues(result, keys) ?? []).map((entry) => ['r', ...entry]);
    return READ_MEANINGS.includes(meaning) && 'value' in result ? [['r', key, result.value]] : [];
  }
  const listRead = (step: RecordedStep): Access[] =>
    (Array.isArray(step.result.ops) ? step.result.ops : listOwn(step)).filter((op) => op?.[0] === 'r');
  let everRead: Set<string> | undefined;

  return ({ steps, outcome, last }) => {
    if (steps.length === 1) return listOwn(last);
    // A store may apply a write that follows an error or an abort. No other transaction may read that either.
    const own = outcome === 'fail' ? steps : steps.slice(0, steps.indexOf(last));
    const accesses = own.filter((step) => step.outcome === 'ok').flatMap(listOwn);
    for (const write of own.filter((step) => step.outcome !== 'ok').flatMap(listOwn)) {
      const version = versionOf(write);
      const sameVersion = accesses.filter((op) => versionOf(op) === version);
      // A write in doubt may be executed late, or never. If nothing reads it, leaving it out changes no verdict.
      everRead ??= new Set(allSteps.flatMap(listRead).map(versionOf));
      if (sameVersion.some(([kind]) => kind === 'w') || (outcome !== 'fail' && !everRead.has(version))) continue;
      accesses.splice(sameVersion.length > 0 ? accesses.indexOf(sameVersion[0]) : accesses.length, 0, write);
    }
    return accesses;
  };
}
