import { constants, isUtf8 } from 'node:buffer';
import { detectBinary } from './detect-binary.js';

/** Bytes that are no text, or none that can be read without guessing. */
export class NotTextError extends Error {
  constructor(
    readonly problem: string,
    readonly hint: string,
    /** From 1; undefined where the whole file is meant. */
    readonly line?: number,
  ) {
    super(`${problem}; ${hint}`);
    this.name = 'NoText';
  }
}

/** The text that somebody typed, printed or pasted: the one way in for scenarios, inputs, outputs and logs. Throws NoText. */
export function decodePlainText(bytes: Uint8Array): string {
  return stripFormatting(decodeText(bytes));
}

/**
 * The text in a file, as people and their programs save it: UTF-8, or UTF-16 as Windows' `>` writes it, with or without byte order
 * marks, its lines ended as anywhere. Throws NoText: of other encodings nobody can say which it is.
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
    throw new NotTextError(`this is neither UTF-8 nor UTF-16: ${JSON.stringify(excerpt)}`, 'save it as UTF-8', line);
  }
  return normalizeNewlines(text.replace(/^\ufeff+/, ''));
}

function detectEncoding(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  // Without a mark: of plain letters every second byte is 0.
  const zeros = [0, 0];
  const head = bytes.subarray(0, 512);
  for (const [at, byte] of head.entries()) if (byte === 0) zeros[at % 2]!++;
  const [even, odd] = zeros as [number, number];
  if (odd > head.length / 4 && even === 0) return 'utf-16le';
  return even > head.length / 4 && odd === 0 ? 'utf-16be' : 'utf-8';
}

/** Lines end in `\r\n` on Windows, in `\r` on old Macs, and in `\r\r\n` where a program wrote Windows' ends as text. */
function normalizeNewlines(text: string): string {
  return text.includes('\r') ? text.replace(/\r*\n|\r/g, '\n') : text;
}

/** What colours a terminal, and what takes no room. Joiners stay: they hold letters and pictures together. */
const INVISIBLE =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: those are what is looked for.
  /\u001b\[[0-?]*[ -/]*[@-~]|[\u00ad\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]/g;
const UNICODE_SPACE = /(?! )\p{Zs}/gu;
const FENCE = /^\s*```+\s*[\w.+-]*\s*$/;

/**
 * A text without what terminals, chats, web pages and editors add to it: colours, letters that nobody sees, spaces that are none, and
 * the fences around blocks of code with all that is said around them. Every line stays on its line.
 */
export function stripFormatting(text: string): string {
  return stripCodeFences(text.replace(INVISIBLE, '').replace(UNICODE_SPACE, ' '));
}

/** A time, a level or both, as loggers put them in front of a line. */
const LOG_PREFIX =
  /^\s*(?=\S)(?:\[?(?:\d{4}[-/]\d\d[-/]\d\d[T ])?\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?\]?[ \t]*)?(?:[[(]?(?:TRACE|DEBUG|INFO|WARN(?:ING)?|ERROR)[\])]?[ \t:]+(?:-[ \t]+)?)?/;

/** A text without what a logger has put in front of each of its lines; the same text where some line has nothing there. */
export function stripLogPrefixes(text: string): string {
  const lines = text.split('\n');
  const nonBlank = lines.filter((line) => line.trim() !== '');
  if (nonBlank.length < 2 || nonBlank.some((line) => LOG_PREFIX.exec(line)![0].trim() === '')) return text;
  return lines.map((line) => line.replace(LOG_PREFIX, '')).join('\n');
}

function stripCodeFences(text: string): string {
  if (!text.includes('```')) return text;
  const lines = text.split('\n');
  const fences = lines.flatMap((line, i) => (FENCE.test(line) ? [i] : []));
  const isNonBlank = (line: string): boolean => line.trim() !== '';
  // Of one alone the other has not been copied along.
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

/** What is looked for, in UTF-8: that is far quicker than to write a large log again. The last one begins quotes and dashes, too. */
const SUSPECT_SEQUENCES = ['\r', '\u001b', '```', '\u00a0', '\u00ad', '\u1680', '\u3000', '\ufeff'].map((sequence) =>
  Buffer.from(sequence),
);
const GENERAL_PUNCTUATION_PREFIX = Buffer.from([0xe2, 0x80]);

/** The same text in UTF-8: the bytes themselves where nothing is odd about them. Throws NoText. */
export function toPlainUtf8(bytes: Buffer): Buffer {
  const isPlain = isUtf8(bytes) && detectEncoding(bytes) === 'utf-8' && detectBinary(bytes) === undefined;
  if (isPlain && ![...SUSPECT_SEQUENCES, GENERAL_PUNCTUATION_PREFIX].some((sequence) => bytes.includes(sequence)))
    return bytes;
  return isPlain && bytes.length > constants.MAX_STRING_LENGTH ? bytes : Buffer.from(decodePlainText(bytes));
}
