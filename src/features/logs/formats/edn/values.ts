import { LogFormatError } from '../../../../history/logs/log-format-error.js';
import { tokenOfText, tokenText, type ValueToken } from '../../../../history/transactions/tokens.js';
import {
  EDN_FORM,
  type EdnLexer,
  endsWord,
  lexerText,
  MAX_DISCARD_DEPTH,
  peekEdn,
  peekKeepingTag,
  readEdnScalar,
  skipColon,
  skipForm,
  tryLeaveList,
  unexpectedFormError,
  validateValueSize,
} from './lexer.js';

/**
 * Reads any form as a key or a value and returns its token, or NaN for nil. Two values have the same token exactly if
 * Clojure's `=` considers them equal: lists equal vectors, sets and maps are unordered, tags matter, and metadata does
 * not. Throws LogFormatError, which mentions `expected`, if there is no value at the cursor.
 */
export function readEdnValue(lexer: EdnLexer, expected: string): ValueToken {
  if (peekKeepingTag(lexer) === 35 && !lexer.isJson) return readCompound(lexer, expected);
  const found = readEdnScalar(lexer);
  if (found === EDN_FORM.scalar) return lexer.token;
  if (found === EDN_FORM.nil) return Number.NaN;
  lexer.at = lexer.from;
  if (found === EDN_FORM.close || found === EDN_FORM.end) throw unexpectedFormError(lexer, expected);
  return readCompound(lexer, expected);
}

function readCompound(lexer: EdnLexer, expected: string): ValueToken {
  const from = lexer.at;
  skipForm(lexer);
  validateValueSize(lexer, from);
  lexer.at = from;
  return tokenOfText(lexer.tokens, canonicalize(lexer, expected, 0));
}

const MAX_DEPTH = MAX_DISCARD_DEPTH;

/** Reads a value and returns its canonical text. */
function canonicalize(lexer: EdnLexer, expected: string, depth: number): string {
  if (depth > MAX_DEPTH)
    throw new LogFormatError(
      lexer.at,
      `value is nested more than ${MAX_DEPTH} levels deep`,
      'use a simpler key or value',
    );
  const c = peekKeepingTag(lexer);
  if (c === 35 && !lexer.isJson) {
    const next = lexer.bytes[lexer.at + 1];
    if (next === 123) {
      lexer.at++;
      return `#{${[...new Set(canonicalizeElements(lexer, depth))].sort().join(' ')}}`;
    }
    if (next === 58) return canonicalizeNamespacedMap(lexer, depth);
    if (next !== 35) return canonicalizeTagged(lexer, expected, depth);
  }
  const found = readEdnScalar(lexer);
  if (found === EDN_FORM.nil) return 'nil';
  if (found === EDN_FORM.scalar) return tokenText(lexer.tokens, lexer.token);
  if (found === EDN_FORM.list) return `[${canonicalizeElements(lexer, depth).join(' ')}]`;
  if (found === EDN_FORM.map) return canonicalizeMap(lexer, depth, (key) => key);
  lexer.at = lexer.from;
  throw unexpectedFormError(lexer, expected);
}

/** Reads a list, vector or set and returns the canonical text of each element. */
function canonicalizeElements(lexer: EdnLexer, depth: number): string[] {
  const isBraced = lexer.bytes[lexer.at] === 123;
  const elements: string[] = [];
  lexer.at++;
  while (isBraced ? peekKeepingTag(lexer) !== 125 : !tryLeaveList(lexer))
    elements.push(canonicalize(lexer, isBraced ? 'a value or }' : 'a value or ]', depth + 1));
  if (isBraced) lexer.at++;
  return elements;
}

function canonicalizeMap(lexer: EdnLexer, depth: number, qualifyKey: (key: string) => string): string {
  const pairs: string[] = [];
  lexer.at++;
  while (peekKeepingTag(lexer) !== 125) {
    const key = qualifyKey(canonicalize(lexer, 'a key or }', depth + 1));
    skipColon(lexer);
    pairs.push(`${key} ${canonicalize(lexer, 'the value of a key', depth + 1)}`);
  }
  lexer.at++;
  return `{${pairs.sort().join(', ')}}`;
}

/** `#:a{:x 1, :b/y 2, :_/z 3}` is short for `{:a/x 1, :b/y 2, :z 3}`. */
function canonicalizeNamespacedMap(lexer: EdnLexer, depth: number): string {
  const from = lexer.at + 2;
  let end = from;
  while (!endsWord(lexer.bytes[end]!)) end++;
  const namespace = lexerText(lexer, from, end);
  lexer.at = end;
  if (peekEdn(lexer) !== 123) throw unexpectedFormError(lexer, 'a map');
  return canonicalizeMap(lexer, depth, (key) => {
    if (!/^:?[A-Za-z*!_?<>=.$&%|-]/.test(key) || /^(nil|true|false)$/.test(key)) return key;
    const name = key.replace(/^:/, '');
    const colon = key.length - name.length > 0 ? ':' : '';
    if (name.startsWith('_/')) return `${colon}${name.slice(2)}`;
    return name.includes('/') ? key : `${colon}${namespace}/${name}`;
  });
}

function canonicalizeTagged(lexer: EdnLexer, expected: string, depth: number): string {
  const from = lexer.at;
  let end = from + 1;
  while (!endsWord(lexer.bytes[end]!)) end++;
  const tag = lexerText(lexer, from, end);
  lexer.at = end;
  const form = canonicalize(lexer, expected, depth + 1);
  if (tag === '#uuid') return `${tag} ${form.toLowerCase()}`;
  return `${tag} ${tag === '#inst' ? canonicalizeInstant(form) : form}`;
}

/** Converts an instant to UTC with millisecond precision. An instant with finer precision is left unchanged. */
function canonicalizeInstant(form: string): string {
  const parts = /^"(\d{4})(?:-(\d\d)(?:-(\d\d)(T[\d:.]*)?)?)?(Z|[+-]\d\d:\d\d)?"$/.exec(form);
  if (parts === null) return form;
  const [, year, month = '01', day = '01', time = 'T00', zone = 'Z'] = parts;
  const [hour = '00', minute = '00', second = '00'] = time.slice(1).split(':');
  if (/\.\d{4}/.test(second)) return form;
  const at = Date.parse(
    `${year}-${month}-${day}T${hour}:${minute}:${second.includes('.') ? second : `${second}.0`}${zone.replace('Z', '+00:00')}`,
  );
  return Number.isNaN(at) ? form : `"${new Date(at).toISOString()}"`;
}
