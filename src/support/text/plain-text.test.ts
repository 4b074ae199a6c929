import { decodeText, NotTextError, normalizeNewlines, stripLogPrefixes, toUtf8 } from './plain-text.js';

const TEXT = 'scenario: ünder\u00a0way \u200b\u001b[1m\r\n```\nseed: 1\ufeff\n';

test.each<[string, Buffer]>([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  ['big-endian UTF-16', Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16()],
])('decodes %s, and changes no character', (_, bytes) => {
  expect(decodeText(bytes)).toBe(TEXT);
  expect(toUtf8(bytes).toString()).toBe(TEXT);
});

test.each<[string, Buffer]>([
  ['Latin-1', Buffer.from('seed: 1\nscenario: Gerät\n', 'latin1')],
  ['half a surrogate pair', Buffer.from('\ufeffseed: 1\nscenario: \ud800\n', 'utf16le')],
])('rejects %s, and names the line', (_, bytes) => {
  expect(() => decodeText(bytes)).toThrow(NotTextError);
  expect(() => toUtf8(bytes)).toThrow(expect.objectContaining({ line: 2 }));
});

test('returns plain UTF-8 without copying it', () => {
  const bytes = Buffer.from(TEXT);
  expect(toUtf8(bytes)).toBe(bytes);
});

test.each(['\r\n', '\r\r\n', '\r'])('normalizes the line ending %j', (ending) => {
  expect(normalizeNewlines(`a${ending}b${ending}`)).toBe('a\nb\n');
});

test.each([
  ['[12:00:01] INFO 1 Transfer 300\n\n[12:00:01] INFO Done', '1 Transfer 300\n\nDone'],
  ['2026-12-22 12:00:01,250 [WARN] - a\n2026-12-22T12:00:02Z b', 'a\nb'],
  ['INFO: a\nDEBUG: b', 'a\nb'],
  ['12:00:01 a\nb', '12:00:01 a\nb'],
  ['1 Transfer 300\nERR_SEND', '1 Transfer 300\nERR_SEND'],
  ['INFO: a', 'INFO: a'],
])('strips logger prefixes only if every line has one: %j', (text, expected) =>
  expect(stripLogPrefixes(text)).toBe(expected),
);
