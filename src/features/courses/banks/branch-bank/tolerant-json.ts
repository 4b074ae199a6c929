import { truncateText } from '../../../../support/text/format-text.js';
import { type AssignmentFile, AssignmentInputError } from '../../course/assignment.js';

/** A parsed value and the line on which it starts. Numbers are kept as text. */
export type TolerantValue =
  | { kind: 'object'; line: number; fields: TolerantField[] }
  | { kind: 'array'; line: number; items: TolerantValue[] }
  | { kind: 'string'; line: number; text: string }
  | { kind: 'number'; line: number; text: string }
  | { kind: 'word'; line: number; text: 'true' | 'false' | 'null' };

/** A field of an object. The key is trimmed. */
export interface TolerantField {
  key: string;
  line: number;
  value: TolerantValue;
}

type Container = Extract<TolerantValue, { kind: 'object' | 'array' }>;

const MAX_DEPTH = 64;
const TOKEN =
  /\s*(?:([[\]{},:])|("(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|[“”„][^“”„\n]*[“”])|(-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?)(?![\w.])|([A-Za-z_]\w*))/y;
/** Line comments that start with `//` or `#`, and C-style block comments. */
const COMMENTS = /(?:\s*(?:\/\/[^\n]*|#[^\n]*|\/\*[\s\S]*?\*\/))*/y;
const WORDS: Readonly<Record<string, 'true' | 'false' | 'null'>> = {
  true: 'true',
  false: 'false',
  null: 'null',
  True: 'true',
  False: 'false',
  None: 'null',
};
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f' };

interface Token {
  kind: 'mark' | 'string' | 'number' | 'word' | 'end';
  text: string;
  line: number;
}

/**
 * Parses all values in a text, in one pass and without recursion. Besides standard JSON it accepts what programs and
 * editors commonly produce: several top-level values, single or curly quotes, Python's True, False and None, trailing
 * commas, a missing comma before an object, and comments. Throws AssignmentInputError, with the line, for anything else.
 */
export function parseTolerantJson({ file, text }: AssignmentFile): TolerantValue[] {
  const next = createTokenizer(file, text);
  const values: TolerantValue[] = [];
  const open: Container[] = [];
  /** The key in the innermost object whose value has not been read yet. */
  let key: { text: string; line: number } | undefined;
  /** Whether a new item may start here: after a comma or an opening bracket. */
  let separated = true;

  function addValue(value: TolerantValue): void {
    const parent = open.at(-1);
    const mayFollow = separated || parent === undefined || value.kind === 'object';
    if (parent?.kind === 'object') {
      if (key === undefined)
        throw new AssignmentInputError(
          file,
          value.line,
          `expected a key in quotes, found ${describeTolerantValue(value)}`,
        );
      parent.fields.push({ key: key.text.trim(), line: key.line, value });
      key = undefined;
    } else {
      if (!mayFollow)
        throw new AssignmentInputError(
          file,
          value.line,
          `expected a comma or "]", found ${describeTolerantValue(value)}`,
        );
      (parent === undefined ? values : parent.items).push(value);
    }
    separated = false;
    if (value.kind !== 'object' && value.kind !== 'array') return;
    if (open.length === MAX_DEPTH)
      throw new AssignmentInputError(file, value.line, `values are nested more than ${MAX_DEPTH} levels deep`);
    open.push(value);
    separated = true;
  }

  function close(mark: string, line: number): void {
    const last = open.at(-1);
    if (last === undefined) throw new AssignmentInputError(file, line, `unexpected "${mark}": no bracket is open`);
    const expected = last.kind === 'array' ? ']' : '}';
    if (key !== undefined)
      throw new AssignmentInputError(file, line, `expected a value for "${key.text}", found "${mark}"`);
    if (mark !== expected) {
      const opened = last.kind === 'array' ? '[' : '{';
      throw new AssignmentInputError(
        file,
        line,
        `expected "${expected}" to close the "${opened}" on line ${last.line}, found "${mark}"`,
      );
    }
    open.pop();
    separated = false;
  }

  function takeKey(token: Token): void {
    if (!separated)
      throw new AssignmentInputError(file, token.line, `expected a comma or "}", found ${quoteToken(token)}`);
    const colon = next();
    if (colon.text !== ':' || colon.kind !== 'mark')
      throw new AssignmentInputError(
        file,
        colon.line,
        `expected a colon after the key "${token.text}", found ${quoteToken(colon)}`,
      );
    key = { text: token.text, line: token.line };
  }

  for (let token = next(); token.kind !== 'end'; token = next()) {
    const { kind, text: word, line } = token;
    if (kind === 'string' && open.at(-1)?.kind === 'object' && key === undefined) takeKey(token);
    else if (kind === 'string' || kind === 'number') addValue({ kind, text: word, line });
    else if (kind === 'word') addValue({ kind, text: word as 'true', line });
    else if (word === '[') addValue({ kind: 'array', line, items: [] });
    else if (word === '{') addValue({ kind: 'object', line, fields: [] });
    else if (word === ',' && key === undefined && !separated) separated = true;
    else if (word === ']' || word === '}') close(word, line);
    else
      throw new AssignmentInputError(
        file,
        line,
        `expected ${key === undefined ? 'a value' : `a value for "${key.text}"`}, found "${word}"`,
      );
  }
  const unclosed = open.at(-1);
  if (unclosed !== undefined) {
    const bracket = unclosed.kind === 'array' ? '"["' : '"{"';
    throw new AssignmentInputError(file, unclosed.line, `the ${bracket} on this line is never closed`);
  }
  return values;
}

/** Returns the value under any of the keys. If several fields match, the last one wins, as in JSON. */
export function lookupValue(value: TolerantValue, ...keys: readonly string[]): TolerantValue | undefined {
  return lookupField(value, ...keys)?.value;
}

/** Like `lookupValue`, but returns the whole field. Keys are case-insensitive. */
export function lookupField(value: TolerantValue, ...keys: readonly string[]): TolerantField | undefined {
  if (value.kind !== 'object') return undefined;
  return value.fields.filter((field) => keys.includes(field.key.toLowerCase())).at(-1);
}

/** Describes a value briefly, for error messages. */
export function describeTolerantValue(value: TolerantValue): string {
  if (value.kind === 'object') return 'an object';
  if (value.kind === 'array') return 'a list';
  return value.kind === 'string' ? JSON.stringify(truncate(value.text)) : truncate(value.text);
}

function createTokenizer(file: string, text: string): () => Token {
  let at = 0;
  let line = 1;
  let newline = text.indexOf('\n');

  function advance(to: number): void {
    at = to;
    for (; newline >= 0 && newline < at; newline = text.indexOf('\n', newline + 1)) line++;
  }

  return () => {
    COMMENTS.lastIndex = at;
    advance(at + COMMENTS.exec(text)![0].length);
    TOKEN.lastIndex = at;
    const match = TOKEN.exec(text);
    if (match === null) {
      const rest = text.slice(at);
      advance(at + rest.length - rest.trimStart().length);
      if (at === text.length) return { kind: 'end', text: 'the end of the file', line };
      throw new AssignmentInputError(file, line, describeSyntaxError(text.slice(at, at + 100)));
    }
    const [, mark, string, number, word] = match;
    advance(TOKEN.lastIndex);
    if (mark !== undefined) return { kind: 'mark', text: mark, line };
    if (string !== undefined) return { kind: 'string', text: unescapeString(string), line };
    if (number !== undefined) return { kind: 'number', text: number, line };
    if (!Object.hasOwn(WORDS, word!)) throw new AssignmentInputError(file, line, describeSyntaxError(word!));
    return { kind: 'word', text: WORDS[word!]!, line };
  };
}

function unescapeString(string: string): string {
  return string
    .slice(1, -1)
    .replace(/\\(?:u([0-9a-fA-F]{4})|(.))/g, (_all, code: string | undefined, char: string | undefined) =>
      code !== undefined ? String.fromCharCode(Number.parseInt(code, 16)) : (ESCAPES[char!] ?? char!),
    );
}

function describeSyntaxError(rest: string): string {
  if (/^["']/.test(rest)) return `the string ${truncate(rest.split('\n')[0]!)} has no closing quote on its line`;
  const [found] = /^\S+/.exec(rest) ?? [''];
  return `expected JSON, found "${truncate(found)}"`;
}

function quoteToken({ kind, text }: Token): string {
  return kind === 'end' ? text : `"${truncate(text)}"`;
}

function truncate(text: string): string {
  return truncateText(text, 40, '...');
}
