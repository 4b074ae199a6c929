import { integerIn, keyedRandom, randomSequence } from '../../hosts/node-api/random.js';
import { cheapestAssignment } from './relabel.js';

function lowestTotal([row, ...rest]: number[][], free: number[]): number {
  const without = (taken: number) => free.filter((column) => column !== taken);
  return row === undefined ? 0 : Math.min(...free.map((column) => row[column] + lowestTotal(rest, without(column))));
}

test('finds the cheapest of all assignments', () => {
  const random = randomSequence(keyedRandom(1, 'relabel', 'test'));
  for (let n = 0; n < 120; n++) {
    const columns = Array.from({ length: 1 + (n % 6) }, (_, i) => i);
    const cost = columns.map(() => columns.map(() => integerIn(random(), 0, 20)));
    const assignment = cheapestAssignment(cost);
    expect(assignment.toSorted()).toEqual(columns);
    expect(assignment.reduce((sum, column, row) => sum + cost[row][column], 0)).toBe(lowestTotal(cost, columns));
  }
});
