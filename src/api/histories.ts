import { isJepsenBankLog } from '../app/check-selection.js';
import { importOptionsOf, type LogSettings } from '../app/import-options.js';
import { UsageError, unknownValueError } from '../app/usage-error.js';
import type { History } from '../history/history.js';
import { HistoryError } from '../history/io/errors.js';
import { LOG_FORMATS, readLog } from '../history/logs/read-log.js';
import { createLogSource } from '../history/logs/source.js';
import { replaceLargeInteger } from '../support/exact-numbers.js';
import { describeArgument, validateOptions } from './arguments.js';
import { withTrimmedStack } from './trim-stack.js';

/**
 * A client event in the format of Jepsen and Elle. An operation begins with `invoke` and completes with `ok`, `fail` or
 * `info`.
 */
export interface Operation {
  process: number | string;
  type: 'invoke' | 'ok' | 'fail' | 'info';
  /** The operation's name, such as `txn`, `read`, `write`, `cas` or `transfer`. */
  f: string;
  value?: unknown;
  /** The object that the operation accesses, if the history has several. */
  key?: unknown;
}

/** Facts that an imported log does not contain. */
export interface ReadOptions {
  /** The log's format. By default it is detected from the start of the file. */
  format?: string;
  /** The sum of all balances in a Jepsen bank test. */
  total?: number;
  /** Whether balances in a Jepsen bank test may be negative. */
  negativeBalances?: boolean;
  /** Whether a value that is read but never written existed before the log began. */
  preloaded?: boolean;
  /** The value of every register or map key before the log began, written as in the log: `'0'` or `'"text"'`. */
  initial?: string;
  /** Whether a register read of nil found no value (`absent`), or has an unknown result, as in Knossos (`ignore`). */
  nilReads?: 'absent' | 'ignore';
}

export const READ_OPTIONS = {
  format: 'string',
  total: 'number',
  negativeBalances: 'boolean',
  preloaded: 'boolean',
  initial: 'string',
  nilReads: 'string',
} as const;

/** The file that each history was read from. */
const sourceFiles = new WeakMap<History, string>();
export const sourceFileOf = (history: History): string | undefined => sourceFiles.get(history);
export const rememberSourceFile = (history: History, file: string): void => void sourceFiles.set(history, file);

/**
 * Reads a Touchstone history or imports the log of another tool.
 *
 * @param file The path of the log.
 * @throws If the file cannot be read or parsed.
 * @example
 * const history = readHistory('bank.edn', { total: 100 });
 */
export function readHistory(file: string, options: ReadOptions = {}): History {
  return withTrimmedStack(readHistory, () => {
    if (typeof file !== 'string')
      throw new UsageError(`readHistory expects the path of a log, but got ${describeArgument(file)}.`);
    validateOptions(options, 'readHistory', READ_OPTIONS);
    return importFile(file, options);
  });
}

/** Like `readHistory`, with validated options that may include the model. */
export function importFile(file: string, options: ReadOptions & LogSettings): History {
  const { format, total, negativeBalances } = options;
  if (format !== undefined && !Object.hasOwn(LOG_FORMATS, format))
    throw unknownValueError('format', format, Object.keys(LOG_FORMATS));
  const history = readLog(file, format, importOptionsOf(options));
  if ((total !== undefined || negativeBalances === true) && !isJepsenBankLog(history))
    process.emitWarning(`total and negativeBalances apply only to a Jepsen bank test, and ${file} is not one.`);
  rememberSourceFile(history, file);
  return history;
}

/**
 * Builds a history from operations in memory.
 *
 * @param operations The invocations and completions, in the order in which they happened.
 * @example
 * const history = historyOf([
 *   { process: 0, type: 'invoke', f: 'write', value: 1 },
 *   { process: 0, type: 'ok', f: 'write', value: 1 },
 * ]);
 */
export function historyOf(operations: Iterable<Operation>): History {
  return withTrimmedStack(historyOf, () => importOperations(operations, {}));
}

/** Like `historyOf`, with settings that may include the model. */
export function importOperations(operations: Iterable<Operation>, settings: LogSettings): History {
  if (typeof (operations as Partial<Iterable<Operation>> | undefined)?.[Symbol.iterator] !== 'function')
    throw new UsageError(
      `historyOf expects a list of operations {process, type, f, value}, but got ${describeArgument(operations)}.`,
    );
  if (LOG_FORMATS.json === undefined)
    throw new UsageError('this build of Touchstone cannot read a list of operations.');
  const lines = Array.from(operations, (operation, i) => JSON.stringify(operation, rejectNonJson(i + 1)) ?? 'null');
  try {
    const source = createLogSource(Buffer.from(lines.join('\n')), 'operations');
    return LOG_FORMATS.json.read({ ...source, isOperationList: true }, importOptionsOf(settings));
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const { line, problem, hint } = error;
    throw new UsageError(`historyOf: operation ${line}: ${problem}; ${hint}.`);
  }
}

/** Returns a JSON replacer that throws for values that `JSON.stringify` would silently drop or change. */
function rejectNonJson(number: number): typeof replaceLargeInteger {
  return function (key, value) {
    const isUnrepresentable =
      (typeof value === 'number' && !Number.isFinite(value)) ||
      ['function', 'symbol'].includes(typeof value) ||
      value instanceof Map ||
      value instanceof Set;
    if (!isUnrepresentable) return replaceLargeInteger.call(this, key, value);
    const what = typeof value === 'object' ? 'a Map or a Set' : String(value);
    throw new UsageError(
      `historyOf: operation ${number}: ${key} is ${what}; expected a number, string, array or plain object.`,
    );
  };
}
