import type { Checker } from '../../checkers/core/checker.js';
import { type CheckerRequest, createCheckerRequest } from '../../checkers/core/run-checkers.js';
import { OBJECT_MODELS } from '../../checkers/linearizability/checker.js';
import { CHECKERS } from '../../checkers/registry.js';
import { LEVEL_ALIASES } from '../../checkers/serializability/levels.js';
import type { CheckRequest } from '../history/header.js';
import type { History } from '../history/history.js';
import { UsageError, unknownNameError } from './usage-error.js';

/** What a user asks of the checks of a history. Nothing: what the history itself asks for. */
export interface CheckSelection {
  /** Only these: ours by their names, and others as they are. */
  checkers?: readonly (string | Checker)[];
  /** A level in one of its SPELLINGS, at which transactions are judged. */
  level?: string;
  /** The kind of single objects. */
  model?: string;
}

/** The checker that takes a level. */
export const LEVEL_CHECKER = 'serializability';
/** The checker that takes a model. */
const MODEL_CHECKER = 'linearizability';

/**
 * The checks to make: what the user asks for, with the header's options; else what the header asks for; else the spec's own
 * checks; else all. A level asks for the checker that takes it.
 */
export function selectChecks({ header }: History, { checkers, level, model }: CheckSelection = {}): CheckerRequest[] {
  const optionsOf = (name: string): CheckRequest['options'] => ({
    ...header.checks.find((check) => check.name === name)?.options,
    ...(level !== undefined && name === LEVEL_CHECKER && { level: LEVEL_ALIASES[level] }),
    ...(model !== undefined && name === MODEL_CHECKER && { model }),
  });
  if (checkers !== undefined || level !== undefined || model !== undefined) {
    const selected = new Set([
      ...(checkers ?? []),
      ...(level === undefined ? [] : [LEVEL_CHECKER]),
      ...(model === undefined ? [] : [MODEL_CHECKER]),
    ]);
    return [...selected].map((one) => createCheckerRequest(one, typeof one === 'string' ? optionsOf(one) : {}));
  }
  if (header.checks.length > 0) return header.host === 'import' ? header.checks.map(withDefaultLevel) : header.checks;
  const byDefault = header.spec.checks.length > 0 ? header.spec.checks : Object.keys(CHECKERS);
  return byDefault.map((name) => ({ name, options: {}, named: false }));
}

/** Says no to a level or a kind of objects that is not there. Throws UsageError. */
export function validateCheckSelection({
  level,
  model,
}: {
  level?: string | undefined;
  model?: string | undefined;
}): void {
  if (level !== undefined && !Object.hasOwn(LEVEL_ALIASES, level))
    throw unknownNameError('level', level, Object.keys(LEVEL_ALIASES));
  if (model !== undefined && !Object.hasOwn(OBJECT_MODELS, model))
    throw unknownNameError('model', model, Object.keys(OBJECT_MODELS));
  if (model !== undefined && level !== undefined)
    throw new UsageError('a level is for transactions, and a model for single objects: give one of them.');
}

/** Verdicts are told apart by the names of their checkers. Throws UsageError where two have the same. */
export function validateCheckerNames(checkers: readonly (string | Checker)[]): void {
  const names = checkers.filter((one) => typeof one !== 'string').map(({ name }) => name);
  const duplicate = names.find((name, i) => Object.hasOwn(CHECKERS, name) || names.indexOf(name) < i);
  if (duplicate === undefined) return;
  const conflict = Object.hasOwn(CHECKERS, duplicate) ? 'one of Touchstone is called so' : 'two of them are called so';
  throw new UsageError(`a checker of yours has the name "${duplicate}", and ${conflict}: give it another name.`);
}

/** With the level that is judged where nobody says one, so that the verdict names it. */
function withDefaultLevel(check: CheckRequest): CheckRequest {
  return check.name === LEVEL_CHECKER ? { ...check, options: { level: DEFAULT_LEVEL, ...check.options } } : check;
}

const DEFAULT_LEVEL = 'serializable';
