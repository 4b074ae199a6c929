import { violatedRules } from '../../checkers/core/expected-verdict.js';
import type { RunResult } from '../run/result.js';
import { EMPTY_EXPLORATION_COVERAGE, type ExplorationCoverage, measureRunCoverage } from './coverage.js';

/** What many runs of one scenario came to; `addTally` joins two. */
export interface SeedTally {
  runs: number;
  pass: number;
  unknown: number;
  /** Runs that came out as the scenario expects, as far as one run alone can tell. */
  asExpected: number;
  /** Rules that were violated, as checker/rule. */
  rules: Record<string, SeedFinding>;
  /** Why runs were undecided. */
  undecided: Record<string, SeedFinding>;
  /** Steps and final states that were not as the scenario expects, by where they stand in it. */
  unmet: Record<string, SeedFinding>;
  /** Why no verdict could come of a run. */
  broken: Record<string, SeedFinding>;
  /** What runs never put to the test, and the like: it changes no verdict. */
  warnings: Record<string, SeedFinding>;
  /** The first seed of all that did not pass, and why. */
  firstNonPass?: { seed: number; because: string };
  covered: ExplorationCoverage;
  /** What else was counted, by what it is. */
  counts?: Record<string, number>;
}

/** The same thing seen in several runs. */
export interface SeedFinding {
  runs: number;
  /** The first few seeds, ascending. */
  seeds: number[];
  /** One sentence about the first. */
  summary: string;
}

/** So many seeds of a finding are remembered. */
const MAX_SEEDS_PER_FINDING = 3;

export function createSeedTally(): SeedTally {
  const findings = { rules: {}, undecided: {}, unmet: {}, broken: {}, warnings: {} };
  return { runs: 0, pass: 0, unknown: 0, asExpected: 0, ...findings, covered: { ...EMPTY_EXPLORATION_COVERAGE } };
}

/** The tally of one run in simulation. */
export function tallyRun({ seed, checks, verdict, unmet, broken, asExpected, log }: RunResult): SeedTally {
  const tally = createSeedTally();
  const isClean = unmet.length === 0 && broken === undefined;
  tally.runs = 1;
  if (verdict.verdict === 'pass' && isClean) tally.pass = 1;
  else tally.firstNonPass = { seed, because: broken ?? unmet[0]?.summary ?? verdict.because };
  if (asExpected && broken === undefined) tally.asExpected = 1;
  const finding = (summary: string): SeedFinding => ({ runs: 1, seeds: [seed], summary });
  for (const rule of violatedRules(checks)) tally.rules[rule] = finding(summaryOf(rule, checks));
  if (verdict.verdict === 'unknown' && broken === undefined) {
    tally.unknown = 1;
    // What comes after the colon differs from seed to seed: events, versions.
    tally.undecided[verdict.because.split(': ', 1)[0]!] = finding(verdict.because);
  }
  for (const { where, summary } of unmet) tally.unmet[where] ??= finding(summary);
  if (broken !== undefined) tally.broken[broken] = finding(broken);
  for (const [warning, summary] of verdict.remarks.flatMap(normalizeWarning))
    tally.warnings[warning] = finding(summary);
  if (log !== undefined) tally.covered = measureRunCoverage(log);
  return tally;
}

/** The two tallies as one, in `into`. */
export function mergeTally(into: SeedTally, from: SeedTally): void {
  into.runs += from.runs;
  into.pass += from.pass;
  into.unknown += from.unknown;
  into.asExpected += from.asExpected;
  for (const group of ['rules', 'undecided', 'unmet', 'broken', 'warnings'] as const)
    mergeFindings(into[group], from[group]);
  for (const [name, count] of Object.entries(from.counts ?? {})) {
    into.counts ??= {};
    into.counts[name] = (into.counts[name] ?? 0) + count;
  }
  for (const key of Object.keys(into.covered) as (keyof ExplorationCoverage)[]) into.covered[key] += from.covered[key];
  if (from.firstNonPass !== undefined && from.firstNonPass.seed < (into.firstNonPass?.seed ?? Infinity)) {
    into.firstNonPass = from.firstNonPass;
  }
}

function mergeFindings(into: Record<string, SeedFinding>, from: Readonly<Record<string, SeedFinding>>): void {
  for (const [key, { runs, seeds, summary }] of Object.entries(from)) {
    const existing = into[key];
    if (existing === undefined) {
      into[key] = { runs, seeds: [...seeds], summary };
      continue;
    }
    if (seeds[0]! < existing.seeds[0]!) existing.summary = summary;
    existing.runs += runs;
    existing.seeds = [...existing.seeds, ...seeds].sort((a, b) => a - b).slice(0, MAX_SEEDS_PER_FINDING);
  }
}

/** A remark on one run in the words that it shares with those on other seeds, each with what it says of this one. */
function normalizeWarning(warning: string): [string, string][] {
  const [, faults, outcome] = /^(fault .*) of the scenario (.*)$/.exec(warning) ?? [];
  if (faults !== undefined) return faults.split(', ').map((fault) => [`${fault} ${outcome}`, `${fault} ${outcome}`]);
  const share = warning.startsWith('only') ? 'fewer than half of the operations' : 'some operations';
  return [[warning.replace(/^(only )?\d+ of \d+ operations/, share), warning]];
}

function summaryOf(rule: string, checks: RunResult['checks']): string {
  for (const { checker, violations } of checks) {
    const violation = violations.find((candidate) => `${checker}/${candidate.rule}` === rule);
    if (violation !== undefined) return violation.summary;
  }
  return rule;
}
