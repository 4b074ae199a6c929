import type { History } from '../../history.js';
import type { ObjectKind } from '../../object-log.js';
import { createTokenTable } from '../../transactions/tokens.js';
import { createEdnLexer } from '../edn/lexer.js';
import type { LogFormatError } from '../log-format-error.js';
import type { ImportOptions } from '../options.js';
import { type LogSource, toHistoryError } from '../source.js';
import { bankOperationOf, readJepsenBank } from './bank.js';
import { isNonClientOperation } from './clients.js';
import { detectJepsenModel, looksLikeTransaction } from './micro-operations.js';
import { objectKindOf, readJepsenObjects } from './objects.js';
import { createOperationMap, readNextOperation } from './operation-map.js';
import { looksLikeSet, readJepsenSet, setOperationOf } from './sets.js';
import { readJepsenTransactions, unsupportedOperationError } from './transactions.js';

/**
 * Reads a history from Jepsen, Elle or Maelstrom, in EDN or JSON. It is a sequence of operation maps such as
 * `{:process 0, :type :invoke, :f :txn, :value [...], :index 0, :time 0}`, optionally enclosed in a vector or list.
 *
 * The supported workloads are transactions on lists (`:append`, `:r`) or registers (`:w`, `:r`), bank, set, and
 * operations on single objects. Nemesis operations are ignored. Client operations from other workloads are skipped with
 * a warning. Throws HistoryError.
 */
export function readJepsen(source: LogSource, isJson: boolean, options: ImportOptions = {}, isExact = false): History {
  try {
    const workload = detectWorkload(source, isJson);
    if (workload === 'set') return readJepsenSet(source, isJson);
    if (typeof workload === 'object') return readJepsenObjects(source, isJson, workload.object, { isExact });
    return workload === 'bank'
      ? readJepsenBank(source, isJson, options)
      : readJepsenTransactions(source, isJson, workload, options);
  } catch (error) {
    throw toHistoryError(error, source);
  }
}

/** Detects the workload from the first operations that identify it. Throws LogFormatError if it is not supported. */
function detectWorkload(
  source: LogSource,
  isJson: boolean,
): 'append' | 'register' | 'bank' | 'set' | { object: ObjectKind } {
  const tokens = createTokenTable();
  const lexer = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const valueLexer = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const op = createOperationMap();
  let hasTransactions = false;
  let hasBalances = false;
  let hasValues = false;
  const setOperations = new Set<string>();
  /** The error for the first unrecognized operation. */
  let problem: LogFormatError | undefined;
  while (readNextOperation(lexer, op)) {
    if (isNonClientOperation(op, undefined, tokens)) continue;
    const f = bankOperationOf(tokens, op.f);
    if (f === 'transfer') return 'bank';
    const object = objectKindOf(tokens, op.f);
    const hasNoValue = op.value < 0;
    if (hasNoValue && (object === 'mutex' || object === 'queue')) return { object };
    if (hasNoValue) continue;
    valueLexer.at = op.value;
    const setOperation = setOperationOf(tokens, op.f);
    if (setOperation === 'add' || (setOperation === 'read' && looksLikeSet(valueLexer)))
      setOperations.add(setOperation);
    if (setOperations.size === 2) return 'set';
    if (!looksLikeTransaction(valueLexer) && object !== undefined) return { object };
    if (looksLikeTransaction(valueLexer)) {
      hasTransactions = true;
      const model = detectJepsenModel(valueLexer);
      if (model !== undefined) return model;
    } else if (f === 'read' && source.bytes[op.value] === 123) hasBalances = true;
    else if (f === 'read' && source.bytes[op.value] !== 91) hasValues = true;
    else problem ??= unsupportedOperationError(op.value, op.f, tokens);
  }
  if (hasTransactions) return 'register';
  if (hasBalances) return 'bank';
  if (problem !== undefined) throw problem;
  if (hasValues) return { object: 'register' };
  return 'register';
}
