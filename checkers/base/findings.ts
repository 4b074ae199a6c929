import type { EventSourceName } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { truncateText } from '../../src/support/text/format-text.js';
import type { Checker, Findings } from './checker.js';
import { formatFindingId, type NamedRule } from './finding-id.js';
import type { MissedHazard } from './hazards.js';
import type {
  Coverage,
  CoverageFacts,
  UncheckedCode,
  UncheckedRule,
  UnknownReason,
  Violation,
  ViolationStep,
} from './verdict.js';
import type { ViolationDetails } from './violation-details.js';

/** At most this many violations are listed per rule, or per name of an invariant. The rest are only counted. */
export const MAX_LISTED_VIOLATIONS = 20;
/** Maximum length of a summary, step or reason, in characters. */
const MAX_MESSAGE_LENGTH = 600;

/**
 * Creates one step of a violation: a statement and the indices of the events that prove it.
 *
 * Indices that are undefined or negative are ignored. If all given indices are ignored, the step is dropped from the
 * violation, so callers can pass optional events without a condition. A step that is given no indices at all is kept:
 * it describes something that did not happen.
 *
 * @example step('n1 debits account 1', debitIndex)
 */
export function step(why: string, ...events: (number | undefined)[]): ViolationStep {
  const present = sortedRows(events);
  return { why: present.length < 1 && events.length > 0 ? '' : why, events: present };
}

/** Creates the step of the operation whose result is impossible. Reports always show its events. */
export function failingStep(why: string, ...events: (number | undefined)[]): ViolationStep {
  return { ...step(why, ...events), isFailing: true };
}

/** The text of a violation or of its cause: a summary, followed by the steps that prove it. */
export type Explanation = [summary: string, ...steps: ViolationStep[]];

/** A summary, with the facts that it states as data. */
export interface AnnotatedSummary extends Pick<Violation, 'cause' | 'accounts' | 'isConsequence'> {
  text: string;
}

/** A complete violation. Unlike an `Explanation`, it cannot become part of another one. */
export type Diagnosis = [summary: string | AnnotatedSummary, ...steps: ViolationStep[]];

/** Appends the sentence "Cause: ..." to a summary, if the cause is known. */
export function nameCause(observed: string, cause: string | undefined, isLikely = false): AnnotatedSummary {
  if (cause === undefined) return { text: observed };
  const lead = `${endSentence(observed)} `;
  return {
    text: `${lead}${isLikely ? 'Likely cause' : 'Cause'}: ${endSentence(cause)}`,
    cause: { text: truncateMessage(cause), isLikely, offset: lead.length },
  };
}

/** Appends the sentence "Likely cause: ..." to a summary, if there is a guess. */
export function nameLikelyCause(observed: string, cause: string | undefined): AnnotatedSummary {
  return nameCause(observed, cause, true);
}

/** Adds a cause to an explanation, if the cause is known. Its steps go before the last step, which states the consequence. */
export function withCause(cause: Explanation | undefined, ...[summary, ...steps]: Explanation): Diagnosis {
  if (cause === undefined) return [summary, ...steps];
  const [causeSummary, ...causeSteps] = cause;
  return [nameCause(summary, causeSummary), ...steps.slice(0, -1), ...causeSteps, ...steps.slice(-1)];
}

/** Records the accounts whose balances a violation is about. */
export function withAccounts(accounts: string[], [summary, ...steps]: Diagnosis): Diagnosis {
  return [{ ...annotate(summary), accounts }, ...steps];
}

function annotate(summary: Diagnosis[0]): AnnotatedSummary {
  return typeof summary === 'string' ? { text: summary } : summary;
}

/** Appends a period, unless the text is empty or already ends a sentence. */
export function endSentence(text: string): string {
  return text === '' || /[.!?]$/.test(text) ? text : `${text}.`;
}

export type FindingsBuilder = ReturnType<typeof createFindings>;

/**
 * Returns `{ ...findings, ...state }`. With that spread, V8 would create a hidden class for each history, and the checker's
 * property accesses would be slow when it checks many.
 */
export function extendFindings<State extends object>(findings: FindingsBuilder, state: State): FindingsBuilder & State {
  return Object.assign({}, findings, state);
}

/** Explains why these events may not prove a violation of the rule, or returns undefined if they do. */
export type WitnessDoubt = (rule: string, events: readonly number[]) => string | undefined;

/**
 * Creates a collector for a checker's findings. Violations may be added in any order; `done` sorts them. A violation that
 * `findDoubt` objects to is not reported, and leaves its rule unchecked.
 */
export function createFindings(history: History, findDoubt?: WitnessDoubt) {
  const violations: Violation[] = [];
  const perRule = new Map<string, number>();
  const unjudged: UncheckedRule[] = [];
  const warnings: string[] = [];
  const facts: CoverageFacts = {};
  let missedHazard: MissedHazard | undefined;

  function markUnjudged(
    rules: string | readonly string[],
    reason: UnknownReason,
    why: string,
    code?: UncheckedCode,
  ): void {
    for (const rule of [rules].flat())
      if (!unjudged.some((u) => u.rule === rule && u.reason === reason))
        unjudged.push({ rule, reason, why: truncateMessage(why), ...(code && { code }) });
  }

  function lazyViolation(
    rule: string | NamedRule,
    explain: () => Diagnosis,
    describe?: (witness: readonly number[]) => ViolationDetails | undefined,
  ): void {
    const named = typeof rule === 'string' ? { rule } : rule;
    const id = formatFindingId(named);
    const count = (perRule.get(id) ?? 0) + 1;
    perRule.set(id, count);
    if (count > MAX_LISTED_VIOLATIONS) return;
    const [summary, ...allSteps] = explain();
    const { text, ...annotations } = annotate(summary);
    const steps = allSteps
      .filter(({ why }) => why !== '')
      .map(({ why, events, isFailing }) => ({ why: truncateMessage(why), events, ...(isFailing && { isFailing }) }));
    const events = sortedRows(steps.flatMap((one) => one.events));
    const doubt = findDoubt?.(named.rule, events);
    if (doubt !== undefined) {
      perRule.set(id, count - 1);
      return markUnjudged(named.rule, 'ambiguous', doubt);
    }
    const details = describe?.(events);
    violations.push({
      ...named,
      summary: truncateMessage(text),
      vantage: leastTrustedSource(history, events),
      events,
      steps,
      ...(details && { details }),
      ...annotations,
    });
  }

  return {
    /** The history being checked. */
    history,
    /**
     * Keys of problems that were already reported. A checker chooses its own keys, to report each problem only once.
     */
    reportedKeys: new Set<string>(),
    /** Reports a violation. Its witness is the union of the events of its steps. */
    violation: (rule: string, ...diagnosis: Diagnosis) => lazyViolation(rule, () => diagnosis),
    /** Like `violation`, but builds the text lazily: `explain` and `describe` are not called for unlisted violations. */
    lazyViolation,
    /** Marks rules as not checked. If called again with the same rule and reason, the first `why` is kept. */
    unjudged: markUnjudged,
    /** Marks rules as not checked, because some node never reported a kind of local event. The advice names that kind. */
    lacksEvent(rules: string | readonly string[], missingEvent: string | undefined, why: string): void {
      const first = unjudged.length;
      markUnjudged(rules, 'unsupported', why);
      if (missingEvent !== undefined) for (const added of unjudged.slice(first)) added.missingEvent = missingEvent;
    },
    /** Adds a warning, which does not affect the verdict. Duplicates are ignored. `stated` is its content as data. */
    warn(warning: string, stated?: CoverageFacts): void {
      Object.assign(facts, stated);
      if (!warnings.includes(warning)) warnings.push(warning);
    },
    /** Records that the run could not have broken the property. The first reason is kept, and undefined is none. */
    miss(hazard: MissedHazard | undefined): void {
      missedHazard ??= hazard;
    },
    /** Adds a warning that qualifies a pass, so that every report shows it as a note. */
    qualify(warning: string): void {
      if (warnings.includes(warning)) return;
      warnings.push(warning);
      facts.assumptions = [...(facts.assumptions ?? []), warning];
    },
    /**
     * Returns the findings, with violations in history order. Adds the counter `violations`, which includes unlisted
     * ones.
     */
    done(counts: Coverage['counts'], certificate?: unknown): Findings {
      let total = 0;
      for (const [rule, count] of perRule) {
        total += count;
        if (count <= MAX_LISTED_VIOLATIONS) continue;
        facts.totals = { ...facts.totals, [rule]: count };
        warnings.push(`${rule}: ${count} violations, only the first ${MAX_LISTED_VIOLATIONS} are listed`);
      }
      violations.sort((a, b) => (a.events.at(-1) ?? -1) - (b.events.at(-1) ?? -1));
      const findings = { violations, counts: { ...counts, violations: total }, warnings, unjudged };
      return {
        ...findings,
        ...(missedHazard && { missedHazard }),
        ...(Object.keys(facts).length > 0 && { facts }),
        ...(certificate !== undefined && { certificate }),
      };
    },
  };
}

/** Returns findings in which every rule of the checker is marked as not checked. */
export function uncheckedFindings(
  { rules, needs }: Pick<Checker, 'rules' | 'needs'>,
  reason: UnknownReason,
  why: string,
) {
  const counts = Object.fromEntries(Object.keys(needs).map((counter) => [counter, 0]));
  return { violations: [], counts, unjudged: Object.keys(rules).map((rule) => ({ rule, reason, why })) };
}

/** Returns the findings of a checker whose violations may be due to a mistake in the system file. */
export function blameSystemFile(checker: Pick<Checker, 'rules' | 'needs'>, why: string): Findings {
  const findings = uncheckedFindings(checker, 'bad-evidence', why);
  return { ...findings, unjudged: findings.unjudged.map((rule) => ({ ...rule, code: 'unstated-assumption' })) };
}

/** Returns the findings of a checker that does not apply, because the system's spec lacks what it needs. */
export function unsupportedFindings(checker: Pick<Checker, 'rules' | 'needs'>, why: string): Findings {
  return { ...uncheckedFindings(checker, 'unsupported', why), misplaced: true };
}

/** Event sources from most to least trusted. A node may report wrongly; the harness does not. */
const SOURCES_BY_TRUST: readonly EventSourceName[] = ['run', 'fault', 'client', 'relay', 'disk', 'node'];

function leastTrustedSource(history: History, events: readonly number[]): EventSourceName {
  const sources = new Set(events.map((row) => history.kinds[history.kind[row]].v));
  return SOURCES_BY_TRUST.findLast((vantage) => sources.has(vantage)) ?? 'run';
}

/** Limits the length of a message, which may quote arbitrarily long names from nodes. */
export function truncateMessage(text: string): string {
  return truncateText(text, MAX_MESSAGE_LENGTH, '...');
}

function sortedRows(rows: readonly (number | undefined)[]): number[] {
  return [...new Set(rows)].filter((row): row is number => row !== undefined && row >= 0).sort((a, b) => a - b);
}
