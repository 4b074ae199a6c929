import type { SeedTally } from '../../../src/features/search/explore/tally.js';
import { generateTransactions } from '../../generators/transactions/columns.js';
import {
  DATABASE_PROFILES,
  type DatabaseProfile,
  type DatabaseProfileName,
  levelViolatedBy,
} from '../../generators/transactions/databases/profiles.js';
import { DEFAULT_GENERATOR_PLAN } from '../../generators/transactions/generate.js';
import type { DataModel } from '../../generators/transactions/log.js';
import { type CampaignProblem, checkAndVerify, type VerifiedCheck } from './check-and-verify.js';
import { tallySeedChecks } from './tally.js';

/** A simulated database's log must satisfy the level that it guarantees. It may violate the next stronger level. */
export function checkSimulatedDatabase(seed: number, profile: DatabaseProfileName, model: DataModel): SeedTally {
  const { guarantees: guaranteed }: DatabaseProfile = DATABASE_PROFILES[profile];
  const violated = levelViolatedBy(profile, model);
  const log = generateTransactions({ ...DEFAULT_GENERATOR_PLAN, profile, model, seed });
  const outcomes: VerifiedCheck[] = [];
  const problems: CampaignProblem[] = [];
  const observed: string[] = [];
  const undecided: string[] = [];
  for (const level of [guaranteed, violated]) {
    if (level === null) continue;
    const outcome = checkAndVerify(log, level, seed);
    const { verdict, isProved, result } = outcome;
    outcomes.push(outcome);
    if (verdict === 'unknown') undecided.push(`${level}: ${result.unknown!.reason}`);
    if (verdict !== 'fail') continue;
    if (level === violated) observed.push(`${level} fails${isProved ? '' : ', unproved'}`);
    else problems.push({ category: 'false alarm', summary: `${level} fails: ${result.anomalies[0]!.rule}` });
  }
  return tallySeedChecks(seed, { outcomes, problems, observed, undecided });
}
