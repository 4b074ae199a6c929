/**
 * Turns the verdicts of the checks into obligations of the run. A pass meets one, and a failure violates it. The cases here are
 * about an unknown verdict, whose weight depends on who asked for the check:
 *
 *     named      the scenario or a flag asks for it      the obligation stays open, so the run is undecided
 *     listed     the system file lists it                the same, unless another run of the search or suite may decide it
 *     neither    it runs by default                      usually a note, but open if the evidence was bad or its budget ran out
 *
 * `optional: true` makes it a note, and `--black-box` excuses a check that lacks only local events. An obligation's `cause` shows a
 * search whether other runs can make up for it. A kept scenario is a failure that was saved as a regression test.
 */

import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { hasHeld } from '../../base/hazards.js';
import { isBlocking, type Obligation, obligate } from '../../base/obligation.js';
import { isTooHard, type UncheckedCode, type UnknownReason, type Verdict } from '../../base/verdict.js';
import { clientOperationsOf } from '../../evidence/calls/operations.js';
import { BASIC_CHECKS, CHECKER_ALIASES, OPERATION_CHECKS } from '../../registry.js';
import { violatedRules } from '../expected-verdict.js';
import { SECTION_READERS } from '../mapping/mapping.js';
import { REMEDY_BY_REASON, requestMissingEvents } from '../run-checker.js';
import { requireAppliedGuards } from './guards.js';
import {
  type CheckResult,
  expectsValues,
  isScenarioRun,
  keptRuleOf,
  operationSourceOf,
  type RunFacts,
  scenarioFieldsOf,
  systemSourceOf,
} from './run-facts.js';

/** No check may fail, each named check must decide, and at least one safety check must pass. */
export function listCheckObligations(facts: RunFacts): Obligation[] {
  return [
    ...nameOtherUnknowns(facts.checks.map((check) => [check, requireVerdict(facts, check)])),
    ...facts.checks.flatMap((check) => [...requireTestedRules(facts, check), ...listCheckNotes(facts, check)]),
    ...requireAppliedGuards(facts),
    requireSafetyPass(facts),
    ...(facts.isSelection
      ? []
      : [...requireReadSections(facts), ...requireReadSnapshots(facts), ...requireKeptCheck(facts)]),
    ...noteMissingEvidence(facts),
  ];
}

/** The reasons for an undecided check that no fault can explain. */
const DEFECTS: readonly (UnknownReason | undefined)[] = ['bad-evidence', 'broken-checker', 'missing-checker'];

function isListedBySystemFile({ header }: History, checker: string): boolean {
  return header.spec.definedAt?.[`checks.${checker}`] !== undefined && !BASIC_CHECKS.includes(checker);
}

function requireVerdict(facts: RunFacts, check: CheckResult): Obligation {
  const { history, author } = facts;
  const { checker, verdict, reason, request, coverage } = check;
  // Nothing else covers the property of a system's own checker, so only a lack of work excuses it.
  const isNamed = request.named || (request.custom !== undefined && !request.custom.usesModel && reason !== 'vacuous');
  const isListed = isListedBySystemFile(history, checker);
  const obligation = obligate(
    isNamed ? 'named-check' : 'check',
    `the check ${checker} passes`,
    sourceOfCheck(facts, check),
    (isNamed || isListed) && !request.optional,
  );
  const [skipped] = check.by?.isCustom || (checker === 'invariants' && author === 'user') ? coverage.unjudged : [];
  if (check.exerciseWith !== undefined) return leaveUnexercised(facts, check, obligation);
  if (verdict === 'pass')
    return skipped
      ? { ...obligation.met(), why: `${checker} did not check its rule ${skipped.rule}` }
      : obligation.met();
  if (verdict === 'fail') return obligation.violated(`violated: ${violatedRules([check]).join(', ')}`);

  const hasCode = (wanted: UncheckedCode) => coverage.unjudged.some(({ code }) => code === wanted);
  const group = `the verdict of ${checker} is unknown (${reason})`;
  // An unread line of an assignment output stops every check, so the checker's name would only distract.
  const why = hasCode('unread-line') ? check.why! : [group, check.why ?? []].flat().join(': ');
  const otherCause = DEFECTS.includes(reason) ? 'defect' : isOversized(facts, check) ? 'timing' : undefined;
  const cause = reason === 'vacuous' ? 'starvation' : otherCause;
  if (isWaived(history, check))
    return obligation.note(why, {
      group,
      isQuiet: keptRuleOf(history).length > 0,
      ...(isListed && !request.optional && { isRequiredInSuite: true }),
    });
  // The requests that timed out may also hide a hang.
  if (hasCode('long-queue') && !request.optional) return obligation.open(why, { required: true, group });
  // A reason without a standard remedy means that local events are missing.
  const lacksEvents = isNamed
    ? reason === 'unsupported' || reason === 'bad-evidence'
    : coverage.unjudged.some((one) => one.reason !== 'vacuous' && REMEDY_BY_REASON[one.reason] === undefined);
  if (lacksEvents && mayAssume(facts, check) && !hasCode('only-errors'))
    return obligation.excused(why, { isQuiet: true, assumes: isNamed || isListed ? check.by!.says : undefined });
  if (isNamed || reason === 'bad-evidence' || hasCode('only-errors'))
    return obligation.open(why, { required: true, group, cause });
  if (!isListed && reason === 'budget')
    return obligation.open(`${why}. To decide it, ${check.remedy}`, { required: true, group, cause: 'timing' });
  if (!isListed) return obligation.note(why, { isQuiet: true });
  if (hasDrawnSeveralWriters(facts, check))
    return obligation.note(why, { group, cause: 'chance', isQuiet: true, isRequiredOnce: true });
  const isPrevented = coverage.unjudged.length > 0 && coverage.unjudged.every((one) => one.reason === 'precondition');
  if (isPrevented && author !== 'user') return obligation.excused(why, { isQuiet: true });
  // Its reason says what to correct, and such a system has no other check to fall back on.
  if (check.by?.usesModel && cause === 'defect') return obligation.open(why, { group, cause });
  const remedy = isPrevented ? 'Remove that fault, declare it under "tolerates"' : 'Give the check what it lacks';
  return obligation.open(`${why}. ${remedy}, or list the check as {${checker}: {optional: true}}`, {
    group,
    cause: cause === 'starvation' || isPrevented ? 'chance' : cause,
    ...(author !== 'user' &&
      cause === 'starvation' && { required: false, isQuiet: true, isRequiredOnce: true, isRequiredInSuite: true }),
  });
}

/** Whether Touchstone itself has chosen a load that is too hard for a check. Other runs may then decide it. */
export function isOversized({ history, author }: RunFacts, check: CheckResult): boolean {
  return author !== 'user' && scenarioFieldsOf(history).generated === true && isTooHard(check);
}

/** A check that was asked for by name must decide. One that only the system lists may leave that to the rest of a suite. */
function leaveUnexercised(facts: RunFacts, check: CheckResult, obligation: ReturnType<typeof obligate>): Obligation {
  const { checker, request, remedy } = check;
  const group = `${checker} was not exercised: ${check.why}`;
  const why = `${group}. To exercise it, ${remedy}`;
  // Whether the hazard arises also depends on the program, for which a shipped or shrunk scenario was not written.
  const isAsked = request.named && (facts.author === 'user' || sourceOfCheck(facts, check) === '--checker');
  if (isAsked && !request.optional) return obligation.open(why, { group, cause: 'chance' });
  const isRequiredInSuite = isListedBySystemFile(facts.history, checker) && !request.optional;
  return obligation.note(why, { group, cause: 'chance', isQuiet: !isAsked, isRequiredInSuite });
}

/** A course bank's balances show read-your-writes only if one session writes. A search also draws other runs, for its other checks. */
export function hasDrawnSeveralWriters({ history, author }: RunFacts, { checker, coverage }: CheckResult): boolean {
  const needsOneWriter = checker === 'read-your-writes' && history.header.spec.evidence?.[checker] !== undefined;
  return needsOneWriter && author !== 'user' && coverage.unjudged.some(({ reason }) => reason === 'ambiguous');
}

/** Whether the scenario picks its own operations, and so may be about one feature. A suite must then exercise the other checks. */
function choosesOperations(history: History): boolean {
  const { steps, workload, generated, requirements } = scenarioFieldsOf(history);
  const hasMix = Object(workload).mix !== undefined;
  // A search draws a mix, and names no requirements. Any other generated scenario is an edge case.
  return steps !== undefined || (generated === true ? requirements !== undefined || !hasMix : hasMix);
}

/**
 * A scenario need not exercise a check of the system file if its list leaves that out, or if it chooses its operations. Under any
 * other workload, an idle check is a mistake.
 */
export function isWaived(history: History, { request, reason }: CheckResult): boolean {
  const { checks, workload } = scenarioFieldsOf(history);
  const isUnlisted = Array.isArray(checks) && !checks.includes('default') && !(request.custom && workload);
  const isUnneeded = choosesOperations(history) && isListedBySystemFile(history, request.name);
  const isLeftOut = !request.named && (isUnlisted || isUnneeded);
  // Shrinking has removed what only the other checks need.
  const isBesideKept = workload === undefined && ![undefined, request.name].includes(keptRuleOf(history)[0]);
  // Without an update, a check cannot even tell which kind of object the reads are about.
  const hasNothing = reason === 'vacuous' || (reason === 'unsupported' && isUnneeded && hasOnlyReads(history));
  const isIdle = hasNothing ? isLeftOut || isBesideKept : reason === 'unsupported' && isBesideKept;
  return request.optional === true || (isIdle && !BASIC_CHECKS.includes(request.name));
}

function hasOnlyReads(history: History): boolean {
  const { invoke, args } = clientOperationsOf(history);
  return invoke.every((_, i) => !isUpdateIn(history.header.spec, args(i)));
}

/** `--black-box` stands in for local events. They would not help a check that does not apply, or reads only operations. */
export function mayAssume({ blackBox, history }: RunFacts, { checker, misplaced, by }: CheckResult): boolean {
  const readsOnlyOperations =
    by?.acceptsFinalReads !== undefined ||
    (OPERATION_CHECKS.includes(checker) && traitsOf(history.header.spec).hasOwnOperations);
  return blackBox && !misplaced && !readsOnlyOperations;
}

function sourceOfCheck({ history, isSelection }: RunFacts, { checker, request }: CheckResult): string {
  if (!request.named) return systemSourceOf(history, `checks.${checker}`);
  if (isSelection || !history.header.checks.some(({ name, named }) => named && name === checker)) return '--checker';
  return isScenarioRun(history) ? `checks.${checker}` : 'the log';
}

/** Only the first reason makes the headline, so it names the others of its kind. */
function nameOtherUnknowns(results: readonly [CheckResult, Obligation][]): Obligation[] {
  const blocking = results.filter(([, obligation]) => isBlocking(obligation));
  return results.map(([, obligation]) => {
    const [first, ...others] = blocking.filter(([, { kind }]) => kind === obligation.kind);
    if (first?.[1] !== obligation || others.length === 0) return obligation;
    const names = others.map(([{ checker, reason = 'not exercised' }]) => `${checker} (${reason})`).join(', ');
    return { ...obligation, why: `${obligation.why}. Also unknown: ${names}` };
  });
}

/** A scenario that Touchstone wrote, or that chooses its operations, need not reach a rule's assertion. Some run of its search or suite must. */
function requireTestedRules(facts: RunFacts, check: CheckResult): Obligation[] {
  return Object.entries(check.coverage.testedRules ?? {}).map(([id, isTested]) => {
    const what = `${check.checker}/${id} reaches an assertion`;
    const obligation = obligate('rule', what, sourceOfCheck(facts, check), !check.request.optional);
    if (isTested) return obligation.met();
    const why = `the rule "${check.by?.rules[id]?.says ?? id}" never reached an assertion. Check the fields and values that it tests for, and the workload`;
    const { named, optional } = check.request;
    if (facts.author !== 'user')
      return obligation.note(why, { cause: 'chance', isRequiredOnce: !optional, isRequiredInSuite: !optional });
    return named || !choosesOperations(facts.history)
      ? obligation.open(why, { cause: 'chance' })
      : obligation.note(why, { cause: 'chance', isRequiredInSuite: !optional });
  });
}

/** The warnings of a user's rules say what they did not test, and an assumption qualifies a pass. */
function listCheckNotes(facts: RunFacts, check: CheckResult): Obligation[] {
  const { checker, verdict, by, coverage } = check;
  const notes = by?.acceptsFinalReads === undefined ? coverage.assumptions : coverage.warnings;
  if (verdict === 'fail' || notes === undefined) return [];
  const obligation = obligate(
    'rule',
    `every rule of ${checker} is put to the test`,
    sourceOfCheck(facts, check),
    false,
  );
  return notes.length === 0 ? [obligation.met()] : notes.map((text) => obligation.note(text, { cause: 'chance' }));
}

function requireSafetyPass(facts: RunFacts): Obligation {
  const { history, checks, isSelection } = facts;
  const { spec, custom, system } = history.header;
  const obligation = obligate('safety', 'a safety check reaches a verdict', systemSourceOf(history));
  const decided = checks.filter(
    ({ checker, verdict, request, by, coverage }) =>
      // Each of a user's rules is a safety check by itself.
      (verdict !== 'unknown' || (by?.acceptsFinalReads !== undefined && coverage.counts.rules > 0)) &&
      Object.values(by?.rules ?? {}).some(({ kind }) => kind === 'safety') &&
      // Nodes choose their own invariants, so these support a pass only if the user asked for the check.
      (checker !== 'invariants' ||
        request.named ||
        spec.checks.includes(checker) ||
        keptRuleOf(history)[0] === checker),
  );
  // Well-formed messages say nothing about what a user's system does, nor about what a scenario has listed instead.
  const { checks: listed = ['default'], workload } = scenarioFieldsOf(history);
  const counts = ({ checker, request }: CheckResult) =>
    checker !== 'protocol' || (custom === undefined && (request.named || [listed].flat().includes('default')));
  // The steps of a kept crash or timeout may give no other check anything to examine.
  const isKeptPass = ({ checker, verdict }: CheckResult) => checker === keptRuleOf(history)[0] && verdict === 'pass';
  const unexercised = facts.author === 'user' || isSelection ? decided.filter(({ exerciseWith }) => exerciseWith) : [];
  const exercised = decided.filter((check) => !unexercised.includes(check));
  if (exercised.some(counts) || (workload === undefined && checks.some(isKeptPass))) return obligation.met();
  if (!isSelection && expectsValues(history))
    return {
      ...obligation.met(),
      why: "only the scenario's expectations were checked, because no safety check decided",
    };
  if (unexercised.length > 0) {
    const [{ checker, why, remedy }] = unexercised;
    const group = `no safety check decided. ${checker} was not exercised: ${why}`;
    return obligation.open(`${group}. To exercise it, ${remedy}`, { group, cause: 'chance' });
  }
  const open = checks.find(
    ({ verdict, request, checker, by }) =>
      verdict === 'unknown' &&
      (request.named || spec.checks.includes(checker)) &&
      Object.values(by?.rules ?? {}).some(({ kind }) => kind === 'safety'),
  );
  const advice = open
    ? `"run --verbose" says why ${open.checker} is undecided`
    : 'List one under "checks", and run operations that exercise it';
  const why =
    decided.length === 0
      ? 'no safety check passed, so the run does not show that the system is correct'
      : `no safety check other than protocol passed, so the run does not show that ${system} is correct. ${advice}`;
  return obligation.open(why, { cause: 'starvation' });
}

/** A section turns its check on, so this finds only those that the check could not use, and those of older histories. */
function requireReadSections({ history: { header } }: RunFacts): Obligation[] {
  const { spec, checks } = header;
  return Object.entries(SECTION_READERS).flatMap(([section, readers]) => {
    const source = spec.definedAt?.[section];
    if (source === undefined) return [];
    const obligation = obligate('check', `a check reads the section "${section}"`, source);
    if (readers.some((one) => spec.checks.includes(one) || checks.some(({ name }) => name === one)))
      return obligation.met();
    const why = `no check reads the section "${section}", so it was not tested. Add ${readers[0]} to "checks", or remove the section`;
    return obligation.open(why, { cause: 'defect' });
  });
}

function requireKeptCheck({ history, checks }: RunFacts): Obligation[] {
  const [name, rule = ''] = keptRuleOf(history);
  if (name === undefined || scenarioFieldsOf(history).program !== undefined) return [];
  const obligation = obligate('check', 'the check of the kept failure runs', 'kept');
  // `invariants` runs only if a node reports one, and many programs report only those that are false.
  if (name === 'invariants')
    return checks.some(({ checker }) => checker === name)
      ? []
      : [obligation.note(`this failure was kept for ${name}/${rule}, and the run reported no invariant at all`)];
  const why = `this failure was kept for ${name}/${rule}, which is no longer checked. List it under "checks", or update or delete this file`;
  return [
    checks.some(({ checker, by }) => checker === name && (!by?.isCustom || rule in by.rules))
      ? obligation.met()
      : obligation.open(why, { cause: 'defect' }),
  ];
}

function requireReadSnapshots({ history, exercise, checks, blackBox }: RunFacts): Obligation[] {
  const { snapshots, evidence } = history.header.spec;
  const requested = exercise.kinds.find(({ kind }) => kind === snapshots?.begin)?.tookEffect ?? 0;
  if (requested === 0 || !isScenarioRun(history)) return [];
  const check = checks.find(({ checker }) => checker === 'snapshot-consistency');
  const what = 'a check reads the snapshots that clients requested';
  const obligation = obligate('snapshot', what, operationSourceOf(history), !check?.request.optional);
  const { counts, unjudged = [] } = check?.coverage ?? {};
  const gaps = unjudged.filter(({ rule }) => rule === 'total' || rule === 'complete');
  if (check?.verdict === 'fail' || (counts?.snapshots && gaps.every(({ rule }) => rule !== 'total')))
    return [obligation.met()];
  if (gaps.length > 0 && gaps.every(({ reason }) => reason === 'precondition'))
    return [obligation.excused(gaps[0].why, { isQuiet: true })];
  const group = 'no check read the snapshots that clients requested';
  if (blackBox) return [obligation.excused(group, { isQuiet: true })];
  const needed =
    check === undefined
      ? 'snapshot-consistency is among the checks'
      : (evidence?.[check.checker] ?? requestMissingEvents(unjudged) ?? 'the nodes report what they record');
  const why = `${group}. This could be checked if ${needed}; --black-box waives it`;
  return [obligation.open(why, { group, cause: 'starvation' })];
}

/** Returns the checks of an extended bank that have no verdict, with what each needs. */
export function listMissingEvidence(
  { header }: History,
  verdicts: readonly Verdict[],
): [check: string, needed: string][] {
  const isDecided = (name: string) =>
    verdicts.some(
      (one) => (CHECKER_ALIASES.get(one.checker) ?? one.checker) === name && (one.verdict === 'fail' || hasHeld(one)),
    );
  return Object.entries(header.spec.evidence ?? {}).filter(([name]) => !isDecided(name));
}

/** Most programs lack some evidence, so this is one short line. */
function noteMissingEvidence({ history, checks }: RunFacts): Obligation[] {
  const missing = listMissingEvidence(history, checks).map(([name]) => name);
  if (missing.length === 0) return [];
  const why = `not checked: ${missing.join(', ')} ("run --verbose" says what is missing)`;
  const isQuiet = checks.some(({ verdict }) => verdict === 'fail');
  return [obligate('check', "the members report what the bank's checks need", 'system').note(why, { isQuiet })];
}
