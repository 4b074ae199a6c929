import { decodeText, NotTextError, stripFormatting, stripLogPrefixes, toPlainUtf8 } from './plain-text.js';

const TEXT = 'scenario: ünder way\nseed: 1\n';
const WINDOWS = TEXT.replaceAll('\n', '\r\n');

test.each<[string, Uint8Array]>([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16 with a mark', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  ['UTF-16 with two marks, and line ends of Windows', Buffer.from(`\ufeff\ufeff${WINDOWS}`, 'utf16le')],
  ['UTF-16 without a mark', Buffer.from(TEXT, 'utf16le')],
  ['UTF-16 the other way round', Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16()],
  ['UTF-16 the other way round, without a mark', Buffer.from(TEXT, 'utf16le').swap16()],
  ['line ends of Windows', Buffer.from(WINDOWS)],
  ['line ends of Windows, written as text there', Buffer.from(TEXT.replaceAll('\n', '\r\r\n'))],
  ['line ends of old Macs', Buffer.from(TEXT.replaceAll('\n', '\r'))],
])('%s', (_, bytes) => {
  expect(decodeText(bytes)).toBe(TEXT);
  expect(toPlainUtf8(Buffer.from(bytes)).toString()).toBe(TEXT);
});

test('another encoding is not guessed: the line that shows it is named', () => {
  const read = () => decodeText(Buffer.from('seed: 1\nscenario: Gerät\n', 'latin1'));
  expect(read).toThrow(NotTextError);
  expect(read).toThrow(
    expect.objectContaining({ line: 2, problem: 'this is neither UTF-8 nor UTF-16: "scenario: Ger\ufffdt"' }),
  );
});

test.each([
  ['PK\u0003\u0004', /document of Word or Excel.*plain text/],
  ['%PDF-1.7', /this is a PDF/],
])('what is no text at all is called by its name: %j', (text, message) => {
  expect(() => decodeText(Buffer.from(text))).toThrow(message);
});

test('bytes that are plain are not written again', () => {
  const bytes = Buffer.from(TEXT);
  expect(toPlainUtf8(bytes)).toBe(bytes);
});

test('colours, letters that nobody sees and spaces of other kinds are taken away', () => {
  expect(stripFormatting('\u001b[1;32ma:\u001b[0m\u00a01\n\u200bb:\u3000two\n')).toBe('a: 1\nb: two\n');
  expect(stripFormatting('scenario: 👩\u200d💻 “sie” – it’s\n')).toBe('scenario: 👩\u200d💻 “sie” – it’s\n');
});

test.each([
  ['a fence', '```yaml\na: 1\n```\n', '\na: 1\n\n'],
  ['what is said around it', 'Here it is:\n\n```\na: 1\n```\nas I said\n', '\n\n\na: 1\n\n\n'],
  ['several', '```\na: 1\n```\nand\n```\nb: 2\n```\n', '\na: 1\n\n\n\nb: 2\n\n'],
  ['one that is not closed', '```\na: 1\n', '\na: 1\n'],
  ['one of which the beginning is missing', 'a: 1\n```\n', 'a: 1\n\n'],
  ['a line of them in the midst of a text', 'a: 1\n```\nb: 2\n', 'a: 1\n```\nb: 2\n'],
])('of a fence around code, every line stays where it is: %s', (_, given, plain) => {
  expect(stripFormatting(given)).toBe(plain);
});

test.each([
  ['[12:00:01] INFO 1 Transfer 300\n\n[12:00:01] INFO Done', '1 Transfer 300\n\nDone'],
  ['2026-12-22 12:00:01,250 [WARN] - a\n2026-12-22T12:00:02Z b', 'a\nb'],
  ['INFO: a\nDEBUG: b', 'a\nb'],
  ['12:00:01 a\nb', '12:00:01 a\nb'],
  ['1 Transfer 300\nERR_SEND', '1 Transfer 300\nERR_SEND'],
  ['INFO: a', 'INFO: a'],
])('what a logger has put in front of every line goes: %j', (text, expected) =>
  expect(stripLogPrefixes(text)).toBe(expected),
);
