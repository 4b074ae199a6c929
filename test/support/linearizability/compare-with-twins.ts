import { findBoundsViolation } from '../../../checkers/engines/bank/linearization/bounds.js';
import { hasOptionalTransfers, toBankLedger } from '../../../checkers/engines/bank/linearization/ledger.js';
import { createBankModel } from '../../../checkers/engines/bank/linearization/model.js';
import { searchFromReadToRead } from '../../../checkers/engines/bank/linearization/read-to-read.js';
import { searchBank } from '../../../checkers/engines/bank/linearization/search-bank.js';
import type { SequentialModel, TimedOp } from '../../../checkers/engines/order/model.js';
import type { PartitionSearch, SearchPartition } from '../../../checkers/engines/order/partition.js';
import { searchAnyModel } from '../../../checkers/engines/order/search/search.js';
import { findWitnessError } from '../../../checkers/engines/order/witness.js';
import { decideDistinctQueue, hasDistinctValues } from '../../../checkers/engines/queues/distinct-values.js';
import { queueModel } from '../../../checkers/engines/queues/model.js';
import { keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { isBankLinearizableByBruteForce } from './bank-twin.js';
import { generateBankGroup, generateQueueTasks } from './banks-and-queues.js';
import { isLinearizableByBruteForce } from './brute-force.js';

/** The twin's verdict on one history, and what each method made of it. */
export interface TwinComparison {
  isLinearizable: boolean;
  methods: Record<string, 'agrees' | 'undecided' | 'wrong'>;
}

/** Checks one tiny bank history with each method on its own, so that a quicker method cannot hide a bug in another. */
export function compareBankWithTwin(seed: number): TwinComparison {
  const below = createRandomBelow(seed);
  const group = generateBankGroup(below, 2 + below(10), below(4) > 0);
  const { accounts, initial, allowsOverdraft, tasks } = group;
  const model = createBankModel(accounts, [initial], allowsOverdraft);
  const isLinearizable = isBankLinearizableByBruteForce(group);
  const grade = createGrader({ model, tasks }, isLinearizable);
  const general = () => searchGenerally(model, tasks);
  const methods: TwinComparison['methods'] = {
    all: grade(finishSearch(searchBank(group, general, () => ['']))),
    general: grade(finishSearch(general())),
  };
  const ledger = toBankLedger(group);
  if (ledger !== undefined) {
    methods.bounds = grade({ is: findBoundsViolation(ledger) === undefined ? 'undecided' : 'violation' });
    const search = searchFromReadToRead(
      ledger,
      (balances, task) => model.step(balances, tasks[task]!.op)[0] as number[],
    );
    if (!hasOptionalTransfers(ledger)) methods['read to read'] = grade(finishSearch(search));
  }
  return { isLinearizable, methods };
}

export function compareQueueWithTwin(seed: number): TwinComparison {
  const below = createRandomBelow(seed);
  const tasks = generateQueueTasks(below, 2 + below(9), below(4) > 0);
  const isLinearizable = isLinearizableByBruteForce(queueModel, tasks);
  const grade = createGrader({ model: queueModel, tasks }, isLinearizable);
  if (!hasDistinctValues(tasks))
    return { isLinearizable, methods: { general: grade(finishSearch(searchGenerally(queueModel, tasks))) } };
  const result = decideDistinctQueue(tasks);
  return { isLinearizable, methods: { distinct: grade(result.is === 'linearizable' ? result : { is: 'violation' }) } };
}

function createRandomBelow(seed: number): (limit: number) => number {
  const random = randomSequence(keyedRandom(seed, 'twin', 'linearizability'));
  return (limit) => Math.floor(random() * limit);
}

/** A pass counts only with a witness that replays. */
function createGrader<State, Op>(partition: Pick<SearchPartition<State, Op>, 'model' | 'tasks'>, expected: boolean) {
  return ({ is, order }: { is: string; order?: readonly number[] }) => {
    if (is === 'violation') return expected ? 'wrong' : 'agrees';
    if (is !== 'linearizable') return 'undecided';
    return expected && order !== undefined && findWitnessError(partition, order) === undefined ? 'agrees' : 'wrong';
  };
}

function* searchGenerally<State, Op>(
  model: SequentialModel<State, Op>,
  tasks: readonly TimedOp<Op>[],
): PartitionSearch {
  const result = yield* searchAnyModel(model, tasks);
  return 'order' in result ? { is: 'linearizable', order: result.order } : { is: 'violation', explain: () => [''] };
}

function finishSearch<Result>(search: PartitionSearch<Result>): Result {
  for (;;) {
    const { done, value } = search.next();
    if (done) return value;
  }
}
