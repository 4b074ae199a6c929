import { ISOLATION_LEVELS, type IsolationLevel } from '../../../checkers/engines/transactions/levels.js';
import type { SeedTally } from '../../../src/features/search/explore/tally.js';
import type { Transactions } from '../../../src/history/transactions/model.js';
import { generateTransactions } from '../../generators/transactions/columns.js';
import {
  DATABASE_PROFILES,
  type DatabaseProfile,
  type DatabaseProfileName,
} from '../../generators/transactions/databases/profiles.js';
import type { GeneratorPlan } from '../../generators/transactions/generate.js';
import { DEFAULT_GENERATOR_PLAN } from '../../generators/transactions/generate.js';
import { randomTransactions } from '../../support/transactions/random-transactions.js';
import { type CampaignProblem, checkAndVerify, type VerifiedCheck } from './check-and-verify.js';
import { tallySeedChecks } from './tally.js';

const PROFILE_NAMES = Object.keys(DATABASE_PROFILES) as DatabaseProfileName[];

/**
 * Logs one database run in three data models, with decreasing information. A log that passes must also pass with less
 * information. If every write follows a read of its key, all three carry the same information for the strong levels, so
 * the known-order and unknown-order algorithms must agree.
 */
export function compareDataModels(seed: number): SeedTally {
  const profile = PROFILE_NAMES[seed % PROFILE_NAMES.length]!;
  const { guarantees: guaranteed }: DatabaseProfile = DATABASE_PROFILES[profile];
  const readsFirst = seed % 2 === 0;
  const size: Partial<GeneratorPlan> = { transactions: 60 + (seed % 200), infoRate: 0 };
  // Below snapshot isolation, a database of lists behaves differently from a database of registers.
  const listsBehaveAlike = guaranteed === null || /snapshot-isolation|serializable/.test(guaranteed);
  const models = listsBehaveAlike
    ? (['versioned', 'append', 'register'] as const)
    : (['versioned', 'register'] as const);
  const logs = models.map((model) =>
    generateTransactions({ ...DEFAULT_GENERATOR_PLAN, ...size, profile, model, seed, readBeforeWrite: readsFirst }),
  );
  const mustAgree = (level: IsolationLevel) =>
    readsFirst && guaranteed !== null && /snapshot-isolation|serializable/.test(level);
  return compare(seed, profile, logs, mustAgree);
}

/** A random log that passes must also pass when its version order is hidden. */
export function compareWithHiddenVersions(seed: number): SeedTally {
  const model = seed % 2 === 0 ? 'append' : 'versioned';
  const shape = { model, transactions: 8 + (seed % 25), sessions: 4, keys: 2 + (seed % 4), operations: 3 } as const;
  const log = randomTransactions(seed, { ...shape, allCommit: true });
  const hidden: Transactions = { ...log, model: 'register', replaced: undefined, lists: undefined, list: undefined };
  return compare(seed, model, [log, hidden], () => false);
}

/** Checks logs that are ordered by decreasing information. */
function compare(
  seed: number,
  subject: string,
  logs: readonly Transactions[],
  mustAgree: (level: IsolationLevel) => boolean,
): SeedTally {
  const outcomes: VerifiedCheck[] = [];
  const problems: CampaignProblem[] = [];
  const undecided: string[] = [];
  const observed: string[] = [];
  for (const [i, level] of (Object.keys(ISOLATION_LEVELS) as IsolationLevel[]).entries()) {
    const levelOutcomes = logs.map((log) => checkAndVerify(log, level, seed, i === seed % 10));
    outcomes.push(...levelOutcomes);
    const verdicts = levelOutcomes.map(({ verdict }) => verdict);
    const summary = `${subject}, ${level}: ${logs.map(({ model }, at) => `${model} ${verdicts[at]}`).join(', ')}`;
    const decided = verdicts.filter((verdict) => verdict !== 'unknown');
    if (decided.length < verdicts.length) undecided.push(level);
    const failsWithLessInformation = decided.some(
      (verdict, at) => verdict === 'fail' && at > 0 && decided[at - 1] === 'pass',
    );
    if (failsWithLessInformation) problems.push({ category: 'fails with less information', summary });
    if (mustAgree(level) && new Set(decided).size > 1) problems.push({ category: 'models disagree', summary });
    if (decided.includes('fail')) observed.push(`fails ${level}`);
    if (decided.includes('pass') && decided.includes('fail')) observed.push(`needs the version order: ${level}`);
  }
  return tallySeedChecks(seed, { outcomes, problems, observed, undecided });
}
