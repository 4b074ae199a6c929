import type { IsolationLevel } from '../../../checkers/engines/transactions/levels.js';
import type { SeedTally } from '../../../src/features/search/explore/tally.js';
import { createTransactionsBuilder } from '../../../src/history/transactions/builder.js';
import { type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';
import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { type CampaignProblem, checkAndVerify } from './check-and-verify.js';
import { tallySeedChecks } from './tally.js';

/**
 * Transactions with no valid order, although no single pair has a forced order. Dropping any one read makes them
 * orderable.
 */
interface SearchPuzzle {
  levels: readonly IsolationLevel[];
  /** `w x 1` writes x = 1. `r x 1` reads 1, or the list `[1]`. `r x -` reads the initial state. */
  transactions: readonly (readonly string[])[];
}

export const SEARCH_PUZZLES = {
  /** Either order of the writers of x is possible, and either order for y, but every combination has a cycle. */
  register: {
    levels: ['serializable', 'strict-serializable'],
    transactions: [
      ['w x 1', 'w a 1'],
      ['w x 2', 'w b 1'],
      ['w y 1', 'w c 1'],
      ['w y 2', 'w d 1'],
      ['r x 1', 'r c 1', 'r d 1'],
      ['r x 2', 'r c 1', 'r d 1'],
      ['r y 1', 'r a 1', 'r b 1'],
      ['r y 2', 'r a 1', 'r b 1'],
    ],
  },
  /** The writes of y by the first and the last transaction are never read, and neither can commit first. */
  append: {
    levels: ['snapshot-isolation', 'strict-snapshot-isolation'],
    transactions: [['w x 1', 'r z -', 'w y 1'], ['w z 1'], ['r x -', 'r z 1', 'w y 2']],
  },
} as const satisfies Record<string, SearchPuzzle>;

const MAX_PUZZLES = 3;

/**
 * Checks several concurrent, shuffled puzzles. Each has one read dropped, except that one stays intact for even seeds.
 */
export function checkSearchPuzzles(seed: number, model: keyof typeof SEARCH_PUZZLES): SeedTally {
  const { levels, transactions }: SearchPuzzle = SEARCH_PUZZLES[model];
  const random = randomSequence(keyedRandom(seed, 'knots', model));
  const reads = transactions.flat().filter((operation) => operation.startsWith('r')).length;
  const puzzleCount = integerIn(random(), 1, MAX_PUZZLES);
  const intactPuzzle = seed % 2 === 0 ? integerIn(random(), 0, puzzleCount - 1) : -1;
  const plans = Array.from({ length: puzzleCount }, (_, n) => {
    let readsUntilDrop = n === intactPuzzle ? -1 : integerIn(random(), 0, reads - 1);
    return transactions.map((operations) => {
      const kept = operations.filter((operation) => operation.startsWith('w') || readsUntilDrop-- !== 0);
      return { sortKey: random(), operations: kept.map((operation) => `${operation} ${n}`) };
    });
  });
  const inOrder = plans.flat().sort((a, b) => a.sortKey - b.sortKey);
  const log = buildLog(
    inOrder.map(({ operations }) => operations),
    model,
  );
  const expected = intactPuzzle >= 0 ? 'fail' : 'pass';
  const outcomes = levels.map((level) => checkAndVerify(log, level, seed));
  const problems: CampaignProblem[] = outcomes.flatMap(({ verdict, result: { certificate } }) => {
    const summary = `${puzzleCount} puzzles, ${certificate.level}: ${verdict} instead of ${expected}`;
    return verdict === expected ? [] : [{ category: 'wrong verdict', summary }];
  });
  return tallySeedChecks(seed, { outcomes, problems, observed: outcomes.map(({ verdict }) => verdict) });
}

function buildLog(plans: readonly (readonly string[])[], model: keyof typeof SEARCH_PUZZLES): Transactions {
  const builder = createTransactionsBuilder(model, { hasRealTime: true, enforcesSessionOrder: false });
  for (const [session, operations] of plans.entries()) {
    builder.begin(session, TX_OUTCOME.ok, session, plans.length + session);
    for (const operation of operations) {
      const [kind, key, value, puzzle] = operation.split(' ') as [string, string, string, string];
      if (kind === 'w') builder.write(key + puzzle, Number(value));
      else if (model === 'append') builder.readList(key + puzzle, value === '-' ? [] : [Number(value)]);
      else builder.read(key + puzzle, Number(value));
    }
    builder.end();
  }
  return builder.done();
}
