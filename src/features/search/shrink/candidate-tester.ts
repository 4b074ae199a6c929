import { selectsFinding } from '../../../../checkers/base/finding-id.js';
import type { Violation } from '../../../../checkers/base/verdict.js';
import type { History } from '../../../history/history.js';
import { parseHistory } from '../../../history/io/read.js';
import { hasOwnOracle } from '../../../run/open-system.js';
import { hasUserPrograms } from '../../../run/user-programs.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { isPeer } from '../../../scenario/scenario.js';
import { ScenarioError } from '../../../scenario/scenario-error.js';
import { mapLazily } from '../../../support/collections.js';
import { programOf } from '../../courses/program/section.js';
import type { VariantResult } from '../variants/variant.js';
import type { VariantRequest, VariantRunner } from '../variants/variant-runner.js';
import { type CandidateBase, candidateToDocument, candidateToScenario, type ShrinkCandidate } from './candidate.js';

/** Seeds to try for a candidate that would be much smaller, and for one that would be only slightly smaller. */
export const MANY_SEEDS = 60;
export const FEW_SEEDS = 8;

/**
 * Runs the candidates of one shrink. Its budget is counted in events, so the result is the same on every machine unless
 * time runs out first. `upcoming` has the candidates that would follow if this one passes. It affects only the speed.
 */
export interface CandidateTester {
  /** Whether the candidate is a valid scenario. */
  isValid(candidate: ShrinkCandidate): boolean;
  /** Returns the run if the candidate violates the rule, or undefined if it does not or is invalid. */
  fails(candidate: ShrinkCandidate, upcoming?: Iterable<ShrinkCandidate>): Promise<FailingRun | undefined>;
  /** Whether the candidate has violated the rule by the end of its workload. This is a cheap filter for `fails`. */
  failsBeforeSettling(candidate: ShrinkCandidate, upcoming?: Iterable<ShrinkCandidate>): Promise<boolean>;
  /**
   * Looks for a seed with which the candidate violates the rule: first its own, then 1 to `seeds`. Returns the candidate
   * with that seed. Other seeds are worth trying because, in a smaller candidate, the same random numbers apply to
   * different messages. Candidates with long runs get fewer seeds.
   */
  search(
    candidate: ShrinkCandidate,
    seeds: number,
    upcoming?: Iterable<ShrinkCandidate>,
  ): Promise<ShrinkCandidate | undefined>;
  /** The cost of all runs so far, in events. */
  spent(): number;
  /** Whether the budget or the time is used up. No new candidate fails from then on. */
  isExhausted(): boolean;
  /** True if arguments must not be changed. A user's rules may rely on them, for example on IDs being unique. */
  keepsArguments?: boolean;
  /** If present, a correct program may fail with any other number of nodes. */
  nodeCounts?: readonly number[] | undefined;
}

export interface FailingRun {
  log: History;
  violation: Violation;
}

/** The failing run of each scenario document that has been tried, or undefined if it has not failed. */
export type KnownResults = Map<string, FailingRun | undefined>;

/** Keeps only the checker that `rule` belongs to. Another one may search a failing history for a long time. */
export function withCheckerOf(rule: string, scenario: Scenario): Scenario {
  return { ...scenario, checks: scenario.checks.filter(({ name }) => rule.startsWith(`${name}/`)) };
}

/** Fixed cost of a run, in events. */
const RUN_OVERHEAD = 300;
/** Cost of restarting a user's program, in events. */
const RESTART_COST = 150;
/**
 * Average cost, in events, allowed per seed of one candidate. Beyond that the budget is better spent on other
 * candidates.
 */
const MAX_COST_PER_SEED = 5_000;
/** `maxGrowth` never lowers the event limit of a run below this value. */
const ALWAYS_ALLOWED_EVENTS = 4_000;
/** The reference implementation may report far more events than a user's node does. */
const REFERENCE_EXTRA_EVENTS = 100_000;

/** The failure that every candidate must reproduce. */
export interface ShrinkTarget {
  /** The violated rule, as checker/rule or as a finding ID. */
  rule: string;
  /**
   * What the reference implementation must do in the same scenario. Without this condition, a candidate could fail only
   * because it demands too much of any implementation.
   */
  reference: 'passes' | 'obeys-rule' | 'any';
}

export interface ShrinkLimits {
  /** Maximum number of events over all runs. */
  budget: number;
  maxEventsPerRun: number;
  /**
   * A run is abandoned when it is this many times as long as the shortest failing run, since it cannot be an
   * improvement.
   */
  maxGrowth: number;
  isOutOfTime(): boolean;
  /** The time limit for checking one run. */
  checkMs: number;
  onCheckTimeout(): void;
}

export function createCandidateTester(
  base: CandidateBase,
  { rule, reference }: ShrinkTarget,
  { budget, maxEventsPerRun, maxGrowth, isOutOfTime, checkMs, onCheckTimeout }: ShrinkLimits,
  runner: VariantRunner,
  /** Called after each run, with its candidate if that fails. */
  onRun: (failing?: ShrinkCandidate) => void,
  /** With it, no scenario runs twice. Different passes often arrive at the same one, so the testers of a shrink share it. */
  known?: KnownResults,
): CandidateTester {
  let eventLimit = maxEventsPerRun;
  let spent = 0;
  let lastFailing: { candidate: ShrinkCandidate; run: FailingRun } | undefined;

  function tryParse(candidate: ShrinkCandidate): Scenario | undefined {
    try {
      return candidateToScenario(base, candidate);
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      return undefined;
    }
  }

  function requestOf(candidate: ShrinkCandidate, purpose: RunPurpose): VariantRequest {
    const maxEvents = purpose === 'passes' ? maxEventsPerRun + REFERENCE_EXTRA_EVENTS : eventLimit;
    return {
      key: JSON.stringify([purpose, maxEvents, candidate]),
      build() {
        const parsed = tryParse(candidate);
        const scenario = parsed && purpose === reference ? withReferencePrograms(parsed) : parsed;
        if (scenario === undefined) return undefined;
        if (purpose === 'passes') return { scenario, maxEvents, checkMs };
        const skipsSettling = purpose === 'fails-early';
        return {
          scenario: withCheckerOf(rule, scenario),
          maxEvents,
          checkMs,
          skipsSettling,
          allowsWrongDate: true,
          ...(purpose === 'fails' && { rule }),
        };
      },
    };
  }

  /** Returns undefined if the candidate is invalid. */
  async function run(candidate: ShrinkCandidate, purpose: RunPurpose, upcoming: Iterable<ShrinkCandidate> = []) {
    const guesses = mapLazily(upcoming, (next) => requestOf(next, purpose));
    const result = await runner.run(requestOf(candidate, purpose), guesses);
    if (result === undefined) return undefined;
    if (result.hasCheckTimedOut) onCheckTimeout();
    const isUserProgram =
      purpose !== reference && hasUserPrograms({ nodes: [...candidate.nodes], client: base.client });
    if (purpose !== 'passes') spent += costOfRun(candidate, result, isUserProgram);
    if (purpose === 'fails-early') onRun();
    return result;
  }

  function violatesRule(result: VariantResult | undefined): result is VariantResult {
    return result?.end === 'complete' && result.violated.some((id) => selectsFinding(rule, id));
  }

  async function isFairToReference(candidate: ShrinkCandidate): Promise<boolean> {
    if (reference === 'any') return true;
    const result = await run(candidate, reference);
    // There is no result after an interrupt, or if the candidate has only reference nodes left.
    if (result === undefined) return !isOutOfTime();
    return reference === 'passes' ? result.asExpected : !violatesRule(result);
  }

  const isExhausted = (): boolean => spent > budget || isOutOfTime();

  const keyOf = (candidate: ShrinkCandidate): string => JSON.stringify(candidateToDocument(base, candidate));
  const isKnown = (candidate: ShrinkCandidate): boolean => known?.has(keyOf(candidate)) === true;

  function* omitKnown(candidates: Iterable<ShrinkCandidate> = []): Generator<ShrinkCandidate> {
    for (const candidate of candidates) if (!isKnown(candidate)) yield candidate;
  }

  async function violates(
    candidate: ShrinkCandidate,
    upcoming?: Iterable<ShrinkCandidate>,
  ): Promise<FailingRun | undefined> {
    if (isKnown(candidate)) return known!.get(keyOf(candidate));
    const result = isExhausted() ? undefined : await run(candidate, 'fails', omitKnown(upcoming));
    if (result === undefined) return undefined;
    const fails = violatesRule(result) && (await isFairToReference(candidate));
    onRun(fails ? candidate : undefined);
    const failing = fails ? toFailingRun(result.evidence!) : undefined;
    known?.set(keyOf(candidate), failing);
    if (failing === undefined) return undefined;
    eventLimit = Math.min(eventLimit, Math.max(ALWAYS_ALLOWED_EVENTS, result.events * maxGrowth));
    lastFailing = { candidate, run: failing };
    return failing;
  }

  return {
    keepsArguments: hasOwnOracle(base.system),
    nodeCounts: base.system.nodeCounts,
    isValid: (candidate) => tryParse(candidate) !== undefined,
    // A pass begins with the candidate that the previous one has just run.
    fails: async (candidate, upcoming) =>
      candidate === lastFailing?.candidate ? lastFailing.run : violates(candidate, upcoming),
    failsBeforeSettling: async (candidate, upcoming) =>
      !isExhausted() && violatesRule(await run(candidate, 'fails-early', upcoming)),
    async search(candidate, seeds, upcoming) {
      const reseeded = Array.from({ length: seeds }, (_, i) => ({ ...candidate, seed: i + 1 }));
      if (await violates(candidate, seeds === 0 ? upcoming : reseeded)) return candidate;
      const maxSpent = spent + seeds * MAX_COST_PER_SEED;
      for (let i = 0; i < reseeded.length && spent < maxSpent; i++)
        if (await violates(reseeded[i], reseeded.slice(i + 1))) return reseeded[i];
      return undefined;
    },
    spent: () => spent,
    isExhausted,
  };
}

/** What a run must show: that the candidate fails, at all or before settling, or how the reference does in it. */
type RunPurpose = 'fails' | 'fails-early' | 'passes' | 'obeys-rule';

/** Most passes never look at the history, so it is parsed on demand. */
function toFailingRun({ violation, history }: NonNullable<VariantResult['evidence']>): FailingRun {
  let log: History | undefined;
  return {
    violation,
    get log() {
      log ??= parseHistory(history, 'the history of a candidate');
      return log;
    },
  };
}

/** Returns the cost of a run, in events. */
function costOfRun({ faults }: ShrinkCandidate, { events, restarts }: VariantResult, isUserProgram: boolean): number {
  return RUN_OVERHEAD + (isUserProgram ? restarts * RESTART_COST : 0) + events * (1 + faults.length / 100);
}

/**
 * Replaces every mutant and every user's program with the reference implementation. Returns undefined if there is
 * nothing to replace, or no reference implementation.
 */
export function withReferencePrograms(scenario: Scenario): Scenario | undefined {
  if (scenario.definition.program === undefined || programOf(scenario) !== undefined) return undefined;
  const { client, ...rest } = scenario;
  if (client === undefined && scenario.nodes.every(({ run }) => 'reference' in run)) return undefined;
  return {
    ...rest,
    nodes: scenario.nodes.map(({ id, run }) => ({ id, run: isPeer(run) ? run : { reference: true } })),
  };
}
