import type { CheckRequest } from '../../header.js';
import type { History } from '../../history.js';
import {
  beginTransaction,
  createTransactionsDraft,
  endTransaction,
  finishTransactionsDraft,
  type TransactionsDraft,
} from '../../transactions/draft.js';
import { setTransactions } from '../../transactions/from-history.js';
import { treatZerosAsInitial } from '../../transactions/initial-values.js';
import { TX_OUTCOME } from '../../transactions/model.js';
import { assumePreloaded } from '../../transactions/preloaded.js';
import type { TokenTable } from '../../transactions/tokens.js';
import { createEdnLexer, type EdnLexer } from '../edn/lexer.js';
import { ednMapToObject } from '../edn/to-js.js';
import { assembleImportedHistory, type ImportedEvents } from '../imported-events.js';
import { LogFormatError } from '../log-format-error.js';
import type { ImportOptions } from '../options.js';
import { type LogSource, lineNumberAt } from '../source.js';
import { setImportWarnings } from '../warnings.js';
import {
  formatProcess,
  type InvokePresence,
  type JepsenClient,
  type OnOperationEnd,
  readClientOperations,
} from './clients.js';
import { addJepsenMicroOps, looksLikeTransaction, validateCompletionWrites } from './micro-operations.js';
import { unsupportedWorkloadOf } from './objects.js';
import type { OperationMap } from './operation-map.js';
import {
  countSkippedOperation,
  formatOperationFunction,
  reportSkippedOperations,
  type SkippedOperations,
} from './skipped-operations.js';

/** Reads a log of transactions on lists or registers. Other operations are skipped. Throws LogFormatError. */
export function readJepsenTransactions(
  source: LogSource,
  isJson: boolean,
  model: 'append' | 'register',
  { preloaded }: ImportOptions,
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
    if (draft.duplicate !== undefined) throw duplicateWriteError(source, draft, events);
  };
  const events = readClientOperations(source, isJson, tokens, filter.isIncluded, onEnd, invokePresence);
  const checks: CheckRequest[] = [{ name: 'serializability', options: {}, named: true }];
  const history = assembleImportedHistory(events, {
    header: { run: source.name, system: 'jepsen', checks },
    bytes: source.bytes,
    body: (row, text) => displayFields(ednMapToObject(text, isJson), row),
  });
  const transactions = finishTransactionsDraft(draft, {
    hasRealTime: invokePresence.hasInvokes,
    enforcesSessionOrder: false,
  });
  const treatedZerosAsInitial = treatZerosAsInitial(transactions, 'unless-nil-is-read');
  // A list usually starts empty, but a register often has a value before the test begins.
  const rebased = preloaded === undefined && model === 'register' ? assumePreloaded(transactions) : undefined;
  setTransactions(
    history,
    rebased === undefined ? transactions : { ...rebased.log, assumedInitialValue: rebased.example },
  );
  setImportWarnings(history, [
    ...(invokePresence.hasInvokes ? [] : [NO_INVOKES_WARNING]),
    ...(treatedZerosAsInitial
      ? ['no transaction writes 0, so reads of 0 are treated as reads of the initial value']
      : []),
  ]);
  reportSkippedOperations(history, filter.skipped, source, tokens, 'transactions');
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

/** Creates the error for an operation whose value, at byte offset `at`, is not a transaction. */
export function unsupportedOperationError(at: number, f: number, tokens: TokenTable): LogFormatError {
  const workload = unsupportedWorkloadOf(tokens, f);
  if (workload !== undefined)
    return new LogFormatError(at, `unsupported workload: ${workload}`, 'see specs/logs.md for the supported workloads');
  const problem = `the :value of ${formatOperationFunction(tokens, f)} is not a list of micro-operations`;
  const hint = 'expected transactions such as [[:append 3 1] [:r 4 nil]] or [[:w 3 1] [:r 4 nil]], or bank transfers';
  return new LogFormatError(at, problem, hint);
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
export function duplicateWriteError(
  source: LogSource,
  { duplicate, invoked }: TransactionsDraft,
  events: ImportedEvents,
): LogFormatError {
  const { key, value, first, second } = duplicate!;
  const [earlier, later] = [first, second].map((t) => events.start[invoked[t]!]!).sort((a, b) => a - b) as [
    number,
    number,
  ];
  const problem = `value ${value} is written to key ${key} twice (first on line ${lineNumberAt(source, earlier)})`;
  return new LogFormatError(later, problem, 'values must be unique per key, so that each read identifies one write');
}

/**
 * Returns the fields of an operation that are worth displaying. `index` is included only if it differs from the event
 * index.
 */
function displayFields(map: Record<string, unknown>, row: number): Record<string, unknown> {
  const { process: _process, type: _type, index, time: _time, ...rest } = map;
  return typeof index === 'number' && index !== row ? { index, ...rest } : rest;
}
