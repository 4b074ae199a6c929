import type { Header } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import type { Checker, Findings, TimeBudget } from './checker.js';
import { NOT_SETTLED } from './preconditions.js';
import type { UncheckedRule, UnknownReason, Verdict } from './verdict.js';

/**
 * Turns findings into a verdict, by the same rules for every checker: a violation found is a fail, whatever else is
 * missing; a pass needs every safety rule judged, something observed, and a history that does not stop short.
 */
export function runChecker(
  checker: Checker,
  history: History,
  options: Record<string, unknown> = {},
  budget?: TimeBudget,
): Verdict {
  const findings = checker.check(history, options, budget);
  const { violations, counts, warnings = [], unjudged = [], certificate } = findings;
  const base = { checker: checker.name, options, violations, coverage: { counts, warnings, unjudged } };
  const undecided = violations.length > 0 ? undefined : whyUnknown(checker, history, findings);
  if (undecided === undefined)
    return {
      ...base,
      verdict: violations.length > 0 ? 'fail' : 'pass',
      ...(certificate !== undefined && { certificate }),
    };
  const { reason, cause } = undecided;
  const remedy = remedyFor(cause, checker, history.header, findings);
  return { ...base, verdict: 'unknown', reason, why: cause.why, ...(remedy !== undefined && { remedy }) };
}

interface Undecided {
  reason: UnknownReason;
  /** What it comes from: where there was nothing to judge, often that too little was told. */
  cause: Pick<UncheckedRule, 'reason' | 'why'>;
}

function whyUnknown(checker: Checker, history: History, { counts, unjudged = [] }: Findings): Undecided | undefined {
  const decisive = unjudged.filter(({ rule }) => isDecisive(checker, rule));
  const blocking = decisive.find(({ reason }) => reason === 'broken-checker' || reason === 'unsupported');
  if (blocking !== undefined) return { reason: blocking.reason, cause: blocking };
  if (history.ending === 'torn') {
    const reason = 'incomplete-history';
    return { reason, cause: { reason, why: 'the history stops before its end' } };
  }
  const [first] = decisive;
  const missing = Object.entries(checker.needs).find(([counter]) => !(counts[counter] > 0));
  if (missing === undefined) return first && { reason: first.reason, cause: first };
  const reason = 'vacuous';
  return { reason, cause: first ?? { reason, why: `it takes ${missing[1]}, and there was none` } };
}

/** Whether the verdict hangs on this rule: a safety rule, or any rule of a checker that has liveness rules only. */
function isDecisive(checker: Checker, rule: string): boolean {
  const hasSafety = Object.values(checker.rules).some((r) => r.kind === 'safety');
  return !hasSafety || checker.rules[rule]?.kind === 'safety';
}

/** What would let a check decide that lacks no evidence of its own, for whoever wrote the scenario or the nodes. */
export const REMEDY_BY_REASON: Partial<Record<UnknownReason, string>> = {
  'incomplete-history': 'it would show in a run that comes to rest and ends by itself',
  precondition: 'it would show in a run without that',
  budget: 'it may show in more time (check --budget 10m), and would in a shorter history',
  'broken-checker': 'it would show if the checker were mended',
};

/** The same for every reason. Of what never happened, the reason says it. */
function remedyFor(
  { reason, why }: Undecided['cause'],
  { evidence }: Checker,
  { system, host }: Header,
  { misplaced }: Findings,
): string | undefined {
  if (host === 'import' && why === NOT_SETTLED) return 'it would show with {"v":"run","k":"settled"} before the dumps';
  if (reason === 'vacuous' || REMEDY_BY_REASON[reason] !== undefined) return REMEDY_BY_REASON[reason];
  if (reason === 'unsupported' && misplaced)
    return host === 'import' ? undefined : `leave this check out, it is not for ${system}`;
  const events = `every node reports the local events of ${system}`;
  const missing = reason === 'unsupported' ? events : 'every node tells by Ts-Seen what it had consumed';
  return `it would show if ${evidence ?? missing}`;
}
