import type { Checker } from '../../checkers/base/checker.js';
import { hasHeld } from '../../checkers/base/hazards.js';
import { isBlocking } from '../../checkers/base/obligation.js';
import type { CustomModel } from '../../checkers/base/user-model.js';
import type { Verdict } from '../../checkers/base/verdict.js';
import { LEVEL_ALIASES, type SelectableLevel } from '../../checkers/engines/transactions/levels.js';
import { CHECKERS } from '../../checkers/registry.js';
import { adaptCustomChecker, type CustomChecker } from '../../checkers/verdict/custom-checker.js';
import { looksLikeRules } from '../../checkers/verdict/rules/parse-rules.js';
import type { AnyRules } from '../../checkers/verdict/rules/types.js';
import {
  adaptCustomModel,
  type CheckSelection,
  validateCheckerNames,
  validateCheckSelection,
} from '../app/check-selection.js';
import { buildHistoryReport, runSelectedChecks, selectsChecks } from '../app/history-report.js';
import { formatStartFlags } from '../app/import-options.js';
import { VERDICT_OPTIONS } from '../app/options/option-table.js';
import type { Requirements } from '../app/options/run-request.js';
import { parseOptions } from '../app/options/run-request.js';
import { UsageError, unknownValueError } from '../app/usage-error.js';
import type { History } from '../history/history.js';
import type { System } from '../system/system.js';
import { describeArgument, optionTypesOf, toOptionFlags, validateOptions } from './arguments.js';
import {
  importFile,
  importOperations,
  type Operation,
  READ_OPTIONS,
  type ReadOptions,
  sourceFileOf,
} from './histories.js';
import type { VerdictOptions } from './option-types.js';
import { createApiResult, type Result, reportOfApiResult, systemOfResult } from './result.js';
import { resolveSystemOption, type SystemOption } from './system-option.js';
import { withTrimmedStack } from './trim-stack.js';

/** Selects what `check` checks. By default it runs the checks that the history's header lists. */
export interface CheckOptions extends ReadOptions, VerdictOptions {
  /** The user's system that the history is of. Without it, the verdict of the system's own checkers is unknown. */
  system?: SystemOption;
  /** Run only these checkers: built-in ones by name (see `touchstone list checkers`) and custom ones as objects. */
  checkers?: readonly (string | CustomChecker | AnyRules)[];
  /** Check transactions at this isolation level. */
  level?: SelectableLevel | 'strict';
  /** Check single-object operations for linearizability against this model: a built-in one by name, or your own. */
  model?: 'bank' | 'register' | 'map' | 'multi-register' | 'mutex' | 'queue' | (string & {}) | CustomModel;
}

/** What to check: full options, the name of a checker or isolation level, a custom checker, or rules. */
export type Property = CheckOptions | string | CustomChecker | AnyRules;

/** The input of `check`: the path of a log, a history, a list of operations, or the result of a run. */
export type Log = string | History | Iterable<Operation> | Result;

const OPTIONS = {
  system: 'string or object',
  checkers: 'list',
  level: 'string',
  model: 'string or object',
  ...optionTypesOf(VERDICT_OPTIONS),
  ...READ_OPTIONS,
} as const;

/**
 * Checks a history.
 *
 * @param log The history to check.
 * @param property What to check. By default, the checks that the history's header lists.
 * @throws If the log cannot be read or an option is invalid. A violation is returned, not thrown.
 * @example
 * const result = check('store/latest/history.edn', 'snapshot-isolation');
 * if (result.verdict !== 'pass') console.error(result.explain());
 */
export function check(log: Log, property: Property = {}): Result {
  return withTrimmedStack(check, () => {
    const options = toCheckOptions(property, systemOfResult(log));
    const existingReport = reportOfApiResult(log);
    if (existingReport !== undefined && Object.keys(options).length === 0) return log as Result;
    const selection = toCheckSelection({ system: systemOfResult(log), ...options });
    const history = toHistory(log, options);
    const file = sourceFileOf(history);
    const checks = runSelectedChecks(history, selection);
    // A history does not record a checker that was added to its run, so only the run's result has that verdict.
    const isLost = (earlier: Verdict) =>
      !hasHeld(earlier) && checks.every(({ checker }) => checker !== earlier.checker);
    // The same holds for what other runs showed, such as the nearby schedules of a kept failure.
    const isOpenElsewhere = existingReport?.obligations?.some((one) => one.kind === 'search' && isBlocking(one));
    if (
      !selectsChecks(selection) &&
      existingReport?.verdict !== 'pass' &&
      (isOpenElsewhere || existingReport?.checks.some(isLost))
    )
      return log as Result;
    const { history: _, ...report } = buildHistoryReport(
      history,
      file ?? 'the history',
      checks,
      selection,
      DEFAULT_INVOCATION,
    );
    // `touchstone show` cannot load a custom checker or model that was passed as an object, so do not suggest it then.
    const canBeShown =
      file !== undefined &&
      typeof options.system !== 'object' &&
      selection.customModel === undefined &&
      selection.checkers?.every((one) => typeof one === 'string') !== false;
    return createApiResult(
      { ...report, ...(canBeShown && { history: file, showFlags: toShowFlags(options) }) },
      history,
      selection.system,
    );
  });
}

/** The command that reports use when they suggest a command line. */
export const DEFAULT_INVOCATION = ['npx', 'touchstone'];

function toCheckOptions(property: Property, system: System | undefined): CheckOptions {
  if (typeof property !== 'string') {
    if (typeof (property as Partial<CustomChecker> | null)?.check === 'function' || looksLikeRules(property))
      return { checkers: [property as CustomChecker] };
    validateOptions(property, 'check', OPTIONS);
    return property as CheckOptions;
  }
  if (Object.hasOwn(CHECKERS, property) || isOwnChecker(property, system)) return { checkers: [property] };
  if (Object.hasOwn(LEVEL_ALIASES, property)) return { level: property as SelectableLevel };
  throw unknownValueError('checker or isolation level', property, [
    ...Object.keys(CHECKERS),
    ...Object.keys(LEVEL_ALIASES),
  ]);
}

function isOwnChecker(name: string, system: System | undefined): boolean {
  return system?.checkers?.some((checker) => checker.name === name) === true;
}

function toCheckSelection(options: CheckOptions): CheckSelection & Requirements {
  const { system: givenSystem, checkers, level, model } = options;
  const isCustom = typeof model === 'object' && model !== null;
  validateCheckSelection(isCustom ? { level, hasCustomModel: true } : { level, model });
  const system = givenSystem ? resolveSystemOption(givenSystem) : undefined;
  return {
    ...(system !== undefined && { system }),
    ...(checkers !== undefined && { checkers: resolveCheckerOption(checkers, system) }),
    ...(level !== undefined && { level }),
    ...(isCustom ? { customModel: adaptCustomModel(model, 'the model') } : model !== undefined && { model }),
    ...parseOptions(toOptionFlags(options, VERDICT_OPTIONS), VERDICT_OPTIONS),
  };
}

/** Validates built-in checker names and adapts custom checkers. Throws UsageError or CheckerError. */
export function resolveCheckerOption(
  given: readonly (string | CustomChecker | AnyRules)[],
  system?: System,
): (string | Checker)[] {
  const checkers = given.map((checker, i) => {
    if (typeof checker !== 'string')
      return adaptCustomChecker(checker, `checker ${(checker as CustomChecker)?.name ?? i + 1}`);
    if (Object.hasOwn(CHECKERS, checker) || isOwnChecker(checker, system)) return checker;
    throw unknownValueError(
      'checker',
      checker,
      Object.keys(CHECKERS),
      ' Pass a custom checker as an object, not a path.',
    );
  });
  validateCheckerNames(checkers);
  return checkers;
}

/** The read options that also apply to a list of operations. */
const LIST_OPTIONS = ['preloaded', 'initial', 'nilReads'];

function toHistory(log: Log, options: CheckOptions): History {
  if (typeof log === 'string') return importFile(log, options);
  const isList = typeof (log as Partial<Iterable<Operation>> | null)?.[Symbol.iterator] === 'function';
  const readOption = Object.keys(READ_OPTIONS)
    .filter((name) => !(isList && LIST_OPTIONS.includes(name)))
    .find((name) => options[name as keyof ReadOptions] !== undefined);
  if (readOption !== undefined)
    throw new UsageError(`the ${readOption} option applies only when the log is a file path.`);
  if (reportOfApiResult(log) !== undefined) return (log as Result).history;
  const { header, kindOf } = (log ?? {}) as Partial<History>;
  if (header !== undefined && typeof kindOf === 'function') return log as History;
  if (isList) return importOperations(log as Iterable<Operation>, options);
  throw new UsageError(
    `check expects the path of a log, a history or a list of operations, but got ${describeArgument(log)}.`,
  );
}

function toShowFlags(options: CheckOptions): string[] {
  const { checkers = [], level, model, format, total, negativeBalances, system } = options;
  const flags = Object.entries({ system, level, model, format, total }).filter(([, value]) => value !== undefined);
  return [
    ...checkers.flatMap((name) => ['--checker', name as string]),
    ...flags.flatMap(([name, value]) => [`--${name}`, String(value)]),
    ...(negativeBalances === true ? ['--negative-balances'] : []),
    ...formatStartFlags(options),
  ];
}
