import { ERROR_CODES } from '../../../src/history/error-codes.js';
import { listReplyTexts } from '../../../src/history/error-table.js';
import { findFaultKind } from '../../../src/history/fault-kinds.js';
import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { meaningOf } from '../../../src/history/meaning.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { operationClassesOf } from '../calls/operation-classes.js';
import { operationEffectsOf, TOOK_EFFECT } from '../calls/operation-effects.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../calls/operations.js';
import { faultInstancesOf } from '../faults/fault-impact.js';
import { faultLookupOf } from '../faults/fault-lookup.js';
import { MIN_REPEATS_AT_KEY } from './thresholds.js';

/**
 * Linearizability skips a read that is declined. That is right for overload, but hides lost data if the reply means "there is no
 * value". Overload hits updates too, or is gone when the key is read again. A missing value stays missing until the next write,
 * and gets the same reply as a key that was never written.
 *
 * A miss is a declined read of a key that must have had a value. These are the signs that its code means "no value":
 *
 *     - the code says so, as 404 does, or the reply gives no reason at all;
 *     - reads of keys that were never written get that code, and no other reply;
 *     - repeated reads of the key get it again, while other reads are served;
 *     - the miss is the last operation on its key, and all misses with that code follow a crash.
 *
 * The last three do not apply if a write got the same code, because that suggests overload.
 */

interface KeyRead {
  operation: number;
  /** `never`: no update of the key had begun. `present`: it must have a value. */
  value: 'never' | 'maybe' | 'present';
  /** Whether its node has served this key, unlike a follower or another shard. */
  isAtHolder: boolean;
  /** The previous read of the key at that node, unless an update came between them. */
  previous: number | undefined;
  isLast: boolean;
}

const MISSING_CODES: readonly unknown[] = [ERROR_CODES.keyDoesNotExist.code, 404];

/** Returns a declined read that seems to have missed a value. `names` are the operations of the model. */
export function findSkippedMiss(history: History, names: readonly string[]): number | undefined {
  const { invoke, ending, args } = clientOperationsOf(history);
  const classes = operationClassesOf(history);
  const effects = operationEffectsOf(history);
  const isSkipped = (i: number) =>
    effects[i] !== TOOK_EFFECT &&
    classes[i].reply !== undefined &&
    !classes[i].isDeclared &&
    (classes[i].class === 'refused' || (classes[i].class === 'unknown' && classes[i].cause === 'own'));
  const isModeled = (i: number) => names.includes(meaningAt(history, i));
  const skipped = [...invoke.keys()].filter((i) => isSkipped(i) && isModeled(i));
  if (!skipped.some((i) => isRead(history, i))) return undefined;
  const byKey = Map.groupBy([...invoke.keys()].filter(isModeled), (i) => canonicalJson(args(i).key));
  const reads = [...byKey.values()].flatMap((operations) => followKey(history, operations));
  for (const [code, operations] of Map.groupBy(skipped, (i) => classes[i].code)) {
    const declined = new Set(operations);
    const misses = reads.filter(({ operation, value }) => declined.has(operation) && value === 'present');
    // A bare {ok: false} gives no other reason.
    const isBare = ({ operation: i, isAtHolder }: KeyRead) =>
      isAtHolder && ending[i] === ENDED_OK && code === undefined && listReplyTexts(classes[i].reply!).length === 0;
    const miss = MISSING_CODES.includes(code)
      ? misses[0]
      : (misses.find(isBare) ?? findLastingMiss(history, reads, declined, misses));
    if (miss !== undefined) return miss.operation;
  }
  return undefined;
}

/** `declined` are the operations that got one code, and `misses` those of their reads whose key must have had a value. */
function findLastingMiss(
  history: History,
  reads: KeyRead[],
  declined: ReadonlySet<number | undefined>,
  misses: KeyRead[],
): KeyRead | undefined {
  const { invoke, end, at } = clientOperationsOf(history);
  const classes = operationClassesOf(history);
  const isServed = ({ operation }: KeyRead) => classes[operation].class === 'acknowledged';
  const isWrite = (i: number) =>
    !isRead(history, i) && meaningAt(history, i) !== 'cas' && meaningAt(history, i) !== 'delete';
  if (invoke.some((_, i) => declined.has(i) && isWrite(i))) return undefined;
  const servers = new Set(reads.filter(isServed).map(({ operation }) => at[operation]));
  const isAfterFault = (i: number) => faultLookupOf(history)(-1, end[i]);
  // The head of a chain serves no reads at all, and a node may be unavailable while it recovers.
  const suspects = misses.filter(
    ({ operation: i, isAtHolder }) =>
      isAtHolder && servers.has(at[i]) && !(classes[i].cause === 'unavailable' && isAfterFault(i)),
  );
  const unwritten = reads.filter(({ value, operation }) => value === 'never' && servers.has(at[operation]));
  const meansUnwritten =
    unwritten.length > 0 &&
    unwritten.every(({ operation }) => declined.has(operation) && classes[operation].cause !== 'unavailable');
  if (meansUnwritten && unwritten.length >= MIN_REPEATS_AT_KEY) return suspects[0];
  if (reads.some((read) => declined.has(read.previous) && isServed(read))) return undefined;
  const lastServed = reads.filter(isServed).reduce((last, { operation }) => Math.max(last, operation), -1);
  const repeats = suspects.filter(({ operation, previous }) => declined.has(previous) && operation < lastServed);
  if (repeats.length >= MIN_REPEATS_AT_KEY) return repeats[0];
  // If the code first appears after a crash, nothing shows that a value has survived which was last read with it.
  const crash = faultInstancesOf(history).find(({ kind }) => findFaultKind(kind)?.stops === 'kill');
  const followsCrash = crash !== undefined && misses.every(({ operation }) => end[operation] > crash.begin);
  return suspects.find(({ isLast }) => isLast && (meansUnwritten || followsCrash));
}

function followKey(history: History, operations: readonly number[]): KeyRead[] {
  const { invoke, end, ending, at, result } = clientOperationsOf(history);
  const effects = operationEffectsOf(history);
  const holders = new Set<number>();
  const lastReads = new Map<number, number>();
  const reads: KeyRead[] = [];
  /** The acknowledged updates that nothing may have undone. */
  let stored: number[] = [];
  let updatesEnd = -1;
  let deletesEnd = -1;
  for (const i of operations) {
    const hasEffect = effects[i] === TOOK_EFFECT;
    if (hasEffect) holders.add(at[i]);
    if (isRead(history, i)) {
      const value = updatesEnd < 0 ? 'never' : end[stored[0]] < invoke[i] ? 'present' : 'maybe';
      reads.push({
        operation: i,
        value,
        isAtHolder: holders.has(at[i]),
        previous: lastReads.get(at[i]),
        isLast: i === operations.at(-1),
      });
      if (updatesEnd < invoke[i]) lastReads.set(at[i], i);
      if (meaningAt(history, i) === 'dequeue' && hasEffect && result(i).value !== null) stored.shift();
    } else if (hasEffect || (ending[i] !== ENDED_OK && ending[i] !== ENDED_FAIL)) {
      lastReads.clear();
      updatesEnd = Math.max(updatesEnd, end[i]);
      if (meaningAt(history, i) === 'delete') [stored, deletesEnd] = [[], updatesEnd];
      else if (hasEffect && deletesEnd < invoke[i]) stored.push(i);
    }
    // A removal may overtake the reads that are still in progress.
    if (meaningAt(history, i) === 'delete' || (meaningAt(history, i) === 'dequeue' && hasEffect))
      for (const read of reads.slice(-history.header.clients.length))
        if (end[read.operation] > invoke[i]) read.value = 'maybe';
  }
  return reads;
}

function isRead(history: History, operation: number): boolean {
  const name = clientOperationsOf(history).args(operation).do;
  return meaningAt(history, operation) === 'dequeue' || !isUpdateIn(history.header.spec, { do: name });
}

function meaningAt(history: History, operation: number): string {
  return meaningOf(history.header.spec, String(clientOperationsOf(history).args(operation).do));
}
