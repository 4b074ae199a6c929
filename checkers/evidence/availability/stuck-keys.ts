/**
 * Progress is checked for each key and each kind of update. A key is stuck if, after the faults, no such update of it takes effect any
 * more, and they keep meeting a conflict although no other update is running. It is also stuck if every node keeps turning
 * them away while other keys are served. src/run/drivers/troubled-keys.ts gathers the evidence in a calm phase.
 */

import {
  type ConflictReading,
  createConflictReader,
  hasConflictStatus,
} from '../../../src/history/conflict-statuses.js';
import type { History } from '../../../src/history/history.js';
import {
  declaresMeaning,
  meaningOrKnownName,
  operationMeaningOf,
  vocabularyEntryOf,
} from '../../../src/history/meaning.js';
import { inCheckWordsByStep, withCheckFields } from '../../../src/history/meaning-view.js';
import { traitsOf } from '../../../src/history/traits.js';
import { recordedTransactionsOf } from '../../../src/history/transaction-steps.js';
import { isConflictCode, isTurnedAwayCode, listUpdateKeys } from '../../../src/history/update-keys.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { joinWithAnd, truncateText } from '../../../src/support/text/format-text.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { operationClassesOf } from '../calls/operation-classes.js';
import { isExpected } from '../calls/operation-steps.js';
import { clientOperationsOf } from '../calls/operations.js';
import { faultImpactOf } from '../faults/fault-impact.js';
import { MIN_FAILURES_OF_KIND } from './thresholds.js';

export interface StuckKey {
  name: string;
  key: string;
  isConflict: boolean;
  /** Whether its conflicts may also mean that it has no room for more. */
  mayBeFull: boolean;
  /** The failed updates, as indexes into `clientOperationsOf`, and the time that they span, in ns. */
  attempts: number[];
  length: number;
}

/** Returns the keys that were stuck at the end of a run of a user's system, however briefly. The longest come first. */
export const stuckKeysOf = oncePerHistory((recorded: History): StuckKey[] => {
  if (recorded.header.custom === undefined) return [];
  const history = withCheckFields(recorded);
  const { spec, nodes } = history.header;
  const { invoke, end, at, args, isHarness } = clientOperationsOf(history);
  const classes = operationClassesOf(history);
  const byStatus = readConflictStatuses(history);
  if (byStatus.size === 0 && !classes.some(({ code }) => isConflictCode(code) || isTurnedAwayCode(code))) return [];
  const { lastEnd } = faultImpactOf(history);
  const steps = readTransactionSteps(recorded);
  const updates = [...invoke.keys()].filter((i) => !isHarness(i) && isUpdateIn(spec, args(i)));
  const nameAt = (i: number) => String(args(i).do);
  const meaningAt = (i: number) => meaningOrKnownName(nameAt(i), operationMeaningOf(spec, nameAt(i)));
  const byKey = new Map<string, number[]>();
  for (const i of updates)
    for (const key of steps.get(invoke[i])?.keys ?? listUpdateKeys(meaningAt(i), args(i)))
      byKey.getOrInsertComputed(key, () => []).push(i);
  const isServed = (i: number) => classes[i].class === 'acknowledged';
  const lastServed = new Map(updates.filter(isServed).map((i) => [args(i).do, i]));
  const servedSinceFaults = updates.filter((i) => isServed(i) && invoke[i] > lastEnd);
  const firstServed = new Map(servedSinceFaults.toReversed().map((i) => [args(i).do, i]));
  const contended = new Set([...byKey.values()].flatMap((all) => listOverlapping(all, invoke, end)));
  const overlapping = new Set(listOverlapping(updates, invoke, end));
  for (const i of updates) if (steps.get(invoke[i])?.hasCompetitor) contended.add(i);
  const found: StuckKey[] = [];
  for (const [key, all] of byKey) {
    for (const [name, sent] of Map.groupBy(all, nameAt)) {
      const since = Math.max(lastEnd, end[sent.findLast(isServed) ?? -1] ?? -1);
      const failed = sent.filter(
        (i) => invoke[i] > since && !contended.has(i) && !classes[i].isDeclared && !isExpected(history, i),
      );
      const add = (isConflict: boolean, attempts: number[], last = attempts.at(-1)!) => {
        const length = history.time[invoke[last]] - history.time[invoke[attempts[0]]];
        const mayBeFull = attempts.some((i) => byStatus.get(i) === 'conflict or full');
        if (attempts.length >= MIN_FAILURES_OF_KIND) found.push({ name, key, isConflict, mayBeFull, attempts, length });
      };
      const conflicts = failed.filter((i) => isConflictCode(classes[i].code) || byStatus.has(i));
      // One lock may cover several keys, so some conflict must have had no competitor on any key.
      if (conflicts.some((i) => !overlapping.has(i))) add(true, conflicts);
      // Until some update works again, the whole system may be recovering.
      const servingSince = end[firstServed.get(name) ?? -1] ?? Infinity;
      const turnedAway = failed.filter((i) => isTurnedAwayCode(classes[i].code));
      const refused = turnedAway.filter((i) => invoke[i] > servingSince);
      const lastTries = nodes.map((node) => refused.findLast((i) => history.participants[at[i]] === node) ?? -1);
      const isKnownKey = key !== '' && vocabularyEntryOf(meaningAt(sent[0])) !== undefined;
      if (isKnownKey && !lastTries.includes(-1) && lastServed.get(name)! > turnedAway[0])
        add(false, refused, Math.min(...lastTries));
    }
  }
  return found.sort((a, b) => b.length - a.length);
});

/**
 * Describes the steps of interactive transactions, by invocation. A step competes with each transaction that overlaps its own, even
 * one that only reads. A commit has the keys that its transaction has written, and an abort cannot be stuck.
 */
function readTransactionSteps(history: History): Map<number, { hasCompetitor: boolean; keys: string[] | undefined }> {
  const { spec } = history.header;
  const transactions = declaresMeaning(spec, 'begin') ? recordedTransactionsOf(inCheckWordsByStep(history)) : [];
  const begins = Int32Array.from(transactions, ({ steps }) => steps[0].invoke);
  const ends = Int32Array.from(transactions, ({ steps }) => steps.at(-1)!.end);
  const overlapping = new Set(listOverlapping([...transactions.keys()], begins, ends));
  return new Map(
    transactions.flatMap(({ steps }, t) => {
      const writes = steps.filter(({ meaning, args }) => 'key' in args && !vocabularyEntryOf(meaning)?.readOnly);
      const written = [...new Set(writes.flatMap(({ meaning, args }) => listUpdateKeys(meaning, args)))];
      return steps.map(({ invoke, meaning }) => {
        const keys = meaning === 'commit' ? written : meaning === 'abort' ? [] : undefined;
        return [invoke, { hasCompetitor: overlapping.has(t), keys }] as const;
      });
    }),
  );
}

/** Returns the updates of a service whose status reports a conflict, without those that may have got a regular refusal. */
function readConflictStatuses(history: History): Map<number, ConflictReading> {
  const { spec, accounts } = history.header;
  const readings = new Map<number, ConflictReading>();
  const classes = operationClassesOf(history);
  if (!traitsOf(spec).hasAdapterErrors || !classes.some(({ reply }) => hasConflictStatus(reply))) return readings;
  const { invoke, end, args } = clientOperationsOf(history);
  const reader = createConflictReader(accounts);
  const transactions = new Set<number>();
  const ended = [...invoke.keys()].filter((i) => end[i] >= 0 && isUpdateIn(spec, args(i)));
  for (const i of ended.sort((a, b) => end[a] - end[b])) {
    const name = String(args(i).do);
    const update = { name, meaning: operationMeaningOf(spec, name), args: args(i) };
    // A repeated transaction takes effect only once, and a service may refuse it as a duplicate.
    const isRetry = history.tx[invoke[i]] >= 0 && !addIfAbsent(transactions, history.tx[invoke[i]]);
    if (hasConflictStatus(classes[i].reply)) {
      const reading = reader.interpret(update);
      if (reading !== 'maybe regular' && !isRetry) readings.set(i, reading);
    } else if (classes[i].class !== 'refused') reader.observe(update, classes[i].class === 'acknowledged' && !isRetry);
  }
  return readings;
}

/** Returns the operations that overlap one of the others. They are in the order of their invocations. */
function listOverlapping(operations: readonly number[], invoke: Int32Array, end: Int32Array): number[] {
  let busyUntil = -1;
  return operations.filter((i, k) => {
    const ends = end[i] < 0 ? Infinity : end[i];
    const overlaps = invoke[i] < busyUntil || invoke[operations[k + 1]] < ends;
    busyUntil = Math.max(busyUntil, ends);
    return overlaps;
  });
}

const MAX_NAMED_KEYS = 5;

/** Returns a clause about the first of these, which also names the other keys that are stuck in the same way. */
export function describeStuckKeys(stuck: readonly StuckKey[]): string {
  const [{ name, isConflict }] = stuck;
  const all = stuck.filter((one) => one.name === name && one.isConflict === isConflict);
  // A key that only ever failed together with stuck ones is innocent.
  const explained = new Set<number>();
  const alike = all
    .toSorted((a, b) => b.attempts.length - a.attempts.length)
    .filter(({ attempts }) => attempts.filter((i) => addIfAbsent(explained, i)).length > 0);
  const keys = alike.some(({ key }) => key === '') ? [] : alike.map(({ key }) => truncateText(key, 60)).sort();
  const named = keys.length > MAX_NAMED_KEYS ? [...keys.slice(0, MAX_NAMED_KEYS), 'others'] : keys;
  const subject = `"${name}" no longer works${keys.length === 0 ? '' : ` for ${joinWithAnd(named)}`}`;
  return `${subject}: ${isConflict ? 'it meets a conflict although no other update competes with it' : 'every node turns it away, but serves other keys'}`;
}
