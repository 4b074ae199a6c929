import { PLAIN_LAYOUT, wrapOnTerminal, wrapText } from './layout.js';

describe('wrapping', () => {
  const text = 'n3 entered before n1 had left the critical section';

  test('breaks between words and indents later lines', () => {
    expect(wrapText('FAIL  ', 2, text, { width: 30 }, 6)).toEqual([
      'FAIL  n3 entered before n1 had',
      '  left the critical section',
    ]);
    expect(wrapText('', 0, '銀行 銀行 銀行 銀行 銀行 銀行', { width: 24 })).toEqual([
      '銀行 銀行 銀行 銀行 銀行',
      '銀行',
    ]);
  });

  test('keeps a long path whole and limits the width on a wide terminal', () => {
    const path = `/home/${'x'.repeat(40)}/history.jsonl`;
    expect(wrapText('', 0, `see ${path} for more`, { width: 30 })).toEqual(['see', path, 'for more']);
    expect(wrapText('', 0, `${text}, ${text}, ${text}`, { width: 300 })).toHaveLength(2);
  });

  test('escapes a CI command that wrapping moves to the start of a line', () => {
    expect(wrapText('', 0, `${'x'.repeat(20)} ::error::pwned`, { width: 24 })[1]).toBe('\\x3a:error::pwned');
  });

  test('wrapOnTerminal wraps only on a terminal', () => {
    const long = `${text} ${text} ${text}`;
    expect(wrapOnTerminal('FAIL  ', 6, long, PLAIN_LAYOUT)).toEqual([`FAIL  ${long}`]);
    expect(wrapOnTerminal('FAIL  ', 6, long, { ...PLAIN_LAYOUT, isTerminal: true })).toHaveLength(2);
  });
});
