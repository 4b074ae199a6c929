import { alignColumns, displayWidth, truncateToWidth } from './display-width.js';
import { truncateText } from './format-text.js';

test('counts an emoji with a skin tone and a decomposed syllable as one character', () => {
  expect([displayWidth('👍🏽'), displayWidth('한글'.normalize('NFD'))]).toEqual([2, 4]);
});

test('aligns columns by their width on a terminal', () => {
  const rows = [
    ['口座口座', '1'],
    ['abcdefgh', '22'],
  ];
  expect(alignColumns(rows, 'right')).toEqual(['口座口座   1', 'abcdefgh  22']);
});

test('cuts no character in two', () => {
  expect([truncateText('ab😀cd', 4), truncateToWidth('a👍🏽bcd', 4)]).toEqual(['ab…', 'a👍🏽…']);
});
