import { collapseRanges } from './collapse-ranges.js';

test.each([
  ['1 2 3', '1 2 3'],
  ['1 2 3 4', '1..4'],
  ['a 8 9 10 11 13 20 21 22 23 b', 'a 8..11 13 20..23 b'],
  ['01 2 3 4', '01 2 3 4'],
])('collapses %s to %s', (names, ranges) => {
  expect(collapseRanges(names.split(' ')).join(' ')).toBe(ranges);
});
