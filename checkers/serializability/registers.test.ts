import * as fc from 'fast-check';
import { historyOfStoreCalls, parseStoreCalls } from '../../test/support/checkers/store-histories.js';
import { runChecker } from '../verdict/run-checker.js';
import { serializability } from './checker.js';

function verdictOf(calls: string): string {
  const { verdict, reason } = runChecker(serializability, historyOfStoreCalls(parseStoreCalls(calls)), {
    level: 'causal',
  });
  return reason ?? verdict;
}

test.each([
  ['pass', 'c1 put x 1; c2 put x 2; c3 get x 2; c3 get x 1'],
  ['pass', 'c1 put? x 1; c2 get x 1; c2 cas x 1 2; c1 get x null'],
  ['pass', 'c1 put x 1; c2 get x 1; c1 delete x; c2 get x null; c1 put x 1; c2 get x 1'],
  ['fail', 'c1 put x 1; c2 put x 2; c3 get x 1; c3 get x 2; c3 get x 1'],
  ['fail', 'c1 put x 1; c2 put x 2; c3 get x 1; c3 get x 2; c4 get x 2; c4 get x 1'],
  ['fail', 'c1 put! x 1; c2 put x 2; c3 get x 1'],
  ['unsupported', 'c1 add s 1; c2 get s [1]'],
])('the level causal gives %s for %s', (expected, calls) => {
  expect(verdictOf(calls)).toBe(expected);
});

test('a register has the verdict of the same operations as transactions', async () => {
  const verdicts = new Set<string>();
  const choice = fc.tuple(fc.nat(2), fc.constantFrom('x', 'y'), fc.option(fc.nat(), { freq: 3 }));
  await fc.assert(
    fc.property(fc.array(choice, { minLength: 4, maxLength: 12 }), (choices) => {
      const written = { x: [] as number[], y: [] as number[] };
      const operations = choices.map(([client, key, pick], i) => {
        if (pick === null) written[key].push(i);
        return {
          client: `c${client}`,
          key,
          isRead: pick !== null,
          value: pick === null ? i : (written[key][pick % (written[key].length + 1)] ?? null),
        };
      });
      const plain = operations.map(
        ({ client, key, isRead, value }) => `${client} ${isRead ? 'get' : 'put'} ${key} ${value}`,
      );
      const wrapped = operations.map(
        ({ client, key, isRead, value }) => `${client} txn [["${isRead ? 'r' : 'w'}","${key}",${value}]]`,
      );
      const verdict = verdictOf(plain.join(';'));
      verdicts.add(verdict);
      expect(verdict).toBe(verdictOf(wrapped.join(';')));
    }),
    { seed: 1, numRuns: 150 },
  );
  expect([...verdicts].sort()).toEqual(['fail', 'pass', 'vacuous']);
});
