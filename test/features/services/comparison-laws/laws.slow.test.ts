import { integerIn, keyedRandom, randomSequence } from '../../../../src/hosts/node-api/random.js';
import { CATALOG, type CatalogService, compareInStyle } from '../../../support/fake-service/catalog.js';
import {
  ALPHABETS,
  AMOUNT_FORMS,
  PLAIN_STYLE,
  pickOne,
  type Random,
  type Style,
} from '../../../support/fake-service/style.js';

/**
 * The laws of the comparison: every service of the catalog keeps its verdict when its style changes. A seed and the name of a service
 * determine the style and all random values. By default, a service gets every variant of the laws to which it is sensitive, and one
 * variant of each other law. To try more, or to repeat a failure:
 *
 *     LAW_SEEDS=1-200 npx jest comparison-laws/laws
 *     LAW_SEEDS=7 LAW_SERVICE='lost top-up' npx jest comparison-laws/laws -t 'a read is added'
 */

/** One way to change a style. */
type Variant = (random: Random) => Partial<Style>;

const listKeys = <Key extends string>(record: Record<Key, unknown>) => Object.keys(record) as Key[];

function listVariants<const Item>(items: Item[], vary: (item: Item, random: Random) => Partial<Style>): Variant[] {
  return items.map((item) => (random) => vary(item, random));
}

const LAWS: Record<string, Variant[]> = {
  'amounts are scaled': listVariants([1e3, 1e6, 1e9], (scale) => ({ scale })),
  'amounts have a unit or separators': listVariants(
    listKeys(AMOUNT_FORMS).filter((form) => form !== PLAIN_STYLE.amountForm),
    (amountForm) => ({ amountForm }),
  ),
  'IDs come from a counter in the store': listVariants(
    [
      [1, 1],
      [2, 10],
      [11, 5000],
    ],
    ([min, max], random) => ({
      ids: { from: 'counter', step: integerIn(random(), min, max), isShared: random() < 0.5 },
    }),
  ),
  'IDs are random': [
    () => ({ ids: { from: 'uuid' } }),
    ...listVariants(listKeys(ALPHABETS), (alphabet, random) => ({
      // Short IDs are the hardest to recognize, so half of all have at most eight characters.
      ids: { from: 'random', alphabet, length: integerIn(random(), 6, pickOne(random, [8, 32])) },
    })),
  ],
  'values move to another place': listVariants(['document', 'list', 'key name', 'table'], (place) => ({ place })),
  'a read is added': listVariants(['nothing', 'access log', 'call counter', 'metered credit'], (read) => ({ read })),
  'a timer is added': listVariants(['time', 'counter', 'log'], (writes, random) => ({
    timer: { writes, periodMs: pickOne(random, [70, 300, 1000]) },
  })),
  'replies are redirects, or have noise': listVariants(
    ['redirect', 'request ID', 'duration', 'time in seconds', 'random choice'],
    (reply) => ({ reply }),
  ),
  'a column with a random choice is added': listVariants([2, 3, 10], (among, random) => ({
    choice: { among, form: pickOne(random, ['number', 'word'] as const) },
  })),
};

const COMBINED_SEEDS = [1, 2];

type SeedChoice = (service: CatalogService) => number[];

const listRange = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, i) => first + i);

function readRequestedSeeds(): number[] | undefined {
  if (!process.env.LAW_SEEDS) return undefined;
  const [first, last = first] = process.env.LAW_SEEDS.split('-').map(Number);
  return listRange(first, last);
}

/** Consecutive seeds select consecutive variants, so the catalog as a whole tries every variant. */
function chooseDefaultSeeds(variants: Variant[]): SeedChoice {
  const example = variants[0](() => 0);
  return (service) =>
    service.sensitiveTo.some((part) => part in example)
      ? listRange(1, variants.length)
      : [1 + CATALOG.indexOf(service)];
}

type StyleChange = (seed: number, random: Random) => Partial<Style>;

/** Returns a description of the run if its verdict is wrong. */
function findWrongVerdict(service: CatalogService, seed: number, changeStyle: StyleChange): string[] {
  const createRandom = (purpose: string) => randomSequence(keyedRandom(seed, purpose, service.name));
  const change = changeStyle(seed, createRandom('style'));
  const run = `"${service.name}" must ${service.verdict} with the seed ${seed} and the style ${JSON.stringify(change)}`;
  try {
    const { verdict, text } = compareInStyle(service, { ...PLAIN_STYLE, ...change }, createRandom('values'));
    return verdict === service.verdict ? [] : [`${run}\n    ${text.slice(0, 400)}`];
  } catch (cause) {
    throw new Error(`${run}, but the trials threw: ${cause}`, { cause });
  }
}

function assertVerdicts(listDefaultSeeds: SeedChoice, changeStyle: StyleChange): void {
  const services = CATALOG.filter(({ name }) => name === (process.env.LAW_SERVICE ?? name));
  const runs = services.flatMap((service) =>
    (readRequestedSeeds() ?? listDefaultSeeds(service)).map((seed) => ({ service, seed })),
  );
  if (runs.length === 0) throw new Error('LAW_SEEDS and LAW_SERVICE select no run');
  const wrong = runs.flatMap(({ service, seed }) => findWrongVerdict(service, seed, changeStyle));
  if (wrong.length > 0) throw new Error(`${wrong.length} of ${runs.length} verdicts are wrong:\n${wrong.join('\n')}`);
}

test('every service has its right verdict in the plain style', () =>
  assertVerdicts(
    () => [1],
    () => ({}),
  ));

describe('every service keeps its verdict when', () => {
  for (const [law, variants] of Object.entries(LAWS))
    test(law, () =>
      assertVerdicts(chooseDefaultSeeds(variants), (seed, random) => variants[seed % variants.length](random)),
    );

  test('several of these changes are combined', () =>
    assertVerdicts(
      () => COMBINED_SEEDS,
      (_seed, random) => {
        const chosen = Object.values(LAWS).filter(() => random() < 0.6);
        return Object.assign({}, ...chosen.map((variants) => pickOne(random, variants)(random)));
      },
    ));
});
