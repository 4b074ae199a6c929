import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { type CatalogService, compareInStyle } from './catalog.js';
import { ALPHABETS, AMOUNT_FORMS, PLAIN_STYLE, pickOne, type Random, type Style } from './style.js';

/**
 * The laws of the comparison: every service of the catalog keeps its verdict when its style changes. A seed and the name of a service
 * determine the style and all random values.
 */

/** One way to change a style. */
export type StyleVariant = (random: Random) => Partial<Style>;

const listKeys = <Key extends string>(record: Record<Key, unknown>) => Object.keys(record) as Key[];

function listVariants<const Item>(items: Item[], vary: (item: Item, random: Random) => Partial<Style>): StyleVariant[] {
  return items.map((item) => (random) => vary(item, random));
}

export const STYLE_LAWS: Record<string, StyleVariant[]> = {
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

export type StyleChange = (seed: number, random: Random) => Partial<Style>;

/** Returns a description of the run if its verdict is wrong. */
export function findWrongVerdict(service: CatalogService, seed: number, changeStyle: StyleChange): string[] {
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

/** Consecutive seeds select consecutive variants. */
export function selectVariant(variants: StyleVariant[]): StyleChange {
  return (seed, random) => variants[seed % variants.length](random);
}

export const combineLaws: StyleChange = (_seed, random) => {
  const chosen = Object.values(STYLE_LAWS).filter(() => random() < 0.6);
  return Object.assign({}, ...chosen.map((variants) => pickOne(random, variants)(random)));
};
