import type { Header } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { findLateSeen } from '../../src/history/late-seen.js';
import { inCheckWords, inCheckWordsByStep, withCheckFields, withOwnFields } from '../../src/history/meaning-view.js';
import { readPendingWork } from '../../src/history/pending-work.js';
import { traitsOf } from '../../src/history/traits.js';
import { joinWithAnd } from '../../src/support/text/format-text.js';
import type { Checker, Findings, TimeBudget } from '../base/checker.js';
import { adviseOnIdleCheck, withoutHazard } from '../base/hazards.js';
import type { UncheckedCode, UncheckedRule, UnknownReason, Verdict } from '../base/verdict.js';
import { adviseOnReportedErrors } from '../diagnosis/error-rows.js';
import { attributeToUntoleratedCrash } from '../diagnosis/untolerated-crash.js';
import { findGivenFailure } from '../evidence/calls/operations.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { runMilestonesOf } from '../evidence/events/incarnations.js';
import { quotePrintedException } from '../evidence/members/member-output.js';
import { finalReadsOf } from '../evidence/replicas/final-reads.js';
import { checkOnSoundEvidence } from './bad-evidence.js';
import { checkWithMapping } from './mapping/mapping.js';
import { checkWithTransactionSteps, readsFoldedSteps } from './mapping/transaction-steps.js';
import { checkWithKnownUpdates } from './mapping/unknown-updates.js';
import { checkWithMemberEvents } from './member-evidence.js';

/**
 * Runs one checker and derives its verdict. Any violation is a fail, even if other rules were not checked. A pass
 * requires that every safety rule was checked, that the check was exercised, and that the history is not truncated.
 */
export function runChecker(
  checker: Checker,
  recorded: History,
  options: Record<string, unknown> = {},
  budget?: TimeBudget,
): Verdict {
  const history = chooseView(checker, options, recorded);
  // Each layer keeps a system from being blamed for how its run was recorded. From the outside in, they turn members' events into
  // local events, keep malformed evidence from deciding, and allow for unknown updates, for unreadable steps of
  // transactions and for wrong names in the system file.
  const findings = checkWithMemberEvents(checker, history, (whole) =>
    checkOnSoundEvidence(checker, whole, (sound) =>
      checkWithKnownUpdates(checker, sound, () =>
        checkWithTransactionSteps(checker, options, sound, () =>
          checkWithMapping(checker, options, sound, (view) => checker.check(view, options, budget)),
        ),
      ),
    ),
  );
  const { counts, warnings = [], unjudged = [], facts, certificate, missedHazard } = findings;
  const attributed = checker.ignoresLostState
    ? findings.violations
    : attributeToUntoleratedCrash(history, findings.violations);
  const violations = checker.omitsErrorAdvice
    ? attributed
    : adviseOnReportedErrors(withCheckFields(history), attributed);
  const base = { checker: checker.name, options, violations, coverage: { counts, warnings, unjudged, ...facts } };
  const undecided = violations.length > 0 ? undefined : whyUnknown(checker, history, findings);
  if (undecided === undefined) {
    const decided = { ...base, verdict: 'pass' as const, ...(certificate !== undefined && { certificate }) };
    if (violations.length > 0) return { ...decided, verdict: 'fail' };
    return missedHazard ? withoutHazard(decided, history, missedHazard) : decided;
  }
  const { reason, cause } = undecided;
  const remedy = remedyFor(cause, checker, history, findings);
  return {
    ...base,
    verdict: 'unknown',
    reason,
    why: cause.why,
    ...(remedy !== undefined && { remedy }),
    ...(findings.misplaced && { misplaced: true }),
  };
}

function chooseView(checker: Checker, options: Record<string, unknown>, history: History): History {
  if (checker.isCustom || checker.readsRecordedEvents || checker.readsOwnFields) return withOwnFields(history);
  if (checker.readsAnyOperation) return withCheckFields(history);
  return readsFoldedSteps(checker, options, history) ? inCheckWords(history) : inCheckWordsByStep(history);
}

interface Undecided {
  reason: UnknownReason;
  /**
   * The underlying cause. It can differ from `reason`: a check is often not exercised because nodes report too little.
   */
  cause: Pick<UncheckedRule, 'reason' | 'why' | 'code'>;
}

/** Reasons that explain why a checker's counters are zero, so they take precedence over `vacuous`. */
const BLOCKING_REASONS: readonly UnknownReason[] = ['broken-checker', 'missing-checker', 'unsupported', 'bad-evidence'];

function whyUnknown(checker: Checker, history: History, findings: Findings): Undecided | undefined {
  const { counts, unjudged = [], needs = checker.needs } = findings;
  const decisive = unjudged.filter((unchecked) => isDecisive(checker, unchecked));
  const blocking = decisive.find(({ reason }) => BLOCKING_REASONS.includes(reason));
  if (blocking !== undefined) return { reason: blocking.reason, cause: blocking };
  if (history.ending === 'torn') {
    const reason = 'incomplete-history';
    return { reason, cause: { reason, why: HISTORY_TRUNCATED } };
  }
  const [first] = decisive;
  const missing = Object.entries(needs).find(([counter]) => !(counts[counter] > 0));
  // An output that could not be read may have much to check.
  if (missing === undefined || isUnreadOutput(history.header, first?.reason))
    return first && { reason: first.reason, cause: first };
  const reason = 'vacuous';
  return { reason, cause: first ?? { reason, why: `nothing to check: the history does not contain ${missing[1]}` } };
}

/** Whether the history was built from an assignment output that lacks a result or has one that cannot be read. */
function isUnreadOutput({ tool }: Header, reason: UnknownReason | undefined): boolean {
  return tool === 'output' && reason === 'incomplete-history';
}

/**
 * Returns true if a pass depends on this rule: it is a safety rule, the checker has only liveness rules, or the run ended in a state
 * that violates the rule if it lasts.
 */
function isDecisive(checker: Checker, { rule, code }: UncheckedRule): boolean {
  const hasSafety = Object.values(checker.rules).some((r) => r.kind === 'safety');
  return !hasSafety || code === 'unfinished' || checker.rules[rule]?.kind === 'safety';
}

export const HISTORY_TRUNCATED = 'the history is truncated';

/** Remedies for the reasons that more detailed reports from nodes would not fix. */
export const REMEDY_BY_REASON: Partial<Record<UnknownReason, string>> = {
  'incomplete-history': 'let the run settle and end normally; a longer limits.settle may help',
  precondition: 'to check this, run again without the fault or condition that caused it',
  budget: 'allow more time (check --budget 10m) or use a shorter history',
  'broken-checker': 'fix the checker and run it again',
  'missing-checker': 'name the file that defines the checker: --system FILE',
};

/** More time to settle does not help a run that was aborted, a node that is silent, or a member whose thread has died. */
export function isRemedyFutile(history: History, reason: UnknownReason): boolean {
  if (reason !== 'incomplete-history') return false;
  if (findGivenFailure(history) !== undefined) return true;
  // Its obligation names the limit that would help.
  if (readPendingWork(history)?.isPremature) return true;
  const { unsettled, done } = runMilestonesOf(history);
  // The final reads have a timeout of their own.
  if (unsettled < 0 && done >= 0 && finalReadsOf(history).unanswered.length > 0) return true;
  return (unsettled >= 0 && history.why(unsettled) !== '') || quotePrintedException(history) !== undefined;
}

/** Whether the reason of an unchecked rule already says what to change. */
export function explainsOwnRemedy(code: UncheckedCode | undefined): boolean {
  return (
    code === 'unstated-assumption' || code === 'long-queue' || code === 'too-many-choices' || code === 'unfinished'
  );
}

export const UNTOLERATED_FAULT_REMEDY =
  'if the system is meant to survive such faults, list them under "tolerates" in its system file; otherwise remove them';

/** A run that was aborted before its first request does not show which operations the system has. */
function hasEndedBeforeWorkload(history: History): boolean {
  return runMilestonesOf(history).unsettled >= 0 && rowsOfKind(history, 'client', 'invoke').length === 0;
}

/** Returns advice on how to get a verdict. A check that was not exercised gets it only if it knows its hazard. */
function remedyFor(
  { reason, code }: Undecided['cause'],
  { name, evidence }: Checker,
  history: History,
  { misplaced, missedHazard, unjudged = [] }: Findings,
): string | undefined {
  const { header } = history;
  const { system, host, spec } = header;
  // Its `why` says what the output must show.
  if (isUnreadOutput(header, reason)) return undefined;
  if (reason === 'incomplete-history' && history.ending === 'torn') return 'check a complete copy, or run again';
  if (code === 'only-errors' || code === 'unfinished' || isRemedyFutile(history, reason)) return undefined;
  if (host === 'import' && code === 'not-settled') return 'add the event {"v":"run","k":"settled"} before the dumps';
  if (code === 'untolerated-fault') return UNTOLERATED_FAULT_REMEDY;
  if (code === 'memory-limit') return 'use a history with fewer concurrent clients or fewer timeouts';
  if (reason === 'vacuous') return missedHazard && adviseOnIdleCheck(history, missedHazard);
  if (REMEDY_BY_REASON[reason] !== undefined) return REMEDY_BY_REASON[reason];
  if (reason === 'bad-evidence') return undefined;
  if (spec.evidence?.[name] !== undefined) return `this could be checked if ${spec.evidence[name]}`;
  // No evidence is missing if the reason names the flag that resolves it.
  if (explainsOwnRemedy(code)) return undefined;
  // A check is `misplaced` if it does not apply to this kind of system, so more events would not help.
  if (reason === 'unsupported' && misplaced && hasEndedBeforeWorkload(history))
    return REMEDY_BY_REASON['incomplete-history'];
  if (reason === 'unsupported' && misplaced && !traitsOf(spec).hasStrictEnvelopes) return undefined;
  if (reason === 'unsupported' && misplaced && traitsOf(spec).hasOwnOperations && system !== 'bank')
    return 'adapt the system file to this check (see docs/own-system.md), or remove the check';
  if (reason === 'unsupported' && misplaced)
    return host === 'import' ? undefined : `remove this check, because it does not apply to ${system}`;
  const kinds = Object.keys(spec.events).join(', ');
  const events = `every node reports its local events${kinds === '' ? '' : ` (${kinds})`}`;
  if (reason !== 'unsupported' && findLateSeen(history).includes(1))
    return 'set "seen" before the handler runs, also for init, because it may be one behind';
  if (reason !== 'unsupported') return `this could be checked if ${evidence ?? ORDER_EVIDENCE}`;
  return `this could be checked if ${requestMissingEvents(unjudged) ?? evidence ?? events}`;
}

export const ORDER_EVIDENCE =
  'every node reports the messages it has consumed in the Ts-Seen header, or in seen on stdio';

/** Returns a clause that asks for exactly the local events that these rules lack, if they name any. */
export function requestMissingEvents(unjudged: readonly UncheckedRule[]): string | undefined {
  const kinds = [...new Set(unjudged.flatMap(({ missingEvent }) => missingEvent ?? []))];
  if (kinds.length === 0) return undefined;
  return `every node reports the local ${kinds.length === 1 ? 'event' : 'events'} ${joinWithAnd(kinds)}`;
}
