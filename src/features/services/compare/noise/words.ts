import { parseStoredTime } from '../../model/stored-time.js';
import type { CellValue } from '../state/rows.js';

/**
 * Splits a value into words, so that a mask can hide the part of a text that varies and keep the rest. `paid 1,010.00 for order-17` has
 * the words `paid`, `1,010.00`, `for`, `order` and `17`. The form of a word says where it ends. Whether it is compared depends on the runs.
 */

const WRITTEN_TIME = /\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d[\d:.]*(?:Z| ?[+-]\d\d:?\d*)?)?|\d\d:\d\d:\d\d[\d.]*/i;
/** Seconds, ms, µs or ns since 1970. A Redis stream adds a sequence number. */
const TIMESTAMP = /[12]\d{9}(?:\d{3}){0,3}(?:[.-]\d+)?(?![a-z\d])/i;
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/i;
const GROUPED_NUMBER = /\d+(?:\.\d+|,\d{3})+(?![a-z\d])/i;
const PATTERNS = [UUID, WRITTEN_TIME, TIMESTAMP, GROUPED_NUMBER, /[\p{L}\d]+/u];
const WORD = new RegExp(`(${PATTERNS.map(({ source }) => source).join('|')})`, 'iu');

/** Returns the words at the odd indexes, and the text around them at the even ones. */
export function splitAtWords(value: CellValue): string[] {
  return String(value).split(WORD);
}

/** Returns where `splitAtWords` puts the word that has this index in `listWords`. */
export function indexOfWord(word: number): number {
  return 2 * word + 1;
}

export function listWords(value: CellValue): string[] {
  return splitAtWords(value).filter((_, i) => i % 2 === 1);
}

const matchesWhole = (pattern: RegExp, word: string) => pattern.exec(word)?.[0] === word;

/** Returns whether a word is a date or a time of day. */
export function isWrittenTime(word: string): boolean {
  return matchesWhole(WRITTEN_TIME, word);
}

/** Returns whether a number could be a time. It could also be an amount or an ID. */
export function mayBeTimestamp(word: string): boolean {
  return matchesWhole(TIMESTAMP, word);
}

/** Returns ms since 1970, or undefined for a word that is no time or has no date. */
export function parseTimeWord(word: string): number | undefined {
  if (mayBeTimestamp(word)) return parseStoredTime(/^\d+/.exec(word)![0].slice(0, 16));
  return isWrittenTime(word) ? (parseStoredTime(word) ?? parseStoredTime(`${word} 00:00`)) : undefined;
}

const MIN_UNRELATED_CHARACTERS = 8;

/**
 * Returns whether two texts are as different as two hashes or UUIDs. No arithmetic turns an amount into such a text, and a status has no
 * digits and few capitals, so such texts count as random at once. For any other text, the engine repeats the request to find out.
 */
export function areUnrelated(a: string, b: string): boolean {
  return differWidely(a, b) && mayBeToken(a) && mayBeToken(b);
}

export function differWidely(a: string, b: string): boolean {
  return [...a].filter((character, i) => character !== b[i]).length >= MIN_UNRELATED_CHARACTERS;
}

/** One in six random IDs of ten characters has no digit. Most of those change their case more often than `notYetPaid` does. */
export function mayBeToken(text: string): boolean {
  if (/\d/.test(text)) return /[a-z]/i.test(text);
  return /^[a-z]+$/i.test(text) && /[a-z]/.test(text) && text.replace(/[a-z]/g, '').length > text.length / 3;
}

/** Returns the number within a word such as `17` or `n17`. */
export function readNumberInWord(word = ''): number | undefined {
  const digits = /^\D*(\d+)\D*$/.exec(word)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** Reads the number in a value such as `-1,010.00 EUR`. `1.010,00` gives 101000, but values of one format are scaled alike. */
export function readAmount(value: CellValue): number | undefined {
  if (typeof value === 'number') return value;
  const text = String(value);
  if (!/\d/.test(text)) return undefined;
  const digits = text.replace(/\D+$/, '').replace(/[^\d.]|\.(?=.*[.,])/g, '');
  return (/^\D*-/.test(text) ? -1 : 1) * Number(digits);
}
