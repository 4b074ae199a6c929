import {
  findingIdOf,
  formatFindingId,
  isDeath,
  parseFindingId,
  ruleOfFinding,
} from '../../../../checkers/base/finding-id.js';
import {
  isBlocking,
  isDefect,
  isNote,
  type Obligation,
  sortObligations,
} from '../../../../checkers/base/obligation.js';
import { mayFollowFrom, rankOfRule, violationsInReportOrder } from '../../../../checkers/base/violation-order.js';
import { scenarioFaultsOf } from '../../../../checkers/evidence/faults/fault-impact.js';
import { hasMessageBetweenNodes } from '../../../../checkers/evidence/faults/fault-touch.js';
import { quoteMemberError } from '../../../../checkers/evidence/members/member-output.js';
import { probeHitsOf } from '../../../../checkers/evidence/replicas/invariant-events.js';
import { createNameLimiter } from '../../../../checkers/more/invariants/names.js';
import type { RunVerdict } from '../../../../checkers/verdict/obligations/conclude.js';
import { listActionCalls } from '../../../../checkers/verdict/obligations/faults.js';
import { isAboutFaults, type MergedRuns, weighRun } from '../../../../checkers/verdict/obligations/many-runs.js';
import { type MergedObligations, mergeObligations } from '../../../../checkers/verdict/obligations/merge.js';
import type { History } from '../../../history/history.js';
import { MAX_SEEDS_PER_FINDING } from '../../../run/determinism.js';
import type { RunResult } from '../../../run/result.js';
import { EXPECTED_VERDICT } from '../../../run/scenario-obligations.js';
import { originalSeedOf } from '../generate/smaller-runs.js';
import {
  EMPTY_EXPLORATION_COVERAGE,
  type ExplorationCoverage,
  measureLongestOutage,
  measureRunCoverage,
} from './coverage.js';
import { listOtherMessages, type SeedMessage, SYMPTOM_RULES } from './other-messages.js';

/** Aggregated results of many runs of one scenario. `mergeTally` combines two tallies. */
export interface SeedTally {
  runs: number;
  pass: number;
  /** Undecided runs, except those in `starved` and those that lack only what another seed may supply. */
  unknown: number;
  /** Runs in which few operations got an answer, or that are undecided only because they exercised too little. */
  starvedRuns: number;
  /** Generated runs that took the place of a larger one, which was too hard for a check. */
  smallerRuns: number;
  /** Runs in which a node sent a message to another one. */
  talkingRuns: number;
  /** Runs that met the scenario's expectation, each considered on its own. */
  asExpected: number;
  /** Violated rules, keyed by finding ID: checker/rule, and the name of an invariant or a crash. */
  rules: Record<string, SeedFinding>;
  /** The findings of `--known` and the effects that their kept failures show, which are not in `rules`. */
  known: Record<string, SeedFinding>;
  /** Runs that have no other finding. They neither pass nor fail. */
  knownRuns: number;
  /** Undecided runs, keyed by reason. */
  undecided: Record<string, SeedFinding>;
  /** Starved runs of generated scenarios that are undecided, keyed by reason. */
  starved: Record<string, SeedFinding>;
  /** Steps and final states that did not match their expectation, keyed by their position in the scenario file. */
  unmet: Record<string, SeedFinding>;
  /** Runs that could not be completed and have no verdict, keyed by reason. */
  broken: Record<string, SeedFinding>;
  /** Warnings, such as a fault that affected nothing. They do not affect verdicts. */
  warnings: Record<string, SeedFinding>;
  /** What the runs have met between them. */
  obligations: MergedObligations;
  /** The lowest seed that did not pass, and the reason. */
  firstNonPass?: { seed: number; because: string };
  covered: ExplorationCoverage;
  /** The number of runs in which each `reached` name occurred. It is 0 for a name that was only declared. */
  reached: Record<string, number>;
  /** For each kind of fault that was planned, the number of runs in which it affected the system. */
  fired: Record<string, number>;
  /** The longest outage of any run. */
  longestOutageMs: number;
  /** Additional counters, by name. */
  counts?: Record<string, number>;
}

/** A result that occurred in one or more runs. */
export interface SeedFinding {
  runs: number;
  /** The lowest few seeds, in ascending order. */
  seeds: number[];
  /** The summary from the run with the lowest seed. */
  summary: string;
  /** For one of SYMPTOM_RULES: the first seeds whose summaries differ from that one and from each other. */
  otherMessages?: SeedMessage[];
  /** For a violated rule: its position in the report of that run. */
  position?: number;
  /** For a violated rule: true if its violation in that run only restates the effect of another one. */
  isConsequence?: boolean;
  /** For a violated rule: true if every run that has it has an earlier finding of which it may be an effect. */
  followsOthers?: boolean;
  /** For a broken run: true if a node died before the first operation, which the tally also lists as a violation. */
  diedAtStart?: boolean;
  /** For a warning: true if it matters only if every run has it. One run need not print every line, for example. */
  needsAllRuns?: boolean;
  /** For a warning: true if it matters even if only one run has it, as it may be a rare crash. */
  needsOneRun?: boolean;
}

/** The groups of findings that keep a run from passing. */
const FAILURE_GROUPS = ['rules', 'unmet', 'undecided', 'broken'] as const;

export const FINDING_GROUPS = [...FAILURE_GROUPS, 'known', 'starved', 'warnings'] as const;

/** The number of different reasons or warnings that an exploration keeps in each group. */
const MAX_FINDINGS_PER_GROUP = 1000;

export function createSeedTally(): SeedTally {
  const findings = { rules: {}, known: {}, undecided: {}, starved: {}, unmet: {}, broken: {}, warnings: {} };
  const counts = { runs: 0, pass: 0, unknown: 0, knownRuns: 0, starvedRuns: 0, talkingRuns: 0, asExpected: 0 };
  return {
    ...counts,
    smallerRuns: 0,
    ...findings,
    covered: { ...EMPTY_EXPLORATION_COVERAGE },
    reached: {},
    fired: {},
    longestOutageMs: 0,
    obligations: {},
  };
}

/** The parts of a run's result that a tally needs. */
type TalliedRun = Pick<RunResult, 'seed' | 'checks' | 'broken' | 'asExpected'> & {
  verdict: Pick<RunVerdict, 'verdict' | 'because' | 'obligations' | 'exercise'>;
  unmet: readonly { where: string; summary: string }[];
  log?: History | undefined;
};

/**
 * Returns the tally of a single run. Nobody chose the faults of a generated scenario, so it is no finding if they starve
 * the run, or if one of them never fires.
 */
export function tallyRun(run: TalliedRun, { isGenerated = false } = {}): SeedTally {
  const { seed, checks, verdict, unmet, broken, asExpected, log } = run;
  const tally = createSeedTally();
  const isClean = unmet.length === 0 && broken === undefined;
  tally.runs = 1;
  if (verdict.verdict === 'pass' && isClean) tally.pass = 1;
  else tally.firstNonPass = { seed, because: broken ?? unmet[0]?.summary ?? verdict.because };
  if (asExpected && broken === undefined) tally.asExpected = 1;
  const finding = (summary: string): SeedFinding => ({ runs: 1, seeds: [seed], summary });
  for (const { checker, violation } of violationsInReportOrder(checks)) {
    const { summary, isConsequence } = violation;
    const id = findingIdOf(checker, violation);
    const earlier = Object.keys(tally.rules);
    tally.rules[id] ??= {
      ...finding(summary),
      position: earlier.length,
      ...(earlier.some((other) => mayFollowFrom(id, other)) && { followsOthers: true }),
      ...(isConsequence && { isConsequence }),
    };
  }
  // The search compares the verdicts with the expected one by itself.
  const obligations = verdict.obligations.filter(({ what }) => what !== EXPECTED_VERDICT);
  const weighed = weighRun({ ...verdict, obligations, checks }, { isGenerated });
  mergeObligations(tally.obligations, weighed.obligations);
  tally.starvedRuns = Number(broken === undefined && weighed.isThin);
  tally.smallerRuns = Number(isGenerated && originalSeedOf(seed) !== seed);
  if (verdict.verdict === 'unknown' && broken === undefined && weighed.standing !== 'partial') {
    const reason = sortObligations(obligations).find((one) => isBlocking(one) && one.cause !== 'chance');
    tally.unknown = Number(weighed.standing !== 'starved');
    const key = reason?.group ?? reason?.why ?? verdict.because;
    setFinding(tally.unknown > 0 ? tally.undecided : tally.starved, key, finding(verdict.because));
  }
  for (const { where, summary } of unmet)
    setFinding(tally.unmet, where, getFinding(tally.unmet, where) ?? finding(summary));
  if (log !== undefined) {
    tally.talkingRuns = Number(hasMessageBetweenNodes(log));
    tally.covered = measureRunCoverage(log);
    tally.longestOutageMs = measureLongestOutage(log);
    tally.reached = probeHitsOf(log);
  }
  // What a run has not exercised only distracts from the reason why it never began.
  const notes = broken !== undefined && tally.covered.operations === 0 ? [] : listSearchNotes(run, isGenerated);
  for (const { kind, why, group = why!, cause, state, required } of notes)
    setFinding(tally.warnings, group, {
      ...finding(isAboutFaults({ kind }) ? group : why!),
      ...(cause === 'chance' && !isAboutFaults({ kind }) && { needsAllRuns: true }),
      ...((cause === 'defect' || (kind === 'serving' && required && state === 'open')) && { needsOneRun: true }),
    });
  for (const { assumes } of verdict.obligations)
    if (assumes !== undefined)
      setFinding(tally.warnings, `assumed that ${assumes}`, finding(`assumed that ${assumes}`));
  const quoted = log !== undefined && verdict.verdict === 'fail' ? quoteMemberError(log) : undefined;
  if (quoted !== undefined) setFinding(tally.warnings, quoted.group, finding(quoted.text));
  const planned = log === undefined ? [] : scenarioFaultsOf(log);
  for (const { fault, kind, touched } of verdict.exercise?.faults ?? [])
    if (touched > 0 || planned[fault - 1]?.entry.optional !== true) tally.fired[kind] ||= Number(touched > 0);
  for (const [name, rows] of log === undefined ? [] : listActionCalls(log))
    tally.fired[`action ${name}`] = Number(rows.some((row) => log!.why(row) === ''));
  const diedAtStart = Object.keys(tally.rules).some(isDeath) && tally.covered.operations === 0;
  if (broken !== undefined)
    setFinding(tally.broken, broken, { ...finding(broken), ...(diedAtStart && { diedAtStart }) });
  return tally;
}

/** Runs with a known failure are no evidence for or against anything. */
export function mergedRunsOf({ runs, knownRuns, pass, unknown, obligations, ...tally }: SeedTally): MergedRuns {
  const starved = Object.values(tally.starved).reduce((sum, finding) => sum + finding.runs, 0);
  return { runs: runs - knownRuns, pass, starved, unknown, thin: tally.starvedRuns, obligations };
}

/** A search counts by itself what became of generated faults and load. */
function listSearchNotes({ verdict }: TalliedRun, isGenerated: boolean): Obligation[] {
  return verdict.obligations.filter((one) =>
    isNote(one)
      ? !isGenerated || (!isAboutFaults(one) && one.kind !== 'load')
      : isBlocking(one) && !one.isQuiet && (one.cause === 'chance' || (one.kind === 'serving' && !isDefect(one))),
  );
}

/** Returns the keys of `rules`, causes first. Those that share their first seed are ordered as in that run's report. */
export function listViolatedRules({ rules }: Pick<SeedTally, 'rules'>): string[] {
  return Object.entries(rules)
    .sort(
      ([one, a], [other, b]) =>
        rankOfRule(ruleOfFinding(one), a) - rankOfRule(ruleOfFinding(other), b) ||
        a.seeds[0]! - b.seeds[0]! ||
        (a.position ?? 0) - (b.position ?? 0),
    )
    .map(([rule]) => rule);
}

/** Returns the seeds that the tally lists for violations, unmet expectations, and undecided and broken runs. */
export function listFindingSeeds(tally: SeedTally): number[] {
  return FAILURE_GROUPS.flatMap((group) => Object.values(tally[group]).flatMap(({ seeds }) => seeds));
}

/** Returns the seeds of violations and unmet expectations that would still be listed after a merge with `earlier`. */
export function listNewFailingSeeds(tally: SeedTally, earlier = createSeedTally()): number[] {
  const seeds = (['rules', 'unmet'] as const).flatMap((group) =>
    Object.entries(tally[group]).flatMap(([key, { seeds }]) => {
      const known = earlier[group][key]?.seeds ?? [];
      return seeds.filter(
        (seed, lower) => lower + known.filter((other) => other < seed).length < MAX_SEEDS_PER_FINDING,
      );
    }),
  );
  return [...new Set(seeds)];
}

/** Returns how often the rarest finding of `run` occurs in `earlier`, or Infinity if `run` passed. */
export function countEarlierOccurrences(run: SeedTally, earlier: SeedTally): number {
  return Math.min(
    ...FAILURE_GROUPS.flatMap((group) =>
      Object.keys(run[group]).map((key) => getFinding(earlier[group], key)?.runs ?? 0),
    ),
  );
}

/** Adds `from` to `into`. */
export function mergeTally(into: SeedTally, from: SeedTally): void {
  into.runs += from.runs;
  into.pass += from.pass;
  into.unknown += from.unknown;
  into.knownRuns += from.knownRuns;
  into.starvedRuns += from.starvedRuns;
  into.smallerRuns += from.smallerRuns;
  into.talkingRuns += from.talkingRuns;
  into.asExpected += from.asExpected;
  for (const group of FINDING_GROUPS) mergeFindings(into[group], from[group]);
  mergeObligations(into.obligations, from.obligations);
  mergeCounts(into.reached, from.reached);
  mergeCounts(into.fired, from.fired);
  into.longestOutageMs = Math.max(into.longestOutageMs, from.longestOutageMs);
  if (from.counts !== undefined) mergeCounts((into.counts ??= {}), from.counts);
  for (const key of Object.keys(into.covered) as (keyof ExplorationCoverage)[]) into.covered[key] += from.covered[key];
  if (from.firstNonPass !== undefined && from.firstNonPass.seed < (into.firstNonPass?.seed ?? Infinity)) {
    into.firstNonPass = from.firstNonPass;
  }
}

/**
 * Drops the latest findings of the groups that are keyed by free text. Such text can differ on every seed, so a long
 * search would otherwise grow without bound. The outcome does not depend on how many of them there are. Of the
 * `reached` names, the alphabetically first stay, so that their counts are exact however the seeds were split.
 */
export function limitFindings({ rules, undecided, starved, broken, warnings, reached }: SeedTally): void {
  const limitName = createNameLimiter();
  for (const id of Object.keys(rules)) if (formatFindingId(limitName(parseFindingId(id))) !== id) delete rules[id];
  for (const name of Object.keys(reached).sort().slice(MAX_FINDINGS_PER_GROUP)) delete reached[name];
  for (const findings of [undecided, starved, broken, warnings])
    for (const key of Object.keys(findings).slice(MAX_FINDINGS_PER_GROUP)) delete findings[key];
}

/** A key can be any text, including "constructor" and "__proto__", so only own properties count. */
function getFinding<Value>(findings: Readonly<Record<string, Value>>, key: string): Value | undefined {
  return Object.hasOwn(findings, key) ? findings[key] : undefined;
}

function setFinding<Value>(findings: Record<string, Value>, key: string, value: Value): void {
  Object.defineProperty(findings, key, { value, enumerable: true, writable: true, configurable: true });
}

function mergeCounts(into: Record<string, number>, from: Readonly<Record<string, number>>): void {
  for (const [name, count] of Object.entries(from)) setFinding(into, name, (getFinding(into, name) ?? 0) + count);
}

function mergeFindings(into: Record<string, SeedFinding>, from: Readonly<Record<string, SeedFinding>>): void {
  for (const [key, finding] of Object.entries(from)) {
    const { runs, seeds } = finding;
    const existing = getFinding(into, key);
    if (existing === undefined) {
      setFinding(into, key, { ...finding, seeds: [...seeds] });
      continue;
    }
    const lowest = [...existing.seeds, ...seeds].sort((a, b) => a - b).slice(0, MAX_SEEDS_PER_FINDING);
    const { followsOthers: _, ...first } = seeds[0]! < existing.seeds[0]! ? finding : existing;
    const otherMessages = SYMPTOM_RULES.includes(ruleOfFinding(key))
      ? listOtherMessages([existing, finding].flatMap(listMessages))
      : [];
    setFinding(into, key, {
      ...first,
      runs: existing.runs + runs,
      seeds: lowest,
      ...(existing.followsOthers && finding.followsOthers && { followsOthers: true }),
      ...(otherMessages.length > 0 && { otherMessages }),
    });
  }
}

function listMessages({ seeds, summary, otherMessages = [] }: SeedFinding): SeedMessage[] {
  return [{ seed: seeds[0]!, summary }, ...otherMessages];
}
