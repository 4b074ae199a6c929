import { ISOLATION_LEVELS, type IsolationLevel } from '../../../checkers/engines/transactions/levels.js';
import type { SeedTally } from '../../../src/features/search/explore/tally.js';
import type { Transactions } from '../../../src/history/transactions/model.js';
import { generateTransactions } from '../../generators/transactions/columns.js';
import { DATABASE_PROFILES, type DatabaseProfileName } from '../../generators/transactions/databases/profiles.js';
import { DEFAULT_GENERATOR_PLAN, type GeneratorPlan } from '../../generators/transactions/generate.js';
import type { DataModel } from '../../generators/transactions/log.js';
import { isAllowedByBruteForce } from '../../support/transactions/brute-force.js';
import { type RandomLogShape, randomTransactions } from '../../support/transactions/random-transactions.js';
import { type CampaignProblem, checkAndVerify, type VerifiedCheck } from './check-and-verify.js';
import { tallySeedChecks } from './tally.js';

const PROFILE_NAMES = Object.keys(DATABASE_PROFILES) as DatabaseProfileName[];
/** Per data model. Over 1,000 seeds and three models, this gives 102,000 histories per level. */
export const TINY_HISTORIES_PER_SEED = 34;

/** Checks tiny histories at every level, and compares each verdict with the brute-force checker. */
export function compareWithBruteForce(seed: number, model: DataModel): SeedTally {
  const outcomes: VerifiedCheck[] = [];
  const problems: CampaignProblem[] = [];
  const observed = new Set<string>();
  const undecided = new Set<string>();
  for (let n = 0; n < TINY_HISTORIES_PER_SEED; n++) {
    const log = generateTinyLog(seed * TINY_HISTORIES_PER_SEED + n, model);
    for (const level of Object.keys(ISOLATION_LEVELS) as IsolationLevel[]) {
      const outcome = checkAndVerify(log, level, seed * TINY_HISTORIES_PER_SEED + n);
      const { verdict, problems: levelProblems } = outcome;
      outcomes.push({ ...outcome, problems: levelProblems.map((problem) => inHistory(n, problem)) });
      const expected = isAllowedByBruteForce(log, level) ? 'pass' : 'fail';
      if (verdict === 'unknown') undecided.add(level);
      else if (verdict !== expected) {
        const summary = `${level}: the checker returned ${verdict}, but brute force returned ${expected}`;
        problems.push(inHistory(n, { category: 'differs from brute force', summary }));
      }
      if (verdict === 'fail') observed.add(`fails ${level}`);
    }
  }
  return tallySeedChecks(seed, { outcomes, problems, observed, undecided });
}

function inHistory(n: number, { category, summary }: CampaignProblem): CampaignProblem {
  return { category, summary: `history ${n}: ${summary}` };
}

/** Returns at most 7 transactions: random ones for even seeds, and those of a simulated database for odd seeds. */
export function generateTinyLog(seed: number, model: DataModel): Transactions {
  // Seeds may have more than 32 bits.
  const digit = (divisor: number, base: number) => Math.floor(seed / divisor) % base;
  const profile = PROFILE_NAMES[digit(2, PROFILE_NAMES.length)]!;
  const shape: RandomLogShape = {
    model,
    transactions: 1 + digit(2, 6),
    sessions: 1 + digit(8, 4),
    keys: 1 + digit(4, 3),
    operations: 1 + digit(16, 4),
    enforcesSessionOrder: seed % 5 === 0,
  };
  const plan: GeneratorPlan = {
    ...DEFAULT_GENERATOR_PLAN,
    ...TINY_PLAN,
    profile,
    model,
    seed,
    transactions: 2 + digit(2, 4),
  };
  return seed % 2 === 0 ? randomTransactions(seed, shape) : generateTransactions(plan);
}

const TINY_PLAN: Partial<GeneratorPlan> = { clients: 3, keys: 2, operations: 3, infoRate: 0.06, failRate: 0.05 };
