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
import type { ImportOptions } from './read.js';
import {
  countSkippedOperation,
  formatOperationFunction,
  type SkippedOperations,
  skippedOperationWarnings,
} from './skipped-operations.js';

/** A log of transactions over lists or registers; operations of another kind are left out. Throws LogProblem. */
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
  const events = readClientOperations(source, isJson, tokens, filter.isJudged, onEnd, invokePresence);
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
  const treatedZerosAsInitial = treatZerosAsInitial(transactions, 'where no read finds nothing');
  // A list is there when somebody appends to it; a register mostly was before.
  const rebased = preloaded === undefined && model === 'register' ? assumePreloaded(transactions) : undefined;
  setTransactions(
    history,
    rebased === undefined ? transactions : { ...rebased.log, assumedInitialValue: rebased.example },
  );
  setImportWarnings(history, [
    ...(invokePresence.hasInvokes ? [] : [NO_INVOKES_WARNING]),
    ...skippedOperationWarnings(filter.leftOut, source, tokens, 'transaction'),
    ...(treatedZerosAsInitial ? ['0, which nobody writes, was taken for what keys hold at the start'] : []),
  ]);
  return history;
}

const NO_INVOKES_WARNING =
  'it has no :invoke, so that real time is unknown: only the operations of one process are known to follow each other';

/** Which operations are transactions: those of every `:f` that a list of micro-operations was seen of. */
function createTransactionFilter(value: EdnLexer, tokens: TokenTable) {
  const transactions = new Set<number>();
  const skipped: SkippedOperations = new Map();
  /** By `:f` that is left out: where its first value stands. */
  const firstSkippedValue = new Map<number, number>();

  function isIncluded(op: OperationMap): boolean {
    if (transactions.has(op.f)) return true;
    value.at = op.value;
    if (op.value >= 0 && looksLikeTransaction(value)) {
      const before = firstSkippedValue.get(op.f);
      if (before !== undefined) throw unsupportedOperationError(before, op.f, tokens);
      transactions.add(op.f);
      // Those without a value were transactions of nothing.
      skipped.delete(op.f);
      return true;
    }
    if (op.value >= 0 && !firstSkippedValue.has(op.f)) firstSkippedValue.set(op.f, op.value);
    countSkippedOperation(skipped, op);
    return false;
  }

  return { isJudged: isIncluded, leftOut: skipped };
}

/** Why an operation's value, which stands there, is none of a transaction. */
export function unsupportedOperationError(at: number, f: number, tokens: TokenTable): LogFormatError {
  const workload = unsupportedWorkloadOf(tokens, f);
  if (workload !== undefined)
    return new LogFormatError(
      at,
      `this is the workload of ${workload}, which is not judged`,
      'specs/logs.md says what is',
    );
  const problem = `the :value of an operation ${formatOperationFunction(tokens, f)} is no list of micro-operations`;
  const hint =
    'expected transactions such as [[:append 3 1] [:r 4 nil]] or [[:w 3 1] [:r 4 nil]], or transfers of a bank';
  return new LogFormatError(at, problem, hint);
}

function validateValuesPresent(client: JepsenClient, resultOffset: number, at: number): void {
  if (client.value >= 0 && resultOffset < 0) {
    const hint = 'expected the micro-operations with what was read';
    throw new LogFormatError(at, `an ok operation of ${formatProcess(client)} has no :value`, hint);
  }
  if (client.value < 0 && resultOffset >= 0) {
    const problem = `the :invoke of this operation of ${formatProcess(client)} has no :value`;
    throw new LogFormatError(at, problem, 'expected the micro-operations that are asked for');
  }
}

/** Why a value that is written again makes a log that nobody can judge. */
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
  const problem = `value ${value} is written to key ${key} again, after line ${lineNumberAt(source, earlier)}`;
  return new LogFormatError(
    later,
    problem,
    'no value is written to a key twice, or nobody can say which write a read found',
  );
}

/** What of an operation's map is worth a line; its index, where the log counts otherwise than we do. */
function displayFields(map: Record<string, unknown>, row: number): Record<string, unknown> {
  const { process: _process, type: _type, index, time: _time, ...rest } = map;
  return typeof index === 'number' && index !== row ? { index, ...rest } : rest;
}
