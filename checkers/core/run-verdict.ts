import type { PromiseSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { splitMessageLines } from '../../src/support/plain-text.js';
import { memberEventsOf } from '../analysis/member-events.js';
import { operationEffectsOf, TOOK_EFFECT } from '../analysis/operation-effects.js';
import { clientOperationsOf } from '../analysis/operations.js';
import { isBetweenGroups } from '../analysis/transfer-groups.js';
import { FINAL_READ_RULES } from './bad-evidence.js';
import type { Checker } from './checker.js';
import { measureExercise, type RunExercise } from './exercise/exercise.js';
import { asksForEffects, type ExerciseGap, findExerciseGaps } from './exercise/gaps.js';
import { violatedRules } from './expected-verdict.js';
import { endSentence } from './findings.js';
import { quotePrintedException, quoteRepeatedError } from './member-output.js';
import { HISTORY_TRUNCATED, isRemedyFutile, REMEDY_BY_REASON, UNTOLERATED_FAULT_REMEDY } from './run-checker.js';
import { type CheckerRequest, findChecker } from './run-checkers.js';
import { findUnreadEvidence } from './unread-evidence.js';
import type { UncheckedRule, Verdict } from './verdict.js';
import { isLikelyRootCause, violationsInReportOrder } from './violation-order.js';

/** The combined verdict of all checks of a run. */
export interface RunVerdict {
  verdict: 'pass' | 'fail' | 'unknown';
  /** The reason for the verdict, for display. */
  because: string;
  /** If unknown: the first clause of `because`, which is the same for all seeds. Absent if it has only one. */
  groupKey?: string | undefined;
  /** If unknown: true if that is because of what the run exercised, and not for lack of evidence about what did happen. */
  lacksExercise?: boolean | undefined;
  /** Names of default checks that had nothing to check. They do not make the run's verdict unknown. */
  notExercised: string[];
  /** Warnings, such as a property that the run did not exercise. They do not affect the verdict. */
  remarks: string[];
  /** The `groups` of the warnings that have them, by the warning's text. */
  remarkGroups?: Record<string, Record<string, string>>;
  /** In a black-box pass: the properties that were assumed, because only local events of nodes could confirm them. */
  onTrust: string[];
  /** What the run exercised. Absent if it never started. */
  exercise?: RunExercise;
}

export interface RunVerdictOptions {
  /** The properties that the system guarantees. */
  promises?: readonly PromiseSpec[] | undefined;
  /** If true, properties that can only be checked with local events of nodes are assumed to hold. */
  blackBox?: boolean | undefined;
  /** The number of operations that the clients had to perform, if the scenario fixes it and ran to its end. */
  planned?: number | undefined;
}

/**
 * Combines the verdicts of a run's checks. `verdicts[i]` must be the result of `requests[i]`.
 *
 * The run fails if any check failed. Otherwise it is unknown if
 * - final reads disagree or stay unavailable, and no check has judged that (see unread-evidence.ts),
 * - a check that was requested by name is unknown,
 * - it has a decisive gap in what it exercised (see exercise/gaps.ts),
 * - a property of the system was exercised but could not be checked,
 * - any check rests on bad evidence, such as a missing event, or
 * - no safety check passed.
 *
 * Otherwise it passes, even if a default check is unknown. Those that had nothing to check are listed as not exercised.
 */
export function computeRunVerdict(
  verdicts: readonly Verdict[],
  requests: readonly CheckerRequest[],
  history: History,
  { promises = [], blackBox = false, planned }: RunVerdictOptions = {},
): RunVerdict {
  const checks = verdicts.map((verdict, i) => ({
    ...verdict,
    // Nothing else covers the property of a system's own checker, so only a lack of work excuses it.
    isNamed: requests[i].named || (requests[i].custom !== undefined && verdict.reason !== 'vacuous'),
    by: findChecker(requests[i]),
  }));
  const [passed, failed, unknown] = (['pass', 'fail', 'unknown'] as const).map((verdict) =>
    checks.filter((check) => check.verdict === verdict),
  );
  const [notExercised, notChecked] = [true, false].map((isVacuous) =>
    unknown
      .filter(({ isNamed, reason }) => !isNamed && (reason === 'vacuous') === isVacuous)
      .map(({ checker }) => checker),
  );
  const undecided = unknown.filter(({ isNamed }) => isNamed);
  const { unchecked, warnings } = checkProperties(history, verdicts, promises);
  const exercise = measureExercise(history, planned);
  const gaps = findExerciseGaps(history, exercise);
  const unread = findUnreadEvidence(
    history,
    checks.map(({ by }) => by),
  );
  const doubt = unread.find(({ isDecisive }) => isDecisive);
  const exception = quotePrintedException(history);
  const repeated = quoteRepeatedError(history);
  const signs = [
    ...(failed.length > 0 ? [exception, repeated].flatMap((quote) => quote ?? []) : []),
    ...unread.filter(({ isDecisive }) => !isDecisive),
  ];
  const runWarnings = [
    ...signs.map(({ text, group }) => ({ text, groups: { [group]: text } })),
    ...gaps.filter(({ isDecisive }) => !isDecisive),
  ];
  const grouped = runWarnings.flatMap(({ text, groups }) => (groups ? [[text, groups] as const] : []));
  const common = {
    notExercised,
    remarks: [...runWarnings.map(({ text }) => text), ...warnings],
    ...(grouped.length > 0 && { remarkGroups: Object.fromEntries(grouped) }),
    onTrust: [],
    exercise,
  };
  if (failed.length > 0)
    return {
      verdict: 'fail',
      because: formatFailed(failed),
      ...common,
    };

  // A reason without a standard remedy means that local events are missing. Black-box nodes need not report those.
  const trusted = unchecked.filter(
    ({ reason, isExternal }) => blackBox && !isExternal && REMEDY_BY_REASON[reason] === undefined,
  );
  // That transfers were refused for insufficient funds says more than that they had no effect.
  const lacksFunds = unchecked.some((property) => property.lacksFunds);
  const reason =
    (doubt && { because: doubt.text, groupKey: doubt.group }) ??
    formatUndecided(
      undecided.filter(({ reason }) => !blackBox || (reason !== 'unsupported' && reason !== 'bad-evidence')),
    ) ??
    formatDecisiveGap(gaps.filter(({ about }) => about === 'answers' || (about === 'effects' && !lacksFunds))) ??
    formatUnchecked(
      history,
      unchecked.filter((property) => !trusted.includes(property)),
    ) ??
    formatUndecided(unknown.filter(({ reason }) => reason === 'bad-evidence' && !blackBox)) ??
    formatUndecided(unknown.filter(({ coverage }) => coverage.unjudged.some(({ code }) => code === 'only-errors'))) ??
    formatDecisiveGap(gaps) ??
    whyNoSafetyPass(
      history,
      passed.filter((check) => !isUnrequestedInvariants(history, check)),
    );
  if (reason !== undefined) {
    const remarks = [repeated?.text ?? [], common.remarks].flat();
    return { verdict: 'unknown', ...leadWith(exception?.text, reason), ...common, remarks };
  }
  const missing = Object.entries({ 'not checked': notChecked, 'not exercised': notExercised })
    .map(([label, names]) => (names.length === 0 ? '' : `; ${label}: ${names.join(', ')}`))
    .join('');
  const onTrust = [...trusted.map(({ says }) => says), ...undecided.map(({ by }) => by!.says)];
  return {
    ...common,
    remarks: [...common.remarks, ...warnMissingEvidence(history, verdicts)],
    verdict: 'pass',
    because: `${passed.map((one) => one.checker).join(', ')} passed${missing}`,
    onTrust,
  };
}

/** Returns the checks of an extended bank that have no verdict, with what each needs. */
export function listMissingEvidence(
  { header }: History,
  verdicts: readonly Verdict[],
): [check: string, needed: string][] {
  const isDecided = (name: string) =>
    verdicts.some(({ checker, verdict }) => checker === name && verdict !== 'unknown');
  return Object.entries(header.spec.evidence ?? {}).filter(([name]) => !isDecided(name));
}

/** Most programs lack some evidence, so this is one short line. */
function warnMissingEvidence(history: History, verdicts: readonly Verdict[]): string[] {
  const missing = listMissingEvidence(history, verdicts).map(([name]) => name);
  return missing.length === 0 ? [] : [`not checked: ${missing.join(', ')} ("run --verbose" says what is missing)`];
}

type RunReason = Pick<RunVerdict, 'because' | 'groupKey' | 'lacksExercise'>;

function leadWith(likelyCause: string | undefined, reason: RunReason): RunReason {
  if (likelyCause === undefined) return reason;
  const { because, groupKey = because } = reason;
  return {
    ...reason,
    because: `${endSentence(likelyCause)} That may be why the run is undecided: ${because}`,
    groupKey,
  };
}

/** Nodes choose their own invariants, so these support a pass only if the user asked for the check. */
function isUnrequestedInvariants({ header }: History, { checker, isNamed }: { checker: string; isNamed: boolean }) {
  return checker === 'invariants' && !isNamed && !header.spec.checks.includes(checker);
}

/** Well-formed messages say nothing about what a user's system does, so its `protocol` check does not count. */
function whyNoSafetyPass({ header }: History, passed: readonly { by: Checker | undefined }[]): RunReason | undefined {
  const safety = passed.filter(({ by }) => Object.values(by?.rules ?? {}).some(({ kind }) => kind === 'safety'));
  if (safety.length === 0)
    return {
      because: 'no safety check passed, so the run does not show that the system is correct',
      lacksExercise: true,
    };
  if (header.custom === undefined || safety.some(({ by }) => by!.name !== 'protocol')) return undefined;
  return {
    because: `no safety check other than protocol passed, so the run does not show that ${header.system} is correct. List one under "checks", and run operations that exercise it`,
    lacksExercise: true,
  };
}

function formatFailed(verdicts: readonly Verdict[]): string {
  const all = violationsInReportOrder(verdicts);
  const failed = [...new Set(all.map(({ checker }) => checker))];
  const [{ name, violation }] = all;
  if (failed.length === 1) return `${name}: ${violation.summary}`;
  const caveat = isLikelyRootCause(name) ? ' The other violations may be consequences of this one.' : '';
  // Further lines quote a program's output.
  const [sentence, ...quoted] = splitMessageLines(violation.summary);
  const headline = `${name}: ${endSentence(sentence!)} ${failed.length} checks failed: ${failed.join(', ')}.${caveat}`;
  return [headline, ...quoted].join('\n');
}

function formatUndecided([first, ...others]: readonly Verdict[]): RunReason | undefined {
  if (first === undefined) return undefined;
  const why = first.why === undefined ? '' : `: ${first.why}`;
  const names = others.map(({ checker, reason }) => `${checker} (${reason})`).join(', ');
  const more = others.length === 0 ? '' : `. Also unknown: ${names}`;
  // An unread line of an assignment output stops every check, so the checker's name would only distract.
  if (first.coverage.unjudged.some(({ code }) => code === 'unread-line')) return { because: `${first.why}${more}` };
  const groupKey = `the verdict of ${first.checker} is unknown (${first.reason})`;
  return { because: `${groupKey}${why}${more}`, groupKey, lacksExercise: [first, ...others].every(isVacuous) };
}

function formatDecisiveGap(gaps: readonly ExerciseGap[]): RunReason | undefined {
  const gap = gaps.find(({ isDecisive }) => isDecisive);
  return gap && { because: gap.text, lacksExercise: true, ...(gap.groups && { groupKey: Object.keys(gap.groups)[0] }) };
}

/** A property that the run exercised but that could not be checked, and the evidence that would be needed. */
type UncheckedProperty = Pick<PromiseSpec, 'says' | 'evidence'> & MissingEvidence & { lacksFunds?: boolean };

interface MissingEvidence extends Pick<UncheckedRule, 'reason' | 'why' | 'code'> {
  /**
   * True if the problem is visible from outside, as missing replies or missing money. Black-box mode never excuses
   * that.
   */
  isExternal?: boolean;
  evidence?: string;
}

function formatUnchecked(history: History, [first, ...others]: readonly UncheckedProperty[]): RunReason | undefined {
  if (first === undefined) return undefined;
  const evidence = first.reason === 'bad-evidence' ? 'nodes report each such event, as specified' : first.evidence;
  const remedy =
    first.code === 'untolerated-fault'
      ? UNTOLERATED_FAULT_REMEDY
      : (REMEDY_BY_REASON[first.reason] ?? `this could be checked if ${evidence}`);
  const more = others.length === 0 ? '' : `. Also not checked: ${others.map(({ says }) => says).join('; ')}`;
  const groupKey = `could not check that ${first.says}`;
  // The members did report such evidence, and `why` says what is wrong with it.
  const isUnclear = ['ambiguous', 'bad-evidence'].includes(first.reason) && memberEventsOf(history).length > 0;
  const advice =
    isUnclear || isRemedyFutile(history, first.reason) ? '' : `. ${remedy[0].toUpperCase()}${remedy.slice(1)}`;
  const because = `${groupKey}: ${first.why}${advice}${more}`;
  return { because, groupKey, lacksExercise: [first, ...others].every(isVacuous) };
}

function isVacuous({ reason }: Pick<Verdict, 'reason'>): boolean {
  return reason === 'vacuous';
}

/**
 * Returns the system's properties that could not be checked, and warnings about the others. A property counts as
 * checked if all its rules were. Properties whose checkers did not run are skipped, and so are all properties of an
 * imported history.
 */
function checkProperties(history: History, verdicts: readonly Verdict[], promises: readonly PromiseSpec[]) {
  const unchecked: UncheckedProperty[] = [];
  const warnings: string[] = [];
  const expectsSuccess = asksForEffects(history);
  const attempts = history.header.host === 'import' ? [] : countAttempts(history, promises);
  for (const { property, attempted, refused, isExercised } of attempts) {
    const { says, evidence, rules } = property;
    const checks = verdicts.filter(({ checker }) => rules.some((rule) => rule.startsWith(`${checker}/`)));
    if (checks.length === 0 || (property.betweenGroups && !isExercised)) continue;
    // A violation shows that the run did exercise the property.
    if (!isExercised && checks.some(({ verdict }) => verdict === 'fail')) continue;
    const missing = isExercised ? findMissingEvidence(history, rules, checks) : undefined;
    const undecided = checks.find(({ verdict }) => verdict === 'unknown');
    if (!isExercised && attempted > 0 && expectsSuccess && !property.mayAllFail) {
      const why = whyNotExercised(attempted, refused);
      unchecked.push({ says, reason: 'vacuous', isExternal: true, lacksFunds: refused > 0, ...why });
    } else if (!isExercised && undecided === undefined) warnings.push(formatPartlyExercised(property));
    else if (!isExercised || missing?.reason === 'precondition') warnings.push(`not exercised: ${says}`);
    else if (missing !== undefined) unchecked.push({ says, evidence, ...missing });
    else if (undecided !== undefined)
      warnings.push(
        `it was checked that ${says}, but ${undecided.checker} could not check its stricter rules: ${undecided.why}`,
      );
  }
  return { unchecked, warnings };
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
function whyNotExercised(attempted: number, refused: number): Pick<UncheckedProperty, 'why' | 'evidence'> {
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
  for (const { checker, reason, coverage } of checks) {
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
    if (unjudged.length > 0) return unjudged[0];
    if (reason === 'vacuous') return { reason, why: `${checker} found nothing to check` };
    if (reason === 'incomplete-history') return { reason, why: HISTORY_TRUNCATED };
  }
  return undefined;
}

/**
 * For each property, counts the operations that exercise it and those that were refused, and notes whether any
 * succeeded.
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
    prepared: new Set<number>(),
  }));
  for (let i = 0; i < operations.count && attempts.some(({ isExercised }) => !isExercised); i++) {
    if (operations.isHarness(i)) continue;
    const name = String(operations.args(i).do);
    const session = operations.session[i];
    const isRefused = operations.result(i).result === 'refused';
    const succeeded = effects[i] === TOOK_EFFECT;
    for (const attempt of attempts) {
      const { by, after, betweenGroups } = attempt.property;
      if (betweenGroups && !isBetweenGroups(history, operations.args(i))) continue;
      if (by.includes(name) && (after === undefined || attempt.prepared.has(session))) {
        attempt.attempted++;
        attempt.refused += Number(isRefused);
        attempt.isExercised ||= succeeded;
      }
      if (succeeded && after?.includes(name)) attempt.prepared.add(session);
    }
  }
  return attempts;
}
