import { integerIn, keyedRandom, randomSequence } from '../../src/hosts/node-api/random.js';

/** Returns a sampler of pairs of positions from 0 to `count - 1`. */
type Pattern = (count: number, random: () => number) => () => [number, number];

const COMMUNITY_SIZE = 30;
const RING_REACH = 20;

export const TRANSFER_PATTERNS = {
  /** 90% of the transfers stay within a group of accounts. */
  communities: (count, random) => () => {
    const from = integerIn(random(), 0, count - 1);
    const first = from - (from % COMMUNITY_SIZE);
    const [low, high] = random() < 0.9 ? [first, Math.min(count, first + COMMUNITY_SIZE) - 1] : [0, count - 1];
    return [from, integerIn(random(), low, high)];
  },
  /** Accounts on a ring pay their near neighbors. */
  ring: (count, random) => () => {
    const from = integerIn(random(), 0, count - 1);
    return [from, (from + integerIn(random(), 1, RING_REACH)) % count];
  },
  /** The nth account is chosen in proportion to 1/n, by rejection from a log-uniform sample. */
  zipf: (count, random) => {
    const sample = (): number => {
      const rank = Math.floor((count + 1) ** random());
      return random() * rank * Math.log1p(1 / rank) < Math.LN2 ? rank - 1 : sample();
    };
    return () => [sample(), sample()];
  },
  uniform: (count, random) => () => [integerIn(random(), 0, count - 1), integerIn(random(), 0, count - 1)],
} satisfies Record<string, Pattern>;

export type TransferPattern = keyof typeof TRANSFER_PATTERNS;

/** Generates transfers among the accounts 1 to `accounts`. The accounts are shuffled, so their names hide the pattern. */
export function generateTransfers(pattern: TransferPattern, accounts: number, transfers: number, seed: number) {
  const random = randomSequence(keyedRandom(seed, 'transfers', pattern));
  const names = Array.from({ length: accounts }, (_, i) => ({ name: String(i + 1), key: random() }))
    .sort((a, b) => a.key - b.key)
    .map(({ name }) => name);
  const sample = TRANSFER_PATTERNS[pattern](accounts, random);
  const pairs: string[][] = [];
  while (pairs.length < transfers) {
    const [from, to] = sample();
    if (from !== to) pairs.push([names[from], names[to]]);
  }
  return pairs;
}
