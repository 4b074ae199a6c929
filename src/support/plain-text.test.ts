import { decodeText, NotTextError, stripFormatting, stripLogPrefixes, toPlainUtf8 } from './plain-text.js';

const TEXT = 'scenario: ünder way\nseed: 1\n';
const WINDOWS = TEXT.replaceAll('\n', '\r\n');

test.each<[string, Uint8Array]>([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a BOM', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16 with a BOM', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  ['UTF-16 with two BOMs and Windows line endings', Buffer.from(`\ufeff\ufeff${WINDOWS}`, 'utf16le')],
  ['UTF-16 without a BOM', Buffer.from(TEXT, 'utf16le')],
  ['big-endian UTF-16', Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16()],
  ['big-endian UTF-16 without a BOM', Buffer.from(TEXT, 'utf16le').swap16()],
  ['Windows line endings', Buffer.from(WINDOWS)],
  ['Windows line endings written in text mode', Buffer.from(TEXT.replaceAll('\n', '\r\r\n'))],
  ['classic Mac line endings', Buffer.from(TEXT.replaceAll('\n', '\r'))],
])('decodes %s', (_, bytes) => {
  expect(decodeText(bytes)).toBe(TEXT);
  expect(toPlainUtf8(Buffer.from(bytes)).toString()).toBe(TEXT);
});

test('rejects other encodings and reports the first invalid line', () => {
  const read = () => decodeText(Buffer.from('seed: 1\nscenario: Gerät\n', 'latin1'));
  expect(read).toThrow(NotTextError);
  expect(read).toThrow(
    expect.objectContaining({ line: 2, problem: 'the text is not valid UTF-8 or UTF-16: "scenario: Ger\ufffdt"' }),
  );
});

test.each([
  ['PK\u0003\u0004', /Word or Excel document.*plain text/],
  ['%PDF-1.7', /the file is a PDF/],
])('names the type of the binary file %j', (text, message) => {
  expect(() => decodeText(Buffer.from(text))).toThrow(message);
});

test('returns plain UTF-8 without copying it', () => {
  const bytes = Buffer.from(TEXT);
  expect(toPlainUtf8(bytes)).toBe(bytes);
});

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
