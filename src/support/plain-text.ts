import { constants, isUtf8 } from 'node:buffer';
import { detectBinary } from './detect-binary.js';
import { stripLinePrefix } from './line-prefix.js';

/** Thrown if the input is not text, or if its encoding would have to be guessed. */
export class NotTextError extends Error {
  constructor(
    readonly problem: string,
    readonly hint: string,
    /** The 1-based line number, or undefined if the problem concerns the whole file. */
    readonly line?: number,
  ) {
    super(`${problem}; ${hint}`);
    this.name = 'NotTextError';
  }
}

/**
 * Decodes and cleans up text that a user provides. All scenarios, assignment files and logs go through it. Throws
 * NotTextError.
 */
export function decodePlainText(bytes: Uint8Array): string {
  return stripFormatting(decodeText(bytes));
}

/**
 * Decodes UTF-8 or UTF-16 (which `>` produces on Windows), with or without byte order marks, and normalizes line
 * endings. Throws NotTextError for other encodings, because they cannot be identified reliably.
 */
export function decodeText(bytes: Uint8Array): string {
  const binary = detectBinary(bytes);
  if (binary !== undefined) throw new NotTextError(...binary);
  const encoding = detectEncoding(bytes);
  const text = new TextDecoder(encoding).decode(bytes);
  if (encoding === 'utf-8' && !isUtf8(bytes)) {
    const at = text.indexOf('\ufffd');
    const line = text.slice(0, at).split('\n').length;
    const from = Math.max(text.lastIndexOf('\n', at) + 1, at - 30);
    const [excerpt = ''] = text
      .slice(from, at + 30)
      .trim()
      .split('\n');
    throw new NotTextError(
      `the text is not valid UTF-8 or UTF-16: ${JSON.stringify(excerpt)}`,
      'save it as UTF-8',
      line,
    );
  }
  return normalizeNewlines(text.replace(/^\ufeff+/, ''));
}

function detectEncoding(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  // There is no byte order mark. In UTF-16, every second byte of ASCII text is 0.
  const zeros = [0, 0];
  const head = bytes.subarray(0, 512);
  for (const [at, byte] of head.entries()) if (byte === 0) zeros[at % 2]!++;
  const [even, odd] = zeros as [number, number];
  if (odd > head.length / 4 && even === 0) return 'utf-16le';
  return even > head.length / 4 && odd === 0 ? 'utf-16be' : 'utf-8';
}

/** Converts `\r\n` (Windows), `\r` (old Macs) and `\r\r\n` (Windows line endings written in text mode) to `\n`. */
function normalizeNewlines(text: string): string {
  return text.includes('\r') ? text.replace(/\r*\n|\r/g, '\n') : text;
}

/** ANSI escape sequences and zero-width characters. Joiners are kept, because scripts and emoji need them. */
const INVISIBLE =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern must match the escape character.
  /\u001b\[[0-?]*[ -/]*[@-~]|[\u00ad\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]/g;
const UNICODE_SPACE = /(?! )\p{Zs}/gu;
const FENCE = /^\s*```+\s*[\w.+-]*\s*$/;

/**
 * Removes what terminals, chat tools, web pages and editors add to text: colors, invisible characters, and Markdown
 * code fences together with the text outside them. Unicode spaces become ASCII spaces. Line numbers are preserved.
 */
export function stripFormatting(text: string): string {
  return stripCodeFences(text.replace(INVISIBLE, '').replace(UNICODE_SPACE, ' '));
}

/** Removes logger prefixes, but only if every non-blank line has one and there are at least two such lines. */
export function stripLogPrefixes(text: string): string {
  const lines = text.split('\n');
  const nonBlank = lines.filter((line) => line.trim() !== '');
  if (nonBlank.length < 2 || nonBlank.some((line) => stripLinePrefix(line) === line)) return text;
  return lines.map(stripLinePrefix).join('\n');
}

function stripCodeFences(text: string): string {
  if (!text.includes('```')) return text;
  const lines = text.split('\n');
  const fences = lines.flatMap((line, i) => (FENCE.test(line) ? [i] : []));
  const isNonBlank = (line: string): boolean => line.trim() !== '';
  // A single fence counts only on the first or last non-blank line. Its partner was probably not copied.
  const startsWithOpeningFence = fences.length > 1 || fences[0] === lines.findIndex(isNonBlank);
  if (!startsWithOpeningFence && fences[0] !== lines.findLastIndex(isNonBlank)) return text;
  let isInside = !startsWithOpeningFence;
  return lines
    .map((line, i) => {
      if (!fences.includes(i)) return isInside ? line : '';
      isInside = !isInside;
      return '';
    })
    .join('\n');
}

/**
 * Byte sequences that indicate that cleanup is needed. Searching for them is much faster than re-encoding a large log.
 */
const SUSPECT_SEQUENCES = ['\r', '\u001b', '```', '\u00a0', '\u00ad', '\u1680', '\u3000', '\ufeff'].map((sequence) =>
  Buffer.from(sequence),
);
/** The UTF-8 prefix of most invisible characters and Unicode spaces. It also matches typographic quotes and dashes. */
const GENERAL_PUNCTUATION_PREFIX = Buffer.from([0xe2, 0x80]);

/**
 * Like `decodePlainText`, but returns UTF-8 bytes. Returns `bytes` itself if no cleanup is needed. Throws NotTextError.
 */
export function toPlainUtf8(bytes: Buffer): Buffer {
  const isPlain = isUtf8(bytes) && detectEncoding(bytes) === 'utf-8' && detectBinary(bytes) === undefined;
  if (isPlain && ![...SUSPECT_SEQUENCES, GENERAL_PUNCTUATION_PREFIX].some((sequence) => bytes.includes(sequence)))
    return bytes;
  return isPlain && bytes.length > constants.MAX_STRING_LENGTH ? bytes : Buffer.from(decodePlainText(bytes));
}

/** Splits a message for layout, such as escaping or indenting each line. */
export function splitMessageLines(text: string): string[] {
  return text.split('\n');
}
