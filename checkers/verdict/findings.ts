import type { Vantage } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import type { Checker, Findings } from './checker.js';
import type { Coverage, Step, Unjudged, UnknownReason, Violation } from './verdict.js';

/** Violations listed for each rule; all of them are counted. */
export const LISTED = 20;
/** Characters of a sentence. */
const LONGEST = 400;

/**
 * A step of an argument. Rows that are absent (undefined or negative) are left out, and so is a step about events of which
 * there is none; one that names no events at all speaks of what is not there, and stays.
 */
export function step(why: string, ...events: (number | undefined)[]): Step {
  const present = ascending(events);
  return { why: present.length < 1 && events.length > 0 ? '' : why, events: present };
}

/** One sentence, and the steps that show it. */
export type Argument = [summary: string, ...steps: Step[]];

/** An argument with what led to it, where that is known: it goes before the last step, which tells what came of it. */
export function withCause(cause: Argument | undefined, ...[summary, ...steps]: Argument): Argument {
  if (cause === undefined) return [summary, ...steps];
  const [clause, ...way] = cause;
  return [`${summary}; ${clause}`, ...steps.slice(0, -1), ...way, ...steps.slice(-1)];
}

export type FindingsBuilder = ReturnType<typeof createFindings>;

/** Gathers what a checker finds, in any order, and hands it out in the order of the history. */
export function createFindings(history: History) {
  const violations: Violation[] = [];
  const perRule = new Map<string, number>();
  const unjudged: Unjudged[] = [];
  const warnings: string[] = [];

  function tell(rule: string, argue: () => Argument): void {
    const nth = (perRule.get(rule) ?? 0) + 1;
    perRule.set(rule, nth);
    if (nth > LISTED) return;
    const [summary, ...argument] = argue();
    const steps = argument.filter(({ why }) => why !== '').map(({ why, events }) => ({ why: clip(why), events }));
    const events = ascending(steps.flatMap((one) => one.events));
    violations.push({ rule, summary: clip(summary), vantage: weakestVantage(history, events), events, steps });
  }

  return {
    /** What is judged. */
    history,
    /** What has been told, by names that the rules give it, so that one mistake is told once. */
    told: new Set<string>(),
    /** A broken rule: one sentence, and the argument; its events are those of the steps. */
    violation: (rule: string, summary: string, ...steps: Step[]) => tell(rule, () => [summary, ...steps]),
    /** The same, where the argument takes a search: those that are only counted need none. */
    tell,
    /** Rules that could not be decided. Repeated for the same rule and reason, the first `why` stands. */
    unjudged(rules: string | readonly string[], reason: UnknownReason, why: string): void {
      for (const rule of [rules].flat())
        if (!unjudged.some((u) => u.rule === rule && u.reason === reason))
          unjudged.push({ rule, reason, why: clip(why) });
    },
    warn(remark: string): void {
      if (!warnings.includes(remark)) warnings.push(remark);
    },
    /** Adds `violations` (how many there are, listed or not) to the counts. */
    done(counts: Coverage['counts'], certificate?: unknown): Findings {
      let total = 0;
      for (const [rule, count] of perRule) {
        total += count;
        if (count > LISTED) warnings.push(`${rule}: ${count} violations, of which the first ${LISTED} are listed`);
      }
      violations.sort((a, b) => (a.events.at(-1) ?? -1) - (b.events.at(-1) ?? -1));
      const found = { violations, counts: { ...counts, violations: total }, warnings, unjudged };
      return certificate === undefined ? found : { ...found, certificate };
    },
  };
}

/** Findings of a checker that could judge none of its rules. */
export function nothingJudged({ rules, needs }: Pick<Checker, 'rules' | 'needs'>, reason: UnknownReason, why: string) {
  const counts = Object.fromEntries(Object.keys(needs).map((counter) => [counter, 0]));
  return { violations: [], counts, unjudged: Object.keys(rules).map((rule) => ({ rule, reason, why })) };
}

/** The same, where the system's spec lacks what it needs. */
export function unsupported(checker: Pick<Checker, 'rules' | 'needs'>, why: string): Findings {
  return { ...nothingJudged(checker, 'unsupported', why), misplaced: true };
}

/** The less they can be trusted, the later: a node may lie, the harness itself does not. */
const VANTAGES: readonly Vantage[] = ['run', 'fault', 'client', 'relay', 'disk', 'node'];

function weakestVantage(history: History, events: readonly number[]): Vantage {
  const told = new Set(events.map((row) => history.kinds[history.kind[row]].v));
  return VANTAGES.findLast((vantage) => told.has(vantage)) ?? 'run';
}

/** Names come from nodes and may be of any length. */
export function clip(text: string): string {
  return text.length <= LONGEST ? text : `${text.slice(0, LONGEST - 3)}...`;
}

function ascending(rows: readonly (number | undefined)[]): number[] {
  return [...new Set(rows)].filter((row): row is number => row !== undefined && row >= 0).sort((a, b) => a - b);
}
