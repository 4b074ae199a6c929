import { parse } from 'node:path';
import type { History } from '../../src/history/history.js';
import { formatThrown } from '../../src/support/user-code/format-thrown.js';
import {
  callUserCode,
  discardUnfinishedPromises,
  EndlessCallError,
  isInterruption,
  runUserCheck,
  userCallLimitSeconds,
} from '../../src/support/user-code/user-code-guards.js';
import { type Checker, CheckerError, type Findings, type Rule, type TimeBudget } from '../base/checker.js';
import { createFindings, uncheckedFindings } from '../base/findings.js';
import { UNKNOWN_REASONS, type Violation, type ViolationStep } from '../base/verdict.js';
import { isBuiltInChecker } from '../registry.js';
import { looksLikeRules, mergeExportedRules, parseRules, toRuleId } from './rules/parse-rules.js';
import { createRulesChecker } from './rules/rules-checker.js';

/** The fields that `adaptCustomChecker` passes on. The others are for built-in checkers only. */
type CustomField =
  | 'name'
  | 'says'
  | 'rules'
  | 'needs'
  | 'evidence'
  | 'mayAssumeEvents'
  | 'acceptsFinalReads'
  | 'findReadRows'
  | 'assertsOnRefusals';

/** A checker written by a user. Unlike a built-in checker, it may omit the `steps` and `vantage` of a violation. */
export interface CustomChecker extends Pick<Checker, CustomField> {
  check(history: History, options: Record<string, unknown>, budget?: TimeBudget): CustomFindings;
}

export interface CustomFindings extends Omit<Findings, 'violations' | 'misplaced'> {
  violations: readonly (Pick<Violation, 'rule' | 'summary' | 'events'> & Partial<Violation>)[];
}

/** Returns a user's rules as a checker, which is named after their file. Of any other module, returns the main export. */
export function convertRules(given: unknown, label: string, file?: string): unknown {
  const candidate = mergeExportedRules(given, label, file !== undefined);
  if (!looksLikeRules(candidate)) return candidate;
  const name = file === undefined ? 'rules' : toRuleId(parse(file).name);
  const rules = parseRules(candidate as object, label);
  return createRulesChecker(isBuiltInChecker(name) ? `${name}-rules` : name, rules, Object(given));
}

/**
 * Validates a user's checker or rules and wraps them as a `Checker`. `label` identifies them in messages. If the
 * checker throws or returns invalid findings, the verdict is unknown with the reason `broken-checker`. Throws a
 * CheckerError that lists all missing or invalid fields.
 */
export function adaptCustomChecker(given: unknown, label: string, file?: string): Checker {
  const candidate = convertRules(given, label, file);
  const checker = (typeof candidate === 'object' && candidate !== null ? candidate : {}) as Partial<CustomChecker>;
  const missing = Object.entries(REQUIRED_FIELDS).flatMap(([field, [isValid, description]]) =>
    isValid(checker[field as keyof CustomChecker]) ? [] : [`${field}: ${description}`],
  );
  if (missing.length === Object.keys(REQUIRED_FIELDS).length)
    throw new CheckerError(
      `${label} has no rules under "always" or "eventually", and is not a checker. A checker is an object with these fields`,
      missing,
    );
  if (missing.length > 0) throw new CheckerError(`${label} has missing or invalid fields`, missing);

  const custom = checker as CustomChecker;
  const { name, says, rules, needs, evidence, acceptsFinalReads, findReadRows, assertsOnRefusals } = custom;
  const { mayAssumeEvents = true } = custom;
  const broken = (why: string) => uncheckedFindings(custom, 'broken-checker', `${label} ${why}`);
  /** Runs one of the checker's methods. */
  const guard = <Result>(method: object, limitSeconds: number, call: () => Result) =>
    runUserCheck(`the checker "${name}"`, limitSeconds, () => callUserCode(method, call));
  // An invalid limit is refused before anything runs.
  userCallLimitSeconds(0);
  return {
    name,
    says,
    rules,
    needs,
    mayAssumeEvents,
    isCustom: true,
    ...(evidence !== undefined && { evidence }),
    ...(acceptsFinalReads && {
      acceptsFinalReads(round, operations) {
        try {
          return guard(acceptsFinalReads, userCallLimitSeconds(0), () => acceptsFinalReads(round, operations));
        } catch {
          // Only Ctrl-C gets here, and the run is about to end.
          return false;
        }
      },
    }),
    ...(findReadRows && {
      findReadRows(history) {
        try {
          return guard(findReadRows, userCallLimitSeconds(history.length), () => findReadRows(history));
        } catch {
          return new Set();
        }
      },
    }),
    ...(assertsOnRefusals && {
      assertsOnRefusals(history, operations, status) {
        try {
          const limitSeconds = userCallLimitSeconds(history.length);
          return guard(assertsOnRefusals, limitSeconds, () => assertsOnRefusals(history, operations, status));
        } catch {
          return false;
        }
      },
    }),
    check(history, options, budget) {
      try {
        let isUnfinished = false;
        const findings = guard(custom.check, userCallLimitSeconds(history.length, budget?.seconds), () => {
          try {
            return custom.check(history, options, budget);
          } finally {
            isUnfinished = discardUnfinishedPromises();
          }
        });
        const problem = validateFindings(custom, history, findings);
        if (problem !== undefined) return broken(`returned invalid findings: ${problem}`);
        return isUnfinished && findings.violations.length === 0
          ? broken('left a promise pending or rejected. It must be synchronous: remove "async" from its callbacks')
          : normalizeFindings(history, findings);
      } catch (error) {
        if (isInterruption(error)) return broken('was interrupted');
        return broken(error instanceof EndlessCallError ? error.message : `threw ${formatThrown(error)}`);
      }
    },
  };
}

const isText = (value: unknown): boolean => typeof value === 'string' && value.trim() !== '';
const hasEntries = (value: unknown, isValid: (entry: unknown) => boolean): boolean =>
  typeof value === 'object' && value !== null && Object.keys(value).length > 0 && Object.values(value).every(isValid);

function isRule(rule: unknown): boolean {
  const { says, kind } = (rule ?? {}) as Partial<Rule>;
  return isText(says) && (kind === 'safety' || kind === 'liveness');
}

/** For each required field, its validator and the description that is shown if it is invalid. */
const REQUIRED_FIELDS: Readonly<Record<string, [isValid: (value: unknown) => boolean, description: string]>> = {
  name: [
    (value) => typeof value === 'string' && /^[A-Za-z][A-Za-z0-9-]*$/.test(value),
    'a name made of letters, digits and hyphens, such as "small-transfers"',
  ],
  says: [isText, 'a one-line description of the property that it checks'],
  rules: [
    (value) => hasEntries(value, isRule),
    'the rules that can be violated, such as {"too-much": {says: "a transfer is at most 5", kind: "safety"}}; kind is safety or liveness',
  ],
  needs: [
    (value) => hasEntries(value, isText),
    'the counters that must be nonzero for the check to be exercised, such as {transfers: "a transfer"}; check() returns their values in counts',
  ],
  check: [(value) => typeof value === 'function', 'a function (history) => ({violations, counts})'],
};

/** Returns the first problem with the value that `check()` returned, or undefined if it is valid. */
function validateFindings(
  { rules, needs }: CustomChecker,
  history: History,
  findings: CustomFindings,
): string | undefined {
  if (typeof Object(findings).then === 'function') return 'check() returned a promise, but it must be synchronous';
  const { violations, counts, warnings = [], unjudged = [] } = findings ?? {};
  for (const [field, value] of Object.entries({ violations, warnings, unjudged }))
    if (!Array.isArray(value)) return `${field} is not an array`;
  const uncounted = Object.keys(needs).find(
    (counter) => !(Number.isInteger(counts?.[counter]) && counts[counter] >= 0),
  );
  if (uncounted !== undefined) return `counts.${uncounted} must be a non-negative integer, because needs lists it`;
  for (const { rule, reason } of unjudged) {
    if (!Object.hasOwn(rules, rule)) return `unjudged refers to the undeclared rule ${rule}`;
    if (!UNKNOWN_REASONS.includes(reason))
      return `unjudged gives the invalid reason ${reason} for ${rule}; valid reasons are ${UNKNOWN_REASONS.join(', ')}`;
  }
  for (const violation of violations) {
    const { rule, summary } = violation;
    if (!Object.hasOwn(rules, rule)) return `a violation refers to the undeclared rule ${rule}`;
    if (!isText(summary)) return `a violation of ${rule} has no summary (a sentence that describes what happened)`;
    const rows = stepsOf(violation).flatMap(({ events }) => events ?? [Number.NaN]);
    const invalidRow = rows.find((row) => !(Number.isInteger(row) && row >= 0 && row < history.length));
    if (invalidRow !== undefined)
      return `a violation of ${rule} refers to event ${invalidRow}, but event indexes range from 0 to ${history.length - 1}`;
  }
  return undefined;
}

function stepsOf({ summary, events, steps }: CustomFindings['violations'][number]): readonly ViolationStep[] {
  return steps ?? [{ why: summary, events }];
}

/** Fills in the fields that a custom checker may omit. */
function normalizeFindings(
  history: History,
  { violations, counts, warnings = [], ...others }: CustomFindings,
): Findings {
  const findings = createFindings(history);
  for (const violation of violations) findings.violation(violation.rule, violation.summary, ...stepsOf(violation));
  const found = findings.done({});
  // A checker that uses `createFindings` has also counted the violations that it did not list.
  const all = Math.max(found.counts.violations, counts.violations ?? 0);
  return { ...found, ...others, counts: { ...counts, violations: all }, warnings: [...warnings, ...found.warnings!] };
}
