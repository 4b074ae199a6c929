import { formatTimes } from './format-times.js';

test('formats a number of repetitions', () => {
  expect([1, 2, 3].map(formatTimes)).toEqual(['once', 'twice', '3 times']);
});
