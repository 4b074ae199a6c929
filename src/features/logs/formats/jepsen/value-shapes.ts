import type { ValueToken } from '../../../../history/transactions/tokens.js';
import {
  EDN_FORM,
  type EdnLexer,
  peekKeepingTag,
  readEdnScalar,
  skipForm,
  tryLeaveList,
  unexpectedFormError,
} from '../edn/lexer.js';
import { readEdnValue } from '../edn/values.js';

/** Whether a set, vector or list is at a byte offset, such as `#{1 2}` or `[1 2]`. Leaves the cursor on it. */
export function isCollectionAt(lexer: EdnLexer, at: number): boolean {
  lexer.at = at;
  const c = peekKeepingTag(lexer);
  return c === 91 || c === 40 || (c === 35 && lexer.bytes[lexer.at + 1] === 123);
}

export function isNilAt(lexer: EdnLexer, at: number): boolean {
  lexer.at = at;
  return readEdnScalar(lexer) === EDN_FORM.nil;
}

/** Returns the byte offsets of the two parts of a pair such as `[:k 5]`, or undefined if there is no pair at `at`. */
export function splitPairAt(lexer: EdnLexer, at: number): { first: number; second: number } | undefined {
  if (at < 0 || !isCollectionAt(lexer, at) || lexer.bytes[lexer.at] === 35) return undefined;
  lexer.at++;
  const offsets: number[] = [];
  while (!tryLeaveList(lexer)) {
    if (offsets.push(lexer.at) > 2) return undefined;
    skipForm(lexer);
  }
  return offsets.length === 2 ? { first: offsets[0]!, second: offsets[1]! } : undefined;
}

/** Reads the elements of a set, vector or list, with any repetitions. Throws LogFormatError. */
export function readElementsAt(lexer: EdnLexer, at: number, container = 'the set'): ValueToken[] {
  if (!isCollectionAt(lexer, at)) throw unexpectedFormError(lexer, `the elements of ${container}, such as [1 2]`);
  lexer.at += lexer.bytes[lexer.at] === 35 ? 2 : 1;
  const elements: ValueToken[] = [];
  for (let c = peekKeepingTag(lexer); c !== 93 && c !== 41 && c !== 125; c = peekKeepingTag(lexer))
    elements.push(readEdnValue(lexer, `an element of ${container}`));
  return elements;
}
