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

/** What a body that should hold micro-operations holds instead. */
export class InvalidTransactionError extends Error {}

const OPEN = 91;
const CLOSE = 93;
const COMMA = 44;

/** Puts the cursor into the array of micro-operations of a body `{"do":"txn","ops":[...]}` or `{"ops":[...]}`, if it is one. */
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

/** `versioned`, `append` or `register` by the first write from the cursor on, in or behind the array that it was put into; undefined where there is none. */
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
 * Adds the micro-operations of the array that the cursor was put into. `told`: they say what came of them; else they are
 * what was asked for, and reads, and the versions of versioned writes, are unknown. Throws NoTransaction.
 */
export function addTxnOps(draft: TransactionsDraft, cursor: JsonCursor, hasResults: boolean): void {
  if (consumeJsonByte(cursor, CLOSE)) return;
  do {
    if (!consumeJsonByte(cursor, OPEN)) throw new InvalidTransactionError('a micro-operation is no array');
    const kind = readOpKind(cursor);
    consumeJsonByte(cursor, COMMA);
    if (readJsonScalar(cursor) !== JSON_VALUE.scalar)
      throw new InvalidTransactionError('a key is no string, number or boolean');
    const key = internKey(draft.versions, cursor.token);
    const hasValue = consumeJsonByte(cursor, COMMA);
    if (kind === 'r') parseRead(draft, cursor, key, hasResults && hasValue);
    else if (kind === (draft.model === 'append' ? 'append' : 'w')) parseWrite(draft, cursor, key, hasResults, hasValue);
    else
      throw new InvalidTransactionError(`a micro-operation is "${kind}", where others are of the kind ${draft.model}`);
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
  if (kind === '') throw new InvalidTransactionError('a micro-operation is none of "append", "r" and "w"');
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
    if (valueType !== JSON_VALUE.array) throw new InvalidTransactionError('a read of a list tells no list');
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

/** The start of a key is `null`, and version 0 where versions are told. */
function readVersion(draft: TransactionsDraft, cursor: JsonCursor, key: number, valueType: number): number {
  if (valueType === JSON_VALUE.null) return INITIAL_VERSION;
  if (valueType !== JSON_VALUE.scalar) throw new InvalidTransactionError(NOT_A_SCALAR);
  if (draft.model === 'versioned' && cursor.token === 0) return INITIAL_VERSION;
  return internVersion(draft.versions, key, cursor.token);
}

const NOT_A_SCALAR = 'a value is no string, number or boolean';
