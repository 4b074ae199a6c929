import { isDeepStrictEqual } from 'node:util';
import type { Checker } from '../../checkers/base/checker.js';
import { type CustomModel, findModelProblem, MODEL_EXAMPLE } from '../../checkers/base/user-model.js';
import { LEVEL_ALIASES, SELECTABLE_LEVELS, UNSUPPORTED_LEVELS } from '../../checkers/engines/transactions/levels.js';
import { invariants } from '../../checkers/more/invariants/checker.js';
import { CHECKER_ALIASES, CHECKERS, isBuiltInChecker } from '../../checkers/registry.js';
import { attachModel, bindModel } from '../../checkers/verdict/model-checkers.js';
import { type CheckerRequest, createCheckerRequest, withInvariantsCheck } from '../../checkers/verdict/run-checkers.js';
import type { CheckRequest } from '../history/header.js';
import type { History } from '../history/history.js';
import { recordedCheckersOf } from '../run/recorded-system.js';
import type { System } from '../system/system.js';
import { findNamedModel, MODEL_NAMES, type NamedModel, UNSUPPORTED_MODELS } from './model-names.js';
import { ensureSystemOfHistory } from './system-argument.js';
import { UsageError, unknownValueError } from './usage-error.js';

/** The checks that the user selected. If no field is set, the history's header decides. */
export interface CheckSelection {
  /** Run only these checkers: built-in ones by name, custom ones as objects. */
  checkers?: readonly (string | Checker)[];
  /** The isolation level at which transactions are checked, as a key of `LEVEL_ALIASES`. */
  level?: string;
  /** The model that the log is checked against, as a key of `MODEL_NAMES`. */
  model?: string;
  /** The linearizability checker for a user's own model. It replaces the built-in one. */
  customModel?: Checker;
  /** The user's system that the history is of. It supplies the system's own checkers. */
  system?: System;
}

/** Returns the checker for `customModel`. `label` identifies the model in messages. Throws UsageError if it is no model. */
export function adaptCustomModel(candidate: unknown, label: string): Checker {
  const problem = findModelProblem(candidate);
  if (problem !== undefined)
    throw new UsageError(`${label} is not a model: ${problem}. A model is an object such as ${MODEL_EXAMPLE}.`);
  return bindModel('linearizability', { model: candidate as CustomModel, label });
}

/** The checker that `level` selects. */
const LEVEL_CHECKER = 'serializability';

/**
 * Decides which checks to run. It uses the first of these that is not empty: the user's selection (with the options in
 * the header), the checks in the header, the default checks of the system's spec, all checkers. Unless the
 * user selected the checks, `invariants` runs exactly if it is listed or a node reported an invariant.
 */
export function selectChecks(history: History, selection: CheckSelection = {}): CheckerRequest[] {
  if (selection.system !== undefined) ensureSystemOfHistory(selection.system, history);
  const own = recordedCheckersOf(history.header, selection.system);
  // A history must not be able to replace a built-in checker.
  const isOwn = ({ name, custom }: CheckerRequest) => custom === undefined && own.has(name) && !isBuiltInChecker(name);
  const requests = selectRequests(history, selection).map((request) =>
    isOwn(request) ? { ...request, custom: own.get(request.name)! } : request,
  );
  return attachModel(requests, selection.system ?? history.header);
}

function selectRequests(
  history: History,
  { checkers, level, model, customModel, system }: CheckSelection = {},
): CheckerRequest[] {
  if (customModel !== undefined)
    return [...(checkers ?? []).filter((one) => one !== customModel.name), customModel].map((one) =>
      createCheckerRequest(one),
    );
  const { header } = history;
  const named = findNamedModel(model);
  const optionsOf = (name: string): CheckRequest['options'] => ({
    ...header.spec.checkOptions?.[name],
    ...header.checks.find((check) => check.name === name)?.options,
    ...(name === named?.checker && named.options),
    ...(level !== undefined && name === LEVEL_CHECKER && { level: LEVEL_ALIASES[level] }),
  });
  if (checkers !== undefined || level !== undefined || model !== undefined) {
    const selected = new Set([
      ...(checkers ?? []),
      ...(level === undefined ? [] : [LEVEL_CHECKER]),
      ...(named === undefined ? [] : checkersOfModel(named, history)),
    ]);
    return [...selected].map((checker) =>
      createCheckerRequest(checker, typeof checker === 'string' ? optionsOf(checker) : {}),
    );
  }
  const recorded = header.host === 'import' ? header.checks.map(withDefaultLevel) : header.checks;
  const all = Object.keys(CHECKERS).filter((name) => name !== invariants.name && !CHECKER_ALIASES.has(name));
  const names = header.spec.checks.length > 0 ? header.spec.checks : all;
  const byDefault = names.map((name) => ({ name, options: optionsOf(name), named: false }));
  const requests = recorded.length > 0 ? recorded : byDefault;
  // The system file may have gained a check or an option since the run.
  const { checks = [], checkOptions = {}, optionalChecks = [] } = system?.file === undefined ? {} : system.spec;
  const added = checks
    .filter((name) => !header.spec.checks.includes(name) && requests.every((known) => known.name !== name))
    .filter((name) => system!.isDefaultCheck?.(name, header.config) ?? true)
    .map((name) => ({ name, options: checkOptions[name] ?? {}, named: true, optional: optionalChecks.includes(name) }));
  const updated = requests.map((request) => {
    const before = header.spec.checkOptions?.[request.name] ?? {};
    const changed = Object.entries(checkOptions[request.name] ?? {}).filter(
      ([key, value]) => !isDeepStrictEqual(value, before[key]) && isDeepStrictEqual(request.options[key], before[key]),
    );
    return { ...request, options: { ...request.options, ...Object.fromEntries(changed) } };
  });
  return withInvariantsCheck([...updated, ...added], history);
}

/** A bank's model includes its totals, as it does when no model is named. */
function checkersOfModel({ checker, workload }: NamedModel, history: History): string[] {
  return workload === 'bank' && isJepsenBankLog(history) ? history.header.checks.map(({ name }) => name) : [checker];
}

/** Throws UsageError if the level or model is unknown, or if the model takes no level. */
export function validateCheckSelection({
  level,
  model,
  hasCustomModel = false,
}: {
  level?: string | undefined;
  model?: string | undefined;
  hasCustomModel?: boolean;
}): void {
  if (level !== undefined && UNSUPPORTED_LEVELS.includes(level))
    throw new UsageError(`unsupported level "${level}". Supported: ${SELECTABLE_LEVELS.join(', ')}.`);
  if (model !== undefined && UNSUPPORTED_MODELS.includes(model))
    throw new UsageError(`unsupported model "${model}". Supported: ${Object.keys(MODEL_NAMES).join(', ')}.`);
  if (level !== undefined && !Object.hasOwn(LEVEL_ALIASES, level))
    throw unknownValueError('level', level, Object.keys(LEVEL_ALIASES));
  if (model !== undefined && !Object.hasOwn(MODEL_NAMES, model))
    throw unknownValueError('model', model, Object.keys(MODEL_NAMES));
  if (
    (model !== undefined || hasCustomModel) &&
    level !== undefined &&
    findNamedModel(model)?.checker !== LEVEL_CHECKER
  )
    throw new UsageError('a level (for transactions) cannot be combined with a model (for single objects).');
}

/** Throws UsageError if two checkers have the same name, because verdicts are identified by that name. */
export function validateCheckerNames(checkers: readonly (string | Checker)[]): void {
  const names = checkers.filter((checker) => typeof checker !== 'string').map(({ name }) => name);
  const duplicate = names.find((name, i) => isBuiltInChecker(name) || names.indexOf(name) < i);
  if (duplicate === undefined) return;
  const other = isBuiltInChecker(duplicate) ? 'a built-in checker' : 'another custom checker';
  throw new UsageError(`the custom checker "${duplicate}" has the same name as ${other}. Rename it.`);
}

/** Makes the default isolation level explicit, so that the verdict names it. */
function withDefaultLevel(check: CheckRequest): CheckRequest {
  return check.name === LEVEL_CHECKER ? { ...check, options: { level: DEFAULT_LEVEL, ...check.options } } : check;
}

const DEFAULT_LEVEL = 'serializable';

/** True for a Jepsen bank test, the only kind of log that the settings `total` and `negativeBalances` apply to. */
export function isJepsenBankLog({ header }: History): boolean {
  return header.spec.totals !== undefined && header.host === 'import';
}
