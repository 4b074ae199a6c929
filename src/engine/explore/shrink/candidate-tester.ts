import { setImmediate } from 'node:timers/promises';
import type { TimeBudget } from '../../../../checkers/core/checker.js';
import { findingIdOf, selectsFinding } from '../../../../checkers/core/finding-id.js';
import type { Verdict, Violation } from '../../../../checkers/core/verdict.js';
import type { History } from '../../../history/history.js';
import { NotSimulableError } from '../../../runtime/hosts/sim/not-simulable-error.js';
import type { RunResult } from '../../run/result.js';
import { checkInSimulation, EventLimitError } from '../../run/simulate.js';
import { withSeed } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import { ScenarioError } from '../../scenario/scenario-error.js';
import { hasUserPrograms, withReferencePrograms } from '../user-programs.js';
import { type CandidateBase, candidateToScenario, type ShrinkCandidate } from './candidate.js';

/** Seeds to try for a candidate that would be much smaller, and for one that would be only slightly smaller. */
export const MANY_SEEDS = 60;
export const FEW_SEEDS = 8;

/**
 * Runs the candidates of one shrink. Its budget is counted in events, so the result is the same on every machine unless
 * time runs out first.
 */
export interface CandidateTester {
  /** Whether the candidate is a valid scenario. */
  isValid(candidate: ShrinkCandidate): boolean;
  /** Returns the run if the candidate violates the rule, or undefined if it does not or is invalid. */
  fails(candidate: ShrinkCandidate): Promise<FailingRun | undefined>;
  /** Whether the candidate has violated the rule by the end of its workload. This is a cheap filter for `fails`. */
  failsBeforeSettling(candidate: ShrinkCandidate): Promise<boolean>;
  /**
   * Looks for a seed with which the candidate violates the rule: first its own, then 1 to `seeds`. Returns the candidate
   * with that seed. Other seeds are worth trying because, in a smaller candidate, the same random numbers apply to
   * different messages. Candidates with long runs get fewer seeds.
   */
  search(candidate: ShrinkCandidate, seeds: number): Promise<ShrinkCandidate | undefined>;
  /** The cost of all runs so far, in events. */
  spent(): number;
  /** Whether the budget or the time is used up. No candidate fails from then on. */
  isExhausted(): boolean;
}

export interface FailingRun {
  log: History;
  violation: Violation;
}

/** Returns the first violation of `rule`, given as checker/rule or as a finding ID. */
export function findRuleViolation(checks: readonly Verdict[], rule: string): Violation | undefined {
  const [checker] = rule.split('/');
  return checks
    .find((verdict) => verdict.checker === checker)
    ?.violations.find((violation) => selectsFinding(rule, findingIdOf(checker, violation)));
}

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
  /** Returns the time limit for checking one run. */
  createCheckBudget(): TimeBudget | undefined;
}

export function createCandidateTester(
  base: CandidateBase,
  { rule, reference }: ShrinkTarget,
  { budget, maxEventsPerRun, maxGrowth, isOutOfTime, createCheckBudget }: ShrinkLimits,
  /** Called before each run with the most recent failing candidate. */
  onRun: (lastFailing: ShrinkCandidate | undefined) => void,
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

  function runWithinLimit(scenario: Scenario, maxEvents: number, skipsSettling = false): RunResult | undefined {
    try {
      return checkInSimulation(scenario, maxEvents, undefined, { skipsSettling, budget: createCheckBudget() });
    } catch (error) {
      // A candidate can lead a user's node to code that cannot be simulated, which the original run never reached.
      if (!(error instanceof EventLimitError || error instanceof NotSimulableError)) throw error;
      return undefined;
    }
  }

  /** Returns the run only if it violates the rule. */
  function run(scenario: Scenario, skipsSettling = false): FailingRun | undefined {
    const result = runWithinLimit(withCheckerOf(rule, scenario), eventLimit, skipsSettling);
    spent += costOfRun(scenario, result?.log ?? { length: eventLimit, processes: [] });
    // A run without settling is always aborted.
    if (result === undefined || (result.broken !== undefined && !skipsSettling)) return undefined;
    const violation = findRuleViolation(result.checks, rule);
    return violation && { log: result.log!, violation };
  }

  function isFairToReference(scenario: Scenario): boolean {
    const correct = reference === 'any' ? undefined : withReferencePrograms(scenario);
    if (correct === undefined) return true;
    if (reference === 'obeys-rule') return run(correct) === undefined;
    return runWithinLimit(correct, maxEventsPerRun + REFERENCE_EXTRA_EVENTS)?.asExpected === true;
  }

  const isExhausted = (): boolean => spent > budget || isOutOfTime();

  /** Returns false if no more runs are allowed. A simulation blocks the event loop, so an abort can arrive only here. */
  async function beginRun(): Promise<boolean> {
    await setImmediate();
    if (isExhausted()) return false;
    onRun(lastFailing?.candidate);
    return true;
  }

  async function violates(scenario: Scenario, candidate: ShrinkCandidate): Promise<FailingRun | undefined> {
    if (!(await beginRun())) return undefined;
    const result = run(scenario);
    if (result === undefined || !isFairToReference(scenario)) return undefined;
    eventLimit = Math.min(eventLimit, Math.max(ALWAYS_ALLOWED_EVENTS, result.log.length * maxGrowth));
    lastFailing = { candidate, run: result };
    return result;
  }

  return {
    isValid: (candidate) => tryParse(candidate) !== undefined,
    async fails(candidate) {
      // A pass begins with the candidate that the previous one has just run.
      if (candidate === lastFailing?.candidate) return lastFailing.run;
      const scenario = isExhausted() ? undefined : tryParse(candidate);
      return scenario && violates(scenario, candidate);
    },
    async failsBeforeSettling(candidate) {
      const scenario = isExhausted() ? undefined : tryParse(candidate);
      if (scenario === undefined || !(await beginRun())) return false;
      return run(scenario, true) !== undefined;
    },
    async search(candidate, seeds) {
      const scenario = isExhausted() ? undefined : tryParse(candidate);
      if (scenario === undefined) return undefined;
      if (await violates(scenario, candidate)) return candidate;
      const spentBefore = spent;
      for (let seed = 1; seed <= seeds && spent - spentBefore < seeds * MAX_COST_PER_SEED; seed++) {
        const reseeded = { ...candidate, seed };
        if (await violates(withSeed(scenario, seed), reseeded)) return reseeded;
      }
      return undefined;
    },
    spent: () => spent,
    isExhausted,
  };
}

/** Returns the cost of a run, in events. */
function costOfRun(scenario: Scenario, { length, processes }: Pick<History, 'length' | 'processes'>): number {
  const restarts = Math.max(0, processes.filter(({ role }) => role === 'node').length - scenario.nodes.length);
  const restartCost = hasUserPrograms(scenario) ? restarts * RESTART_COST : 0;
  return RUN_OVERHEAD + restartCost + length * (1 + scenario.faults.length / 100);
}
