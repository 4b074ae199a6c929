/**
 * Says of each requirement whether the runs of a suite have confirmed or broken it.
 *
 * Two things prove that a requirement is broken: the first unmet step of a run names it, or a violated rule belongs to it. Some
 * requirements, such as ignoring duplicates, show only in what follows from them. Such a one is *suspected* if every scenario in which
 * some problem occurs tests it. A requirement passes if all of its scenarios that ran have passed, and one of them checked its rules.
 * If no scenario names it, every run that checks its rules tests it.
 */

import { findingIdOf, formatFindingId, ruleOfFinding } from '../../checkers/base/finding-id.js';
import type { Verdict } from '../../checkers/base/verdict.js';
import { violationsInReportOrder } from '../../checkers/base/violation-order.js';
import { violatedRules } from '../../checkers/verdict/expected-verdict.js';
import type { Requirement } from '../history/requirement.js';
import type { Report } from './report.js';
import { scenarioNameOf } from './report.js';

export interface PlannedRequirement extends Requirement {
  /** The names of the scenarios that test it. */
  scenarios: readonly string[];
}

export interface RequirementResult
  extends Pick<PlannedRequirement, 'name' | 'level' | 'sentence' | 'link' | 'rules' | 'scenarios'> {
  status: 'passed' | 'broken' | 'suspected' | 'not-tested';
  /** What the first failing run showed, or why it was not tested. Absent if it passed. */
  why?: string;
  /** The scenarios in which it is broken or suspected. */
  failedIn?: string[];
}

/** A requirement that a node did not have to meet, because it does not support the request. */
export interface DeclinedRequirement {
  requirement: string;
  /** The type of the request that got error 10. */
  request: string;
}

/** What the assessment reads of a run's report. */
type RunOutcome = Pick<Report, 'file' | 'asExpected' | 'checks' | 'unmet'> &
  Partial<Pick<Report, 'because'> & { declined: DeclinedRequirement[]; invariants: string[]; isWarning: boolean }>;

/** A violated rule or an unmet expectation of one run. */
interface Problem {
  /** Equal for the same problem in different scenarios. */
  kind: string;
  scenario: string;
  summary: string;
  /** The requirement that it proves broken. */
  broken: PlannedRequirement | undefined;
}

export function assessRequirements(
  planned: readonly PlannedRequirement[],
  reports: readonly RunOutcome[],
): RequirementResult[] {
  const problems = reports.flatMap((report) => listProblems(planned, report));
  const kinds = [...Map.groupBy(problems, ({ kind }) => kind).values()];
  const byScenario = Map.groupBy(reports, ({ file }) => scenarioNameOf(file!));
  return planned.map((requirement) => {
    const { name, level, sentence, link, scenarios, rules } = requirement;
    const fields = { name, level, sentence, link, rules, scenarios };
    const proofs = problems.filter(({ broken }) => broken === requirement);
    if (proofs.length > 0) return { ...fields, status: 'broken', ...describeProblems(proofs) };
    const isOnlyInItsScenarios = (same: Problem[]) => same.every(({ scenario }) => scenarios.includes(scenario));
    // If a requirement has rules, a problem that breaks another requirement is no hint.
    const isHint = ({ broken }: Problem) => rules.length === 0 || broken === undefined;
    const hints = kinds.filter(isOnlyInItsScenarios).flat().filter(isHint);
    const own = scenarios.flatMap((scenario) => byScenario.get(scenario) ?? []);
    // Only its own expectation can break a `should`. Any other problem in its scenario is no mere warning.
    const suspects = level === 'should' ? [] : hints;
    const unexplained = suspects.filter(({ scenario }) => !hasBrokenStep(byScenario.get(scenario)!));
    if (unexplained.length > 0) return { ...fields, status: 'suspected', ...describeProblems(unexplained) };
    const why =
      requirement.whyUntested ??
      (scenarios.length > 0 ? whyNotTested(requirement, own) : whyRulesNotTested(rules, reports));
    return why === undefined ? { ...fields, status: 'passed' } : { ...fields, status: 'not-tested', why };
  });
}

/** Adds the requirements that further runs prove broken, such as those of a search. They belong to no scenario, so they confirm none. */
export function addBrokenRequirements(
  results: readonly RequirementResult[],
  failures: readonly RunOutcome[],
): RequirementResult[] {
  const assessed = assessRequirements(results, failures);
  return results.map((one, i) => (one.status !== 'broken' && assessed[i].status === 'broken' ? assessed[i] : one));
}

/** A step that names a requirement says more than the requirements of its whole scenario. */
function hasBrokenStep(reports: readonly RunOutcome[]): boolean {
  return reports.some(({ unmet }) => unmet[0]?.requirement !== undefined);
}

function listProblems(planned: readonly PlannedRequirement[], report: RunOutcome): Problem[] {
  if (report.asExpected) return [];
  const scenario = scenarioNameOf(report.file!);
  const violations = violationsInReportOrder(report.checks).map(({ name, checker, violation }) => ({
    kind: name,
    scenario,
    summary: violation.summary,
    broken: findOwnerOfRule(planned, findingIdOf(checker, violation)),
  }));
  // A later step may fail only because an earlier one did. But a missed `should` does no harm, so it explains no other failure.
  const isShould = (step: RunOutcome['unmet'][number]) => expectsShould(planned, step);
  const unmet = [
    ...report.unmet.filter((step) => !isShould(step)).slice(0, 1),
    ...report.unmet.filter(isShould).slice(0, 1),
  ]
    .filter((step) => !followsExit(report, step))
    .map(({ summary, requirement }) => ({
      kind: scenario,
      scenario,
      summary: `${summary}.`,
      broken: planned.find(({ name }) => name === requirement),
    }));
  return [...unmet, ...violations];
}

/** Whether a node had exited before the step began, which explains any result. */
export function followsExit(
  { checks }: Pick<Report, 'checks'>,
  { events: [first = Infinity] }: RunOutcome['unmet'][number],
): boolean {
  return violationsInReportOrder(checks).some(
    ({ name, violation }) => name === 'protocol/died' && violation.events.every((event) => event < first),
  );
}

/** Names an unmet expectation as a baseline does: by its requirement, or else by its position in the scenario. */
export function unmetFindingOf({ requirement, where }: Report['unmet'][number]): string {
  return formatFindingId({ rule: 'missed', name: requirement ?? where });
}

/** Whether an expectation is that of a requirement of the level `should`. */
export function expectsShould(
  requirements: readonly Pick<Requirement, 'name' | 'level'>[],
  { requirement }: Report['unmet'][number],
): boolean {
  return requirements.some(({ name, level }) => name === requirement && level === 'should');
}

/** Takes a rule, or the ID of a finding. Returns the requirement that lists that, or else its rule, or else its checker. */
export function findOwnerOfRule<One extends Pick<Requirement, 'rules'>>(
  requirements: readonly One[],
  id: string,
): One | undefined {
  const find = (name: string) => requirements.find(({ rules }) => rules.includes(name));
  return find(id) ?? find(ruleOfFinding(id)) ?? find(id.split('/')[0]);
}

function describeProblems(problems: readonly Problem[]): Pick<RequirementResult, 'why' | 'failedIn'> {
  return { why: problems[0].summary, failedIn: [...new Set(problems.map(({ scenario }) => scenario))] };
}

function whyNotTested({ name, rules }: Requirement, own: readonly RunOutcome[]): string | undefined {
  if (own.length === 0) return 'no matching scenario ran';
  const unpassed = own.filter(({ asExpected }) => !asExpected);
  const broken = unpassed.filter(({ checks, unmet }) => unmet.length > 0 || violatedRules(checks).length > 0);
  if (broken.length > 0)
    return `a matching scenario ${broken.every(({ isWarning }) => isWarning) ? 'gave a warning' : 'failed'}`;
  if (unpassed.length > 0) return `${scenarioNameOf(unpassed[0].file!)} is undecided (${unpassed[0].because})`;
  const declined = own.flatMap((run) => run.declined ?? []).find(({ requirement }) => requirement === name);
  if (declined !== undefined)
    return `the node answers "${declined.request}" with error 10 (not supported), which is allowed`;
  return rules.length === 0 ? undefined : whyRulesNotTested(rules, own);
}

function whyRulesNotTested(rules: readonly string[], runs: readonly RunOutcome[]): string | undefined {
  if (rules.length === 0) return 'no scenario names it';
  const checking = runs.filter((run) => rules.some((rule) => wasCheckedIn(run, rule)));
  if (checking.some(({ asExpected, isWarning }) => asExpected || isWarning)) return undefined;
  return checking.length > 0 ? 'no run that checked the rules has passed' : 'no run could check the rules';
}

/** A named invariant is checked only if a node has reported it. */
function wasCheckedIn({ checks, invariants = [] }: RunOutcome, id: string): boolean {
  const rule = ruleOfFinding(id);
  return (id === rule || invariants.includes(id)) && checks.some((check) => hasChecked(check, rule));
}

/** `name` is a rule as `checker/rule`, or a whole checker. */
function hasChecked({ checker, verdict, reason, coverage: { unjudged } }: Verdict, name: string): boolean {
  const [wanted, rule] = name.split('/');
  if (checker !== wanted) return false;
  if (rule === undefined) return verdict === 'pass';
  // An unknown verdict that names no rule applies to all of them.
  const hasCheckedSome = verdict === 'pass' || (reason !== 'vacuous' && unjudged.length > 0);
  return hasCheckedSome && unjudged.every((one) => one.rule !== rule);
}
