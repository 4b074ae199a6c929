/**
 * After the faults, the harness sends the same final read to each node, and may repeat that in rounds. Replicas should then return
 * the same result, whatever it means. So this file compares the reads that are uninterpreted, which means that no selected check
 * knows their operation. It compares those of a store too if `replica-agreement` is selected. Each read is paired with the first
 * that sent the same request to a replica of its node.
 */

import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { declaresMeaning, inOwnWords, meaningOf } from '../../../src/history/meaning.js';
import { inCheckWordsByStep } from '../../../src/history/meaning-view.js';
import { toCheckFields } from '../../../src/history/rename.js';
import { isSetValue, withSortedElements } from '../../../src/history/sets.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { isOpenBank, isReadOfAll } from '../calls/open-bank.js';
import { operationsReadBy } from '../calls/operation-fields.js';
import { clientOperationsOf, ENDED_OK } from '../calls/operations.js';
import { runMilestonesOf } from '../events/incarnations.js';
import { askedNodeOf } from '../members/asked-members.js';
import { finalReadsOf } from './final-reads.js';
import { areReplicas } from './ownership.js';
import { formatDifference } from './reported-values.js';

/** Two replicas that returned different results for the same request in the last round of final reads. */
export interface FinalDisagreement {
  /** A clause with both results. */
  text: string;
  reads: { node: string; row: number }[];
  /** Whether both had returned the same in the round before, so that waiting had stopped helping. */
  isLasting: boolean;
}

const STORE_READS = ['read', 'get', 'scan'];
/** The checks that read the harness's scans and transactions. */
const SNAPSHOT_READERS = ['snapshot-consistency', 'serializability', 'linearizability'];

/** The final reads of a user's system that no other built-in check interprets, and those of a store that must agree, with the number of pairs that were compared. */
export const finalDisagreementsOf = oncePerHistory((history) => {
  const { header } = history;
  const { invoke, end, ending, args, result, isHarness } = clientOperationsOf(history);
  const found = { uninterpreted: 0, compared: 0, disagreements: [] as FinalDisagreement[] };
  if (header.custom === undefined) return found;
  const { healed } = runMilestonesOf(history);
  // Each final read of a store with transactions has an ID of its own.
  const withoutTxn = declaresMeaning(header.spec, 'begin') ? { txn: null } : {};
  const requestOf = (i: number) => canonicalJson({ ...args(i), at: null, ...withoutTxn });
  // Finding the sets takes a pass over all operations, which equal results do not need.
  const haveSameResult = (a: number, b: number) =>
    canonicalJson(result(a)) === canonicalJson(result(b)) || canonicalJson(stateOf(a)) === canonicalJson(stateOf(b));
  const meaningAt = (i: number) => meaningOf(header.spec, String(args(i).do));
  const isUninterpreted = (i: number) => !isInterpreted(history, meaningAt(i));
  function stateOf(read: number): unknown {
    const state = comparableResultOf(history, read);
    return isUninterpreted(read) ? state : (state.messages ?? state.value ?? state.values ?? null);
  }
  // The check of a store lets each replica choose whether an update in doubt took effect. Only this one makes them agree.
  const isListed = header.checks.some(({ name }) => name === 'replica-agreement');
  const last = finalReadsOf(history).operations.filter(
    (i) =>
      ending[i] === ENDED_OK &&
      invoke[i] > healed &&
      (isUninterpreted(i) || (isListed && !isOpenBank(header) && STORE_READS.includes(meaningAt(i)))),
  );
  found.uninterpreted = last.filter(isUninterpreted).length;
  const serverOf = (i: number) => String(askedNodeOf(history, invoke[i]));
  const addressedRequestOf = (i: number) => canonicalJson([{ ...args(i), ...withoutTxn }, serverOf(i)]);
  let rounds: ReadonlyMap<string, number[]> | undefined;
  const isUnchanged = (read: number) => {
    rounds ??= Map.groupBy([...invoke.keys()].filter(isHarness), addressedRequestOf);
    const earlier = rounds.get(addressedRequestOf(read))!.findLast((i) => i < read);
    return earlier !== undefined && ending[earlier] === ENDED_OK && haveSameResult(earlier, read);
  };
  for (const reads of Map.groupBy(last, requestOf).values()) {
    const firstReplicaOf = (read: number) =>
      reads.find((i) => areReplicas(header, String(args(i).at), String(args(read).at)))!;
    const pairs = reads.map((read) => [firstReplicaOf(read), read]).filter(([first, read]) => first !== read);
    found.compared += pairs.filter(([first, read]) => serverOf(first) !== serverOf(read)).length;
    const pair = pairs.find(([first, read]) => !haveSameResult(first, read));
    if (pair === undefined) continue;
    const own = clientOperationsOf(inOwnWords(history));
    const [x, y] = formatDifference(own.result(pair[0]), own.result(pair[1]));
    const [a, b] = pair.map((i) => ({ node: serverOf(i), row: end[i] }));
    const text = `the final "${own.args(pair[0]).do}" returned ${x} at ${a.node}, but ${y} at ${b.node}`;
    found.disagreements.push({ text, reads: [a, b], isLasting: pair.every(isUnchanged) });
  }
  return found;
});

/** Returns the state in a result. The session token is no part of it, nor is the order of a set's elements. */
function comparableResultOf(history: History, read: number): Record<string, unknown> {
  const view = inCheckWordsByStep(history);
  const { args, result } = clientOperationsOf(view);
  const meanings = meaningsByKeyOf(view).get(canonicalJson(args(read).key ?? null))!;
  const { sessionField } = history.header.spec;
  const { $token, ...state } = toCheckFields(result(read), sessionField === undefined ? {} : { $token: sessionField });
  return isSetValue([...meanings]) ? withSortedElements(state) : state;
}

const meaningsByKeyOf = oncePerHistory((view) => {
  const { count, args } = clientOperationsOf(view);
  const byKey = new Map<string, Set<string>>();
  for (let operation = 0; operation < count; operation++) {
    const { do: meaning, key = null } = args(operation);
    byKey.getOrInsertComputed(canonicalJson(key), () => new Set()).add(String(meaning));
  }
  return byKey;
});

/** These checks know operations of their own, which `operationsReadBy` does not list. */
const OTHER_READS: Readonly<Record<string, readonly string[]>> = {
  'message-log': ['poll', 'list_committed_offsets'],
  'money-conservation': ['dump', 'outcome'],
};

function isInterpreted({ header }: History, operation: string): boolean {
  if (isOpenBank(header) && (isReadOfAll(header.spec, operation) || operation === 'balance')) return true;
  // In a store with transactions, a final read of one key has a `begin` and a `commit`.
  if (['begin', 'commit', 'abort'].includes(operation) && declaresMeaning(header.spec, operation)) return true;
  const isSnapshot =
    STORE_READS.includes(operation) && declaresMeaning(header.spec, operation === 'scan' ? 'scan' : 'begin');
  if (isSnapshot && header.checks.some(({ name }) => SNAPSHOT_READERS.includes(name))) return true;
  // Each node has only its own account.
  if (header.spec.transit !== undefined) return true;
  return header.checks.some(
    (check) => operationsReadBy(check).has(operation) || OTHER_READS[check.name]?.includes?.(operation),
  );
}
