import { LogFormatError } from '../../../../history/logs/log-format-error.js';
import {
  addDraftRead,
  addDraftWrite,
  addListElement,
  beginListRead,
  endListRead,
  type TransactionsDraft,
} from '../../../../history/transactions/draft.js';
import { addIntegerElements } from '../../../../history/transactions/integer-list.js';
import { INITIAL_VERSION, UNKNOWN_VERSION } from '../../../../history/transactions/model.js';
import { formatToken, tokenOfText } from '../../../../history/transactions/tokens.js';
import { internKey, internVersion } from '../../../../history/transactions/version-table.js';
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
import { matchKeyword } from './operation-map.js';

/** The micro-operation functions, as indexes into FUNCTIONS. */
const READ = 0;
const WRITE = 1;
const APPEND = 2;
const FUNCTIONS: readonly Uint8Array[] = ['r', 'w', 'append', 'read', 'write'].map((name) => Buffer.from(name));

const EXPECTED_LIST = 'a list of micro-operations';
const EXPECTED_MICRO_OP = 'a micro-operation, such as [:r 3 nil]';

/** Consumes the function of a micro-operation and returns it. Returns -1 if there is none at the cursor. */
function matchFunction(lexer: EdnLexer): number {
  const index = matchKeyword(lexer, FUNCTIONS);
  // `:read` and `:write` are aliases for `:r` and `:w`.
  return index > APPEND ? index - 3 : index;
}

/**
 * Adds the micro-operations of a transaction such as `[[:append 3 1] [:r 4 nil]]` to the draft. `request` is positioned
 * at the value of the invoke. `result` is positioned at the value of the `ok`, which must be the same with the reads
 * filled in. Without `result`, the reads are unknown. Throws LogFormatError.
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
      if (tryLeaveList(result)) throw mismatchError(result, start, 'has fewer micro-operations than its invoke');
      const at = result.at;
      if (readFunction(result, draft) !== micro)
        throw mismatchError(result, at, 'has a different function than its invoke');
      if (readKey(result) !== token)
        throw mismatchError(result, at, `has a different key than its invoke (${formatToken(request.tokens, token)})`);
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
          throw mismatchError(
            result,
            at,
            `writes a different value than its invoke (${formatToken(request.tokens, value)})`,
          );
      }
    }
    skipRestOfList(request);
    if (result !== undefined) skipRestOfList(result);
  }
  if (result !== undefined && !tryLeaveList(result))
    throw mismatchError(result, result.at, 'has more micro-operations than its invoke');
}

/**
 * Checks that the writes in a `fail` or `info` completion match those of its invoke. Otherwise it would be unclear what
 * the transaction may have written. The completion may have fewer micro-operations, or none. Throws LogFormatError.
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
      if (requestEnded) throw mismatchError(result, start, 'has more writes than its invoke');
      enterList(request, EXPECTED_MICRO_OP);
      const isSame = matchFunction(request) === micro && readKey(request) === readKey(result);
      if (!isSame || readWrittenValue(request) !== readWrittenValue(result))
        throw mismatchError(result, at, 'has a different write than its invoke');
      skipRestOfList(request);
    } else {
      requestEnded ||= tryLeaveList(request);
      if (!requestEnded) skipForm(request);
    }
    skipRestOfList(result);
  }
}

/** Infers the model from the list of micro-operations at the cursor. Returns undefined if they fit either model. */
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

/** Whether a list of micro-operations is at the cursor. Does not move the cursor. */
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
  if (micro < 0) throw unexpectedFormError(lexer, ':r, :w or :append');
  if (micro !== READ && (micro === APPEND) !== (draft.model === 'append')) {
    const others = draft.model === 'append' ? 'lists' : 'registers';
    throw new LogFormatError(
      lexer.at,
      `${micro === APPEND ? 'list' : 'register'} operation in a log of ${others}`,
      'a log cannot mix lists and registers',
    );
  }
  return micro;
}

function readKey(lexer: EdnLexer): number {
  const key = readEdnValue(lexer, 'a key');
  return Number.isNaN(key) ? tokenOfText(lexer.tokens, 'nil') : key;
}

function readWrittenValue(lexer: EdnLexer): number {
  const from = lexer.at;
  const value = readEdnValue(lexer, EXPECTED_WRITTEN_VALUE);
  if (!Number.isNaN(value)) return value;
  lexer.at = from;
  throw unexpectedFormError(lexer, EXPECTED_WRITTEN_VALUE);
}

const EXPECTED_WRITTEN_VALUE = 'a non-nil value to write';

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

const EXPECTED_ELEMENT = 'a list element or ]';

/** Skips any remaining elements and the closing bracket. */
function skipRestOfList(lexer: EdnLexer): void {
  while (!tryLeaveList(lexer)) skipForm(lexer);
}

function mismatchError(lexer: EdnLexer, at: number, difference: string): LogFormatError {
  const found = lexerText(lexer, at, Math.min(at + 40, lexer.end)).split('\n')[0];
  const hint = 'a completion must repeat the micro-operations of its invoke, with the reads filled in';
  return new LogFormatError(at, `completion ${difference}: ${found}`, hint);
}
