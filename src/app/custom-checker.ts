import { type Checker, CheckerError, type Findings, type Rule, type TimeBudget } from '../../checkers/core/checker.js';
import { createFindings, uncheckedFindings } from '../../checkers/core/findings.js';
import { UNKNOWN_REASONS, type Violation, type ViolationStep } from '../../checkers/core/verdict.js';
import type { History } from '../history/history.js';

/** A checker that somebody else wrote. Of a violation it may leave out the steps, and whose word it rests on. */
export interface CustomChecker extends Omit<Checker, 'check' | 'options'> {
  check(history: History, options: Record<string, unknown>, budget?: TimeBudget): CustomFindings;
}

export interface CustomFindings extends Omit<Findings, 'violations' | 'misplaced'> {
  violations: readonly (Pick<Violation, 'rule' | 'summary' | 'events'> & Partial<Violation>)[];
}

/**
 * The checker that somebody gave, `where` saying which: one that can be judged by. Where it throws, or gives no findings, its
 * verdict is unknown and names it. Throws CheckerError with all that it lacks.
 */
export function adaptCustomChecker(candidate: unknown, label: string): Checker {
  const checker = (typeof candidate === 'object' && candidate !== null ? candidate : {}) as Partial<CustomChecker>;
  const missing = Object.entries(REQUIRED_FIELDS).flatMap(([field, [isValid, says]]) =>
    isValid(checker[field as keyof CustomChecker]) ? [] : [`  ${field}: ${says}`],
  );
  if (missing.length === Object.keys(REQUIRED_FIELDS).length)
    throw new CheckerError(`${label} is no checker. It takes an object with\n${missing.join('\n')}`);
  if (missing.length > 0) throw new CheckerError(`${label} is no whole checker. It lacks\n${missing.join('\n')}`);

  const custom = checker as CustomChecker;
  const { name, says, rules, needs, evidence } = custom;
  const broken = (why: string) => uncheckedFindings(custom, 'broken-checker', `${label} ${why}`);
  return {
    name,
    says,
    rules,
    needs,
    ...(evidence !== undefined && { evidence }),
    check(history, options, budget) {
      try {
        const findings = custom.check(history, options, budget);
        const problem = validateFindings(custom, history, findings);
        return problem === undefined ? normalizeFindings(history, findings) : broken(`gave no findings: ${problem}`);
      } catch (error) {
        return broken(`threw ${formatThrown(error)}`);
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

/** What each field has to be, and what is said of it where it is not. */
const REQUIRED_FIELDS: Readonly<Record<string, [isRight: (value: unknown) => boolean, says: string]>> = {
  name: [
    (value) => typeof value === 'string' && /^[A-Za-z][A-Za-z0-9-]*$/.test(value),
    'what it is called, in letters, digits and -, such as "small-payments"',
  ],
  says: [isText, 'what it demands, in a line'],
  rules: [
    (value) => hasEntries(value, isRule),
    'what can be broken, such as {"too-much": {says: "a payment is at most 5", kind: "safety"}}; kind is safety or liveness',
  ],
  needs: [
    (value) => hasEntries(value, isText),
    'what has to be there, or nothing was put to the test, such as {payments: "a payment"}; its counts say how many there were',
  ],
  check: [(value) => typeof value === 'function', 'a function (history) => ({violations, counts})'],
};

/** Why what check() gave is no findings; undefined: it is. */
function validateFindings(
  { rules, needs }: CustomChecker,
  history: History,
  findings: CustomFindings,
): string | undefined {
  if (typeof (findings as { then?: unknown } | undefined)?.then === 'function')
    return 'check() is asynchronous, and has to give them at once';
  const { violations, counts, warnings = [], unjudged = [] } = findings ?? {};
  for (const [field, value] of Object.entries({ violations, warnings, unjudged }))
    if (!Array.isArray(value)) return `${field} is no array`;
  const uncounted = Object.keys(needs).find(
    (counter) => !(Number.isInteger(counts?.[counter]) && counts[counter] >= 0),
  );
  if (uncounted !== undefined) return `counts.${uncounted} is no whole number, though needs names it`;
  for (const { rule, reason } of unjudged) {
    if (!Object.hasOwn(rules, rule)) return `unjudged names the rule ${rule}, which is not among its rules`;
    if (!UNKNOWN_REASONS.includes(reason))
      return `${rule} is unjudged for the reason ${reason}; there are ${UNKNOWN_REASONS.join(', ')}`;
  }
  for (const violation of violations) {
    const { rule, summary } = violation;
    if (!Object.hasOwn(rules, rule)) return `a violation is of the rule ${rule}, which is not among its rules`;
    if (!isText(summary)) return `a violation of ${rule} has no summary, which says in a sentence what happened`;
    const rows = stepsOf(violation).flatMap(({ events }) => events ?? [Number.NaN]);
    const invalidRow = rows.find((row) => !(Number.isInteger(row) && row >= 0 && row < history.length));
    if (invalidRow !== undefined)
      return `a violation of ${rule} names the event ${invalidRow}; events are rows of the history, from 0 to ${history.length - 1}`;
  }
  return undefined;
}

function stepsOf({ summary, events, steps }: CustomFindings['violations'][number]): readonly ViolationStep[] {
  return steps ?? [{ why: summary, events }];
}

/** Findings with all that was left out. */
function normalizeFindings(
  history: History,
  { violations, counts, warnings = [], ...others }: CustomFindings,
): Findings {
  const findings = createFindings(history);
  for (const one of violations) findings.violation(one.rule, one.summary, ...stepsOf(one));
  const found = findings.done({});
  // Who has gathered them as we do has counted those that are not listed, too.
  const all = Math.max(found.counts.violations, counts.violations ?? 0);
  return { ...found, ...others, counts: { ...counts, violations: all }, warnings: [...warnings, ...found.warnings!] };
}

/** What was thrown, and where. */
function formatThrown(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const location = /\(?((?:file:\/\/)?[^\s()]+:\d+:\d+)\)?$/m.exec(error.stack ?? '')?.[1];
  return `${error.name}: ${error.message}${location === undefined ? '' : ` (${location.replace('file://', '')})`}`;
}
