import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { findCertificateFlaw } from '../../src/verify/verify.js';
import { generateTransactions } from '../../test/generators/transactions/columns.js';
import {
  DATABASE_PROFILES,
  type DatabaseProfile,
  type DatabaseProfileName,
} from '../../test/generators/transactions/databases/profiles.js';
import { DEFAULT_GENERATOR_PLAN } from '../../test/generators/transactions/generate.js';
import { createSearchBudget } from '../core/search-budget.js';
import { checkKnownOrder } from './known-order/check.js';
import { ISOLATION_LEVELS, type IsolationLevel, levelImplies } from './levels.js';
import { checkUnknownOrder } from './unknown-order/check.js';

const STEPS = 200_000;
const SHAPES = [
  { transactions: 40, clients: 5, infos: 0.02, writesPerKey: 6 },
  { transactions: 60, clients: 6, infos: 0.2 },
];

/** What a log of a simulated database comes to at each level. No level that the database keeps fails, and every proof holds. */
function checkAllLevels(
  profile: DatabaseProfileName,
  model: 'append' | 'versioned' | 'register',
  seed: number,
): string[] {
  const log = generateTransactions({ ...DEFAULT_GENERATOR_PLAN, ...SHAPES[seed], profile, model, seed });
  const { guarantees } = DATABASE_PROFILES[profile];
  return (Object.keys(ISOLATION_LEVELS) as IsolationLevel[]).map((level) => {
    const budget = createSearchBudget(STEPS);
    const { anomalies, unknown, certificate } = (model === 'register' ? checkUnknownOrder : checkKnownOrder)(
      log,
      level,
      budget,
    );
    const where = { strength: profile, model, seed, level };
    if (guarantees !== null && levelImplies(guarantees, level))
      expect({ ...where, anomalies }).toEqual({ ...where, anomalies: [] });
    if (certificate.kind !== 'none')
      expect({ ...where, refused: findCertificateFlaw(certificate, log) }).toEqual(where);
    return `${anomalies.length > 0 ? `F${anomalies.length}` : unknown === undefined ? 'P' : 'U'}/${STEPS - budget.steps}`;
  });
}

/**
 * The twins take logs too small to need a guess or a search. Where one of those is broken, verdicts stay right, and become unknown or
 * take more work: so both are held to what they were. `UPDATE_GOLDEN=1 npx jest transactions/strengths` writes the file anew.
 */
test('transactions of databases of known strength are decided as before, with as much work', () => {
  const rows = (Object.entries(DATABASE_PROFILES) as [DatabaseProfileName, DatabaseProfile][]).flatMap(
    ([profile, { models }]) =>
      (models ?? (['append', 'versioned', 'register'] as const)).flatMap((model) =>
        SHAPES.map((_, seed) => `${profile} ${model} ${seed}: ${checkAllLevels(profile, model, seed).join(' ')}\n`),
      ),
  );
  const actual = `Pass, Unknown, or Fail with so many anomalies / steps, at: ${Object.keys(ISOLATION_LEVELS).join(', ')}\n${rows.join('')}`;
  const file = join(PACKAGE_ROOT, 'checkers', 'serializability', 'testdata', 'simulated-databases.golden.txt');
  if (process.env.UPDATE_GOLDEN) writeFileSync(file, actual);
  expect(actual).toBe(readFileSync(file, 'utf8'));
});
