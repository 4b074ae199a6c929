import { sliceText } from '../../../../history/json/field-scanner.js';
import { LogFormatError } from '../../../../history/logs/log-format-error.js';
import {
  type TokenTable,
  tokenOf,
  tokenOfBytes,
  tokenOfText,
  type ValueToken,
} from '../../../../history/transactions/tokens.js';
import { findUnicodeSpace } from '../../../../support/text/unicode-spaces.js';
import { canonicalEdnNumber, MAX_NUMBER_DIGITS } from './numbers.js';
import { canonicalEdnCharacter, parseEdnString, parseJsonStringLiteral } from './strings.js';

/**
 * A cursor over EDN (https://github.com/edn-format/edn) or JSON. One lexer handles both, because the main difference is
 * the colon: in JSON it separates a key from its value, and in EDN it starts a keyword. Commas count as whitespace in
 * both. The functions in this module advance the cursor and throw LogFormatError on invalid input.
 */
export interface EdnLexer {
  readonly bytes: Uint8Array;
  /** The length of the input. `bytes[end]` must be 0. */
  readonly end: number;
  readonly isJson: boolean;
  readonly tokens: TokenTable;
  /** The offset of the cursor. */
  at: number;
  /** The token and the start offset of the last scalar that `readEdnScalar` read. */
  token: ValueToken;
  from: number;
  /** The nesting depth of the `#_` and `^` forms that are being skipped. */
  discardDepth: number;
}

/** What `readEdnScalar` found. `close` is a closing bracket, and `end` is the end of the input. */
export const EDN_FORM = { scalar: 0, nil: 1, list: 2, map: 3, set: 4, close: 5, end: 6 } as const;

export function createEdnLexer(bytes: Uint8Array, end: number, isJson: boolean, tokens: TokenTable): EdnLexer {
  return { bytes, end, isJson, tokens, at: 0, token: 0, from: 0, discardDepth: 0 };
}

/** Flags for each byte value: 1 means whitespace, and 2 means that it ends a word. */
const BYTE_CLASS = new Uint8Array(256);
for (const c of [9, 10, 11, 12, 13, 32, 44]) BYTE_CLASS[c] = 3;
for (const c of '()[]{}";') BYTE_CLASS[c.charCodeAt(0)] = 2;
BYTE_CLASS[0] = 2;

/** Whether this byte ends a keyword, symbol or number. */
export function endsWord(c: number): boolean {
  return BYTE_CLASS[c] !== 0;
}

/** Skips whitespace, comments, `#_` forms, metadata and tags. Returns the next byte, or 0 at the end of the input. */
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

/** Like `peekEdn`, but stops before a tag. */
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

/** Returns the EDN_FORM at the cursor. A scalar or nil is consumed; an opening or closing bracket is not. */
export function readEdnScalar(lexer: EdnLexer): number {
  const c = peekEdn(lexer);
  const { bytes } = lexer;
  lexer.from = lexer.at;
  // Fast path for small integers.
  let p = lexer.at;
  let value = 0;
  let digit = c - 48;
  while (digit >= 0 && digit <= 9) {
    value = value * 10 + digit;
    digit = bytes[++p]! - 48;
  }
  const isSmall = p > lexer.at && BYTE_CLASS[digit + 48] !== 0 && value <= Number.MAX_SAFE_INTEGER;
  // A leading zero means octal in EDN and is invalid in JSON.
  if (isSmall && (c !== 48 || p === lexer.at + 1)) {
    lexer.at = p;
    lexer.token = value;
    return EDN_FORM.scalar;
  }
  return readOtherScalar(lexer, c);
}

/** Skips one form of any kind. */
export function skipForm(lexer: EdnLexer): void {
  if (peekEdn(lexer) === 91 && skipPlainList(lexer)) return;
  // A discarded form can occur while an outer call is using the shared stack.
  const stack = lexer.discardDepth === 0 ? sharedStack : new Uint8Array(MAX_DEPTH + 1);
  let depth = 0;
  do {
    let c = peekEdn(lexer);
    if (c === 0) throw truncatedError(lexer);
    // `#{` opens a set.
    if (c === 35 && lexer.bytes[lexer.at + 1] === 123) c = lexer.bytes[++lexer.at]!;
    if (c === 34) skipString(lexer);
    else if (c === 91 || c === 123 || c === 40) {
      stack[depth++] = c === 40 ? 41 : c + 2;
      if (depth === MAX_DEPTH)
        throw new LogFormatError(lexer.at, 'nesting is too deep', `the limit is ${MAX_DEPTH} levels`);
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

/**
 * Fast path: skips a vector that holds only vectors, words, numbers and strings. Otherwise returns false and does not
 * move.
 */
function skipPlainList(lexer: EdnLexer): boolean {
  const { bytes } = lexer;
  let p = lexer.at;
  let depth = 0;
  for (;;) {
    const byteClass = PLAIN_LIST_CLASS[bytes[p++]!]!;
    if (byteClass === 0) continue;
    if (byteClass === 3) {
      // Of the special bytes, only a string without escapes is handled here.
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

/** The class of each byte value: 1 opens a vector, 2 closes one, and 3 needs special handling. */
const PLAIN_LIST_CLASS = new Uint8Array(256);
PLAIN_LIST_CLASS[91] = 1;
PLAIN_LIST_CLASS[93] = 2;
for (const c of '(){}";#\\\0') PLAIN_LIST_CLASS[c.charCodeAt(0)] = 3;

const MAX_DEPTH = 1000;
const sharedStack = new Uint8Array(MAX_DEPTH + 1);

/** Consumes the opening bracket of a list or vector. Throws if there is none. */
export function enterList(lexer: EdnLexer, expected: string): void {
  const c = peekEdn(lexer);
  if (c !== 91 && (c !== 40 || lexer.isJson)) throw unexpectedFormError(lexer, expected);
  lexer.at++;
}

/** Consumes the closing bracket of a list or vector if it is next. Throws at `}` or at the end of the input. */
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

/** Consumes the colon between a key and its value in JSON. Does nothing in EDN. */
export function skipColon(lexer: EdnLexer): void {
  if (!lexer.isJson) return;
  if (peekEdn(lexer) !== 58) throw unexpectedFormError(lexer, 'a colon');
  lexer.at++;
}

export function lexerText({ bytes }: EdnLexer, from: number, to: number): string {
  return sliceText(bytes, from, to);
}

/** Creates an error that quotes the text at the cursor. */
export function unexpectedFormError(lexer: EdnLexer, expected: string): LogFormatError {
  const c = peekEdn(lexer);
  if (c === 0) return truncatedError(lexer);
  let end = lexer.at + 1;
  while (end - lexer.at < 30 && end < lexer.end && lexer.bytes[end] !== 10) end++;
  return new LogFormatError(
    lexer.at,
    `unexpected ${JSON.stringify(lexerText(lexer, lexer.at, end))}`,
    `expected ${expected}`,
  );
}

function truncatedError(lexer: EdnLexer): LogFormatError {
  return new LogFormatError(lexer.end, 'unexpected end of the log', 'the file looks truncated, so get a complete copy');
}

function checkEndOfInput(lexer: EdnLexer): number {
  if (lexer.at < lexer.end) throw new LogFormatError(lexer.at, 'unexpected NUL byte', 'a log must be a text file');
  return 0;
}

function peekAfterDispatch(lexer: EdnLexer, keepsTags: boolean): number {
  const { bytes } = lexer;
  for (;;) {
    const c = bytes[lexer.at]!;
    if ((BYTE_CLASS[c]! & 1) !== 0) lexer.at++;
    else if (c === 59) {
      while (bytes[lexer.at] !== 10 && bytes[lexer.at] !== 13 && lexer.at < lexer.end) lexer.at++;
    } else if (c === 94) discard(lexer, 1);
    else if (c !== 35) return c === 0 ? checkEndOfInput(lexer) : c;
    else if (bytes[lexer.at + 1] === 95) discard(lexer, 2);
    else if (keepsTags || bytes[lexer.at + 1] === 123 || bytes[lexer.at + 1] === 35) {
      // Stop at a set, at a symbolic value such as ##NaN, or at a tag that must be kept.
      return c;
    } else {
      lexer.at++;
      while (BYTE_CLASS[bytes[lexer.at]!] === 0) lexer.at++;
    }
  }
}

/** Skips a `#_` or `^` prefix of the given length and the form after it. */
function discard(lexer: EdnLexer, length: number): void {
  if (++lexer.discardDepth > MAX_DISCARD_DEPTH)
    throw new LogFormatError(lexer.at, 'too many nested #_ or ^ prefixes', `the limit is ${MAX_DISCARD_DEPTH}`);
  lexer.at += length;
  skipForm(lexer);
  lexer.discardDepth--;
}

/** The maximum nesting of `#_` and `^` prefixes. */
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

/** Throws LogFormatError if the key or value from `from` to the cursor is too large to include in a message. */
export function validateValueSize({ at }: EdnLexer, from: number): void {
  if (at - from <= MAX_VALUE_BYTES) return;
  throw new LogFormatError(
    from,
    `key or value is too large (${at - from} bytes)`,
    `the limit is ${MAX_VALUE_BYTES} bytes`,
  );
}

const MAX_VALUE_BYTES = 2 ** 20;

function isNil({ bytes, isJson, from, at }: EdnLexer): boolean {
  if (isJson) return at - from === 4 && bytes[from + 1] === 117 && bytes[from + 2] === 108 && bytes[from + 3] === 108;
  return at - from === 3 && bytes[from + 1] === 105 && bytes[from + 2] === 108;
}

/** Throws LogFormatError if the word from `from` to the cursor has a Unicode space, which would make it an unknown symbol. */
export function rejectUnicodeSpace(lexer: EdnLexer, from: number): void {
  let p = from;
  while (p < lexer.at && lexer.bytes[p]! < 128) p++;
  if (p === lexer.at || lexer.bytes[from] === 34 || lexer.bytes[from] === 92) return;
  const found = findUnicodeSpace(lexerText(lexer, p, lexer.at));
  if (found !== undefined) throw new LogFormatError(p, `found ${found.name}`, 'expected a plain space, or none');
}

function readWord(lexer: EdnLexer, word: string): number {
  rejectUnicodeSpace(lexer, lexer.from);
  const isNumber = /^[+-]?\d/.test(word);
  if (isNumber && word.length > MAX_NUMBER_DIGITS) {
    throw new LogFormatError(
      lexer.from,
      `number is too long (${word.length} digits)`,
      `the limit is ${MAX_NUMBER_DIGITS} digits`,
    );
  }
  const value = lexer.isJson ? parseJsonWord(word, isNumber) : isNumber ? canonicalEdnNumber(word) : parseEdnWord(word);
  if (value === undefined) {
    lexer.at = lexer.from;
    throw unexpectedFormError(lexer, 'a value');
  }
  // A string here is the canonical text of a number or symbol, not a string value.
  lexer.token = typeof value === 'string' ? tokenOfText(lexer.tokens, value) : tokenOf(lexer.tokens, value);
  return EDN_FORM.scalar;
}

/** Integers are parsed exactly. A non-integer literal beyond 2^53 is kept as text, because it would be rounded. */
function parseJsonWord(word: string, isNumber: boolean): bigint | number | string | undefined {
  if (!isNumber) return word === 'true' || word === 'false' ? word : undefined;
  if (/^-?(?:0|[1-9]\d*)$/.test(word)) return BigInt(word);
  if (!/^-?(?:0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/.test(word)) return undefined;
  return Math.abs(Number(word)) <= Number.MAX_SAFE_INTEGER ? Number(word) : word;
}

/** Returns a character literal in canonical form, and any other word (a symbol, a boolean, `##NaN`) unchanged. */
function parseEdnWord(word: string): string | undefined {
  if (word === '') return undefined;
  return word.startsWith('\\') ? canonicalEdnCharacter(word.slice(1)) : word;
}

/** Skips a word. An EDN character literal such as `\(` counts as a word, even if the character is a delimiter. */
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
    const hint = `expected escapes such as \\n or \\u00e4${lexer.isJson ? ', and no unescaped line breaks or tabs' : ''}`;
    throw new LogFormatError(lexer.from, 'string has an invalid escape', hint);
  }
  lexer.token = tokenOf(lexer.tokens, value);
}

/** Skips a string, which in EDN may span lines. Returns true if it has no escapes or control characters. */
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
