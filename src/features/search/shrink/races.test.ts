import { guessRaces } from './races.js';
import type { TimedOperation } from './timeline.js';

function perform(client: string, operation: string, args: object, fromMs: number, isWitness = false): TimedOperation {
  const from = fromMs * 1e6;
  const planned = { client, at: 'n1', operation, arguments: { ...args }, after: from };
  return { planned, isWitness, period: { from, to: from + 10e6 } };
}

const OPERATIONS = [
  perform('c1', 'order', { id: 11, item: 1 }, 100),
  perform('c1', 'order', { id: 12, item: 1 }, 1000),
  perform('c2', 'order', { id: 13, item: 2 }, 1001),
  perform('c1', 'order', { id: 14, item: 2 }, 5000),
  perform('c3', 'read', {}, 5001),
  perform('c2', 'order', { id: 15, item: 2 }, 5004),
];

function describeGuesses(operations: readonly TimedOperation[]): Record<string, string> {
  return Object.fromEntries(
    Object.entries(guessRaces(operations, {})).map(([name, guess]) => [
      name,
      guess.map((one: TimedOperation['planned']) => `${one.arguments.id ?? 'read'}@${one.after / 1e6}`).join(' '),
    ]),
  );
}

test('overlapping updates start together, and those with a common argument are tried first', () => {
  expect(describeGuesses(OPERATIONS)).toEqual({
    onePair: '14@5000 15@5000',
    manyPairs: '12@1000 13@1000 14@1050 15@1050',
    withOffsets: '12@1000 13@1001 14@1051 15@1055',
    withSetUp: '11@100 12@150 13@150 14@200 15@200',
  });
});

test('a cited read follows the pair whose damage it may show', () => {
  expect(describeGuesses([...OPERATIONS, perform('c3', 'read', {}, 9000, true)]).onePair).toBe(
    '14@5000 15@5000 read@5050',
  );
});

test('a cited read may itself have raced with an update', () => {
  const operations = OPERATIONS.with(4, { ...OPERATIONS[4]!, isWitness: true });
  expect(describeGuesses(operations).onePair).toBe('14@5000 read@5000');
});

test('there is no guess if the only overlapping update has had no effect', () => {
  const operations = [OPERATIONS[1]!, { planned: OPERATIONS[2]!.planned, isWitness: false }];
  expect(Object.values(describeGuesses(operations))).toEqual(['', '', '', '']);
});
