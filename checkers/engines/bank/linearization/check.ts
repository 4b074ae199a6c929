/**
 * The engine that finds one order of all calls of a bank which respects real time and explains every result. The general search
 * would try each order of the concurrent transfers. But transfers commute, so between two reads only their set matters, and their
 * order only has to avoid overdrafts. With a = 10 and b = 0 at first:
 *
 *     a → b: 1       |----------------|
 *     a → b: 2       |----------------|
 *     read a=8 b=2     |--|                 only the set {2} gives this
 *     read a=9 b=1           |--|           only {1} gives this, but a later read must include the 2: a violation
 *
 * If the replies have positions or versions, this file replays the order that they report. Otherwise partitions.ts makes a
 * partition for the order engine, and search-bank.ts tries the cheapest method first: likely orders (witness/), bounds on each
 * balance (bounds.ts), and the search from one read to the next (read-to-read.ts).
 */

import type { History } from '../../../../src/history/history.js';
import { firstAbove } from '../../../../src/support/numbers.js';
import type { Findings, TimeBudget } from '../../../base/checker.js';
import { createFindings, type Explanation, type FindingsBuilder } from '../../../base/findings.js';
import { oncePerHistory } from '../../../base/once-per-history.js';
import { type BankCall, openBankOf } from '../../../evidence/bank/calls.js';
import { bankEvidenceOf } from '../../../evidence/bank/order-evidence.js';
import { explainReplayError, replayCalls, sortByStamps } from '../../../evidence/bank/reported-order.js';
import { type Counter, journalEntriesOf, stampsIn } from '../../../evidence/bank/stamps.js';
import { checkPartitions } from '../../order/check.js';
import type { PartitionResult, PartitionSearch } from '../../order/partition.js';
import { explainBankAnomaly } from '../likely-anomaly.js';
import type { AccountGroup, BankTask } from './model.js';
import { createBankPartition } from './partitions.js';

/** What the positions or versions say. Without a `conflict`, `order` has every completed call. */
interface Evidence {
  order?: readonly BankCall[];
  /** Whether the order explains every result. If not, and there is no conflict, transfers in doubt may be missing. */
  isLinearization?: boolean;
  conflict?: Explanation;
}

/** The work for placing transfers in doubt within the reported order, before the evidence is set aside. */
const STEPS_WITH_EVIDENCE = 2e7;
/** The work for finding out whether the results are wrong too, once the evidence is known to be. */
const STEPS_AFTER_CONFLICT = 1e6;
/** The plain model copies all balances for each operation. Past this many copies, a second replay takes seconds. */
const MAX_REPLAYED_BALANCES = 2e8;

/**
 * Checks that `system: bank` is strictly serializable. Evidence only proposes an order, which is then replayed, so wrong
 * evidence cannot cause a pass. Without evidence, the order is searched for.
 */
export function checkOpenBankOrder(history: History, timeLimit?: TimeBudget): Findings {
  return findingsByLimitOf(history).getOrInsertComputed(timeLimit, () => decideOrder(history, timeLimit));
}

/** The checks of weaker properties ask too, and the search runs only once. */
const findingsByLimitOf = oncePerHistory(() => new Map<TimeBudget | undefined, Findings>());

/** Whether a linearization was found. */
export function isLinearizableBank(history: History, timeLimit?: TimeBudget): boolean {
  const { violations, unjudged = [] } = checkOpenBankOrder(history, timeLimit);
  return violations.length === 0 && unjudged.every(({ reason }) => reason === 'vacuous');
}

/** `calls` must be in the order of invocation. */
export function toAccountGroup({ header }: History, calls: readonly BankCall[]): AccountGroup {
  return {
    accounts: Object.keys(header.accounts),
    initial: Object.values(header.accounts),
    allowsOverdraft: header.config.negativeBalances === true,
    tasks: calls.map(toTask),
  };
}

function decideOrder(history: History, timeLimit?: TimeBudget): Findings {
  const findings = createFindings(history);
  const { initial, observations, noun } = openBankOf(history);
  const { calls, completed, stamped, isComplete } = bankEvidenceOf(history);
  const group = toAccountGroup(history, calls);
  if (stamped > 0 && !isComplete)
    findings.warn(`only ${stamped} of ${completed.length} results have a position or versions, so those were not used`);
  const { order, isLinearization, conflict } = examineEvidence(history, group.allowsOverdraft);
  if (conflict !== undefined) findings.violation('reported-order', ...conflict);

  const partition = createBankPartition(history, group);
  function search(): PartitionSearch {
    if (order !== undefined && isLinearization) return acceptOrder(calls, order, initial.size);
    const guided = order && searchWithinOrder(history, group, calls, order);
    return searchForOrder(findings, guided, partition.search, conflict !== undefined);
  }
  checkPartitions([{ ...partition, search }], findings, timeLimit);

  const firstApplied = completed.reduce(
    (first, { is, end }) => (is === 'applied' ? Math.min(first, end) : first),
    Infinity,
  );
  if (!observations.some(({ is, invoke }) => is === 'read' && invoke > firstApplied))
    findings.unjudged('no-order', 'vacuous', `no successful read followed an applied ${noun}`);
  const counts = { operations: completed.length, 'in doubt': calls.length - completed.length };
  return findings.done({ ...counts, 'with evidence': stamped });
}

function* acceptOrder(calls: readonly BankCall[], order: readonly BankCall[], accounts: number): PartitionSearch {
  if (order.length * accounts > MAX_REPLAYED_BALANCES) return { is: 'linearizable' };
  const indexes = new Map(calls.map((call, index) => [call, index]));
  return { is: 'linearizable', order: order.map((call) => indexes.get(call)!) };
}

function* searchForOrder(
  { history, warn }: FindingsBuilder,
  guided: ReturnType<typeof searchWithinOrder> | undefined,
  search: () => PartitionSearch,
  hasConflict: boolean,
): PartitionSearch {
  const found = guided && (yield* guided);
  if (found !== undefined) return found;
  const result = yield* limitSteps(search(), hasConflict ? STEPS_AFTER_CONFLICT : Infinity);
  if (result.is === 'linearizable' && hasConflict)
    warn('the results have a valid order, but it is not the one that the positions or versions report');
  if (result.is !== 'violation') return result;
  return { is: 'violation', explain: () => explainBankAnomaly(history) ?? result.explain() };
}

function toTask(call: BankCall): BankTask {
  const { operation, invoke, end } = call;
  if (call.is === 'read') return { operation, invoke, end, op: { is: 'read', balances: call.balances } };
  const { legs, name, timeout } = call;
  const op = { is: 'transfer', legs, name, result: call.is === 'refused' ? 'refused' : 'applied' } as const;
  return { operation, invoke, op, ...(end < Infinity ? { end } : timeout >= 0 && { timeout }) };
}

function examineEvidence(history: History, allowsOverdraft: boolean): Evidence {
  const { calls, isComplete, isPlaced } = bankEvidenceOf(history);
  if (!isComplete) return {};
  const sorted = sortByStamps(calls.filter(isPlaced));
  if ('conflict' in sorted) return sorted;
  const error = replayCalls(sorted.order, openBankOf(history).initial, allowsOverdraft);
  if (error === undefined) return { ...sorted, isLinearization: true };
  const mayBeIncomplete = calls.some((call) => !isPlaced(call) && call.invoke < error.call.end);
  return mayBeIncomplete && !isCoveredByJournal(history, error.call) ? sorted : { conflict: explainReplayError(error) };
}

/** Whether a journal reaches as far as the call, so that a transfer which it omits was not applied before the call. */
function isCoveredByJournal(history: History, { stamps }: BankCall): boolean {
  const entries = [...journalEntriesOf(history).values()];
  const reaches = (counter: Counter, value: number) =>
    entries.some((entry) =>
      stampsIn(entry, [counter ?? '']).some((stamp) => stamp[0] === counter && stamp[1] >= value),
    );
  return stamps.every(([counter, value]) => reaches(counter, value));
}

/**
 * Searches only for the places of the transfers that the order lacks. The ordered calls get consecutive instants, and
 * each other transfer begins at the first instant that real time allows. Returns undefined if it finds no linearization.
 */
function* searchWithinOrder(
  history: History,
  group: AccountGroup,
  calls: readonly BankCall[],
  order: readonly BankCall[],
): PartitionSearch<PartitionResult | undefined> {
  const deadlines = order.map(({ end }) => end);
  for (let i = deadlines.length - 2; i >= 0; i--) deadlines[i] = Math.min(deadlines[i], deadlines[i + 1]);
  // The ordered call of rank r lasts from 3r + 1 to 3r + 2, which leaves 3r for the transfers that may come just before it. An
  // event falls after the last ordered call that had completed by then.
  const instantOf = (event: number) => 3 * firstAbove(deadlines, event);
  const ranks = new Map(order.map((call, rank) => [call, rank]));
  const retimed = group.tasks.map((task, index) => {
    const rank = ranks.get(calls[index]);
    const times =
      rank === undefined
        ? { invoke: instantOf(task.invoke), timeout: instantOf(task.timeout ?? history.length) }
        : { invoke: 3 * rank + 1, end: 3 * rank + 2 };
    return { index, task: { ...task, ...times } };
  });
  retimed.sort((a, b) => a.task.invoke - b.task.invoke);
  const { search } = createBankPartition(history, { ...group, tasks: retimed.map(({ task }) => task) });
  const result = yield* limitSteps(search(), STEPS_WITH_EVIDENCE);
  if (result.is !== 'linearizable') return undefined;
  return result.order === undefined ? result : { ...result, order: result.order.map((task) => retimed[task].index) };
}

function* limitSteps(search: PartitionSearch, maxSteps: number): PartitionSearch {
  for (let steps = 0; steps < maxSteps;) {
    const { done, value } = search.next();
    if (done) return value;
    steps += value.steps;
    yield value;
  }
  return { is: 'undecided', reason: 'budget', why: 'the search stopped early, because the reported order is violated' };
}
