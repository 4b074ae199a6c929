import { sliceText } from '../../json/field-scanner.js';
import { type TokenTable, tokenOf, tokenOfBytes, tokenOfText, type ValueToken } from '../../transactions/tokens.js';
import { LogFormatError } from '../log-format-error.js';
import { canonicalEdnNumber, MAX_NUMBER_DIGITS } from './numbers.js';
import { canonicalEdnCharacter, parseEdnString, parseJsonStringLiteral } from './strings.js';

/**
 * A place in EDN (https://github.com/edn-format/edn) or in JSON. The two differ little: in JSON a colon stands between a
 * key and its value, in EDN it begins a keyword. Commas are blanks, as in EDN. The functions move the place on, and throw
 * LogProblem on what is neither.
 */
export interface EdnLexer {
  readonly bytes: Uint8Array;
  /** Behind the last byte; there stands a byte 0. */
  readonly end: number;
  readonly isJson: boolean;
  readonly tokens: TokenTable;
  at: number;
  /** What `takeScalar` found last, and where it began. */
  token: ValueToken;
  from: number;
  /** How many `#_` are at work. */
  discardDepth: number;
}

export const EDN_FORM = { scalar: 0, nil: 1, list: 2, map: 3, set: 4, close: 5, end: 6 } as const;

export function createEdnLexer(bytes: Uint8Array, end: number, isJson: boolean, tokens: TokenTable): EdnLexer {
  return { bytes, end, isJson, tokens, at: 0, token: 0, from: 0, discardDepth: 0 };
}

/** By byte: 1 a blank, 2 the end of a word. */
const BYTE_CLASS = new Uint8Array(256);
for (const c of [9, 10, 11, 12, 13, 32, 44]) BYTE_CLASS[c] = 3;
for (const c of '()[]{}";') BYTE_CLASS[c.charCodeAt(0)] = 2;
BYTE_CLASS[0] = 2;

/** Whether a keyword or another word cannot go on with this byte. */
export function endsWord(c: number): boolean {
  return BYTE_CLASS[c] !== 0;
}

/** Passes over blanks, comments, `#_` and what it discards, metadata and tags; answers the byte that stands there, 0 at the end. */
export function peekEdn(lexer: EdnLexer): number {
  const { bytes } = lexer;
  let p = lexer.at;
  let c = bytes[p]!;
  while ((BYTE_CLASS[c]! & 1) !== 0) c = bytes[++p]!;
  lexer.at = p;
  return (c === 35 || c === 59 || c === 94) && !lexer.isJson
    ? peekAfterDispatch(lexer, false)
    : c === 0
      ? checkEndOfInput(lexer)
      : c;
}

/** The same, but it stays before a tag. */
export function peekKeepingTag(lexer: EdnLexer): number {
  const { bytes } = lexer;
  let p = lexer.at;
  let c = bytes[p]!;
  while ((BYTE_CLASS[c]! & 1) !== 0) c = bytes[++p]!;
  lexer.at = p;
  return (c === 35 || c === 59 || c === 94) && !lexer.isJson
    ? peekAfterDispatch(lexer, true)
    : c === 0
      ? checkEndOfInput(lexer)
      : c;
}

/** Takes a scalar; before a list, a map, a set and whatever closes one it stays where it is. Answers what was FOUND. */
export function readEdnScalar(lexer: EdnLexer): number {
  const c = peekEdn(lexer);
  const { bytes } = lexer;
  lexer.from = lexer.at;
  // Small integers, the usual case.
  let p = lexer.at;
  let value = 0;
  let digit = c - 48;
  while (digit >= 0 && digit <= 9) {
    value = value * 10 + digit;
    digit = bytes[++p]! - 48;
  }
  const isSmall = p > lexer.at && BYTE_CLASS[digit + 48] !== 0 && value <= Number.MAX_SAFE_INTEGER;
  // 010 is octal, or nothing.
  if (isSmall && (c !== 48 || p === lexer.at + 1)) {
    lexer.at = p;
    lexer.token = value;
    return EDN_FORM.scalar;
  }
  return readOtherScalar(lexer, c);
}

/** Passes over one form, whatever it is. */
export function skipForm(lexer: EdnLexer): void {
  if (peekEdn(lexer) === 91 && skipPlainList(lexer)) return;
  // What is discarded stands in the middle of another form.
  const stack = lexer.discardDepth === 0 ? sharedStack : new Uint8Array(MAX_DEPTH + 1);
  let depth = 0;
  do {
    let c = peekEdn(lexer);
    if (c === 0) throw truncatedError(lexer);
    // A set.
    if (c === 35 && lexer.bytes[lexer.at + 1] === 123) c = lexer.bytes[++lexer.at]!;
    if (c === 34) skipString(lexer);
    else if (c === 91 || c === 123 || c === 40) {
      stack[depth++] = c === 40 ? 41 : c + 2;
      if (depth === MAX_DEPTH) throw new LogFormatError(lexer.at, `nested deeper than ${MAX_DEPTH}`, 'no log is');
      lexer.at++;
    } else if (c === 93 || c === 125 || c === 41) {
      const closing = depth === 0 ? undefined : stack[--depth]!;
      if (closing !== c)
        throw unexpectedFormError(lexer, closing === undefined ? 'a value' : `"${String.fromCharCode(closing)}"`);
      lexer.at++;
    } else if (lexer.isJson && c === 58) lexer.at++;
    else skipWord(lexer);
  } while (depth > 0);
}

/** Passes over a list of nothing but lists, words, numbers and strings: the usual case. Stays where there is anything else. */
function skipPlainList(lexer: EdnLexer): boolean {
  const { bytes } = lexer;
  let p = lexer.at;
  let depth = 0;
  for (;;) {
    const byteClass = PLAIN_LIST_CLASS[bytes[p++]!]!;
    if (byteClass === 0) continue;
    if (byteClass === 3) {
      // A string without escapes is as good.
      if (bytes[p - 1] !== 34) return false;
      let c = bytes[p]!;
      while (c !== 34 && c !== 92 && c !== 0) c = bytes[++p]!;
      if (c !== 34) return false;
      p++;
      continue;
    }
    depth += byteClass === 1 ? 1 : -1;
    if (depth === 0) break;
    if (depth === MAX_DEPTH) return false;
  }
  lexer.at = p;
  return true;
}

/** By byte: 1 opens a list, 2 closes one, 3 needs more care. */
const PLAIN_LIST_CLASS = new Uint8Array(256);
PLAIN_LIST_CLASS[91] = 1;
PLAIN_LIST_CLASS[93] = 2;
for (const c of '(){}";#\\\0') PLAIN_LIST_CLASS[c.charCodeAt(0)] = 3;

const MAX_DEPTH = 1000;
const sharedStack = new Uint8Array(MAX_DEPTH + 1);

/** Takes the opening bracket of a list; throws where there is none. */
export function enterList(lexer: EdnLexer, expected: string): void {
  const c = peekEdn(lexer);
  if (c !== 91 && (c !== 40 || lexer.isJson)) throw unexpectedFormError(lexer, expected);
  lexer.at++;
}

/** Takes the closing bracket of a list, if it stands there. Throws where the log ends, or a map does. */
export function tryLeaveList(lexer: EdnLexer): boolean {
  const c = peekKeepingTag(lexer);
  if (c === 93 || c === 41) {
    lexer.at++;
    return true;
  }
  if (c === 0) throw truncatedError(lexer);
  if (c === 125) throw unexpectedFormError(lexer, 'a value or ]');
  return false;
}

/** Passes over the colon between a key and its value, in JSON. */
export function skipColon(lexer: EdnLexer): void {
  if (!lexer.isJson) return;
  if (peekEdn(lexer) !== 58) throw unexpectedFormError(lexer, 'a colon');
  lexer.at++;
}

export function lexerText({ bytes }: EdnLexer, from: number, to: number): string {
  return sliceText(bytes, from, to);
}

/** What stands there instead of what was expected. */
export function unexpectedFormError(lexer: EdnLexer, expected: string): LogFormatError {
  const c = peekEdn(lexer);
  if (c === 0) return truncatedError(lexer);
  let end = lexer.at + 1;
  while (end - lexer.at < 30 && end < lexer.end && lexer.bytes[end] !== 10) end++;
  return new LogFormatError(
    lexer.at,
    `found ${JSON.stringify(lexerText(lexer, lexer.at, end))}`,
    `expected ${expected}`,
  );
}

function truncatedError(lexer: EdnLexer): LogFormatError {
  const hint = 'it seems to have been cut off; take a whole copy';
  return new LogFormatError(lexer.end, 'the log ends in the middle of something', hint);
}

function checkEndOfInput(lexer: EdnLexer): number {
  if (lexer.at < lexer.end) throw new LogFormatError(lexer.at, 'there is a byte 0', 'logs are text');
  return 0;
}

function peekAfterDispatch(lexer: EdnLexer, keepsTags: boolean): number {
  const { bytes } = lexer;
  for (;;) {
    const c = bytes[lexer.at]!;
    if ((BYTE_CLASS[c]! & 1) !== 0) lexer.at++;
    else if (c === 59) {
      while (bytes[lexer.at] !== 10 && lexer.at < lexer.end) lexer.at++;
    } else if (c === 94) discard(lexer, 1);
    else if (c !== 35) return c === 0 ? checkEndOfInput(lexer) : c;
    else if (bytes[lexer.at + 1] === 95) discard(lexer, 2);
    else if (keepsTags || bytes[lexer.at + 1] === 123 || bytes[lexer.at + 1] === 35) {
      // A set, or a symbolic value such as ##NaN.
      return c;
    } else {
      lexer.at++;
      while (BYTE_CLASS[bytes[lexer.at]!] === 0) lexer.at++;
    }
  }
}

/** Passes over a form that counts for nothing, and over the `#_` or `^` before it. */
function discard(lexer: EdnLexer, length: number): void {
  if (++lexer.discardDepth > MAX_DISCARD_DEPTH)
    throw new LogFormatError(lexer.at, 'too many #_ or ^ in a row', 'no log has them');
  lexer.at += length;
  skipForm(lexer);
  lexer.discardDepth--;
}

/** How deep `#_` or `^` may stand in what another one discards. */
export const MAX_DISCARD_DEPTH = 100;

function readOtherScalar(lexer: EdnLexer, c: number): number {
  if (c === 91) return EDN_FORM.list;
  if (c === 123) return EDN_FORM.map;
  if (c === 93 || c === 125) return EDN_FORM.close;
  if (c === 0) return EDN_FORM.end;
  if (c === 34) {
    const isPlain = skipString(lexer);
    validateValueSize(lexer, lexer.from);
    readString(lexer, isPlain);
    return EDN_FORM.scalar;
  }
  if (!lexer.isJson && (c === 40 || c === 41)) return c === 40 ? EDN_FORM.list : EDN_FORM.close;
  if (c === 35 && lexer.bytes[lexer.at + 1] === 123) return EDN_FORM.set;
  skipWord(lexer);
  validateValueSize(lexer, lexer.from);
  if (c === 58 && !lexer.isJson) {
    lexer.token = tokenOfBytes(lexer.tokens, lexer.bytes, lexer.from, lexer.at);
    return EDN_FORM.scalar;
  }
  if (c === 110 && isNil(lexer)) return EDN_FORM.nil;
  return readWord(lexer, lexerText(lexer, lexer.from, lexer.at));
}

/** Of a key or a value: it may have to be shown. Throws LogProblem if what ends here has more bytes. */
export function validateValueSize({ at }: EdnLexer, from: number): void {
  if (at - from <= MAX_VALUE_BYTES) return;
  throw new LogFormatError(
    from,
    `there is a key or a value of ${at - from} bytes`,
    `expected at most ${MAX_VALUE_BYTES}`,
  );
}

const MAX_VALUE_BYTES = 2 ** 20;

function isNil({ bytes, isJson, from, at }: EdnLexer): boolean {
  if (isJson) return at - from === 4 && bytes[from + 1] === 117 && bytes[from + 2] === 108 && bytes[from + 3] === 108;
  return at - from === 3 && bytes[from + 1] === 105 && bytes[from + 2] === 108;
}

function readWord(lexer: EdnLexer, word: string): number {
  const isNumber = /^[+-]?\d/.test(word);
  if (isNumber && word.length > MAX_NUMBER_DIGITS) {
    throw new LogFormatError(
      lexer.from,
      `there is a number of ${word.length} digits`,
      `expected at most ${MAX_NUMBER_DIGITS}`,
    );
  }
  const value = lexer.isJson ? parseJsonWord(word, isNumber) : isNumber ? canonicalEdnNumber(word) : parseEdnWord(word);
  if (value === undefined) {
    lexer.at = lexer.from;
    throw unexpectedFormError(lexer, 'a value');
  }
  // A number in its one spelling, not a string.
  lexer.token = typeof value === 'string' ? tokenOfText(lexer.tokens, value) : tokenOf(lexer.tokens, value);
  return EDN_FORM.scalar;
}

/** Beyond 2^53 a number would be rounded, and a fraction stays as it is spelt. */
function parseJsonWord(word: string, isNumber: boolean): bigint | number | string | undefined {
  if (!isNumber) return word === 'true' || word === 'false' ? word : undefined;
  if (/^-?(?:0|[1-9]\d*)$/.test(word)) return BigInt(word);
  if (!/^-?(?:0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/.test(word)) return undefined;
  return Math.abs(Number(word)) <= Number.MAX_SAFE_INTEGER ? Number(word) : word;
}

/** A symbol, `true` and `false`, `##NaN`; a character in its one spelling. */
function parseEdnWord(word: string): string | undefined {
  if (word === '') return undefined;
  return word.startsWith('\\') ? canonicalEdnCharacter(word.slice(1)) : word;
}

/** In EDN also a character, `\\(`, whatever it is. */
function skipWord(lexer: EdnLexer): void {
  const { bytes } = lexer;
  let p = lexer.at;
  if (bytes[p] === 92) p += 2;
  else if (bytes[p] === 35) p++;
  const colonEnds = lexer.isJson && bytes[p] !== 58;
  while (BYTE_CLASS[bytes[p]!] === 0 && !(colonEnds && bytes[p] === 58)) p++;
  if (p === lexer.at) p++;
  lexer.at = Math.min(p, lexer.end);
}

function readString(lexer: EdnLexer, isPlain: boolean): void {
  if (isPlain) {
    lexer.token = tokenOfBytes(lexer.tokens, lexer.bytes, lexer.from, lexer.at);
    return;
  }
  const text = lexerText(lexer, lexer.from, lexer.at);
  const value = lexer.isJson ? parseJsonStringLiteral(text) : parseEdnString(text);
  if (value === undefined) {
    const hint = `expected one like \\n or \\u00e4${lexer.isJson ? ', and no line breaks or tabs as they are' : ''}`;
    throw new LogFormatError(lexer.from, 'there is a string with an escape that nobody knows', hint);
  }
  lexer.token = tokenOf(lexer.tokens, value);
}

/** Answers whether there was no escape in it. */
function skipString(lexer: EdnLexer): boolean {
  const { bytes } = lexer;
  let p = lexer.at + 1;
  let isPlain = true;
  for (let c = bytes[p]!; c !== 34; c = bytes[++p]!) {
    if (c === 92) p++;
    if (c < 32 || c === 92) isPlain = false;
    if (p >= lexer.end) throw truncatedError(lexer);
  }
  lexer.at = p + 1;
  return isPlain;
}
