import type { Checker } from '../../checkers/core/checker.js';
import { CHECKERS } from '../../checkers/registry.js';
import { type IsolationLevel, LEVEL_ALIASES } from '../../checkers/serializability/levels.js';
import { type CheckSelection, validateCheckerNames, validateCheckSelection } from '../app/check-selection.js';
import { adaptCustomChecker, type CustomChecker } from '../app/custom-checker.js';
import { buildHistoryReport, runSelectedChecks, withImportWarnings } from '../app/history-report.js';
import { UsageError, unknownNameError } from '../app/usage-error.js';
import type { History } from '../history/history.js';
import { importWarningsOf } from '../history/import/warnings.js';
import { describeArgument, validateOptionNames } from './arguments.js';
import { historyOf, type Operation, READ_OPTIONS, type ReadOptions, readHistory, sourceFileOf } from './histories.js';
import { createApiResult, type Result, reportOfApiResult } from './result.js';
import { withTrimmedStack } from './trim-stack.js';

/** What has to hold. Nothing: what the history itself asks for. */
export interface CheckOptions extends ReadOptions {
  /** Only these: ours by their names (`touchstone list checkers`), and your own. */
  checkers?: readonly (string | CustomChecker)[];
  /** Judge transactions, and at this isolation level. */
  level?: IsolationLevel | 'strict';
  /** Judge single objects, and as this kind of them. */
  model?: 'bank' | 'register' | 'map' | 'multi-register' | 'mutex' | 'queue';
  /** Take on trust what only the nodes' own events could show. */
  blackBox?: boolean;
  /** The least share of operations that have to succeed, from 0 to 1. */
  minOk?: number;
}

/** The same in a word: a checker, or an isolation level. */
export type Property = CheckOptions | string | CustomChecker;

/** What can be judged: a file, a history, operations in memory, or what came of a run. */
export type Log = string | History | Iterable<Operation> | Result;

const OPTIONS = ['checkers', 'level', 'model', 'blackBox', 'minOk', ...READ_OPTIONS];

/** Judges a history, all of it or one property. */
export function check(log: Log, property: Property = {}): Result {
  return withTrimmedStack(check, () => {
    const options = toCheckOptions(property);
    const existingReport = reportOfApiResult(log);
    if (existingReport !== undefined && Object.keys(options).length === 0) return log as Result;
    const selection = toCheckSelection(options);
    const history = toHistory(log, options);
    const file = sourceFileOf(history);
    const checks = withImportWarnings(runSelectedChecks(history, selection), importWarningsOf(history));
    const { history: _, ...report } = buildHistoryReport(
      history,
      file ?? 'the history',
      checks,
      selection,
      DEFAULT_INVOCATION,
    );
    // Nobody but this process can ask for checkers that are in no file.
    const canBeShown = file !== undefined && selection.checkers?.every((one) => typeof one === 'string') !== false;
    return createApiResult(
      { ...report, ...(canBeShown && { history: file, showFlags: toShowFlags(options) }) },
      history,
    );
  });
}

/** How a user calls the program on the command line. */
export const DEFAULT_INVOCATION = ['npx', 'touchstone'];

function toCheckOptions(property: Property): CheckOptions {
  if (typeof property !== 'string') {
    if (typeof (property as Partial<CustomChecker> | null)?.check === 'function')
      return { checkers: [property as CustomChecker] };
    validateOptionNames(property, 'check', OPTIONS);
    return property as CheckOptions;
  }
  if (Object.hasOwn(CHECKERS, property)) return { checkers: [property] };
  if (Object.hasOwn(LEVEL_ALIASES, property)) return { level: property as IsolationLevel };
  throw unknownNameError('checker or isolation level', property, [
    ...Object.keys(CHECKERS),
    ...Object.keys(LEVEL_ALIASES),
  ]);
}

function toCheckSelection({
  checkers,
  level,
  model,
  blackBox,
  minOk,
}: CheckOptions): CheckSelection & { blackBox?: boolean; minOk?: number } {
  validateCheckSelection({ level, model });
  validateMinOk(minOk);
  return {
    ...(checkers !== undefined && { checkers: resolveCheckerOption(checkers) }),
    ...(level !== undefined && { level }),
    ...(model !== undefined && { model }),
    ...(blackBox !== undefined && { blackBox }),
    ...(minOk !== undefined && { minOk }),
  };
}

/** Throws UsageError. */
export function validateMinOk(minOk: number | undefined): void {
  if (minOk !== undefined && !(minOk >= 0 && minOk <= 1))
    throw new UsageError(`minOk is ${describeArgument(minOk)}: it is a share, from 0 to 1.`);
}

/** Ours by their names, and others ready to judge by. Throws UsageError and CheckerError. */
export function resolveCheckerOption(given: readonly (string | CustomChecker)[]): (string | Checker)[] {
  if (!Array.isArray(given))
    throw new UsageError(`checkers is ${describeArgument(given)}: it is a list of names and checkers.`);
  const found = given.map((one, i) => {
    if (typeof one !== 'string') return adaptCustomChecker(one, `checker ${one?.name ?? i + 1}`);
    if (Object.hasOwn(CHECKERS, one)) return one;
    throw unknownNameError(
      'checker',
      one,
      Object.keys(CHECKERS),
      ' One of your own is given as it is, not by its file.',
    );
  });
  validateCheckerNames(found);
  return found;
}

function toHistory(log: Log, options: CheckOptions): History {
  const { format, total, negativeBalances } = options;
  const readOption = READ_OPTIONS.find((name) => options[name] !== undefined);
  if (typeof log === 'string') return readHistory(log, { format, total, negativeBalances } as ReadOptions);
  if (readOption !== undefined) throw new UsageError(`${readOption} says how a file is read, and there is none.`);
  if (reportOfApiResult(log) !== undefined) return (log as Result).history;
  const { header, kindOf } = (log ?? {}) as Partial<History>;
  if (header !== undefined && typeof kindOf === 'function') return log as History;
  if (typeof (log as Partial<Iterable<Operation>> | null)?.[Symbol.iterator] === 'function')
    return historyOf(log as Iterable<Operation>);
  throw new UsageError(
    `there is nothing to judge in ${describeArgument(log)}: expected the path of a log, a history, or a list of operations.`,
  );
}

function toShowFlags({ checkers = [], level, model, format }: CheckOptions): string[] {
  const flags = Object.entries({ level, model, format }).filter(([, value]) => value !== undefined);
  return [
    ...checkers.flatMap((name) => ['--checker', name as string]),
    ...flags.flatMap(([name, value]) => [`--${name}`, value!]),
  ];
}
