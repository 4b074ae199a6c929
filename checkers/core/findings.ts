import type { EventSourceName } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import type { Checker, Findings } from './checker.js';
import type { Coverage, UncheckedRule, UnknownReason, Violation, ViolationStep } from './verdict.js';

/** Violations listed for each rule; all of them are counted. */
export const MAX_LISTED_VIOLATIONS = 20;
/** Characters of a sentence. */
const MAX_MESSAGE_LENGTH = 400;

/**
 * A step of an argument. Rows that are absent (undefined or negative) are left out, and so is a step about events of which
 * there is none; one that names no events at all speaks of what is not there, and stays.
 */
export function step(why: string, ...events: (number | undefined)[]): ViolationStep {
  const present = sortedRows(events);
  return { why: present.length < 1 && events.length > 0 ? '' : why, events: present };
}

/** One sentence, and the steps that show it. */
export type Explanation = [summary: string, ...steps: ViolationStep[]];

/** An argument with what led to it, where that is known: it goes before the last step, which tells what came of it. */
export function withCause(cause: Explanation | undefined, ...[summary, ...steps]: Explanation): Explanation {
  if (cause === undefined) return [summary, ...steps];
  const [clause, ...causeSteps] = cause;
  return [`${summary}; ${clause}`, ...steps.slice(0, -1), ...causeSteps, ...steps.slice(-1)];
}

export type FindingsBuilder = ReturnType<typeof createFindings>;

/** Gathers what a checker finds, in any order, and hands it out in the order of the history. */
export function createFindings(history: History) {
  const violations: Violation[] = [];
  const perRule = new Map<string, number>();
  const unjudged: UncheckedRule[] = [];
  const warnings: string[] = [];

  function tell(rule: string, explain: () => Explanation): void {
    const count = (perRule.get(rule) ?? 0) + 1;
    perRule.set(rule, count);
    if (count > MAX_LISTED_VIOLATIONS) return;
    const [summary, ...allSteps] = explain();
    const steps = allSteps
      .filter(({ why }) => why !== '')
      .map(({ why, events }) => ({ why: truncateMessage(why), events }));
    const events = sortedRows(steps.flatMap((one) => one.events));
    violations.push({
      rule,
      summary: truncateMessage(summary),
      vantage: leastTrustedSource(history, events),
      events,
      steps,
    });
  }

  return {
    /** What is judged. */
    history,
    /** What has been told, by names that the rules give it, so that one mistake is told once. */
    told: new Set<string>(),
    /** A broken rule: one sentence, and the argument; its events are those of the steps. */
    violation: (rule: string, summary: string, ...steps: ViolationStep[]) => tell(rule, () => [summary, ...steps]),
    /** The same, where the argument takes a search: those that are only counted need none. */
    tell,
    /** Rules that could not be decided. Repeated for the same rule and reason, the first `why` stands. */
    unjudged(rules: string | readonly string[], reason: UnknownReason, why: string): void {
      for (const rule of [rules].flat())
        if (!unjudged.some((u) => u.rule === rule && u.reason === reason))
          unjudged.push({ rule, reason, why: truncateMessage(why) });
    },
    warn(warning: string): void {
      if (!warnings.includes(warning)) warnings.push(warning);
    },
    /** Adds `violations` (how many there are, listed or not) to the counts. */
    done(counts: Coverage['counts'], certificate?: unknown): Findings {
      let total = 0;
      for (const [rule, count] of perRule) {
        total += count;
        if (count > MAX_LISTED_VIOLATIONS)
          warnings.push(`${rule}: ${count} violations, of which the first ${MAX_LISTED_VIOLATIONS} are listed`);
      }
      violations.sort((a, b) => (a.events.at(-1) ?? -1) - (b.events.at(-1) ?? -1));
      const findings = { violations, counts: { ...counts, violations: total }, warnings, unjudged };
      return certificate === undefined ? findings : { ...findings, certificate };
    },
  };
}

/** Findings of a checker that could judge none of its rules. */
export function uncheckedFindings(
  { rules, needs }: Pick<Checker, 'rules' | 'needs'>,
  reason: UnknownReason,
  why: string,
) {
  const counts = Object.fromEntries(Object.keys(needs).map((counter) => [counter, 0]));
  return { violations: [], counts, unjudged: Object.keys(rules).map((rule) => ({ rule, reason, why })) };
}

/** The same, where the system's spec lacks what it needs. */
export function unsupportedFindings(checker: Pick<Checker, 'rules' | 'needs'>, why: string): Findings {
  return { ...uncheckedFindings(checker, 'unsupported', why), misplaced: true };
}

/** The less they can be trusted, the later: a node may lie, the harness itself does not. */
const SOURCES_BY_TRUST: readonly EventSourceName[] = ['run', 'fault', 'client', 'relay', 'disk', 'node'];

function leastTrustedSource(history: History, events: readonly number[]): EventSourceName {
  const sources = new Set(events.map((row) => history.kinds[history.kind[row]].v));
  return SOURCES_BY_TRUST.findLast((vantage) => sources.has(vantage)) ?? 'run';
}

/** Names come from nodes and may be of any length. */
export function truncateMessage(text: string): string {
  return text.length <= MAX_MESSAGE_LENGTH ? text : `${text.slice(0, MAX_MESSAGE_LENGTH - 3)}...`;
}

function sortedRows(rows: readonly (number | undefined)[]): number[] {
  return [...new Set(rows)].filter((row): row is number => row !== undefined && row >= 0).sort((a, b) => a - b);
}
