import { UsageError, unknownNameError } from '../app/usage-error.js';
import type { History } from '../history/history.js';
import { LOG_FORMATS, readLog } from '../history/import/formats.js';
import { readJepsen } from '../history/import/jepsen/read.js';
import { createLogSource } from '../history/import/source.js';
import { HistoryError } from '../history/io/errors.js';
import { describeArgument, validateOptionNames } from './arguments.js';
import { withTrimmedStack } from './trim-stack.js';

/** One event of a client, as Jepsen and Elle have them: an operation begins with `invoke` and ends with one of the others. */
export interface Operation {
  process: number | string;
  type: 'invoke' | 'ok' | 'fail' | 'info';
  /** What it is: `txn`, `read`, `write`, `cas`, `transfer`, ... */
  f: string;
  value?: unknown;
  /** Which object, where there are several. */
  key?: unknown;
}

/** What the log of another tool does not tell. */
export interface ReadOptions {
  /** What kind of log it is, where its beginning does not show it. */
  format?: string;
  /** What the accounts of a Jepsen bank hold in all, and whether they may be below zero. */
  total?: number;
  negativeBalances?: boolean;
  /** Whether what transactions read and nobody wrote was there before the log began. */
  preloaded?: boolean;
}

export const READ_OPTIONS = ['format', 'total', 'negativeBalances', 'preloaded'] as const;

/** Which file a history was read from. */
const sourceFiles = new WeakMap<History, string>();
export const sourceFileOf = (history: History): string | undefined => sourceFiles.get(history);
export const rememberSourceFile = (history: History, file: string): void => void sourceFiles.set(history, file);

/** The history of a run, or the log of another tool. */
export function readHistory(file: string, options: ReadOptions = {}): History {
  return withTrimmedStack(readHistory, () => {
    if (typeof file !== 'string')
      throw new UsageError(`readHistory takes the path of a log; it was given ${describeArgument(file)}.`);
    validateOptionNames(options, 'readHistory', READ_OPTIONS);
    const { format, total, negativeBalances, preloaded } = options;
    if (format !== undefined && !Object.hasOwn(LOG_FORMATS, format))
      throw unknownNameError('format', format, Object.keys(LOG_FORMATS));
    const history = readLog(file, format, {
      ...(total !== undefined && { totalAmount: total }),
      ...(negativeBalances !== undefined && { negativeBalances }),
      ...(preloaded !== undefined && { preloaded }),
    });
    rememberSourceFile(history, file);
    return history;
  });
}

/** The history of operations that a test holds in memory, in the order in which they happened. */
export function historyOf(operations: Iterable<Operation>): History {
  return withTrimmedStack(historyOf, () => {
    if (typeof (operations as Partial<Iterable<Operation>> | undefined)?.[Symbol.iterator] !== 'function')
      throw new UsageError(
        `historyOf takes a list of operations {process, type, f, value}; it was given ${describeArgument(operations)}.`,
      );
    const lines = Array.from(operations, (operation, i) => JSON.stringify(operation, rejectNonJson(i + 1)) ?? 'null');
    try {
      return readJepsen(createLogSource(Buffer.from(lines.join('\n')), 'operations'), true);
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
      const { line, problem, hint } = error;
      throw new UsageError(
        `operation ${line} given to historyOf: ${problem.replace(/of line (?=\d)/g, 'number ')}; ${hint}.`,
      );
    }
  });
}

/** JSON knows less than JavaScript, and would say something else without a word. */
function rejectNonJson(number: number): (this: unknown, key: string, value: unknown) => unknown {
  return (key, value) => {
    const isUnrepresentable =
      (typeof value === 'number' && !Number.isFinite(value)) ||
      ['bigint', 'function', 'symbol'].includes(typeof value) ||
      value instanceof Map ||
      value instanceof Set;
    if (!isUnrepresentable) return value;
    const what = typeof value === 'object' ? 'a Map or a Set' : String(value);
    throw new UsageError(
      `operation ${number} given to historyOf: ${key} is ${what}; expected numbers, texts, lists and plain objects.`,
    );
  };
}
