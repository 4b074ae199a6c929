import { counted, formatTimes } from './counted.js';

test('numbers are put into words', () => {
  expect([0, 1, 2, 3].map((n) => counted(n, 'change'))).toEqual(['no change', '1 change', '2 changes', '3 changes']);
  expect([1, 2, 3].map(formatTimes)).toEqual(['once', 'twice', '3 times']);
});
