import { alignColumns, displayWidth, padToWidth, truncateToWidth } from './display-width.js';
import { truncateText } from './format-text.js';

test('measures the display width of wide and combining characters', () => {
  expect(['', 'n1', '銀行', 'Ａ', 'e\u0301', '🏦', '🇩🇪', '→ …'].map(displayWidth)).toEqual([0, 2, 4, 2, 1, 2, 2, 3]);
});

test('pads and truncates by display width', () => {
  expect([padToWidth('銀行', 6), padToWidth('銀行', 3)]).toEqual(['銀行  ', '銀行']);
  expect(['abcdef', 'abcdefg', '銀行口座', ''].map((text) => truncateToWidth(text, 6))).toEqual([
    'abcdef',
    'abcde…',
    '銀行…',
    '',
  ]);
});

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
