import type { TokenTable, ValueToken } from '../../../history/transactions/tokens.js';
import { createEdnLexer, peekEdn, unexpectedFormError } from './edn/lexer.js';
import { ednToJs } from './edn/to-js.js';
import { readEdnValue } from './edn/values.js';

/** Converts the text of `--initial` to EDN. A shell removes quotes, so a bare word or an empty text is a string. */
function toEdn(text: string): string {
  if (text === 'null') return 'nil';
  return /^([A-Za-z_]|$)/.test(text) && !/^(nil|true|false)$/.test(text) ? JSON.stringify(text) : text;
}

/** Makes a start value a string, as the values of a map are. */
export function quoteStartValue(text: string): string {
  return /^("|nil$|null$)/.test(text) ? text : JSON.stringify(text);
}

/** Returns the token of a start value, or NaN for nil. Throws LogFormatError unless the text is one value. */
export function readStartToken(text: string, tokens: TokenTable): ValueToken {
  const bytes = Buffer.from(`${toEdn(text)}\0`);
  const lexer = createEdnLexer(bytes, bytes.length - 1, false, tokens);
  const token = readEdnValue(lexer, 'a value');
  if (peekEdn(lexer) !== 0) throw unexpectedFormError(lexer, 'a single value');
  return token;
}

/** Returns a start value as a JavaScript value. Throws LogFormatError. */
export function readStartValue(text: string): unknown {
  return ednToJs(toEdn(text), false);
}
