import { HARNESS } from '../event.js';
import type { SystemSpec } from '../header.js';
import type { History } from '../history.js';
import { encodeKeys, findFields } from '../json/field-scanner.js';
import { clientEventCodes, createSessionNumbering, findOpenInvokes, INVOKE_CODE } from './client-events.js';
import {
  addDraftRead,
  addDraftWrite,
  beginTransaction,
  createTransactionsDraft,
  endTransaction,
  finishTransactionsDraft,
  type TransactionsDraft,
} from './draft.js';
import type { UnsupportedTransactions } from './from-history.js';
import {
  consumeJsonByte,
  createJsonCursor,
  JSON_VALUE,
  type JsonCursor,
  readJsonScalar,
  skipCursorValue,
} from './json-cursor.js';
import { INITIAL_VERSION, type Transactions, TX_OUTCOME, UNKNOWN_VERSION } from './model.js';
import { tokenOf, type ValueToken } from './tokens.js';
import { createVersionTable, internKey, internVersion } from './version-table.js';

/** Why the results of a system's operations do not tell every version of an account; undefined if they do. */
export function whyVersionsAreMissing(spec: SystemSpec): string | undefined {
  if (spec.observation !== 'chain') {
    return `${spec.name} does not tell versions of accounts: its observation model is ${spec.observation}`;
  }
  if (spec.transit !== undefined) {
    return `${spec.name} moves money in messages: accounts change while no operation is at work on them`;
  }
  return undefined;
}

/**
 * Operations of banks under `chain`: each leg of an applied one is a read of the previous version and a write of the new
 * one; reads, refusals and the final dumps read what they tell. Of what failed or never ended the accounts are known. A
 * transfer that is asked for again, by its id, after an `info` is one transaction, from its first invoke on.
 */
export function extractBankTransactions(history: History): Transactions | UnsupportedTransactions {
  const codes = clientEventCodes(history);
  const draft = createTransactionsDraft('versioned');
  const cursor = createJsonCursor(draft.versions.tokens);
  const sessionOf = createSessionNumbering(history);
  const retries = findRetries(history, codes);

  function begin(invoke: number, completion: number, outcome: number): void {
    beginTransaction(draft, sessionOf(history.process[invoke]!), outcome, invoke, completion);
  }

  for (let row = 0; row < history.length; row++) {
    const outcome = codes[history.kind[row]!]!;
    const invoke = history.ref[row]!;
    if (outcome < 0 || outcome === INVOKE_CODE || invoke < 0) continue;
    if (outcome === TX_OUTCOME.ok) {
      if (retries.isRepeatedOk(row)) continue;
      begin(retries.firstInvoke(row), row, outcome);
      addResult(draft, cursor, history, row);
      endTransaction(draft);
    } else if (!(outcome === TX_OUTCOME.info && retries.isResolved(row))) {
      begin(invoke, row, outcome);
      addAttempt(draft, history, invoke);
      endTransaction(draft);
    }
  }
  for (const row of findOpenInvokes(history, codes)) {
    if (retries.isResolved(row)) continue;
    begin(row, -1, TX_OUTCOME.info);
    addAttempt(draft, history, row);
    endTransaction(draft);
  }
  return finishTransactionsDraft(draft, { hasRealTime: true, enforcesSessionOrder: false });
}

/** Operations that bear the id of an earlier one. */
interface Retries {
  /** The `ok` tells what an earlier `ok` has told. */
  isRepeatedOk(ok: number): boolean;
  /** The invoke of an `ok`, or that of the first operation of its id that ended in `info`. */
  firstInvoke(ok: number): number;
  /** An `info`, or an invoke without an end, whose id got an `ok` later. */
  isResolved(row: number): boolean;
}

function findRetries(history: History, codes: Int8Array): Retries {
  const ids = createVersionTable();
  const firstOk: number[] = [];
  const firstInfo: number[] = [];

  function idOf(row: number): number {
    const invoke = codes[history.kind[row]!] === INVOKE_CODE ? row : history.ref[row]!;
    const tx = history.tx[invoke]!;
    return tx < 0 || history.processes[history.process[invoke]!]?.participant === HARNESS ? -1 : internKey(ids, tx);
  }

  for (let row = 0; row < history.length; row++) {
    const code = codes[history.kind[row]!]!;
    if (code !== TX_OUTCOME.ok && code !== TX_OUTCOME.info) continue;
    const id = idOf(row);
    if (id < 0) continue;
    const list = code === TX_OUTCOME.ok ? firstOk : firstInfo;
    list[id] ??= row;
  }
  return {
    isRepeatedOk: (row) => {
      const id = idOf(row);
      return id >= 0 && firstOk[id] !== row;
    },
    firstInvoke: (row) => {
      const id = idOf(row);
      const info = id < 0 ? undefined : firstInfo[id];
      return history.ref[info !== undefined && info < row ? info : row]!;
    },
    isResolved: (row) => {
      const id = idOf(row);
      return id >= 0 && firstOk[id] !== undefined;
    },
  };
}

const LIST_KEYS = encodeKeys('legs', 'accounts');
const listOffsets = new Int32Array(LIST_KEYS.length);

/** Adds what an `ok` tells: legs, a dump, or one account. What has no version is passed over. */
function addResult(draft: TransactionsDraft, cursor: JsonCursor, history: History, row: number): void {
  if (history.bodyLength(row) === 0) return;
  const bytes = history.bodyBytes(row);
  cursor.bytes = bytes;
  cursor.at = history.bodyStart(row);
  findFields(bytes, cursor.at, LIST_KEYS, listOffsets);
  if (bytes[listOffsets[0]!] !== 91 && bytes[listOffsets[1]!] !== 91) addAccountState(draft, cursor);
  for (const list of listOffsets) {
    if (bytes[list] !== 91) continue;
    cursor.at = list + 1;
    while (!consumeJsonByte(cursor, 93)) {
      const { at } = cursor;
      if (bytes[at] === 123) addAccountState(draft, cursor);
      cursor.at = at;
      skipCursorValue(cursor);
      consumeJsonByte(cursor, 44);
    }
  }
}

const ACCOUNT_STATE_KEYS = encodeKeys('account', 'version', 'previous');
const accountStateOffsets = new Int32Array(ACCOUNT_STATE_KEYS.length);

/** Adds the object at the cursor, `{account, version}`, with `previous` where it was written. */
function addAccountState(draft: TransactionsDraft, cursor: JsonCursor): void {
  const { versions } = draft;
  findFields(cursor.bytes, cursor.at, ACCOUNT_STATE_KEYS, accountStateOffsets);
  const account = scalarAt(cursor, accountStateOffsets[0]!);
  const version = scalarAt(cursor, accountStateOffsets[1]!);
  const previous = scalarAt(cursor, accountStateOffsets[2]!);
  if (Number.isNaN(account) || !Number.isInteger(version)) return;
  const key = internKey(versions, account);
  if (Number.isInteger(previous)) {
    const before = versionIdOf(draft, key, previous);
    addDraftRead(draft, key, before);
    addDraftWrite(draft, key, internVersion(versions, key, version), before);
  } else addDraftRead(draft, key, versionIdOf(draft, key, version));
}

/** The token at a place, or NaN. */
function scalarAt(cursor: JsonCursor, offset: number): ValueToken {
  cursor.at = offset;
  return offset >= 0 && readJsonScalar(cursor) === JSON_VALUE.scalar ? cursor.token : Number.NaN;
}

/** Version 0 is the account as it was at the start. */
function versionIdOf(draft: TransactionsDraft, key: number, version: number): number {
  return version === 0 ? INITIAL_VERSION : internVersion(draft.versions, key, version);
}

/** Adds the accounts that an operation would have written, as far as its invoke tells. */
function addAttempt(draft: TransactionsDraft, history: History, invoke: number): void {
  const { at, from = at, to, amount, tx } = history.body(invoke);
  if (typeof tx !== 'string' || amount === undefined) return;
  for (const account of [from, to]) {
    if (typeof account !== 'string') continue;
    const key = internKey(draft.versions, tokenOf(draft.versions.tokens, account));
    addDraftRead(draft, key, UNKNOWN_VERSION);
    addDraftWrite(draft, key, UNKNOWN_VERSION, UNKNOWN_VERSION);
  }
}
