/**
 * Interactive transactions. `begin` returns an ID, `txn`, and the operations that carry it are the steps of one transaction:
 *
 *     begin → {txn: 7}
 *     get {txn: 7, key: x} → {value: 1}          txn {ops: [[r, x, 1], [w, x, 2]]}, which is invoked with `begin` and completes
 *     put {txn: 7, key: x, value: 2}             with `commit`
 *     commit {txn: 7}
 *
 * This file finds the transactions of a history in the checks' words, and how each ended. An operation without a `txn` is a
 * transaction of its own. fold-transactions.ts turns them into `txn` operations.
 */

import type { History } from './history.js';
import { canonicalJson } from './json/exact-json.js';
import { inOwnWords, meaningOrKnownName, operationMeaningOf, ownNameAt, vocabularyEntryOf } from './meaning.js';
import { clientEventCodes, findOpenInvokes, INVOKE_CODE } from './transactions/client-events.js';
import { TX_OUTCOME } from './transactions/model.js';

type Fields = Record<string, unknown>;

export type RecordedOutcome = keyof typeof TX_OUTCOME;

export interface RecordedStep {
  meaning: string;
  args: Fields;
  result: Fields;
  /** A reply that refuses the step is a `fail`. That to a `cas` is an `ok`, because it has read the key. */
  outcome: RecordedOutcome;
  /** Its events. `end` is -1 if it never completed. */
  invoke: number;
  end: number;
}

export interface RecordedTransaction {
  /** In the order of their invocations. */
  steps: RecordedStep[];
  outcome: RecordedOutcome;
  /** The step that decides the outcome, or else the last one. */
  last: RecordedStep;
}

/** Returns the transactions in the order of their first invocations. */
export function recordedTransactionsOf(view: History): RecordedTransaction[] {
  return view.readings.getOrInsertComputed(recordedTransactionsOf, () =>
    groupSteps(view, listSteps(view)).map((steps) => ({ steps, ...findOutcome(steps) })),
  ) as RecordedTransaction[];
}

export const carriesTxn = ({ meaning, args }: RecordedStep): boolean =>
  meaning !== 'begin' && (args.txn ?? null) !== null;

function listSteps(view: History): RecordedStep[] {
  const codes = clientEventCodes(view);
  /** An operation may be named `scan` or `abort` without having that meaning. */
  function readMeaning(invoke: number, name: string): string {
    if (!vocabularyEntryOf(name)?.mustBeDeclared) return name;
    const ownName = ownNameAt(view, invoke);
    return meaningOrKnownName(ownName, operationMeaningOf(inOwnWords(view).header.spec, ownName));
  }
  function readStep(invoke: number, end: number): RecordedStep {
    const args = view.body(invoke);
    const meaning = readMeaning(invoke, String(args.do));
    const code = end < 0 ? TX_OUTCOME.info : codes[view.kind[end]];
    const result = code === TX_OUTCOME.ok ? view.body(end) : {};
    const isRefused = (result.ok === false || result.result === 'refused') && meaning !== 'cas';
    const outcome = code === TX_OUTCOME.info ? 'info' : code === TX_OUTCOME.fail || isRefused ? 'fail' : 'ok';
    return { meaning, args, result, outcome, invoke, end };
  }
  const steps = findOpenInvokes(view, codes).map((row) => readStep(row, -1));
  for (let row = 0; row < view.length; row++) {
    const code = codes[view.kind[row]];
    if (code >= 0 && code !== INVOKE_CODE && view.ref[row] >= 0) steps.push(readStep(view.ref[row], row));
  }
  return steps.sort((a, b) => a.invoke - b.invoke);
}

/**
 * An ID need not be unique: each node may count from 1, and again after a restart. So a step belongs to the latest `begin` that
 * returned its ID to the same client, or else at the same node, or else anywhere.
 */
function groupSteps(view: History, steps: readonly RecordedStep[]): RecordedStep[][] {
  const groups: RecordedStep[][] = [];
  const byId = new Map<string, RecordedStep[]>();
  function listScopedIds({ invoke, args }: RecordedStep, id: unknown): string[] {
    const client = view.processes[view.process[invoke]].participant;
    return [`client ${client}`, `node ${args.at}`, 'anywhere'].map((scope) => `${scope} ${canonicalJson(id)}`);
  }
  for (const step of steps) {
    const ids = carriesTxn(step) ? listScopedIds(step, step.args.txn) : [];
    const group = ids.map((id) => byId.get(id)).find(Boolean) ?? [];
    if (group.push(step) === 1) groups.push(group);
    if (step.meaning === 'begin' && step.result.txn !== undefined)
      for (const id of listScopedIds(step, step.result.txn)) byId.set(id, group);
  }
  return groups;
}

function findOutcome(steps: readonly RecordedStep[]): Omit<RecordedTransaction, 'steps'> {
  if (steps[0].meaning !== 'begin') return { outcome: steps[0].outcome, last: steps[0] };
  const last = steps.find(({ meaning, outcome }) => outcome === 'fail' || meaning === 'commit' || meaning === 'abort');
  if (last?.meaning !== 'commit') return { outcome: 'fail', last: last ?? steps.at(-1)! };
  if (last.outcome !== 'info') return { outcome: last.outcome, last };
  // Only a repeated commit can settle the doubt. An error or an abort may just mean that the transaction is over.
  const later = steps.slice(steps.indexOf(last) + 1);
  const settling = later.find(
    ({ meaning, outcome }) => meaning === 'abort' || (meaning === 'commit' && outcome === 'ok'),
  );
  return settling?.meaning === 'commit' ? { outcome: 'ok', last: settling } : { outcome: 'info', last };
}
