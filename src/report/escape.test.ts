import { execFileSync } from 'node:child_process';
import { HOSTILE_STRINGS } from '../../test/support/report/hostile-strings.js';
import { escapeTerminal, escapeXml, quoteShellWord, stringifySafely } from './escape.js';

/** Matches anything that a terminal or CI server could execute, and invisible characters. */
const DANGEROUS = /[\p{Cc}\p{Zl}\p{Zp}\p{NChar}\p{Bidi_Control}\u200b-\u200f\u2060\ufeff\u00ad]|##\w*\[|^\s*::/u;
const hostile = Object.entries(HOSTILE_STRINGS);

describe('escapeTerminal', () => {
  test.each(hostile)('neutralizes %s', (_, text) => {
    const shown = escapeTerminal(text);
    expect(shown).not.toMatch(DANGEROUS);
    expect(shown).not.toMatch(/\p{Cs}/u);
  });

  test('escapes unprintable characters and keeps all others', () => {
    expect(escapeTerminal('Zoë 金 → \u001b[2J\n\u202e\u{e0041}\ud800')).toBe(
      'Zoë 金 → \\x1b[2J\\n\\u202e\\u{e0041}\\ud800',
    );
    expect(escapeTerminal('::error::x ##vso[y')).toBe('\\x3a:error::x ##vso\\x5by');
  });
});

describe('escapeXml', () => {
  test.each(hostile)('neutralizes %s', (_, text) => {
    const shown = escapeXml(text);
    expect(shown).not.toMatch(/[<>"'\p{Cc}\p{NChar}]/u);
    expect(shown.replace(/&(amp|lt|gt|quot|#39|#9|#10|#13);/g, '')).not.toContain('&');
  });

  test('uses entities for markup and backslash escapes for characters that XML forbids', () => {
    expect(escapeXml('a<b> & "c" \'d\'\n\u0000')).toBe('a&lt;b&gt; &amp; &quot;c&quot; &#39;d&#39;&#10;\\x00');
  });
});

describe('quoteShellWord', () => {
  test.each(hostile)('bash reads one word: %s', (_, text) => {
    const word = quoteShellWord(text);
    expect(word).not.toMatch(DANGEROUS);
    // Bash cannot represent NUL or a lone surrogate. Neither can occur in a file name or an argument.
    if (/\0|\p{Cs}/u.test(text)) return;
    const read = execFileSync('bash', ['-c', `printf %s ${word}`.replace(/^printf %s --/, 'printf %s "" --')], {
      env: { ...process.env, LC_ALL: 'C.UTF-8' },
    });
    expect(read.toString()).toBe(text);
  });

  test('does not quote plain words', () => {
    expect(['scenarios/a-b.yaml', '--seed', '7', 'nats://h:4222', 'two words', "it's"].map(quoteShellWord)).toEqual([
      'scenarios/a-b.yaml',
      '--seed',
      '7',
      'nats://h:4222',
      "'two words'",
      "'it'\\''s'",
    ]);
  });
});

describe('stringifySafely', () => {
  test.each(hostile)('round-trips and is safe for a terminal: %s', (_, text) => {
    const shown = stringifySafely({ text, [text]: [text] });
    expect(shown).not.toMatch(DANGEROUS);
    expect(JSON.parse(shown)).toEqual({ text, [text]: [text] });
  });

  test('indents', () => expect(stringifySafely({ a: [1] }, 2)).toBe('{\n  "a": [\n    1\n  ]\n}'));
});
