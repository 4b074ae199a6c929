import type { PromiseSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { meaningOf } from '../../../src/history/meaning.js';
import { traitsOf } from '../../../src/history/traits.js';
import { isBlocking, type Obligation, obligate } from '../../base/obligation.js';
import type { UncheckedRule, Verdict } from '../../base/verdict.js';
import { isBetweenGroups } from '../../evidence/bank/transfer-groups.js';
import { operationEffectsOf, TOOK_EFFECT } from '../../evidence/calls/operation-effects.js';
import { clientOperationsOf } from '../../evidence/calls/operations.js';
import { findRawReply } from '../../evidence/calls/raw-requests.js';
import { memberEventsOf } from '../../evidence/members/member-events.js';
import { CHECKERS } from '../../registry.js';
import { FINAL_READ_RULES } from '../bad-evidence.js';
import { violatedRules } from '../expected-verdict.js';
import {
  explainsOwnRemedy,
  HISTORY_TRUNCATED,
  isRemedyFutile,
  ORDER_EVIDENCE,
  REMEDY_BY_REASON,
  requestMissingEvents,
  UNTOLERATED_FAULT_REMEDY,
} from '../run-checker.js';
import { hasDrawnSeveralWriters, isOversized, isWaived, mayAssume } from './checks.js';
import {
  type CheckResult,
  expectsResults,
  isScenarioRun,
  type RunFacts,
  scenarioFieldsOf,
  systemSourceOf,
} from './run-facts.js';

/**
 * Each property that the system guarantees and the run exercised must be checked, which it is if all its rules were. Properties
 * whose checkers a scenario has left out are skipped, and so are all properties of an imported history.
 */
export function listPropertyObligations(facts: RunFacts): Obligation[] {
  const { history, promises } = facts;
  if (history.header.host === 'import') return [];
  const obligations = countAttempts(history, promises).flatMap((attempts) => requireProperty(facts, attempts) ?? []);
  const [first, ...others] = obligations.filter(isBlocking);
  if (others.length > 0) first.why += `. Also not checked: ${others.map(({ what }) => what).join('; ')}`;
  return [...obligations, ...requireInheritedChecks(facts), ...noteOmittedChecks(facts)];
}

function noteOmittedChecks({ history, checks, author, isSelection }: RunFacts): Obligation[] {
  const { checks: listed } = scenarioFieldsOf(history);
  if (author !== 'user' || isSelection || !Array.isArray(listed) || listed.includes('default')) return [];
  const omitted = history.header.spec.checks.filter((name) => checks.every(({ checker }) => checker !== name));
  if (omitted.length === 0 || checks.some(({ verdict }) => verdict !== 'pass')) return [];
  const why = `"checks" leaves out ${omitted.join(', ')}. Add "default" to run them too`;
  return [obligate('check', 'the default checks run', 'checks').note(why)];
}

/** The list of a system file replaces the inherited one. A list of only the user's own checks was probably meant to add to it. */
function requireInheritedChecks({ history, promises, checks, isSelection }: RunFacts): Obligation[] {
  const { spec, custom } = history.header;
  const isListed = ({ checker }: CheckResult) => spec.definedAt?.[`checks.${checker}`] !== undefined;
  const listed = checks.filter(isListed);
  if (custom === undefined || isSelection || listed.length === 0 || spec.definedAt!['checks.default']) return [];
  const isKept = (rule: string) =>
    [...spec.checks, ...checks.map(({ checker }) => checker)].includes(rule.split('/')[0]);
  const dropped = countAttempts(history, promises).filter(
    ({ property, isExercised }) => isExercised && !property.rules.some(isKept),
  );
  if (dropped.length === 0) return [];
  const required = listed.every(({ request }) => request.custom !== undefined || request.name === 'progress');
  const source = systemSourceOf(history, `checks.${listed[0].checker}`);
  const advice = required ? '. Add "default" to the list, or "protocol" to confirm that it is complete' : '';
  const why = `"checks" replaces the checks of "extends", so it was not checked that ${dropped[0].property.says}${advice}`;
  return [obligate('property', 'the inherited checks run', source, required).open(why, { cause: 'defect' })];
}

/**
 * A property is a sentence that the system guarantees (`says`), with the `rules` that check it and the operations that exercise it
 * (`by`). It may need an earlier operation of the same session (`after`), as read-your-writes needs a write before the read.
 *
 *     it was exercised, and its rules were checked     met
 *     it was exercised, but a rule was not checked     open, unless a broken precondition or --black-box excuses that
 *     its operations were tried, and none succeeded    open, unless the scenario or the property allows for that
 *     its operations were never tried                  a note
 *
 * Returns undefined if the property does not apply to this run, or if one of its checks has failed.
 */
function requireProperty(
  facts: RunFacts,
  { property, attempted, refused, isExercised, hasRawReply }: ReturnType<typeof countAttempts>[number],
): Obligation | undefined {
  const { history } = facts;
  const { says, rules } = property;
  const checks = facts.checks.filter(({ checker }) => rules.some((rule) => rule.startsWith(`${checker}/`)));
  if (
    checks.every((check) => isWaived(history, check) || hasDrawnSeveralWriters(facts, check)) ||
    (property.betweenGroups && !isExercised)
  )
    return undefined;
  const obligation = obligate('property', says, systemSourceOf(history, `checks.${checks[0].checker}`));
  // The obligation of the check has the violation.
  if (checks.some(({ verdict }) => verdict === 'fail')) return undefined;

  const sizeCause = checks.some((check) => isOversized(facts, check)) ? 'timing' : undefined;
  function leaveOpen(missing: MissingEvidence): Obligation {
    const group = `could not check that ${says}`;
    const why = `${group}: ${missing.why}${formatRemedy(history, { evidence: property.evidence, ...missing })}`;
    // A reason without a standard remedy means that local events are missing. Black-box nodes need not report those.
    const lacksEvents = !missing.isExternal && REMEDY_BY_REASON[missing.reason] === undefined;
    return lacksEvents && checks.every((check) => mayAssume(facts, check))
      ? obligation.excused(why, { isQuiet: true, assumes: says })
      : obligation.open(why, { group, cause: missing.reason === 'vacuous' ? 'starvation' : sizeCause });
  }

  const undecided = checks.find(({ verdict }) => verdict === 'unknown');
  if (!isExercised) {
    if (hasRawReply && undecided === undefined)
      return obligation.note(`only partly exercised, because the checkers ignore the reply to a raw request: ${says}`);
    if (attempted > 0 && isScenarioRun(history) && !expectsResults(history) && !property.mayAllFail) {
      const open = leaveOpen({ reason: 'vacuous', isExternal: true, ...whyNotExercised(attempted, refused) });
      // That transfers were refused for insufficient funds says more than that they had no effect, so it comes first.
      return refused > 0 ? { ...open, kind: 'answers' } : open;
    }
    return obligation.note(undecided === undefined ? formatPartlyExercised(property) : `not exercised: ${says}`);
  }
  const missing = findMissingEvidence(history, rules, checks);
  if (missing?.reason === 'precondition') return obligation.excused(`not exercised: ${says}`);
  if (missing !== undefined) return leaveOpen(missing);
  if (checks.every(({ exerciseWith }) => exerciseWith !== undefined))
    return { ...obligation.met(), why: `not exercised: ${says}`, isQuiet: true };
  if (undecided === undefined) return obligation.met();
  const why = `it was checked that ${says}, but ${undecided.checker} could not check its stricter rules: ${undecided.why}`;
  return { ...obligation.met(), why };
}

interface MissingEvidence extends Pick<UncheckedRule, 'reason' | 'why' | 'code'> {
  /**
   * True if the problem is visible from outside, as missing replies or missing money. Black-box mode never excuses
   * that.
   */
  isExternal?: boolean;
  evidence?: string;
}

function formatRemedy(history: History, { reason, code, evidence }: MissingEvidence): string {
  const needed = reason === 'bad-evidence' ? 'nodes report each such event, as specified' : evidence;
  const remedy =
    code === 'untolerated-fault'
      ? UNTOLERATED_FAULT_REMEDY
      : (REMEDY_BY_REASON[reason] ?? `this could be checked if ${needed}`);
  // The members did report such evidence, and the reason says what is wrong with it.
  const isUnclear = ['ambiguous', 'bad-evidence'].includes(reason) && memberEventsOf(history).length > 0;
  if (explainsOwnRemedy(code)) return '';
  return isUnclear || isRemedyFutile(history, reason) ? '' : `. ${remedy[0].toUpperCase()}${remedy.slice(1)}`;
}

/** The property's checks passed, but on other evidence than the operations that the property is about. */
function formatPartlyExercised({ says, by, after }: PromiseSpec): string {
  const when = after === undefined ? '' : ` after ${after.join(' or ')}`;
  return `only partly exercised, because no ${by.join(' or ')} request succeeded${when}: ${says}`;
}

/** Whether one run checked a property of the system. It did unless `missing` gives a reason. */
export interface PropertyCoverage {
  says: string;
  missing?: Pick<UncheckedRule, 'reason' | 'why'> | undefined;
}

/** Returns the coverage of each property whose checkers all ran. A violated property counts as checked. */
export function assessProperties(
  history: History,
  verdicts: readonly Verdict[],
  promises: readonly PromiseSpec[],
): PropertyCoverage[] {
  return countAttempts(history, promises).flatMap(({ property: { says, rules }, isExercised }): PropertyCoverage[] => {
    if (violatedRules(verdicts).some((rule) => rules.includes(rule))) return [{ says }];
    const checks = verdicts.filter(({ checker }) => rules.some((rule) => rule.startsWith(`${checker}/`)));
    if (!rules.every((rule) => checks.some(({ checker }) => rule.startsWith(`${checker}/`)))) return [];
    if (!isExercised) return [{ says, missing: { reason: 'vacuous', why: 'no operation that needs it succeeded' } }];
    return [{ says, missing: findMissingEvidence(history, rules, checks) }];
  });
}

/** Explains a property whose operations were attempted but never applied. */
function whyNotExercised(attempted: number, refused: number): Pick<MissingEvidence, 'why' | 'evidence'> {
  const which =
    attempted === 1 ? 'the only operation that exercises it was' : `the ${attempted} operations that exercise it were`;
  return refused === attempted
    ? { why: `${which} refused for insufficient funds`, evidence: 'an account had enough money for such an operation' }
    : { why: `${which} not applied`, evidence: 'such an operation succeeded' };
}

function findMissingEvidence(
  { header }: History,
  rules: readonly string[],
  checks: readonly Verdict[],
): MissingEvidence | undefined {
  for (const { checker, reason, why, exerciseWith, coverage } of checks) {
    const unjudged = coverage.unjudged.filter(({ rule }) => rules.includes(`${checker}/${rule}`));
    const finalReadRule = unjudged.find(
      (one) => REMEDY_BY_REASON[one.reason] === undefined && FINAL_READ_RULES.includes(`${checker}/${one.rule}`),
    );
    // In manual mode nodes consume messages only on command, so money left in waiting messages is expected.
    if (finalReadRule?.reason === 'ambiguous')
      return {
        ...finalReadRule,
        isExternal: header.config.manual !== true,
        evidence:
          'every node reports the messages it has consumed, in the Ts-Seen header (seen on stdio) or as recv events',
      };
    if (finalReadRule !== undefined) return { ...finalReadRule, isExternal: true };
    if (unjudged.length > 0)
      return { ...unjudged[0], ...(traitsOf(header.spec).recordsPeerMessages && findOwnAdvice(checker, unjudged)) };
    if (reason === 'vacuous') return { reason, why: exerciseWith ? why! : `${checker} found nothing to check` };
    if (reason === 'incomplete-history') return { reason, why: HISTORY_TRUNCATED };
  }
  return undefined;
}

/** The `evidence` of a property lists all that it usually needs, most of which the nodes may have reported. */
function findOwnAdvice(checker: string, unjudged: readonly UncheckedRule[]): Pick<MissingEvidence, 'evidence'> {
  const lacksOrder = unjudged[0].reason === 'ambiguous' && CHECKERS[checker] && !CHECKERS[checker].evidence;
  const evidence = lacksOrder ? ORDER_EVIDENCE : requestMissingEvents(unjudged);
  return evidence === undefined ? {} : { evidence };
}

/**
 * For each property, counts the operations that exercise it and those that were refused, and notes whether any
 * succeeded. An answered `raw` step is no attempt, because it has neither failed nor given the checkers a result.
 */
function countAttempts(history: History, promises: readonly PromiseSpec[]) {
  const operations = clientOperationsOf(history);
  const effects = operationEffectsOf(history);
  // `prepared` holds the sessions that have completed one of the property's `after` operations.
  const attempts = promises.map((property) => ({
    property,
    attempted: 0,
    refused: 0,
    isExercised: false,
    hasRawReply: false,
    prepared: new Set<number>(),
  }));
  for (let i = 0; i < operations.count && attempts.some(({ isExercised }) => !isExercised); i++) {
    if (operations.isHarness(i)) continue;
    const name = String(operations.args(i).do);
    const isAmong = (names: readonly string[]) =>
      names.includes(name) || names.includes(meaningOf(history.header.spec, name));
    const session = operations.session[i];
    const isRefused = operations.result(i).result === 'refused';
    const succeeded = effects[i] === TOOK_EFFECT;
    const hasRawReply = findRawReply(history, i) !== undefined;
    for (const attempt of attempts) {
      const { by, after, betweenGroups } = attempt.property;
      if (betweenGroups && !isBetweenGroups(history, operations.args(i))) continue;
      if (isAmong(by) && (after === undefined || attempt.prepared.has(session))) {
        attempt.attempted += Number(!hasRawReply);
        attempt.hasRawReply ||= hasRawReply;
        attempt.refused += Number(isRefused);
        attempt.isExercised ||= succeeded;
      }
      if (succeeded && after?.includes(name)) attempt.prepared.add(session);
    }
  }
  return attempts;
}
