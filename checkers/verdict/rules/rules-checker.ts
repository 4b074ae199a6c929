/**
 * Runs a user's rules on a history. A rule is a function that throws, or returns a complaint, if it is violated. An `always` rule is
 * called for each operation, and an `eventually` rule once, with the final reads.
 *
 * A rule that does not throw may simply have tested nothing. So it is replayed, to learn how much its silence means. For the rule
 * `if (op.type === 'book') assert(op.result.seat > 0)`:
 *
 *     a booking returned seat 0                       a violation
 *     all bookings returned positive seats            it held, and was tested
 *     nobody booked                                   it was idle, so the verdict is unknown
 *
 * A rule is broken if it cannot fail, uses a misspelled name, or keeps state between calls. That verdict is unknown too.
 */

import type { History } from '../../../src/history/history.js';
import { maskQuotedData } from '../../../src/history/output-masking.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import type { Checker, Findings, RecordedOperation } from '../../base/checker.js';
import {
  createFindings,
  type Diagnosis,
  endSentence,
  type FindingsBuilder,
  failingStep,
  step,
} from '../../base/findings.js';
import { describeFinalWait } from '../../diagnosis/final-wait.js';
import { clientOperationsOf, findExceededLimit } from '../../evidence/calls/operations.js';
import { askedNodeOf } from '../../evidence/members/asked-members.js';
import { findGeneratingAuthor, scenarioFieldsOf } from '../obligations/run-facts.js';
import {
  callRule,
  findFirstFailure,
  inputAt,
  type RuleFailure,
  type RuleInput,
  type Timeline,
  type UserRule,
} from './call-rule.js';
import { describeAssertion, describeBrokenRule, formatRuleValue, formatThrowSite } from './failure-text.js';
import { findUnservedRead, listLastAttempts, readFinalRound, type WhyUnchecked, whyNotAwaited } from './final-round.js';
import { examinesFinalState, findExaminedOperation, findExaminedReads } from './idle.js';
import { findRuleEvidence } from './involved-operations.js';
import { type Realm, readRecordedOperations, toRuleOperation } from './operations.js';
import { assertsOnRefusal } from './refusals.js';
import type { RuleOperation } from './types.js';
import {
  type AbsentName,
  findAbsentFields,
  findAbsentValues,
  listUnusedExports,
  type RuleReplay,
  type RuleStrength,
  rateRule,
  sampleEvenly,
  sampleInputs,
} from './weak-rules.js';

/** Turns a user's rules into a checker. All are safety rules, because none may go unchecked in a pass. */
export function createRulesChecker(name: string, rules: readonly UserRule[], exported: object): Checker {
  const eventually = rules.filter(({ section }) => section === 'eventually');
  return {
    name,
    says: rules.length === 1 ? rules[0].name : `every rule${name === 'rules' ? '' : ` of ${name}`} holds`,
    rules: Object.fromEntries(rules.map(({ id, name: says }) => [id, { says, kind: 'safety' }])),
    needs: { operations: 'a successful operation' },
    evidence: `the run exercises each rule. To waive that, list {${name}: {optional: true}} under "checks"`,
    check: (history) => checkRules(history, rules, exported),
    // Returns the completions of the final reads that some `eventually` rule examines.
    findReadRows(history) {
      const { end } = clientOperationsOf(history);
      const recorded = readRecordedOperations(history);
      const rows = eventually.flatMap((rule) => {
        const run = readRun(history, recorded, rule.realm);
        return [...findExaminedReads(rule, finalInputOf(run))].map((read) => end[run.operations.indexOf(read)]);
      });
      return new Set(rows);
    },
    // Whether some rule asserts on the results of these refused operations. It is replayed with altered results to find out.
    assertsOnRefusals(history, operations, status) {
      const recorded = readRecordedOperations(history);
      const byRealm = new Map<unknown, CheckedRun>();
      return rules.some((rule) => {
        const run = byRealm.getOrInsertComputed(rule.realm.Object, () => readRun(history, recorded, rule.realm));
        const refusals = operations.map((i) => run.operations[i]);
        // Without final reads, a rule cannot fail merely because it misses the effect of an altered operation.
        if (rule.section === 'eventually')
          return assertsOnRefusal(rule, { ...finalInputOf(run), subjects: [] }, refusals, status);
        return sampleEvenly(operations, MAX_REPLAYED_REFUSALS).some((i) =>
          assertsOnRefusal(rule, inputAt(run.timeline, run.order.indexOf(i)), [run.operations[i]], status),
        );
      });
    },
    // The harness repeats its final reads until this returns true, or its time is up.
    acceptsFinalReads(round, operations) {
      const attempts = listLastAttempts(round);
      const reads = attempts.filter(({ kind }) => kind === 'ok');
      if (eventually.length > 0 && findUnservedRead(attempts) !== undefined) return false;
      return eventually.every((rule) => {
        const convert = (list: readonly RecordedOperation[]) => list.map((one) => toRuleOperation(one, rule.realm));
        const input = { subjects: convert(reads), others: convert(operations), pending: [] };
        // Waiting would not fix a broken rule.
        if (callRule(rule, input)?.kind !== 'violated') return true;
        const holdsOnSecondCall = callRule(rule, input) === undefined;
        if (holdsOnSecondCall) statefulRules.add(rule.run);
        return false;
      });
    },
  };
}

/** Each costs dozens of calls, and a rule that is about some refusals is seldom about fewer than one in this many. */
const MAX_REPLAYED_REFUSALS = 20;

/** What became of one rule in one history. */
type RuleResult = 'held' | 'idle' | { unchecked: WhyUnchecked } | { violation: Diagnosis };

/** The rules that did not throw. */
interface SilentRules {
  /** Those that had nothing to examine, each with a name that it looked for in vain, if there is one. */
  idle: Map<UserRule, AbsentName | undefined>;
  held: Map<UserRule, RuleStrength>;
}

function checkRules(history: History, rules: readonly UserRule[], exported: object): Findings {
  const findings = createFindings(history);
  const recorded = readRecordedOperations(history);
  const { isHarness } = clientOperationsOf(history);
  const succeeded = recorded.filter(({ kind }, i) => kind === 'ok' && !isHarness(i)).length;
  const byRealm = new Map<unknown, CheckedRun>();
  const silent: SilentRules = { idle: new Map(), held: new Map() };
  // An `eventually` rule may read what an `always` rule has collected.
  const alwaysFirst = rules.toSorted((a, b) => Number(b.section === 'always') - Number(a.section === 'always'));
  for (const rule of alwaysFirst) {
    const run = byRealm.getOrInsertComputed(rule.realm.Object, () => readRun(history, recorded, rule.realm));
    const result = rule.section === 'always' ? checkAlways(rule, run) : checkEventually(rule, run);
    if (typeof result === 'string') rateSilentRule(findings, silent, rule, run, result);
    else if ('violation' in result) findings.violation(rule.id, ...result.violation);
    else {
      const [reason, why, code] = result.unchecked;
      findings.unjudged(rule.id, reason, `the rule "${rule.name}" ${why}`, code);
    }
  }
  reportIdleRules(findings, silent, recorded);
  for (const name of listUnusedExports(exported, rules))
    findings.unjudged(
      rules[0].id,
      'broken-checker',
      `the exported function "${name}" asserts, but did not run. If it is a rule, put it under "always" or "eventually". If it is a helper, move it to a file without rules`,
    );
  const testedRules = listTestedRules(findings, silent.held);
  const found = findings.done({ operations: succeeded, rules: silent.held.size });
  return { ...found, facts: { ...found.facts, testedRules } };
}

/** Adds a rule that did not throw to `idle` or `held`, or reports it as broken. */
function rateSilentRule(
  findings: FindingsBuilder,
  { idle, held }: SilentRules,
  rule: UserRule,
  run: CheckedRun,
  result: 'held' | 'idle',
): void {
  // 1. Warn of the fields and strings that the rule expects, and that no operation has.
  const { samples, holds } = prepareReplay(rule, run);
  const absentFields = findAbsentFields(rule, samples, run.operations, holds);
  const absent = [...absentFields, ...findAbsentValues(rule, run.operations, holds)];
  for (const name of absent) findings.warn(describeAbsentName(rule, name));
  const misspelled = absent.find(({ isMisspelled }) => isMisspelled);
  if (result === 'idle') return void idle.set(rule, misspelled ?? absent[0]);

  // 2. Find out whether it reached an assertion, or could have.
  const strength = rateRule(rule, holds, samples, absentFields.length > 0);
  // A generated scenario is one of many, and another may show an optional field that seems misspelled here.
  if (misspelled && findGeneratingAuthor(run.history.header) === undefined)
    findings.unjudged(rule.id, 'broken-checker', describeAbsentName(rule, misspelled));
  else if (strength === 'cannot-fail')
    findings.unjudged(rule.id, 'broken-checker', `the rule "${rule.name}" ${CANNOT_FAIL}`);
  else held.set(rule, misspelled ? 'unreached' : strength);
}

function reportIdleRules(
  findings: FindingsBuilder,
  { idle, held }: SilentRules,
  recorded: readonly RecordedOperation[],
) {
  const { history } = findings;
  const types = [...new Set(recorded.flatMap(({ name, kind }) => (kind === 'ok' ? name : [])))].sort();
  const available = types.length === 0 ? 'No operation succeeded' : `The successful operations are ${types.join(', ')}`;
  for (const [rule, absent] of idle) {
    const { id, name } = rule;
    const why = `the rule "${name}" had nothing to examine`;
    // The rule once failed on this scenario. After a fix, the operation that it examined may rightly fail. But if all operations
    // succeeded, the rule itself must have been changed.
    if (isKeptFor(history, id) && recorded.every(({ kind }) => kind === 'ok'))
      findings.unjudged(id, 'broken-checker', `${why}, although this failure was kept for it. ${available}`);
    else if (held.size > 0 && isShrunk(history)) findings.warn(why);
    else if (absent) findings.unjudged(id, 'vacuous', describeAbsentName(rule, absent), 'idle-rule');
    else
      findings.unjudged(id, 'vacuous', `${why}: it returned early, or its lists were empty. ${available}`, 'idle-rule');
  }
}

function describeAbsentName({ name }: UserRule, { use, similar }: AbsentName): string {
  const hint = similar === undefined ? '' : `. If it means "${similar}", correct the name`;
  return `the rule "${name}" ${use}${hint}`;
}

const CANNOT_FAIL =
  'cannot fail, because nothing in it throws. Write assert(condition, message), or expect(value) with a matcher, and do not catch the error';

/** Returns for each rule whether it was tested. A rule that this run need not test is left out, and gets a warning. */
function listTestedRules({ history, warn }: FindingsBuilder, held: ReadonlyMap<UserRule, RuleStrength>) {
  const { steps, workload } = scenarioFieldsOf(history);
  // Steps aim at one behavior, whereas a workload should reach all.
  const isAimed = steps !== undefined && workload === undefined;
  const isEnough = (strength: RuleStrength) => strength === 'tested' || strength === 'could-fail';
  const isAnyTested = [...held.values()].some(isEnough);
  const tested: Record<string, boolean> = {};
  for (const [{ id, name }, strength] of held) {
    const mayStayUntested = isShrunk(history) || (isAnyTested && isAimed);
    if (isEnough(strength)) tested[id] = true;
    else if (!mayStayUntested) tested[id] = false;
    // The report lists a rule with `false` as untested, so it needs no warning.
    if (strength !== 'tested' && tested[id] !== false) warn(`the rule "${name}" never reached an assertion`);
  }
  return tested;
}

/** A shrunk or kept scenario is about one rule. It could never pass if it had to exercise all. */
function isShrunk({ header }: History): boolean {
  return findGeneratingAuthor(header) !== undefined && !('workload' in Object(header.scenario));
}

/** Returns some of the rule's inputs, and a function that repeats its check with a variant of the rule or of the operations. */
function prepareReplay(rule: UserRule, run: CheckedRun) {
  const final = rule.section === 'eventually' ? finalInputOf(run) : undefined;
  const holds: RuleReplay = (variant, view = (operation) => operation) =>
    final
      ? !callRule(variant, { ...final, subjects: final.subjects.map(view), others: final.others.map(view) })
      : !findFirstFailure(variant, run.timeline, view);
  return { holds, samples: final ? [final] : sampleInputs(run.timeline) };
}

/** Whether the scenario was saved as a regression test, after this rule had failed on it. */
function isKeptFor({ header: { scenario } }: History, rule: string): boolean {
  return String(Object(Object(scenario).kept).rule).endsWith(`/${rule}`);
}

type CheckedRun = ReturnType<typeof readRun>;

/**
 * Converts the operations for the rules of one JavaScript realm, whose prototypes they must have. The timeline has them in the order
 * of completion, each with those that were pending at that moment.
 */
function readRun(history: History, recorded: readonly RecordedOperation[], realm: Realm) {
  const { invoke, end, byEnd } = clientOperationsOf(history);
  const operations = recorded.map((one) => toRuleOperation(one, realm));
  // A rule that demands a reply must not see the requests that a limit of ours has left without one.
  const unfinished = findExceededLimit(history) === undefined ? [...end.keys()].filter((i) => end[i] < 0) : [];
  const order = [...byEnd, ...unfinished];
  const open = new Set<RuleOperation>();
  let invoked = 0;
  const pending = order.map((i) => {
    while (invoked < invoke.length && (end[i] < 0 || invoke[invoked] < end[i])) open.add(operations[invoked++]);
    open.delete(operations[i]);
    return [...open];
  });
  const timeline: Timeline = { operations: order.map((i) => operations[i]), pendingAt: (index) => pending[index] };
  return { history, recorded, operations, order, timeline };
}

/** A rule that was found to keep state stays broken, because that state would make it fail in the next run. */
const statefulRules = new WeakSet<object>();
const KEEPS_STATE = 'gave two results for the same operations. It must keep no state between calls';

function checkAlways(rule: UserRule, run: CheckedRun): RuleResult {
  const { timeline } = run;
  const first = findFirstFailure(rule, timeline);
  const examined = first === undefined ? findExaminedOperation(rule, timeline) : -1;
  // Repeat the call that decides the result, to notice a rule that keeps state.
  if (first === undefined) {
    const failsOnSecondCall = examined >= 0 && callRule(rule, inputAt(timeline, examined))?.kind === 'violated';
    if (failsOnSecondCall) statefulRules.add(rule.run);
  } else if (first.failure.kind === 'violated') {
    const failsAtSameOperation = findFirstFailure(rule, timeline)?.index === first.index;
    if (!failsAtSameOperation) statefulRules.add(rule.run);
  }
  if (statefulRules.has(rule.run)) return { unchecked: ['broken-checker', `${KEEPS_STATE}: use "earlier" instead`] };
  if (first === undefined) return examined < 0 ? 'idle' : 'held';
  return explainFailure(rule, run, inputAt(timeline, first.index), first.failure);
}

function finalInputOf({ history, recorded, operations, order }: CheckedRun): RuleInput {
  const { isHarness } = clientOperationsOf(history);
  const isRead = new Set(readFinalRound(history, recorded).reads);
  return {
    subjects: operations.filter((_, i) => isRead.has(recorded[i])),
    others: order.flatMap((i) => (isHarness(i) ? [] : operations[i])),
    pending: [],
  };
}

function checkEventually(rule: UserRule, run: CheckedRun): RuleResult {
  const { history, recorded } = run;
  // Each is a reason. A `gap` in the final reads prevents the check, a `broken` read prevents a pass, and a `doubt` a violation.
  const { gap, doubt, broken } = readFinalRound(history, recorded);
  if (gap !== undefined) return { unchecked: [gap[0], `was not checked, because ${gap[1]}`, gap[2]] };
  const input = finalInputOf(run);
  const failure = callRule(rule, input);
  if (failure === undefined && statefulRules.has(rule.run)) return { unchecked: ['broken-checker', KEEPS_STATE] };
  if (failure === undefined && broken !== undefined) {
    const why = `was not checked at ${broken.at}, whose final "${broken.name}" got only errors. If it refuses that read by design, answer with error 10 (not supported)`;
    return { unchecked: ['ambiguous', why, 'only-errors'] };
  }
  if (failure === undefined) return examinesFinalState(rule, input) ? 'held' : 'idle';
  const excuse = doubt ?? whyNotAwaited(history, rule.id);
  if (failure.kind !== 'violated' || excuse === undefined) return explainFailure(rule, run, input, failure);
  const failed = `failed${formatThrowSite(failure.error)} (${describeAssertion(failure.error)})`;
  return { unchecked: [excuse[0], `${failed}, but ${excuse[1]}`] };
}

/** With more, a report would not fit one screen. */
const MAX_CITED = 6;

function explainFailure(rule: UserRule, run: CheckedRun, input: RuleInput, failure: RuleFailure): RuleResult {
  const { history, operations } = run;
  const { invoke, end } = clientOperationsOf(history);
  if (failure.kind !== 'violated') {
    const [{ type, outcome }] = input.subjects;
    const event = invoke[operations.indexOf(input.subjects[0])];
    const when =
      rule.section === 'always' ? `for "${type}" (outcome ${outcome}, event ${event})` : 'for the final reads';
    return { unchecked: ['broken-checker', describeBrokenRule(failure, when)] };
  }
  const isUpdate = ({ type, args }: RuleOperation) => isUpdateIn(history.header.spec, { ...args, do: type });
  const { subjects, related } = findRuleEvidence(rule, input, failure.error, isUpdate);
  const cite = (list: readonly RuleOperation[], createStep: typeof step) =>
    list
      .map((operation) => operations.indexOf(operation))
      .sort((a, b) => a - b)
      .map((i) => createStep(describeOperation(history, operations[i], invoke[i]), invoke[i], end[i]));
  const omitted = related.length > MAX_CITED ? ` ${MAX_CITED} of ${related.length} related operations are cited.` : '';
  const summary = `"${rule.name}" failed${formatThrowSite(failure.error)}: ${describeAssertion(failure.error)}`;
  return {
    violation: [
      `${endSentence(summary)}${rule.section === 'eventually' ? describeFinalWait(history) : ''}${omitted}`,
      ...cite(listLikeliestCauses(related), step),
      ...cite(subjects.slice(-MAX_CITED), failingStep),
    ],
  };
}

/** Prefers operations that overlap or have an unknown outcome, because races and retries cause most bugs. */
function listLikeliestCauses(operations: readonly RuleOperation[]): RuleOperation[] {
  const sorted = operations.toSorted((a, b) => a.start - b.start);
  const overlapsNext = (i: number) => sorted[i]?.end > sorted[i + 1]?.start;
  const isSuspect = ({ outcome }: RuleOperation, i: number) =>
    outcome === 'info' || overlapsNext(i - 1) || overlapsNext(i);
  return [...sorted.filter((one, i) => !isSuspect(one, i)), ...sorted.filter(isSuspect)].slice(-MAX_CITED);
}

function describeOperation(history: History, { client, type, args, outcome, result }: RuleOperation, invoke: number) {
  const [shownArgs, shownResult] = [args, result].map((value) => formatRuleValue(maskQuotedData(value)));
  const node = askedNodeOf(history, invoke);
  const request = `${client} calls ${type}${shownArgs === '{}' ? '' : ` ${shownArgs}`}${node ? ` at ${node}` : ''}`;
  if (outcome !== 'ok') return `${request}, which ${outcome === 'fail' ? 'fails' : 'may have taken effect'}`;
  return `${request}, which ${shownResult === '{}' ? 'succeeds' : `returns ${shownResult}`}`;
}
