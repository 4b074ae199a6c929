import type { Diagnosis } from '../../../base/findings.js';
import type { PartitionResult, PartitionSearch } from '../../order/partition.js';
import { raceSearches } from '../../order/race.js';
import { findWitnessError } from '../../order/witness.js';
import { type BoundsViolation, findBoundsViolation } from './bounds.js';
import { searchFullReadsFirst } from './full-reads-first.js';
import { type IntegerGroup, toIntegerGroup } from './integer-group.js';
import { type BankLedger, hasOptionalTransfers, isFullRead, toBankLedger } from './ledger.js';
import { type AccountGroup, type BalanceVector, type BankOp, createBankModel } from './model.js';
import { type ReadToReadResult, searchFromReadToRead } from './read-to-read.js';
import { repairGivenOrder, tryGivenOrders } from './witness/find-witness.js';
import type { BankWitness } from './witness/schedule.js';

/** Why a group of accounts has no linearization. */
export type BankRefutation = BoundsViolation | Extract<ReadToReadResult, { is: 'violation' }>;

/** Replaying a witness copies all balances for each operation. Past this many copies, that takes seconds. */
const MAX_REPLAYED_BALANCES = 2e8;
const MAX_REPLAYED_UNKNOWNS = 8;

/**
 * Decides a group of accounts with the cheapest method that applies: the orders that the history suggests, bounds on
 * each balance, a repair of those orders, the search from read to read, and the general search.
 */
export function* searchBank(
  original: AccountGroup,
  searchGenerally: () => PartitionSearch,
  explain: (refutation: BankRefutation, toAmount: IntegerGroup['toAmount']) => Diagnosis,
): PartitionSearch {
  const converted = toIntegerGroup(original);
  if (converted === undefined) return yield* searchGenerally();
  const { group, toAmount } = converted;
  const { accounts, tasks, allowsOverdraft } = group;
  const given = tryGivenOrders(group);
  if (given !== undefined) return acceptWitness(group, given);
  const ledger = toBankLedger(group);
  if (ledger === undefined) return yield* searchGenerally();
  const refute = (refutation: BankRefutation): PartitionResult => ({
    is: 'violation',
    explain: () =>
      (isLongOutput(group) ? undefined : explainBriefly(searchGenerally())) ?? explain(refutation, toAmount),
  });
  const outOfBounds = findBoundsViolation(ledger);
  if (outOfBounds !== undefined) return refute(outOfBounds);
  const repaired = yield* repairGivenOrder(group);
  if (repaired !== undefined) return acceptWitness(group, repaired);
  if (hasOptionalTransfers(ledger)) return yield* searchGenerally();

  const { step } = createBankModel(accounts, [], allowsOverdraft);
  const search = (part: BankLedger) =>
    searchFromReadToRead(part, (balances, task) => step(balances, tasks[task].op)[0] as BalanceVector<number>);
  const result = yield* hasOnlyFullReads(ledger)
    ? search(ledger)
    : raceSearches(raceSearches(search(ledger), searchGenerally()), searchFullReadsFirst(ledger, search));
  if (result.is === 'inconclusive') return yield* searchGenerally();
  return 'stuck' in result ? refute(result) : result;
}

/**
 * The caller replays an order with every outcome of its unknown transfers, which takes exponential time. A witness with
 * many such transfers is therefore replayed here, with the outcomes that it chose.
 */
function acceptWitness(group: AccountGroup, { order, applied }: BankWitness): PartitionResult {
  const { accounts, initial, allowsOverdraft } = group;
  if (order.length * accounts.length > MAX_REPLAYED_BALANCES) return { is: 'linearizable' };
  const resolve = (op: BankOp, task: number): BankOp => {
    if (op.is === 'read' || op.result !== 'unknown') return op;
    if (applied.has(task)) return { ...op, result: 'applied' };
    return op.mayFail ? { is: 'read', balances: [] } : { ...op, result: 'refused' };
  };
  const tasks = group.tasks.map((task, index) => ({ ...task, op: resolve(task.op, index) }));
  const unknown = tasks.filter(({ op }, index) => op !== group.tasks[index].op);
  if (unknown.length <= MAX_REPLAYED_UNKNOWNS) return { is: 'linearizable', order };
  const error = findWitnessError({ model: createBankModel(accounts, [initial], allowsOverdraft), tasks }, order);
  if (error === undefined) return { is: 'linearizable' };
  return { is: 'undecided', reason: 'unsupported', why: `the order that was found is not valid on replay: ${error}` };
}

const MAX_EXPLAINED_OUTPUT_TASKS = 200;

/** So many concurrent transfers are beyond the general search, even for an explanation. */
function isLongOutput({ tasks }: AccountGroup): boolean {
  return tasks.length > MAX_EXPLAINED_OUTPUT_TASKS && tasks.some(({ line }) => line !== undefined);
}

/** A read of all accounts allows few sets of transfers. Other observations allow so many that neither search is best. */
function hasOnlyFullReads(ledger: BankLedger): boolean {
  const observations = ledger.entries.filter(({ is }) => is === 'observation');
  return observations.length > 0 && observations.every((entry) => isFullRead(entry, ledger));
}

const MAX_EXPLANATION_STEPS = 50_000;

/** The general search knows every balance that was possible, so its explanation is better if it is quick to get. */
function explainBriefly(general: PartitionSearch): Diagnosis | undefined {
  for (let steps = 0; steps < MAX_EXPLANATION_STEPS;) {
    const { done, value } = general.next();
    if (done) return value.is === 'violation' ? value.explain() : undefined;
    steps += value.steps;
  }
  return undefined;
}
