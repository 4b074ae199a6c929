import { OBLIGATION_SCHEMA } from '../../../../checkers/verdict/obligations/merge.js';
import { describeSchemaError } from '../../../history/io/schema-error.js';
import { MAX_SEEDS_PER_FINDING } from '../../../run/determinism.js';
import { closedRecord } from '../../../support/data/closed-record.js';
import { createAjv } from '../../../support/data/schema-fast-path.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { SMALLER_SEED_STEP } from '../generate/smaller-runs.js';
import { EMPTY_EXPLORATION_COVERAGE } from './coverage.js';
import { formatSeedRange, type SeedRange } from './seed-range.js';
import { FINDING_GROUPS, type SeedTally } from './tally.js';
import { countBatchSeeds, type SeedBatchResult } from './try-seeds.js';

const COUNT = { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER };
const TEXT = { type: 'string' };

const HASH = { ...COUNT, maximum: 2 ** 32 - 1 };
const LEVEL = { ...COUNT, maximum: 32 };
const FLAG = { type: 'boolean' };
const COUNTS = { type: 'object', additionalProperties: COUNT };

const FINDING = closedRecord(
  { runs: COUNT, seeds: { type: 'array', items: COUNT, minItems: 1 }, summary: TEXT },
  {
    position: COUNT,
    isConsequence: FLAG,
    followsOthers: FLAG,
    diedAtStart: FLAG,
    needsAllRuns: FLAG,
    needsOneRun: FLAG,
    otherMessages: { type: 'array', items: closedRecord({ seed: COUNT, summary: TEXT }) },
  },
);

const TALLY = closedRecord(
  {
    runs: COUNT,
    pass: COUNT,
    unknown: COUNT,
    knownRuns: COUNT,
    starvedRuns: COUNT,
    smallerRuns: COUNT,
    talkingRuns: COUNT,
    asExpected: COUNT,
    reached: COUNTS,
    fired: COUNTS,
    longestOutageMs: COUNT,
    obligations: { type: 'object', propertyNames: { pattern: '^:' }, additionalProperties: OBLIGATION_SCHEMA },
    ...Object.fromEntries(FINDING_GROUPS.map((group) => [group, { type: 'object', additionalProperties: FINDING }])),
    covered: closedRecord(Object.fromEntries(Object.keys(EMPTY_EXPLORATION_COVERAGE).map((key) => [key, COUNT]))),
  },
  { firstNonPass: closedRecord({ seed: COUNT, because: TEXT }) },
);

const CALLS = closedRecord({ before: { type: 'array', items: TEXT } }, { first: TEXT, second: TEXT });
const DIVERGENCE = closedRecord(
  { seed: COUNT, row: { type: 'integer' } },
  { node: TEXT, first: TEXT, second: TEXT, calls: CALLS },
);

const STOP = {
  type: 'object',
  discriminator: { propertyName: 'reason' },
  oneOf: [
    closedRecord({ seed: COUNT, reason: { const: 'failure' } }),
    closedRecord(
      { seed: COUNT, reason: { enum: ['hang', 'not-simulable'] }, message: TEXT },
      { runsInRealTime: { const: false }, linkLimit: TEXT },
    ),
    closedRecord({ seed: COUNT, reason: { const: 'nondeterministic' }, divergence: DIVERGENCE }),
  ],
};

const SKIPPED = closedRecord({ first: COUNT, count: COUNT, reason: TEXT });

const BEHAVIOURS = closedRecord({
  firstSeeds: { type: 'array', items: { type: 'array', items: COUNT, minItems: 2, maxItems: 2 } },
  level: LEVEL,
});

const BATCH = closedRecord(
  { first: COUNT, tally: TALLY, orders: { type: 'array', items: HASH } },
  { orderLevel: LEVEL, behaviours: BEHAVIOURS, stop: STOP, notRun: { type: 'array', items: SKIPPED } },
);

const compileSchema = () => createAjv({ discriminator: true }).compile<SeedBatchResult>(BATCH);
let validate: ReturnType<typeof compileSchema> | undefined;

/**
 * Validates parsed JSON from a file or a queue as the result of `range`. Unless `mayBePartial` is set, the result must
 * cover the whole range or give the reason why it stopped. `problem` is a clause, such as "tally.runs must be integer".
 */
export function validateSeedBatch(
  value: unknown,
  range: SeedRange,
  { mayBePartial = false } = {},
): { batch: SeedBatchResult } | { problem: string } {
  validate ??= compileSchema();
  if (!validate(value)) {
    const { path, message } = describeSchemaError(validate.errors![0]!);
    return { problem: `${path === '' ? 'the result' : path} ${message}` };
  }
  const problem = findRangeProblem(value, range, mayBePartial) ?? findTallyProblem(value.tally, range);
  return problem === undefined ? { batch: value } : { problem };
}

function findRangeProblem(batch: SeedBatchResult, range: SeedRange, mayBePartial: boolean): string | undefined {
  const { first, tally, orders, stop, notRun = [] } = batch;
  const count = countBatchSeeds(batch);
  const isShort = count < range.count && stop === undefined && !mayBePartial;
  if (first !== range.first || count > range.count || isShort)
    return `the result covers ${pluralize(count, 'seed')} from seed ${first}, but must cover ${formatSeedRange(range)}`;
  const starts = [...notRun.map((gap) => gap.first), first + count];
  const ends = [first, ...notRun.map((gap) => gap.first + gap.count)];
  if (starts.some((start, i) => start < ends[i]!)) return 'the ranges in notRun overlap or lie outside the result';
  if (orders.length > tally.runs) return 'the result has more delivery orders than runs';
  // A run that fails or hangs is counted. The other runs that stop an exploration are not.
  if (stop !== undefined && stop.seed !== first + count - (['failure', 'hang'].includes(stop.reason) ? 1 : 0))
    return `the result stops at seed ${stop.seed}, which is not where its runs end`;
  if (stop?.reason === 'failure' && tally.pass === tally.runs) return 'the result stops at a failure, but has none';
  return undefined;
}

function findTallyProblem(tally: SeedTally, { first, count }: SeedRange): string | undefined {
  const { runs, pass, unknown, asExpected } = tally;
  if (pass + unknown > runs || asExpected > runs) return 'the tally has more verdicts than runs';
  for (const group of FINDING_GROUPS) {
    for (const [key, finding] of Object.entries(tally[group])) {
      const { seeds } = finding;
      const areSeedsValid = seeds.every(
        (seed, i) => seed > (seeds[i - 1] ?? first - 1) && (seed - first) % SMALLER_SEED_STEP < count,
      );
      if (!areSeedsValid || finding.runs > runs || seeds.length !== Math.min(finding.runs, MAX_SEEDS_PER_FINDING))
        return `the seeds of ${JSON.stringify(key)} in tally.${group} do not match the runs`;
    }
  }
  return undefined;
}
