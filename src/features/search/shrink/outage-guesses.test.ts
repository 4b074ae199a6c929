import { guessOutages } from './outage-guesses.js';

const operationAt = (after: number, operation = 'add') => ({
  planned: { client: 'c1', at: 'n1', operation, arguments: {}, after },
  isWitness: false,
  period: { from: after, to: after },
});

test('tries the last outage, the longest of each other kind, and then those that overlap', () => {
  const faults = [
    { entry: { split: 'n1' }, from: 0, to: 100 },
    { entry: { crash: 'n1' }, from: 5, to: 6 },
    { entry: { crash: 'n1' }, from: 15, to: 45 },
    { entry: { pause: 'n2' }, from: 42, to: 55 },
  ];
  const operations = [operationAt(10), operationAt(12, 'list'), ...[20, 30, 60, 70].map((time) => operationAt(time))];
  const guesses = guessOutages({ spec: { readOnly: { list: true } }, operations, faults, moments: [100] }).map(
    (guess) => `${guess.faults.map(({ from }) => from)} with ${guess.operations.map(({ after }) => after)}`,
  );
  expect([...new Set(guesses)]).toEqual(['42 with 30,60', '15 with 10,20,60', '15,42 with 10,20,60']);
});
