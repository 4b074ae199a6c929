import type { TimeBudget } from '../../../../checkers/base/checker.js';
import { isDeath, ruleOfFinding } from '../../../../checkers/base/finding-id.js';
import { violatedRules } from '../../../../checkers/verdict/expected-verdict.js';
import { FAULT_KINDS, type FaultKind } from '../../../history/fault-kinds.js';
import { searchHostOf } from '../../../run/host-traits.js';
import type { RunResult } from '../../../run/result.js';
import type { RecordedSimulation } from '../../../run/run-options.js';
import { hasUserPrograms } from '../../../run/user-programs.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { FAULTS } from '../../../system/faults/registry.js';
import { programOf } from '../../courses/program/section.js';
import { checkInterruptibly } from '../explore/check-interruptibly.js';
import { findRuleViolation } from '../variants/variant.js';
import { openVariantRunner } from '../variants/variant-runner.js';
import {
  type CandidateBase,
  candidateToDocument,
  candidateToScenario,
  countParts,
  type ShrinkCandidate,
} from './candidate.js';
import {
  type CandidateTester,
  createCandidateTester,
  type KnownResults,
  type ShrinkLimits,
  withCheckerOf,
} from './candidate-tester.js';
import { EVIDENCE_STRATEGY } from './evidence-passes.js';
import { type Failure, findFailure } from './failure.js';
import { findFirstCandidate } from './first-candidate.js';
import { extractOperations, freezeRandomFaults } from './freeze.js';
import { type RemovalTrial, tryRemovals } from './necessity.js';
import { createProgramStrategy } from './program-passes.js';
import { SEARCH_STRATEGY } from './search-passes.js';
import { withPatienceOf } from './short-waits.js';
import { applyPasses, type ShrinkStrategy } from './strategy.js';

/** The result of shrinking a failing run. */
export interface ShrunkScenario {
  rule: string;
  /**
   * The scenario document. With built-in nodes, it expects the rules that it violates. With a user's program, it expects
   * to pass, so that it fails until the bug is fixed.
   */
  document: ScenarioFields;
  /** Summary of the violation in the shrunk run. */
  summary: string;
  operations: number;
  /** Number of faults, including delays and stalls. */
  faults: number;
  /** The input of a whole program, if it was shrunk too. */
  input?: string | undefined;
  /** Number of operations before shrinking. */
  originalOperations: number;
  /** Number of runs that shrinking took. */
  runs: number;
  /** True if time ran out, so that a smaller scenario may exist. */
  timedOut: boolean;
  /** The shrunk run, and the runs without each of its parts. It has no trials if time ran out before the first candidate. */
  evidence: { scenario: Scenario; run: RunResult; trials: RemovalTrial[] };
}

export interface ShrinkOptions {
  /** The real time after which the smallest scenario so far is returned. By default there is no limit. */
  timeoutMs?: number;
  /** The number of worker processes. By default, candidates run in this process. */
  jobs?: number;
  /** Stops shrinking, which then returns the smallest scenario so far. */
  signal?: AbortSignal;
  /** `seed` is that of the run that is being shrunk. */
  onProgress?(text: string, seed: number): void;
  /** Gets the result before the runs without each part, so that other cores can begin to confirm it. */
  onReduced?(shrunk: ShrunkScenario): void;
  /** The clock for `timeoutMs`. */
  now?(): number;
  /** Waits as long as the scenario says in every run, which is slower. */
  keepsWaits?: boolean;
  /** The failing runs that a search has recorded, by seed. */
  recordings?: ReadonlyMap<number, RecordedSimulation> | undefined;
}

/**
 * The budget, in events, is a few seconds of work with built-in nodes, and up to a minute with a user's. Long runs get
 * more, because progress is slow until they are short.
 */
const MIN_BUDGET = 600_000;
const MAX_BUDGET = 1_500_000;
const MIN_RUNS = 250;
/** About one second of work to make the shrunk scenario easier to read. */
const CLEANUP_LIMITS = { budget: 200_000, maxEventsPerRun: 50_000, maxGrowth: Infinity };
/** The share of the time that is left for that work. */
const CLEANUP_TIME_SHARE = 0.15;
/** The time for the runs without each part, as a share of the timeout and in addition to it. */
const TRIAL_TIME_SHARE = 0.25;
/** The share of the time that a checker may search one history. A few histories would otherwise take all of it. */
const CHECK_TIME_SHARE = 0.04;

/**
 * Shrinks a simulated run that violates `rule`. It converts the run to explicit operations with start times, and applies the
 * passes of search-passes.ts, or those of evidence-passes.ts if runs are too costly for a search.
 *
 * A change is kept only if the same rule is still violated. Shrinking is deterministic unless it times out. Returns
 * undefined if the scenario's seed does not violate the rule, or if the run cannot be expressed as explicit steps.
 */
export async function shrink(
  original: Scenario,
  rule: string,
  {
    timeoutMs = Infinity,
    jobs,
    signal,
    onProgress,
    onReduced,
    now = () => performance.now(),
    keepsWaits,
    recordings,
  }: ShrinkOptions = {},
): Promise<ShrunkScenario | undefined> {
  const startedAt = now();
  let timedOut = false;
  const hasPassed = (deadline: number): boolean => {
    const isOver = now() > deadline;
    timedOut ||= isOver;
    return isOver || signal?.aborted === true;
  };
  const deadlineAt = (share: number) => () => hasPassed(startedAt + timeoutMs * share);
  function createCheckBudget(): TimeBudget | undefined {
    if (timeoutMs === Infinity) return undefined;
    // The search asks first when it has begun, so the simulation before it does not count.
    let deadline: number | undefined;
    return { isOver: () => hasPassed((deadline ??= now() + timeoutMs * CHECK_TIME_SHARE)) };
  }
  const strategy = programOf(original)
    ? createProgramStrategy(original)
    : searchHostOf(original.definition, true).hasCostlyRuns
      ? EVIDENCE_STRATEGY
      : SEARCH_STRATEGY;
  const isUserProgram = hasUserPrograms(original);
  const failure = await findFailure(original, rule, {
    recorded: strategy === EVIDENCE_STRATEGY ? recordings?.get(original.seed) : undefined,
    waits: keepsWaits ? 'kept' : strategy.alwaysShortensWaits ? 'short' : 'short-if-cited',
    createCheckBudget,
    signal,
  });
  if (failure === undefined) return undefined;
  const { scenario, log, violation, reference, isHurried } = failure;
  const { given, checks, tolerates, program } = scenario.source as ScenarioFields;
  const base: CandidateBase = {
    name: scenario.name,
    system: scenario.definition,
    given,
    checks,
    tolerates,
    simulator: scenario.simulator,
    client: scenario.client,
    program: program as ScenarioFields | undefined,
  };
  const originalOperations = extractOperations(log).length;
  const declaredFaults = ((scenario.source as ScenarioFields).faults as ScenarioFields[]) ?? [];
  const originalFaults = freezeRandomFaults(declaredFaults, log).length;
  let runs = 0;
  let smallest: ShrinkCandidate | undefined;
  const runner = openVariantRunner(scenario, { jobs, signal });
  const checkLimits = { checkMs: timeoutMs * CHECK_TIME_SHARE, onCheckTimeout: () => (timedOut = true) };
  function onRun(last?: ShrinkCandidate): void {
    runs++;
    // A candidate with a fault for every message is only an intermediate step.
    if (last !== undefined && (smallest === undefined || countParts(last) <= countParts(smallest))) smallest = last;
    const operations = smallest?.operations.length ?? originalOperations;
    const faults = smallest?.faults.length ?? originalFaults;
    const time = timeoutMs === Infinity ? '' : `, ${Math.round((now() - startedAt) / 1000)} of ${timeoutMs / 1000} s`;
    onProgress?.(
      `${pluralize(operations, 'operation')}, ${pluralize(faults, 'fault')}, ${pluralize(runs, 'run')}${time}`,
      original.seed,
    );
  }
  const known: KnownResults | undefined = strategy.remembersResults ? new Map() : undefined;
  const testerWithin = (limits: Omit<ShrinkLimits, keyof typeof checkLimits>): CandidateTester =>
    createCandidateTester(base, { rule, reference }, { ...limits, ...checkLimits }, runner, onRun, known);
  const budget = Math.min(Math.max(MIN_BUDGET, log.length * MIN_RUNS), MAX_BUDGET);
  const tester = testerWithin({
    budget,
    maxEventsPerRun: log.length * 2,
    maxGrowth: 2,
    isOutOfTime: deadlineAt(1 - CLEANUP_TIME_SHARE),
  });
  const createCleaner = () => testerWithin({ ...CLEANUP_LIMITS, isOutOfTime: deadlineAt(1) });
  const clean = await reduceFailure(failure, strategy, tester, createCleaner).finally(runner.close);
  if (clean === undefined) {
    if (!timedOut && !signal?.aborted) return undefined;
    const size = { operations: originalOperations, faults: scenario.faults.length, originalOperations };
    const document = { ...(original.source as ScenarioFields), host: 'sim' };
    const evidence = { scenario: original, run: failure.run, trials: [] };
    return { rule, document, summary: violation.summary, ...size, runs, timedOut, evidence };
  }
  // A slow node needs the patience in order to pass once its bug is fixed.
  const best = { ...clean, limits: withPatienceOf(original, clean.limits) };
  base.name = formatTitle(rule, scenario.system, best);
  const shrunk = candidateToScenario(base, best);
  // An interrupt would lose the result without this run, so it only pauses, for a second interrupt to end the process.
  const pauses = signal && new AbortController().signal;
  const checked = isUserProgram ? withCheckerOf(rule, shrunk) : shrunk;
  const result = (await checkInterruptibly(pauses, checked, Infinity, undefined, { capturesTraffic: true }))!;
  const remaining = findRuleViolation(result.checks, rule);
  if (remaining === undefined && (isHurried || jobs !== undefined) && !signal?.aborted) {
    const timeLeft = Math.max(0, Math.round(startedAt + timeoutMs - now()));
    // The failure came from a shortcut: the short waits, or else the hosting and the snapshots of workers.
    return shrink(original, rule, {
      timeoutMs: timeLeft,
      ...(isHurried && { jobs }),
      signal,
      onProgress,
      onReduced,
      now,
      keepsWaits: true,
      recordings,
    });
  }
  // Only a node that is not deterministic can pass a candidate that it failed before.
  if (remaining === undefined) return undefined;
  const reduced: ShrunkScenario = {
    evidence: { scenario: shrunk, run: result, trials: [] },
    rule,
    document: {
      ...candidateToDocument(base, best),
      expect: isUserProgram ? 'pass' : { fail: violatedRules(result.checks) },
    },
    summary: remaining.summary,
    operations: best.operations.length,
    faults: best.faults.length + (Array.isArray(best.stalls) ? best.stalls.length : 0),
    input: best.input,
    originalOperations,
    runs,
    timedOut,
  };
  onReduced?.(reduced);
  const trialsEnd = now() + timeoutMs * TRIAL_TIME_SHARE;
  onProgress?.('running it without each part', original.seed);
  const trials = signal?.aborted
    ? []
    : await tryRemovals(base, best, rule, {
        signal,
        maxEventsPerRun: result.log!.length + CLEANUP_LIMITS.maxEventsPerRun,
        isOutOfTime: () => now() > trialsEnd || signal?.aborted === true,
        createCheckBudget: () => (timeoutMs === Infinity ? undefined : { isOver: () => now() > trialsEnd }),
      });
  return { ...reduced, evidence: { ...reduced.evidence, trials } };
}

/** The original title may name faults that have been removed. */
function formatTitle(rule: string, system: string, { faults, stalls = 'off' }: ShrinkCandidate): string {
  const kinds = new Set(faults.flatMap(Object.keys).filter((key) => Object.hasOwn(FAULTS, key)));
  const labels = [...kinds].map((kind) => FAULT_KINDS[kind as FaultKind].label);
  if (stalls !== 'off') labels.push('stalls');
  // An exception may quote a secret.
  const finding = isDeath(rule) ? ruleOfFinding(rule) : rule;
  return `${finding} from ${system}${labels.length === 0 ? '' : ` with ${labels.join(', ')}`}`.slice(0, 200);
}

/** Converts the failure to a candidate, and returns the smallest one that the strategy's passes reach. */
async function reduceFailure(
  failure: Failure,
  { guess, passes }: ShrinkStrategy,
  tester: CandidateTester,
  createCleaner: () => CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  const first = await findFirstCandidate(failure, tester, guess);
  return first && applyPasses(passes, first, tester, createCleaner);
}
