import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateColumns } from '../../bench/generate/columns.js';
import { USUAL } from '../../bench/generate/generate.js';
import { STRENGTHS, type Strength, type StrengthName } from '../../bench/generate/strengths.js';
import { PACKAGE_ROOT } from '../../src/package-root.js';
import { whyRefused } from '../../src/verify/verify.js';
import { createBudget } from './budget.js';
import { judgeOrdered } from './judge-ordered.js';
import { includes, LEVELS, type Level } from './levels.js';
import { judgeRegisters } from './registers/judge.js';

const STEPS = 200_000;
const SHAPES = [
  { transactions: 40, clients: 5, infos: 0.02, writesPerKey: 6 },
  { transactions: 60, clients: 6, infos: 0.2 },
];

/** What a log of a simulated database comes to at each level. No level that the database keeps fails, and every proof holds. */
function judged(strength: StrengthName, model: 'append' | 'versioned' | 'register', seed: number): string[] {
  const log = generateColumns({ ...USUAL, ...SHAPES[seed], strength, model, seed });
  const { keeps } = STRENGTHS[strength];
  return (Object.keys(LEVELS) as Level[]).map((level) => {
    const budget = createBudget(STEPS);
    const { anomalies, unknown, certificate } = (model === 'register' ? judgeRegisters : judgeOrdered)(
      log,
      level,
      budget,
    );
    const where = { strength, model, seed, level };
    if (keeps !== null && includes(keeps, level)) expect({ ...where, anomalies }).toEqual({ ...where, anomalies: [] });
    if (certificate.kind !== 'none') expect({ ...where, refused: whyRefused(certificate, log) }).toEqual(where);
    return `${anomalies.length > 0 ? `F${anomalies.length}` : unknown === undefined ? 'P' : 'U'}/${STEPS - budget.steps}`;
  });
}

/**
 * The twins take logs too small to need a guess or a search. Where one of those is broken, verdicts stay right, and become unknown or
 * take more work: so both are held to what they were. `SAY_ANEW=1 npx jest transactions/strengths` writes the file anew.
 */
test('transactions of databases of known strength are decided as before, with as much work', () => {
  const rows = (Object.entries(STRENGTHS) as [StrengthName, Strength][]).flatMap(([strength, { models }]) =>
    (models ?? (['append', 'versioned', 'register'] as const)).flatMap((model) =>
      SHAPES.map((_, seed) => `${strength} ${model} ${seed}: ${judged(strength, model, seed).join(' ')}\n`),
    ),
  );
  const said = `Pass, Unknown, or Fail with so many anomalies / steps, at: ${Object.keys(LEVELS).join(', ')}\n${rows.join('')}`;
  const file = join(PACKAGE_ROOT, 'checkers', 'transactions', 'strengths.said.txt');
  if (process.env.SAY_ANEW) writeFileSync(file, said);
  expect(said).toBe(readFileSync(file, 'utf8'));
});
