import { isUtf8 } from 'node:buffer';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { stripLinePrefix } from './line-prefix.js';

/** Thrown if the input is not text, or is in an encoding that would have to be guessed. */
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
 * Decodes UTF-8, or UTF-16 with a byte order mark, which `>` produces on Windows. Invalid bytes throw NotTextError,
 * because replacing them could make two different values equal.
 */
export function decodeText(bytes: Uint8Array): string {
  try {
    return decode(bytes, { fatal: true });
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    const lines = decodeLossily(bytes).split('\n');
    const line = lines.findIndex((text) => text.includes('\ufffd')) + 1;
    throw new NotTextError('the text is not valid UTF-8', SAVE_AS_TEXT_HINT, line);
  }
}

export const SAVE_AS_TEXT_HINT = 'save it as plain text in UTF-8';

/** Like `decodeText`, but replaces invalid bytes with U+FFFD. It is not for text in which values are compared. */
export function decodeLossily(bytes: Uint8Array): string {
  return decode(bytes, { fatal: false });
}

/** The library's own decoder would add 20 ms to the start of every command. */
function decode(bytes: Uint8Array, options: { fatal: boolean }): string {
  return new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', options).decode(bytes);
}

/** Like `decodeText`, but returns UTF-8 bytes. Returns `bytes` itself if they are UTF-8 without a byte order mark. */
export function toUtf8(bytes: Buffer): Buffer {
  if (!isUtf8(bytes)) return Buffer.from(decodeText(bytes));
  return getBOMEncoding(bytes) === null ? bytes : bytes.subarray(3);
}

export function isUtf16(bytes: Uint8Array): boolean {
  return getBOMEncoding(bytes)?.startsWith('utf-16') ?? false;
}

/** Converts `\r\n` (Windows), `\r` (old Macs) and `\r\r\n` (Windows line endings written in text mode) to `\n`. */
export function normalizeNewlines(text: string): string {
  return text.includes('\r') ? text.replace(/\r*\n|\r/g, '\n') : text;
}

/** Removes logger prefixes, but only if every non-blank line has one and there are at least two such lines. */
export function stripLogPrefixes(text: string): string {
  const lines = text.split('\n');
  const nonBlank = lines.filter((line) => line.trim() !== '');
  if (nonBlank.length < 2 || nonBlank.some((line) => stripLinePrefix(line) === line)) return text;
  return lines.map(stripLinePrefix).join('\n');
}

/** Splits a message for layout, such as escaping or indenting each line. */
export function splitMessageLines(text: string): string[] {
  return text.split('\n');
}
