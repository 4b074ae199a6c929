import { join } from 'node:path';
import { findCertificateFlaw } from '../../../src/features/logs/verify/verify.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { generateTransactions } from '../../../test/generators/transactions/columns.js';
import {
  DATABASE_PROFILES,
  type DatabaseProfile,
  type DatabaseProfileName,
} from '../../../test/generators/transactions/databases/profiles.js';
import type { GeneratorPlan } from '../../../test/generators/transactions/generate.js';
import { DEFAULT_GENERATOR_PLAN } from '../../../test/generators/transactions/generate.js';
import { expectGolden } from '../../../test/support/golden.js';
import { createSearchBudget } from '../../base/search-budget.js';
import { checkKnownOrder } from './known-order/check.js';
import { ISOLATION_LEVELS, type IsolationLevel, levelImplies } from './levels.js';
import { checkUnknownOrder } from './unknown-order/check.js';

const STEPS = 200_000;
const SHAPES: Partial<GeneratorPlan>[] = [
  { transactions: 40, clients: 5, infoRate: 0.02, writesPerKey: 6 },
  { transactions: 60, clients: 6, infoRate: 0.2 },
];

/**
 * Returns the verdict and step count at each level. Asserts that no guaranteed level fails and that every certificate
 * is valid.
 */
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
    const where = { profile, model, seed, level };
    if (guarantees !== null && levelImplies(guarantees, level))
      expect({ ...where, anomalies }).toEqual({ ...where, anomalies: [] });
    if (certificate.kind !== 'none') expect({ ...where, flaw: findCertificateFlaw(certificate, log) }).toEqual(where);
    return `${anomalies.length > 0 ? `F${anomalies.length}` : unknown === undefined ? 'P' : 'U'}/${STEPS - budget.steps}`;
  });
}

/**
 * The logs that brute force can handle are too small to need guessing or search. A bug in those heuristics gives no
 * wrong verdict, only more `unknown` results or more steps, so this test pins both. To update the golden file, run
 * `UPDATE_GOLDEN=1 npx jest simulated-databases`.
 */
test('verdicts and step counts for simulated databases match the golden file', () => {
  const rows = (Object.entries(DATABASE_PROFILES) as [DatabaseProfileName, DatabaseProfile][]).flatMap(
    ([profile, { models }]) =>
      (models ?? (['append', 'versioned', 'register'] as const)).flatMap((model) =>
        SHAPES.map((_, seed) => `${profile} ${model} ${seed}: ${checkAllLevels(profile, model, seed).join(' ')}\n`),
      ),
  );
  const actual = `Verdict/steps at each level. P: pass, U: unknown, Fn: fail with n anomalies. Levels: ${Object.keys(ISOLATION_LEVELS).join(', ')}\n${rows.join('')}`;
  const file = join(PACKAGE_ROOT, 'checkers/engines/transactions/testdata', 'simulated-databases.golden.txt');
  expectGolden(file, actual);
});
