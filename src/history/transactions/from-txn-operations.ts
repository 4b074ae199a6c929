import type { History } from '../history.js';
import { ownNameAt } from '../meaning.js';
import { clientEventCodes, createSessionNumbering, findOpenInvokes, INVOKE_CODE } from './client-events.js';
import {
  beginTransaction,
  createTransactionsDraft,
  endTransaction,
  finishTransactionsDraft,
  type TransactionsDraft,
} from './draft.js';
import { readsUnwrittenNumber, treatZerosAsInitial } from './initial-values.js';
import { createJsonCursor, type JsonCursor } from './json-cursor.js';
import {
  addTxnOps,
  detectTxnModel,
  enterTxnOps,
  InvalidTransactionError,
  MixedWritesError,
} from './micro-operations.js';
import type { UnsupportedTransactions } from './model.js';
import { type Transactions, TX_OUTCOME } from './model.js';
import { createTokenTable } from './tokens.js';

/** Whether clients invoke `txn` operations. A history has one workload, so only the first invokes are inspected. */
export function hasTxnOperations(history: History): boolean {
  const codes = clientEventCodes(history);
  const cursor = createJsonCursor(createTokenTable());
  let seen = 0;
  for (let row = 0; row < history.length && seen < MAX_INVOKES_INSPECTED; row++) {
    if (codes[history.kind[row]!] !== INVOKE_CODE) continue;
    seen++;
    if (enterBodyOps(history, cursor, row, true)) return true;
  }
  return false;
}

const MAX_INVOKES_INSPECTED = 1000;

/** Converts the `txn` operations to transactions. Other operations are ignored. */
export function extractTxnTransactions(history: History): Transactions | UnsupportedTransactions {
  const codes = clientEventCodes(history);
  let currentRow = 0;
  try {
    const { model, isCertain } = detectModel(history, codes);
    const draft = createTransactionsDraft(model);
    const cursor = createJsonCursor(draft.versions.tokens);
    const sessionOf = createSessionNumbering(history);

    function add(invoke: number, completion: number, outcome: number): void {
      currentRow = invoke;
      if (!enterBodyOps(history, cursor, invoke, true)) return;
      beginTransaction(draft, sessionOf(history.process[invoke]!), outcome, invoke, completion);
      const requestOffset = cursor.at;
      // A failed transaction may also report the versions that it wrote. No other transaction may read those.
      const mayHaveResults = outcome === TX_OUTCOME.ok || (outcome === TX_OUTCOME.fail && draft.model === 'versioned');
      const hasResults = mayHaveResults && enterBodyOps(history, cursor, completion, false);
      if (hasResults) currentRow = completion;
      else {
        cursor.bytes = history.bodyBytes(invoke);
        cursor.at = requestOffset;
      }
      addTxnOps(draft, cursor, hasResults);
      endTransaction(draft);
    }

    for (let row = 0; row < history.length; row++) {
      const code = codes[history.kind[row]!]!;
      if (code >= 0 && code !== INVOKE_CODE && history.ref[row]! >= 0) add(history.ref[row]!, row, code);
    }
    for (const row of findOpenInvokes(history, codes)) add(row, -1, TX_OUTCOME.info);
    const duplicateReason = describeDuplicateWrite(draft);
    if (duplicateReason !== undefined) return { unsupported: duplicateReason };
    const transactions = finishTransactionsDraft(draft, { hasRealTime: true, enforcesSessionOrder: false });
    if (isCertain) return transactions;
    treatZerosAsInitial(transactions, 'always');
    return readsUnwrittenNumber(transactions) ? { unsupported: NO_ACKNOWLEDGED_WRITE } : transactions;
  } catch (error) {
    if (!(error instanceof InvalidTransactionError)) throw error;
    const advice = error instanceof MixedWritesError ? adviseOnGeneratedWrites(history, currentRow) : '';
    return { unsupported: `${error.message} (event ${currentRow})${advice}` };
  }
}

function adviseOnGeneratedWrites(history: History, row: number): string {
  const name = ownNameAt(history, row);
  const place = history.header.spec.definedAt?.[`operations.${name}`];
  if (place === undefined) return '';
  return `. The requests and replies of "${name}" (${place}) must use one kind of write. It sends "w" unless "args" has a generator for "ops", such as that for "append" in docs/reference/system-checks.md#transactions`;
}

/** Describes the draft's duplicate write, or returns undefined if it has none. */
function describeDuplicateWrite({ duplicate, invoked }: TransactionsDraft): string | undefined {
  if (duplicate === undefined) return undefined;
  const { key, value, first, second } = duplicate;
  const where = `events ${invoked[first]} and ${invoked[second]}`;
  return `value ${value} is written to key ${key} twice (${where}), so a read cannot identify its write`;
}

const NO_ACKNOWLEDGED_WRITE =
  'no write was acknowledged, so the log does not show whether reads return values or versions';

/** Infers the model. It is certain only if the history has an acknowledged write or uses lists. */
function detectModel(history: History, codes: Int8Array): { model: Transactions['model']; isCertain: boolean } {
  const cursor = createJsonCursor(createTokenTable());
  let requestedModel: Transactions['model'] | undefined;
  for (let row = 0; row < history.length; row++) {
    const code = codes[history.kind[row]!]!;
    if (code !== TX_OUTCOME.ok && (code !== INVOKE_CODE || requestedModel !== undefined)) continue;
    if (!enterBodyOps(history, cursor, row, code === INVOKE_CODE)) continue;
    const model = detectTxnModel(cursor);
    if (code === INVOKE_CODE) requestedModel = model;
    else if (model !== undefined) return { model, isCertain: true };
  }
  return { model: requestedModel ?? 'register', isCertain: requestedModel === 'append' };
}

/** Moves the cursor to the first micro-operation in the event's body. Returns false if the body has no `ops` array. */
function enterBodyOps(history: History, cursor: JsonCursor, row: number, isInvoke: boolean): boolean {
  if (history.bodyLength(row) === 0) return false;
  cursor.bytes = history.bodyBytes(row);
  cursor.at = history.bodyStart(row);
  return enterTxnOps(cursor, isInvoke);
}
