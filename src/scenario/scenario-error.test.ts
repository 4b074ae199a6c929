import { formatScenarioProblems, ScenarioError } from './scenario-error.js';

const BASE = { file: 'a.yaml', line: 1, column: 1, message: 'wrong' };

test('prints the position, source line, caret, expected value and suggestion', () => {
  const problems = [
    { ...BASE, line: 12, column: 7, expected: 'a cat', nearest: 'cat', source: 'pet:\t\tcta  ' },
    { ...BASE, file: 'b.yaml', line: 0, column: 0 },
  ];
  const text = `a.yaml:12:7: wrong
  12 | pet:  cta
     |       ^
  expected a cat
  did you mean cat?

b.yaml: wrong`;
  expect(formatScenarioProblems(problems)).toBe(text);
  expect(new ScenarioError(problems)).toMatchObject({ name: 'ScenarioError', message: text, problems });
});

test('truncates a long line and keeps the caret aligned', () => {
  const source = `${'a'.repeat(500)}X${'b'.repeat(500)}`;
  const [, shown, caret] = formatScenarioProblems([{ ...BASE, column: 501, source }]).split('\n');
  expect(shown).toBe(`  1 | …${'a'.repeat(48)}X${'b'.repeat(49)}…`);
  expect(shown!.indexOf('X')).toBe(caret!.indexOf('^'));
});

test('counts a surrogate pair as one column', () => {
  const [, shown, caret] = formatScenarioProblems([{ ...BASE, column: 4, source: '𝔸𝔸 X' }]).split('\n');
  expect([shown, caret]).toEqual(['  1 | 𝔸𝔸 X', '    |    ^']);
});

test('replaces terminal control characters', () => {
  const evil = '\x1b[2J\x07\u202e\u2028\u200b\x9b';
  const text = formatScenarioProblems([
    { ...BASE, file: evil, message: evil, expected: evil, nearest: evil, source: evil },
  ]);
  const safe = '\ufffd[2J'.padEnd(8, '\ufffd');
  expect(text).toBe(`${safe}\ufffd:1:1: ${safe}\ufffd
  1 | ${safe}\ufffd
    | ^
  expected ${safe}\ufffd
  did you mean ${safe}\ufffd?`);
});
