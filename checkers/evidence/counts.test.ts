import { createCountReader } from './counts.js';

test.each([
  ['a', 'b'],
  ['n10', 'n11'],
  ['a-node', 'b-node'],
  ['the-first-node', 'the-other-node'],
])('counts of %s are not taken for those of %s, which were read before', (one, other) => {
  const { read, counts } = createCountReader([one, other]);
  const countsIn = (value: object) => read(Buffer.from(JSON.stringify(value)), 0) && [...counts];
  const values = [
    { [other]: 1 },
    { [other]: 29 },
    { [one]: 3 },
    {},
    { [one]: 4, [other]: 0 },
    { [one]: 5 },
    { [one]: -1 },
  ];
  expect(values.map(countsIn)).toEqual([[0, 1], [0, 29], [3, 0], [0, 0], [4, 0], [5, 0], false]);
});
