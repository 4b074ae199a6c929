import type { CheckRequest } from '../../../../history/header.js';
import type { History } from '../../../../history/history.js';
import { setImportWarnings } from '../../../../history/import-notes.js';
import { LogFormatError } from '../../../../history/logs/log-format-error.js';
import type { ImportOptions } from '../../../../history/logs/options.js';
import { type LogSource, lineNumberAt } from '../../../../history/logs/source.js';
import {
  beginTransaction,
  createTransactionsDraft,
  endTransaction,
  finishTransactionsDraft,
  type TransactionsDraft,
} from '../../../../history/transactions/draft.js';
import { setTransactions } from '../../../../history/transactions/from-history.js';
import { treatZerosAsInitial } from '../../../../history/transactions/initial-values.js';
import { TX_OUTCOME } from '../../../../history/transactions/model.js';
import { assumePreloaded } from '../../../../history/transactions/preloaded.js';
import type { TokenTable } from '../../../../history/transactions/tokens.js';
import { createEdnLexer, type EdnLexer } from '../edn/lexer.js';
import { ednMapToObject } from '../edn/to-js.js';
import { assembleImportedHistory, type ImportedEvents } from '../imported-events.js';
import {
  formatProcess,
  type InvokePresence,
  type JepsenClient,
  type OnOperationEnd,
  readClientOperations,
} from './clients.js';
import { addJepsenMicroOps, looksLikeTransaction, validateCompletionWrites } from './micro-operations.js';
import type { OperationMap } from './operation-map.js';
import { countSkippedOperation, reportSkippedOperations, type SkippedOperations } from './skipped-operations.js';
import { unsupportedOperationError } from './unsupported.js';

/**
 * Reads a log of transactions on lists or registers. Other operations are skipped. With `allowsRepeats`, a log that
 * writes a value to a key twice yields a history without transactions instead of an error. Throws LogFormatError.
 */
export function readJepsenTransactions(
  source: LogSource,
  isJson: boolean,
  model: 'append' | 'register',
  { preloaded }: ImportOptions,
  { allowsRepeats = false } = {},
): History {
  const draft = createTransactionsDraft(model);
  const { tokens } = draft.versions;
  const request = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const result = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const filter = createTransactionFilter(request, tokens);
  const invokePresence: InvokePresence = { hasInvokes: true };
  const onEnd: OnOperationEnd = (client, outcome, completion, resultOffset, events) => {
    const isOk = outcome === TX_OUTCOME.ok;
    if (isOk) validateValuesPresent(client, resultOffset, events.start[completion]!);
    beginTransaction(draft, client.process, outcome, client.openInvoke, completion);
    if (client.value >= 0) {
      request.at = client.value;
      result.at = resultOffset;
      addJepsenMicroOps(draft, request, isOk ? result : undefined);
      if (!isOk && resultOffset >= 0) {
        request.at = client.value;
        validateCompletionWrites(request, result);
      }
    }
    endTransaction(draft);
    if (draft.duplicate !== undefined && !allowsRepeats) throw duplicateWriteError(source, draft, events);
  };
  const events = readClientOperations(source, isJson, tokens, filter.isIncluded, onEnd, invokePresence);
  const checks: CheckRequest[] = [{ name: 'serializability', options: {}, named: true }];
  const history = assembleImportedHistory(events, {
    header: { run: source.name, system: 'jepsen', checks },
    bytes: source.bytes,
    body: (row, text) => displayFields(ednMapToObject(text, isJson), row),
  });
  if (draft.duplicate !== undefined) {
    if (!invokePresence.hasInvokes) throw duplicateWriteError(source, draft, events);
    setTransactions(history, { unsupported: 'the log writes a value to one key more than once' });
    reportSkippedOperations(history, filter.skipped, source, isJson, tokens, 'transactions');
    return history;
  }
  const transactions = finishTransactionsDraft(draft, {
    hasRealTime: invokePresence.hasInvokes,
    enforcesSessionOrder: false,
  });
  const treatedZerosAsInitial = treatZerosAsInitial(transactions, 'unless-nil-is-read');
  // A list usually starts empty, but a register often has a value before the test begins.
  const rebased = preloaded === undefined && model === 'register' ? assumePreloaded(transactions) : undefined;
  setTransactions(
    history,
    rebased === undefined
      ? transactions
      : { ...rebased.log, assumedInitialValue: rebased.example, assumedValues: rebased.values },
  );
  setImportWarnings(history, [
    ...(invokePresence.hasInvokes ? [] : [NO_INVOKES_WARNING]),
    ...(treatedZerosAsInitial
      ? ['no transaction writes 0, so reads of 0 are treated as reads of the initial value']
      : []),
  ]);
  reportSkippedOperations(history, filter.skipped, source, isJson, tokens, 'transactions');
  return history;
}

const NO_INVOKES_WARNING =
  'the log has no :invoke operations, so real-time order is unknown and only the order within each process is used';

/**
 * Selects the transactions. Once an `:f` is seen with a list of micro-operations, all its operations are transactions.
 */
function createTransactionFilter(value: EdnLexer, tokens: TokenTable) {
  const transactions = new Set<number>();
  const skipped: SkippedOperations = new Map();
  /** For each skipped `:f`, the byte offset of its first non-nil value. */
  const firstSkippedValue = new Map<number, number>();

  function isIncluded(op: OperationMap): boolean {
    if (transactions.has(op.f)) return true;
    value.at = op.value;
    if (op.value >= 0 && looksLikeTransaction(value)) {
      const before = firstSkippedValue.get(op.f);
      if (before !== undefined) throw unsupportedOperationError(before, op.f, tokens);
      transactions.add(op.f);
      // Earlier operations with this `:f` had no value. They were empty transactions, so do not warn about them.
      skipped.delete(op.f);
      return true;
    }
    if (op.value >= 0 && !firstSkippedValue.has(op.f)) firstSkippedValue.set(op.f, op.value);
    countSkippedOperation(skipped, op);
    return false;
  }

  return { isIncluded, skipped };
}

function validateValuesPresent(client: JepsenClient, resultOffset: number, at: number): void {
  if (client.value >= 0 && resultOffset < 0) {
    const hint = 'expected the micro-operations, with the results of the reads';
    throw new LogFormatError(at, `the :ok of ${formatProcess(client)} has no :value`, hint);
  }
  if (client.value < 0 && resultOffset >= 0) {
    const problem = `the :ok of ${formatProcess(client)} has a :value, but its :invoke does not`;
    throw new LogFormatError(at, problem, 'expected the micro-operations in the :invoke');
  }
}

/** Creates the error for the draft's duplicate write, which makes the log impossible to check. */
function duplicateWriteError(
  source: LogSource,
  { duplicate, invoked, model }: TransactionsDraft,
  events: ImportedEvents,
): LogFormatError {
  const { key, value, first, second } = duplicate!;
  const [earlier, later] = [first, second].map((t) => events.start[invoked[t]!]!).sort((a, b) => a - b) as [
    number,
    number,
  ];
  const place = `${source.isOperationList ? 'in operation' : 'on line'} ${lineNumberAt(source, earlier)}`;
  const problem = `value ${value} is written to key ${key} twice (first ${place})`;
  const alternative = model === 'register' ? '; to check repeated values, pass --model multi-register' : '';
  const hint = `values must be unique per key, so that each read identifies one write${alternative}`;
  return new LogFormatError(later, problem, hint);
}

/**
 * Returns the fields of an operation that are worth displaying. `index` is included only if it differs from the event
 * index.
 */
function displayFields(map: Record<string, unknown>, row: number): Record<string, unknown> {
  const { process: _process, type: _type, index, time: _time, ...rest } = map;
  return typeof index === 'number' && index !== row ? { index, ...rest } : rest;
}
