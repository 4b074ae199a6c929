import { execFileSync } from 'node:child_process';
import { quoteForSh, spliceShWord } from './quote-for-sh.js';

test.each([
  ['printf %s ', ''],
  ["printf %s '", "'"],
  [': \\" \'\\\' "\'" # it\'s\nprintf %s "', '"'],
  ['printf %s "$(printf %s \'', '\')"'],
])('a word stays text after %j', (start, end) => {
  const text = 'it\'s "$HOME" `echo a`; \\ *';
  expect(String(execFileSync('/bin/sh', ['-c', start + spliceShWord(start, quoteForSh(text)) + end]))).toBe(text);
});
