import { stripFormatting } from './strip-formatting.js';

test('removes colors and invisible characters, and normalizes spaces', () => {
  expect(stripFormatting('\u001b[1;32ma:\u001b[0m\u00a01\n\u200bb:\u3000two\n')).toBe('a: 1\nb: two\n');
  expect(stripFormatting('scenario: 👩\u200d💻 “sie” – it’s\n')).toBe('scenario: 👩\u200d💻 “sie” – it’s\n');
});

test.each([
  ['one fenced block', '```yaml\na: 1\n```\n', '\na: 1\n\n'],
  ['text around the block', 'Here it is:\n\n```\na: 1\n```\nas I said\n', '\n\n\na: 1\n\n\n'],
  ['several blocks', '```\na: 1\n```\nand\n```\nb: 2\n```\n', '\na: 1\n\n\n\nb: 2\n\n'],
  ['a missing closing fence', '```\na: 1\n', '\na: 1\n'],
  ['a missing opening fence', 'a: 1\n```\n', 'a: 1\n\n'],
  ['a lone fence in the middle, which is kept', 'a: 1\n```\nb: 2\n', 'a: 1\n```\nb: 2\n'],
])('strips code fences and preserves line numbers with %s', (_, given, plain) => {
  expect(stripFormatting(given)).toBe(plain);
});

test('removes a whole escape sequence, and no line after an unterminated one', () => {
  expect(stripFormatting('\u001b[2Xa: 1')).toBe('a: 1');
  expect(stripFormatting('\u001b]0;title\na: 1\n\u0007')).toContain('\na: 1\n');
});
