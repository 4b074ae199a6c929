import { join } from 'node:path';
import { findCertificateFlaw } from '../../../src/features/logs/verify/verify.js';
import type { Certificate } from '../../../src/history/certificate.js';
import { INITIAL_VERSION, MICRO_OP, type Transactions } from '../../../src/history/transactions/model.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { generateTransactions } from '../../../test/generators/transactions/columns.js';
import {
  DATABASE_PROFILES,
  type DatabaseProfile,
  type DatabaseProfileName,
} from '../../../test/generators/transactions/databases/profiles.js';
import { DEFAULT_GENERATOR_PLAN, type GeneratorPlan } from '../../../test/generators/transactions/generate.js';
import { formatWholeVerdict } from '../../../test/support/checkers/format-verdict.js';
import { createOutputCatalog } from '../../../test/support/checkers/output-catalog.js';
import { expectGolden } from '../../../test/support/golden.js';
import { isAllowedByBruteForce } from '../../../test/support/transactions/brute-force.js';
import { checkTransactions } from '../../../test/support/transactions/check-transactions.js';
import { createSplitMixRandom, randomTransactions } from '../../../test/support/transactions/random-transactions.js';
import { createSearchBudget } from '../../base/search-budget.js';
import { hasConcurrentConflict } from '../../serializability/conflicts.js';
import { checkKnownOrder } from './known-order/check.js';
import {
  ISOLATION_LEVELS,
  type IsolationLevel,
  READ_UNCOMMITTED,
  SELECTABLE_LEVELS,
  type SelectableLevel,
} from './levels.js';
import { checkUnknownOrder } from './unknown-order/check.js';

/**
 * Runs the whole checker on random logs, each at a random level. Every certificate must be valid, and the verdict of a tiny log
 * must agree with brute force. The catalogs `testdata/random-logs-*` also record which anomalies are reported and how. To
 * update them, run `UPDATE_GOLDEN=1 npx jest random-logs`.
 */

type Model = Transactions['model'];
type Random = (below: number) => number;

const MAX_STEPS = 100_000;
/** Many clients write few keys, so the order of their writes is hard to infer. */
const CROWDED = { clients: 12, keys: 3, operations: 3, infoRate: 0.15 };

function randomLog(model: Model, random: Random, transactions: number): Transactions {
  const shape = { transactions, sessions: 1 + random(5), keys: 1 + random(4), operations: 1 + random(5) };
  return randomTransactions(random(2 ** 30), { ...shape, model, enforcesSessionOrder: random(5) === 0 });
}

function databaseLog(model: Model, random: Random, plan: Partial<GeneratorPlan>): Transactions {
  const profiles = (Object.entries(DATABASE_PROFILES) as [DatabaseProfileName, DatabaseProfile][])
    .filter(([, { models }]) => models?.includes(model) ?? true)
    .map(([name]) => name);
  const profile = profiles[random(profiles.length)];
  return generateTransactions({ ...DEFAULT_GENERATOR_PLAN, ...plan, profile, model, seed: random(2 ** 30) });
}

/** Makes one operation name another version of its key, which gives forks, circles and versions that nobody wrote. */
function corruptVersion(log: Transactions, random: Random): Transactions {
  const op = random(log.micro.length);
  const isWrite = log.micro[op] === MICRO_OP.write;
  const versions = [...log.keyOf.keys()].filter((version) => log.keyOf[version] === log.key[op]);
  if (versions.length === 0 || log.version[op] < INITIAL_VERSION) return log;
  const other = versions[random(versions.length)];
  if (log.lists !== undefined)
    return log.list![op + 1] - log.list![op] < 2 ? log : { ...log, lists: log.lists.with(log.list![op], other) };
  if (isWrite && log.replaced !== undefined && random(3) > 0)
    return { ...log, replaced: log.replaced.with(op, random(4) === 0 ? INITIAL_VERSION : other) };
  return { ...log, version: log.version.with(op, other) };
}

const FAMILIES: Record<string, [logs: number, generate: (model: Model, random: Random) => Transactions]> = {
  tiny: [200, (model, random) => randomLog(model, random, 2 + random(3))],
  small: [100, (model, random) => ({ ...randomLog(model, random, 5 + random(10)), hasRealTime: random(8) > 0 })],
  corrupted: [120, (model, random) => corruptVersion(randomLog(model, random, 3 + random(6)), random)],
  timeouts: [
    80,
    (model, random) =>
      databaseLog(model, random, {
        transactions: 6 + random(14),
        clients: 4,
        keys: 2,
        writesPerKey: 5,
        infoRate: 0.35,
      }),
  ],
  databases: [25, (model, random) => databaseLog(model, random, { transactions: 20 + random(40), writesPerKey: 8 })],
};

/** A fault in a heuristic gives no wrong verdict, only more steps, and so more `unknown` results for large logs. */
function measureSearch(log: Transactions, level: IsolationLevel): string {
  const budget = createSearchBudget(MAX_STEPS);
  const { anomalies, unknown, counts, holds, certificate } = (
    log.model === 'register' ? checkUnknownOrder : checkKnownOrder
  )(log, level, budget);
  if (certificate.kind !== 'none') expect(findCertificateFlaw(certificate, log)).toBeUndefined();
  const outcome = anomalies[0]?.rule ?? unknown?.why ?? 'pass';
  return `${level}: ${MAX_STEPS - budget.steps} steps, ${outcome}, ${JSON.stringify({ counts, holds, certificate })}`;
}

const catalogOf = (name: string) =>
  join(PACKAGE_ROOT, 'checkers/engines/transactions/testdata', `random-logs-${name}.golden.txt`);

test('finds the concurrent conflicts that a comparison of all pairs of operations finds', () => {
  const found = Array.from({ length: 300 }, (_, seed) => {
    const log = randomLog('register', createSplitMixRandom(seed), 2 + (seed % 4));
    const { count, first, key, micro, invoked, completed } = log;
    const operations = Array.from({ length: count }, (_, t) =>
      Array.from({ length: first[t + 1] - first[t] }, (_, i) => ({ t, op: first[t] + i })),
    ).flat();
    const beginsDuring = (a: number, b: number) =>
      invoked[a] > invoked[b] && (completed[b] < 0 || invoked[a] < completed[b]);
    const expected = operations.some((a) =>
      operations.some(
        (b) => beginsDuring(a.t, b.t) && key[a.op] === key[b.op] && [micro[a.op], micro[b.op]].includes(MICRO_OP.write),
      ),
    );
    expect({ seed, hasConflict: hasConcurrentConflict(log) }).toEqual({ seed, hasConflict: expected });
    return expected;
  });
  expect(new Set(found).size).toBe(2);
});

describe.each(['append', 'versioned', 'register'] as const)('%s', (model) => {
  test.each(Object.keys(FAMILIES))('%s logs get valid verdicts, which match their catalog', (family) => {
    const [logs, generate] = FAMILIES[family];
    const catalog = createOutputCatalog();
    for (let seed = 0; seed < logs; seed++) {
      const random = createSplitMixRandom(seed);
      const pickLevel = (): SelectableLevel => SELECTABLE_LEVELS[random(SELECTABLE_LEVELS.length)];
      const log = generate(model, random);
      const level = pickLevel();
      const extra = [{ sufficient: pickLevel() }, { likeElle: true }][random(12)];
      const result = checkTransactions(
        log,
        { level, ...extra },
        random(10) === 0 ? (1 + random(300)) * 1e-8 : undefined,
      );
      const certificate = result.certificate as Certificate | undefined;
      const details = result.violations.map(({ details }) => `details ${JSON.stringify(details)}\n`).join('');
      catalog.add(`seed ${seed}`, `${formatWholeVerdict(result)}${details}certificate ${JSON.stringify(certificate)}`);

      if (certificate !== undefined && certificate.kind !== 'none')
        expect({ seed, flaw: findCertificateFlaw(certificate, log) }).toEqual({ seed });
      const isComparable = family === 'tiny' && extra === undefined && result.verdict !== 'unknown';
      if (isComparable && level !== READ_UNCOMMITTED)
        expect({ seed, passes: result.verdict === 'pass' }).toEqual({
          seed,
          passes: isAllowedByBruteForce(log, level),
        });
    }
    expectGolden(catalogOf(`${model}-${family}`), catalog.format());
  });

  test.each(['tiny', 'timeouts', 'untimed'])('the search of %s logs takes the steps in its catalog', (family) => {
    const catalog = createOutputCatalog();
    const levels = Object.keys(ISOLATION_LEVELS) as IsolationLevel[];
    for (let seed = 0; seed < 50; seed++) {
      const random = createSplitMixRandom(-1 - seed);
      const log =
        family === 'untimed'
          ? { ...databaseLog(model, random, { ...CROWDED, transactions: 12 + random(30) }), hasRealTime: false }
          : FAMILIES[family][1](model, random);
      const usable = levels.filter((level) => log.hasRealTime || !level.startsWith('strict'));
      catalog.add(`seed ${seed}`, measureSearch(log, usable[random(usable.length)]));
    }
    expectGolden(catalogOf(`${model}-${family}-steps`), catalog.format());
  });
});
