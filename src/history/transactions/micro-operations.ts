import { encodeKeys, findFields, matchesAscii } from '../json/field-scanner.js';
import {
  addDraftRead,
  addDraftWrite,
  addListElement,
  beginListRead,
  endListRead,
  type TransactionsDraft,
} from './draft.js';
import { addIntegerElements } from './integer-list.js';
import {
  consumeJsonByte,
  JSON_VALUE,
  type JsonCursor,
  peekJson,
  readJsonScalar,
  skipCursorValue,
} from './json-cursor.js';
import { INITIAL_VERSION, UNKNOWN_VERSION } from './model.js';
import { internKey, internVersion } from './version-table.js';

/** Thrown if a body contains a malformed micro-operation. */
export class InvalidTransactionError extends Error {}

/** A log has both writes and appends. */
export class MixedWritesError extends InvalidTransactionError {}

const OPEN = 91;
const CLOSE = 93;
const COMMA = 44;

/**
 * Moves the cursor into the `ops` array of `{"do":"txn","ops":[...]}` or `{"ops":[...]}`. Returns false for other
 * bodies.
 */
export function enterTxnOps(cursor: JsonCursor, isInvoke: boolean): boolean {
  const { bytes, at } = cursor;
  const commonPrefix = isInvoke ? '{"do":"txn","ops":[' : '{"ops":[';
  if (matchesAscii(bytes, at, commonPrefix)) {
    cursor.at = at + commonPrefix.length;
    return true;
  }
  findFields(bytes, at, FIELDS, offsets);
  cursor.at = offsets[0]!;
  return cursor.at >= 0 && (!isInvoke || matchesAscii(bytes, offsets[1]!, '"txn"')) && consumeJsonByte(cursor, OPEN);
}

const FIELDS = encodeKeys('ops', 'do');
const offsets = new Int32Array(FIELDS.length);

/** Infers the model from the first write or list read at the cursor. Returns undefined if there is none. */
export function detectTxnModel(cursor: JsonCursor): TransactionsDraft['model'] | undefined {
  let model: TransactionsDraft['model'] | undefined;
  while (model === undefined && consumeJsonByte(cursor, OPEN)) {
    const kind = readOpKind(cursor);
    let scalars = 0;
    let hasList = false;
    while (consumeJsonByte(cursor, COMMA)) {
      scalars++;
      hasList ||= peekJson(cursor) === OPEN;
      skipCursorValue(cursor);
    }
    consumeJsonByte(cursor, CLOSE);
    if (kind === 'append' || (kind === 'r' && hasList)) model = 'append';
    else if (kind === 'w') model = scalars > 2 ? 'versioned' : 'register';
    if (!consumeJsonByte(cursor, COMMA)) break;
  }
  return model;
}

/**
 * Adds the micro-operations at the cursor to the draft. Without `hasResults` they come from an invoke, so the results
 * of reads and the versions of versioned writes are unknown. Throws InvalidTransactionError.
 */
export function addTxnOps(draft: TransactionsDraft, cursor: JsonCursor, hasResults: boolean): void {
  if (consumeJsonByte(cursor, CLOSE)) return;
  do {
    if (!consumeJsonByte(cursor, OPEN)) throw new InvalidTransactionError('a micro-operation is not an array');
    const kind = readOpKind(cursor);
    consumeJsonByte(cursor, COMMA);
    if (readJsonScalar(cursor) !== JSON_VALUE.scalar)
      throw new InvalidTransactionError('a key is not a string, number or boolean');
    const key = internKey(draft.versions, cursor.token);
    const hasValue = consumeJsonByte(cursor, COMMA);
    if (kind === 'r') parseRead(draft, cursor, key, hasResults && hasValue);
    else if (kind === (draft.model === 'append' ? 'append' : 'w')) parseWrite(draft, cursor, key, hasResults, hasValue);
    else
      throw new MixedWritesError(`a "${kind}" micro-operation is not allowed in a log of ${draft.model} transactions`);
    while (!consumeJsonByte(cursor, CLOSE)) if (!consumeJsonByte(cursor, COMMA)) skipCursorValue(cursor);
  } while (consumeJsonByte(cursor, COMMA));
}

function readOpKind(cursor: JsonCursor): string {
  peekJson(cursor);
  const { bytes, at } = cursor;
  const kind = matchesAscii(bytes, at, '"r"')
    ? 'r'
    : matchesAscii(bytes, at, '"w"')
      ? 'w'
      : matchesAscii(bytes, at, '"append"')
        ? 'append'
        : '';
  if (kind === '') throw new InvalidTransactionError('a micro-operation must start with "append", "r" or "w"');
  cursor.at += kind.length + 2;
  return kind;
}

function parseRead(draft: TransactionsDraft, cursor: JsonCursor, key: number, hasResults: boolean): void {
  if (!hasResults) {
    addDraftRead(draft, key, UNKNOWN_VERSION);
    return;
  }
  const valueType = readJsonScalar(cursor);
  if (draft.model === 'append') {
    if (valueType === JSON_VALUE.null) {
      addDraftRead(draft, key, INITIAL_VERSION);
      return;
    }
    if (valueType !== JSON_VALUE.array) throw new InvalidTransactionError('the result of a list read is not a list');
    beginListRead(draft, key);
    cursor.at = addIntegerElements(draft, cursor.bytes, cursor.at + 1);
    if (!consumeJsonByte(cursor, CLOSE)) {
      do {
        if (readJsonScalar(cursor) !== JSON_VALUE.scalar) throw new InvalidTransactionError(NOT_A_SCALAR);
        addListElement(draft, cursor.token);
      } while (consumeJsonByte(cursor, COMMA));
      consumeJsonByte(cursor, CLOSE);
    }
    endListRead(draft);
  } else addDraftRead(draft, key, readVersion(draft, cursor, key, valueType));
}

function parseWrite(
  draft: TransactionsDraft,
  cursor: JsonCursor,
  key: number,
  hasResults: boolean,
  hasValue: boolean,
): void {
  const isVersioned = draft.model === 'versioned';
  if (isVersioned && !(hasResults && hasValue)) {
    addDraftWrite(draft, key, UNKNOWN_VERSION, UNKNOWN_VERSION);
    return;
  }
  const valueType = hasValue ? readJsonScalar(cursor) : JSON_VALUE.null;
  if (valueType !== JSON_VALUE.scalar) throw new InvalidTransactionError(NOT_A_SCALAR);
  const value = cursor.token;
  let replaced = UNKNOWN_VERSION;
  if (isVersioned && consumeJsonByte(cursor, COMMA)) replaced = readVersion(draft, cursor, key, readJsonScalar(cursor));
  addDraftWrite(draft, key, internVersion(draft.versions, key, value), replaced);
}

/** Returns the version for the scalar just read. `null` is the initial version, as is 0 in the `versioned` model. */
function readVersion(draft: TransactionsDraft, cursor: JsonCursor, key: number, valueType: number): number {
  if (valueType === JSON_VALUE.null) return INITIAL_VERSION;
  if (valueType !== JSON_VALUE.scalar) throw new InvalidTransactionError(NOT_A_SCALAR);
  if (draft.model === 'versioned' && cursor.token === 0) return INITIAL_VERSION;
  return internVersion(draft.versions, key, cursor.token);
}

const NOT_A_SCALAR = 'a value is not a string, number or boolean';
