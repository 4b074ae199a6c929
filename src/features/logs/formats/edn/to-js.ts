import { LogFormatError } from '../../../../history/logs/log-format-error.js';
import { createTokenTable } from '../../../../history/transactions/tokens.js';
import {
  createEdnLexer,
  EDN_FORM,
  type EdnLexer,
  lexerText,
  peekEdn,
  readEdnScalar,
  skipColon,
  skipForm,
} from './lexer.js';

/** Forms nested deeper than this are kept as text. */
const MAX_DEPTH = 20;

/**
 * Converts an EDN or JSON form to a JavaScript value for display. Keywords become strings, and forms without a
 * JavaScript equivalent are kept as text. Throws LogFormatError.
 */
export function ednToJs(text: string, isJson: boolean): unknown {
  const bytes = Buffer.from(`${text}\0`);
  return readForm(createEdnLexer(bytes, bytes.length - 1, isJson, createTokenTable()), 0);
}

/**
 * Converts a map to an object. Returns `{text}` if it is not a map, or is malformed in a part that the importers skip.
 */
export function ednMapToObject(text: string, isJson: boolean): Record<string, unknown> {
  try {
    const value = ednToJs(text, isJson);
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Record<string, unknown>;
  } catch (error) {
    if (!(error instanceof LogFormatError)) throw error;
  }
  return { text };
}

function readForm(lexer: EdnLexer, depth: number): unknown {
  const found = readEdnScalar(lexer);
  const from = lexer.from;
  if (found === EDN_FORM.nil) return null;
  if (found === EDN_FORM.scalar) return convertScalar(lexer, lexerText(lexer, from, lexer.at));
  if (depth === MAX_DEPTH || (found !== EDN_FORM.list && found !== EDN_FORM.map)) {
    skipForm(lexer);
    return lexerText(lexer, from, lexer.at);
  }
  lexer.at++;
  const isList = found === EDN_FORM.list;
  const list: unknown[] = [];
  const map: [string, unknown][] = [];
  for (let c = peekEdn(lexer); c !== 93 && c !== 125 && c !== 41 && c !== 0; c = peekEdn(lexer)) {
    if (isList) list.push(readForm(lexer, depth + 1));
    else {
      const key = readForm(lexer, depth + 1);
      skipColon(lexer);
      map.push([typeof key === 'string' ? key : JSON.stringify(key), readForm(lexer, depth + 1)]);
    }
  }
  lexer.at++;
  return isList ? list : Object.fromEntries(map);
}

function convertScalar(lexer: EdnLexer, text: string): unknown {
  if (Number.isInteger(lexer.token)) return lexer.token;
  if (text === 'true' || text === 'false') return text === 'true';
  if (text.startsWith(':')) return text.slice(1);
  if (!text.startsWith('"')) return text;
  try {
    return JSON.parse(text);
  } catch {
    return text.slice(1, -1);
  }
}
