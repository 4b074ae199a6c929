import { isNote, type ObligationKind } from '../../../checkers/base/obligation.js';
import type { Verdict } from '../../../checkers/base/verdict.js';
import { type ConformanceRun, hasOnlyWarning } from '../../app/run/conformance-run.js';
import type { SystemSpec } from '../../history/header.js';
import type { Report } from '../../report/report.js';
import { assessRequirements, type PlannedRequirement, type RequirementResult } from '../../report/requirements.js';
import { isEdgeName } from '../../scenario/edges/derive-edges.js';
import { pluralize } from '../../support/text/pluralize.js';
import { isNotExercised } from './table.js';

/** Why a scenario did not run, or did not run with every seed. */
export type SkipReason =
  | 'first'
  | 'only'
  | 'last-failed'
  | 'for'
  | 'fail-fast'
  | 'interrupted'
  | 'simulation-only'
  | 'broker-only'
  | 'unsupported-fault'
  | 'untolerated-fault'
  | 'unsupported-feature'
  | 'undecidable'
  | 'not-started'
  | 'not-serving'
  | 'flood'
  | 'hang'
  | 'not-simulable'
  | 'nondeterministic'
  | 'workers';

/** A reference scenario. It has a `number`, its column in the table, unless it was `skipped` from the start. */
export type ConformanceScenario = { name: string } & ({ number: number } | { skipped: SkipReason });

/** What `conform` set out to do. */
export interface ConformancePlan {
  system: string;
  spec: Pick<SystemSpec, 'checks' | 'promises'>;
  /** Which nodes run the user's program. */
  userNodes: 'all' | 'first' | 'none';
  host: 'sim' | 'nats';
  seeds: number;
  scenarios: readonly ConformanceScenario[];
  /** The scenarios that get one seed in place of `seeds`. */
  oneSeed?: string[];
  requirements?: readonly PlannedRequirement[];
  /** Sentences on what the edge cases leave out. Absent if there are none. */
  edgeOmissions?: string[];
  /** The names of those `scenarios` that are derived from a system file, and the number of runs that each gets. */
  derived?: { scenarios: readonly string[]; seeds: number };
}

/** Something that no completed run checked. */
export interface UntestedItem {
  name: string;
  status: 'not-exercised' | 'not-checkable';
  why: string;
}

/**
 * What a conformance test covered and what it left out. `--json` prints it as is, under `conformance`. The field `comparison` is
 * declared in src/features/services/report/comparison.ts.
 */
export interface ConformanceSummary
  extends Pick<ConformancePlan, 'system' | 'userNodes' | 'host' | 'seeds' | 'oneSeed' | 'edgeOmissions'> {
  /** The numbers of scenarios in all, of those that started, of those that passed with every seed, and of those that did so except for a warning. */
  scenarios: { total: number; started: number; passed: number; warned?: number };
  /** Present if the system's specification names its requirements. */
  requirements?: RequirementResult[];
  /** The number of runs that completed. Each is one schedule of messages and faults. */
  schedules: number;
  /** The scenarios that miss some or all of their runs. */
  notRun: { scenario: string; reason: SkipReason; runs: number }[];
  /** The optional features that the programs do not implement. Absent if there are none. */
  notSupported?: string[];
  /** The scenarios in which some runs started but did not complete. */
  incomplete: { scenario: string; runs: number }[];
  /** The faults that had no effect in some completed runs of their scenario. */
  ineffectiveFaults: { scenario: string; fault: string; fired: boolean; runs: number }[];
  untestedGuarantees: UntestedItem[];
  /** Checkers that never reached a verdict, and the rules that the other checkers never checked. */
  untestedChecks: UntestedItem[];
  /** The exits of members that were no violation, one of each kind. Absent if there are none. */
  exits?: string[];
  /** The first run in which a healthy majority stayed without a leader. Absent if there is none. */
  elections?: string[];
  /** Present if scenarios were derived. The suite that derives them adds it. */
  derived?: {
    /** The names of the scenarios that were derived from its file. */
    scenarios: string[];
    /** The number of runs planned for each of them. */
    seeds: number;
    /** How many steps the operations cause, and at how many a fault took effect in a completed run. Absent if the traffic was not seen. */
    steps?: { total: number; tried: number };
    /** True if the steps of some operation could not be found. */
    hasUnknownSteps?: true;
    /** Sentences on what these scenarios leave out. */
    omissions: string[];
  };
}

/** Returns the number of runs that were planned for a scenario. */
export function seedsOfScenario(
  { seeds, oneSeed, derived }: Pick<ConformancePlan, 'seeds' | 'oneSeed' | 'derived'>,
  name: string,
): number {
  if (oneSeed?.includes(name)) return 1;
  return derived?.scenarios.includes(name) ? derived.seeds : seeds;
}

/**
 * `stoppedBy` is the reason why a planned run did not start. `unsupported` maps the number of a scenario to the optional
 * feature that it needs and the programs lack. `dropped` has the numbers of those that were dropped as undecidable.
 */
export function summarizeConformance(
  plan: ConformancePlan,
  runs: readonly ConformanceRun[],
  stoppedBy: SkipReason,
  unsupported: ReadonlyMap<number, string> = new Map(),
  dropped: ReadonlySet<number> = new Set(),
): ConformanceSummary {
  const { system, spec, userNodes, host, seeds, oneSeed, edgeOmissions, scenarios, requirements = [], derived } = plan;
  const reasonFor = (number: number): SkipReason =>
    unsupported.has(number) ? 'unsupported-feature' : dropped.has(number) ? 'undecidable' : stoppedBy;
  // A check that no run included would repeat the entry of the guarantee that it checks.
  const isListedAsGuarantee = (check: string) =>
    (spec.promises ?? []).some(
      ({ says, rules }) =>
        rules.some((rule) => rule.startsWith(`${check}/`)) &&
        !runs.some(({ coverage }) =>
          coverage?.properties.some((one) => one.says === says && one.missing === undefined),
        ),
    );
  const results = scenarios.map((scenario) => ({
    ...groupRunsOf(scenario, plan, runs),
    reason: 'skipped' in scenario ? scenario.skipped : reasonFor(scenario.number),
  }));
  const passed = listPassedScenarios(plan, runs);
  const completed = runs.filter(({ coverage }) => coverage !== undefined);
  const warned = results.filter(isAccepted).length - passed.length;
  const finished = runs.flatMap(({ report, interrupted, coverage, warning }) =>
    interrupted
      ? []
      : {
          ...(warning ?? report),
          isWarning: warning !== undefined && report.asExpected,
          declined: coverage?.declined ?? [],
          invariants: coverage?.invariants ?? [],
        },
  );
  const exits = listNotes(completed, 'member-exit');
  const elections = listNotes(completed, 'election');
  return {
    system,
    userNodes,
    host,
    seeds,
    ...(oneSeed && { oneSeed }),
    ...(edgeOmissions && { edgeOmissions }),
    scenarios: {
      total: scenarios.length,
      started: results.filter(({ own }) => own.length > 0).length,
      passed: passed.length,
      ...(warned > 0 && { warned }),
    },
    ...(requirements.length > 0 && { requirements: assessRequirements(requirements, finished) }),
    schedules: completed.length,
    notRun: results
      .map(({ scenario, reason, own, seeds }) => ({ scenario, reason, runs: seeds - own.length }))
      .filter((entry) => entry.runs > 0),
    ...(unsupported.size > 0 && { notSupported: [...new Set(unsupported.values())] }),
    incomplete: results
      .map(({ scenario, own }) => ({ scenario, runs: own.filter((run) => !run.coverage).length }))
      .filter((entry) => entry.runs > 0),
    ineffectiveFaults: results.flatMap(({ scenario, own }) =>
      derived?.scenarios.includes(scenario) || isEdgeName(scenario) ? [] : countIneffectiveFaults(scenario, own),
    ),
    untestedGuarantees: (spec.promises ?? []).flatMap(({ says }) => {
      const assessments = completed.flatMap(({ coverage }) => coverage!.properties.filter((one) => one.says === says));
      return assessments.some(({ missing }) => missing === undefined)
        ? []
        : [
            toUntestedItem(
              says,
              assessments.map(({ missing }) => missing!),
            ),
          ];
    }),
    untestedChecks: findUntestedChecks(
      spec.checks.filter((name) => !isListedAsGuarantee(name)),
      completed,
    ),
    ...(exits.length > 0 && { exits }),
    ...(elections.length > 0 && { elections }),
  };
}

/** Returns a scenario's name, the number of runs that were planned for it, and those that it has. */
function groupRunsOf(scenario: ConformanceScenario, plan: ConformancePlan, runs: readonly ConformanceRun[]) {
  const own = runs.filter(({ number }) => 'number' in scenario && number === scenario.number);
  return { scenario: scenario.name, seeds: seedsOfScenario(plan, scenario.name), own };
}

/** Whether a scenario has passed with every seed, except perhaps for a warning. */
function isAccepted({ own, seeds }: ReturnType<typeof groupRunsOf>): boolean {
  return own.filter(({ report, coverage }) => report.asExpected && coverage !== undefined).length === seeds;
}

export function listPassedScenarios(plan: ConformancePlan, runs: readonly ConformanceRun[]): string[] {
  return plan.scenarios
    .map((scenario) => groupRunsOf(scenario, plan, runs))
    .filter((result) => isAccepted(result) && !result.own.some(hasOnlyWarning))
    .map(({ scenario }) => scenario);
}

function listNotes(runs: readonly ConformanceRun[], kind: ObligationKind): string[] {
  const notes = runs.flatMap(({ number, report: { obligations = [] } }) =>
    obligations.filter((one) => one.kind === kind && isNote(one)).map((one) => ({ ...one, number })),
  );
  return Array.from(
    Map.groupBy(notes, ({ group }) => group).values(),
    ([{ number, why }, ...others]) =>
      `In scenario ${number}${others.length > 0 ? ` and ${pluralize(others.length, 'other run')}` : ''}, ${why}.`,
  );
}

function countIneffectiveFaults(scenario: string, runs: readonly ConformanceRun[]) {
  return (['never', 'idle'] as const).flatMap((kind) => {
    const faults = runs.flatMap(({ coverage }) => coverage?.faults[kind] ?? []);
    return [...new Set(faults)].map((fault) => ({
      scenario,
      fault,
      fired: kind === 'idle',
      runs: faults.filter((other) => other === fault).length,
    }));
  });
}

function findUntestedChecks(defaultChecks: readonly string[], completed: readonly ConformanceRun[]): UntestedItem[] {
  const verdicts = completed.flatMap(({ report }) => report.checks);
  return [...new Set([...defaultChecks, ...verdicts.map(({ checker }) => checker)])].flatMap((name) => {
    const own = verdicts.filter(({ checker }) => checker === name);
    // A checker that had nothing to check lists no unchecked rules, which must not count as having checked them.
    const exercised = own.filter((one) => one.verdict !== 'unknown' || (!isNotExercised(one) && !skipsAllRules(one)));
    if (own.every(({ verdict }) => verdict === 'unknown')) return [toUntestedItem(name, own)];
    const unchecked = exercised.flatMap(({ coverage }) => coverage.unjudged);
    return [...new Set(unchecked.map(({ rule }) => rule))]
      .filter((rule) => exercised.every(({ coverage }) => coverage.unjudged.some((one) => one.rule === rule)))
      .map((rule) =>
        toUntestedItem(
          `${name}/${rule}`,
          unchecked.filter((one) => one.rule === rule),
        ),
      );
  });
}

/** An unknown verdict that names no rule applies to all of the checker's rules. */
function skipsAllRules({ coverage }: Verdict): boolean {
  return coverage.unjudged.length === 0;
}

/** Picks the most useful of the reasons that several runs gave: missing evidence is something that the user can fix. */
function toUntestedItem(name: string, reasons: readonly Pick<Verdict, 'reason' | 'why'>[]): UntestedItem {
  const uncheckable = reasons.find((one) => !isNotExercised(one));
  const why = (uncheckable ?? reasons[0])?.why ?? 'no completed run included it';
  return { name, status: uncheckable === undefined ? 'not-exercised' : 'not-checkable', why };
}

/** A part of a summary. `code` is a line to copy, and `lines` are quoted output. `link` leads to a part of the page that has more. */
export interface SummarySection {
  heading: string;
  items: { text: string; code?: string; lines?: string[] }[];
  link?: { id: string; text: string };
}

/** A problem that the short report names in one line, beside the one that it explains. */
export interface FurtherCause {
  name: string;
  summary: string;
}

/** The sentences with which a feature describes its own part of a summary. */
export interface SummaryAdditions {
  /** Begins the first paragraph, and ends with a space. */
  lead: string;
  /** Ends that paragraph with how much was tested, and begins with a space. */
  extent: string;
  sections: SummarySection[];
  untested: string[];
  /** The sentences that stand for the warnings among `sections` in the short report. */
  warnings: string[];
  /** The causes of the runs whose failures the feature groups itself. */
  causes: { covers(report: Report): boolean; listOthers(explained: Report): FurtherCause[] };
  /** Whether `extent` and `untested` cover all scenarios, so that nothing need be said about schedules and real time. */
  isWholeSuite: boolean;
  /** Whether the sections say all that the table of failures would. */
  replacesTable: boolean;
}
