import {
  addDraftRead,
  addDraftWrite,
  addListElement,
  beginListRead,
  endListRead,
  type TransactionsDraft,
} from '../../transactions/draft.js';
import { addIntegerElements } from '../../transactions/integer-list.js';
import { INITIAL_VERSION, UNKNOWN_VERSION } from '../../transactions/model.js';
import { formatToken, tokenOfText } from '../../transactions/tokens.js';
import { internKey, internVersion } from '../../transactions/version-table.js';
import {
  EDN_FORM,
  type EdnLexer,
  enterList,
  lexerText,
  peekEdn,
  peekKeepingTag,
  readEdnScalar,
  skipForm,
  tryLeaveList,
  unexpectedFormError,
} from '../edn/lexer.js';
import { readEdnValue } from '../edn/values.js';
import { LogFormatError } from '../log-format-error.js';
import { matchKeyword } from './operation-map.js';

/** Numbers of the functions of micro-operations. */
const READ = 0;
const WRITE = 1;
const APPEND = 2;
const FUNCTIONS: readonly Uint8Array[] = ['r', 'w', 'append', 'read', 'write'].map((name) => Buffer.from(name));

const EXPECTED_LIST = 'a list of micro-operations';
const EXPECTED_MICRO_OP = 'a micro-operation, such as [:r 3 nil]';

/** Takes the function of a micro-operation, if one stands there; else stays, and -1. */
function matchFunction(lexer: EdnLexer): number {
  const index = matchKeyword(lexer, FUNCTIONS);
  // `:read` and `:write` are as good.
  return index > APPEND ? index - 3 : index;
}

/**
 * Adds the micro-operations of a transaction, `[[:append 3 1] [:r 4 nil] ...]`: as they were asked for at `asked`, and
 * as they were answered at `told`, which must be the same with its reads filled in; undefined: nobody knows. Throws
 * LogProblem.
 */
export function addJepsenMicroOps(draft: TransactionsDraft, request: EdnLexer, result: EdnLexer | undefined): void {
  const start = result?.at ?? 0;
  enterList(request, EXPECTED_LIST);
  if (result !== undefined) enterList(result, EXPECTED_LIST);
  while (!tryLeaveList(request)) {
    const micro = readFunction(request, draft);
    const token = readKey(request);
    const key = internKey(draft.versions, token);
    if (result !== undefined) {
      if (tryLeaveList(result)) throw mismatchError(result, start, 'has fewer micro-operations');
      const at = result.at;
      if (readFunction(result, draft) !== micro) throw mismatchError(result, at, 'has another function here');
      if (readKey(result) !== token)
        throw mismatchError(result, at, `has another key than ${formatToken(request.tokens, token)} here`);
    }
    if (micro === READ) {
      if (result === undefined) addDraftRead(draft, key, UNKNOWN_VERSION);
      else parseRead(draft, result, key);
    } else {
      const value = readWrittenValue(request);
      addDraftWrite(draft, key, internVersion(draft.versions, key, value), UNKNOWN_VERSION);
      if (result !== undefined) {
        const at = result.at;
        if (readWrittenValue(result) !== value)
          throw mismatchError(result, at, `writes another value than ${formatToken(request.tokens, value)}`);
      }
    }
    skipRestOfList(request);
    if (result !== undefined) skipRestOfList(result);
  }
  if (result !== undefined && !tryLeaveList(result))
    throw mismatchError(result, result.at, 'has more micro-operations');
}

/**
 * Verifies that what a transaction wrote, as the completion at `told` of one that did not end well has it, was asked for at
 * `asked`: else nobody knows what it may have written. Stays silent if there are no micro-operations, or fewer of them.
 * Throws LogProblem.
 */
export function validateCompletionWrites(request: EdnLexer, result: EdnLexer): void {
  if (!looksLikeTransaction(result)) return;
  const start = result.at;
  enterList(request, EXPECTED_LIST);
  enterList(result, EXPECTED_LIST);
  let requestEnded = false;
  while (!tryLeaveList(result)) {
    peekEdn(result);
    const at = result.at;
    enterList(result, EXPECTED_MICRO_OP);
    const micro = matchFunction(result);
    if (micro === WRITE || micro === APPEND) {
      requestEnded ||= tryLeaveList(request);
      if (requestEnded) throw mismatchError(result, start, 'has more writes');
      enterList(request, EXPECTED_MICRO_OP);
      const isSame = matchFunction(request) === micro && readKey(request) === readKey(result);
      if (!isSame || readWrittenValue(request) !== readWrittenValue(result))
        throw mismatchError(result, at, 'writes something else');
      skipRestOfList(request);
    } else {
      requestEnded ||= tryLeaveList(request);
      if (!requestEnded) skipForm(request);
    }
    skipRestOfList(result);
  }
}

/** What kind of history has such micro-operations; undefined if they can be of any. The cursor stands before the list. */
export function detectJepsenModel(lexer: EdnLexer): 'append' | 'register' | undefined {
  let model: 'append' | 'register' | undefined;
  enterList(lexer, EXPECTED_LIST);
  while (!tryLeaveList(lexer)) {
    enterList(lexer, EXPECTED_MICRO_OP);
    const micro = matchFunction(lexer);
    if (micro === APPEND) return 'append';
    if (micro === WRITE) model ??= 'register';
    if (micro >= 0 && !tryLeaveList(lexer)) {
      skipForm(lexer);
      if (micro === READ && peekEdn(lexer) === 91) return 'append';
    } else if (micro >= 0) continue;
    skipRestOfList(lexer);
  }
  return model;
}

/** Whether a list of micro-operations stands there. Stays. */
export function looksLikeTransaction(lexer: EdnLexer): boolean {
  const start = lexer.at;
  let isTransaction = readEdnScalar(lexer) === EDN_FORM.list;
  if (isTransaction) {
    lexer.at++;
    const first = readEdnScalar(lexer);
    isTransaction = first === EDN_FORM.list || first === EDN_FORM.close;
    if (first === EDN_FORM.list) {
      lexer.at++;
      isTransaction = matchFunction(lexer) >= 0;
    }
  }
  lexer.at = start;
  return isTransaction;
}

function readFunction(lexer: EdnLexer, draft: TransactionsDraft): number {
  enterList(lexer, EXPECTED_MICRO_OP);
  const micro = matchFunction(lexer);
  if (micro < 0) throw unexpectedFormError(lexer, 'the function of a micro-operation: :r, :w or :append');
  if (micro !== READ && (micro === APPEND) !== (draft.model === 'append')) {
    const others = draft.model === 'append' ? 'lists' : 'registers';
    throw new LogFormatError(
      lexer.at,
      `a micro-operation on a ${micro === APPEND ? 'list' : 'register'} in a log of ${others}`,
      'a log is of one kind',
    );
  }
  return micro;
}

function readKey(lexer: EdnLexer): number {
  const key = readEdnValue(lexer, 'a key');
  return Number.isNaN(key) ? tokenOfText(lexer.tokens, 'nil') : key;
}

/** Takes a value that was written. */
function readWrittenValue(lexer: EdnLexer): number {
  const from = lexer.at;
  const value = readEdnValue(lexer, EXPECTED_WRITTEN_VALUE);
  if (!Number.isNaN(value)) return value;
  lexer.at = from;
  throw unexpectedFormError(lexer, EXPECTED_WRITTEN_VALUE);
}

const EXPECTED_WRITTEN_VALUE = 'the value that is written, which is not nil';

function parseRead(draft: TransactionsDraft, lexer: EdnLexer, key: number): void {
  const c = peekKeepingTag(lexer);
  if (c === 93 || c === 41) {
    addDraftRead(draft, key, UNKNOWN_VERSION);
    return;
  }
  if (draft.model !== 'append') {
    const value = readEdnValue(lexer, 'the value that was read, or nil');
    addDraftRead(draft, key, Number.isNaN(value) ? INITIAL_VERSION : internVersion(draft.versions, key, value));
    return;
  }
  const found = readEdnScalar(lexer);
  if (found === EDN_FORM.nil) {
    addDraftRead(draft, key, INITIAL_VERSION);
    return;
  }
  lexer.at = lexer.from;
  if (found !== EDN_FORM.list) throw unexpectedFormError(lexer, 'the list that was read, or nil');
  lexer.at++;
  beginListRead(draft, key);
  lexer.at = addIntegerElements(draft, lexer.bytes, lexer.at);
  while (!tryLeaveList(lexer)) addListElement(draft, readElement(lexer));
  endListRead(draft);
}

function readElement(lexer: EdnLexer): number {
  const element = readEdnValue(lexer, EXPECTED_ELEMENT);
  if (!Number.isNaN(element)) return element;
  lexer.at = lexer.from;
  throw unexpectedFormError(lexer, EXPECTED_ELEMENT);
}

const EXPECTED_ELEMENT = 'an element of the list, or ]';

/** Passes over whatever else there is in a micro-operation. */
function skipRestOfList(lexer: EdnLexer): void {
  while (!tryLeaveList(lexer)) skipForm(lexer);
}

function mismatchError(lexer: EdnLexer, at: number, difference: string): LogFormatError {
  const found = lexerText(lexer, at, Math.min(at + 40, lexer.end)).split('\n')[0];
  const hint = 'a completion holds the micro-operations of its invoke, with its reads filled in';
  return new LogFormatError(at, `this completion ${difference}: ${found}`, hint);
}
