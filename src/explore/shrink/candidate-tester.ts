import { violatedRules } from '../../../checkers/core/expected-verdict.js';
import type { RunResult } from '../../run/result.js';
import { checkInSimulation, EventLimitError } from '../../run/simulate.js';
import { withSeed } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import { ScenarioError } from '../../scenario/scenario-error.js';
import { type CandidateBase, candidateToScenario, type ShrinkCandidate } from './candidate.js';

/** Runs cases of one shrinking, within a budget that is counted in events, so that it ends the same way everywhere. */
export interface CandidateTester {
  /** Whether the language takes the case as a scenario. */
  isValid(candidate: ShrinkCandidate): boolean;
  /** The result of a case in which the rule is violated; undefined where it holds, or the case makes no sense. */
  fails(candidate: ShrinkCandidate): RunResult | undefined;
  /**
   * The case with its own seed or the first of `seeds` others (1, 2, ...) with which the rule is violated. What is left
   * to chance is drawn anew for a smaller case, where the same draws would meet other messages. A case whose runs are long
   * gets fewer seeds.
   */
  search(candidate: ShrinkCandidate, seeds: number): ShrinkCandidate | undefined;
}

/** What a run costs besides its events, in events. */
const RUN_OVERHEAD = 300;
/** What the seeds of one case may cost each, on the whole: more is better spent on other cases. */
const MAX_COST_PER_SEED = 5_000;
/** A run that takes no more events than this is never too long. */
const ALWAYS_ALLOWED_EVENTS = 4_000;

/** What a case has to show. */
export interface ShrinkTarget {
  /** The rule that is violated, as checker/rule. */
  rule: string;
  /** The reference holds it: else a case might show no more than that the scenario asks too much. */
  isMutantSpecific: boolean;
}

export interface ShrinkLimits {
  /** Events that all runs may take together. */
  budget: number;
  /** Events that a run may take. */
  maxEventsPerRun: number;
  /** A run that takes so many times the events of the shortest that failed is given up: it makes nothing smaller. */
  maxGrowth: number;
}

export function createCandidateTester(
  base: CandidateBase,
  { rule, isMutantSpecific }: ShrinkTarget,
  { budget, maxEventsPerRun, maxGrowth }: ShrinkLimits,
  /** Hears of each run, and of the last case that failed before it. */
  onRun: (lastFailing: ShrinkCandidate | undefined) => void,
): CandidateTester {
  const [checker] = rule.split('/');
  let eventLimit = maxEventsPerRun;
  let spent = 0;
  let lastFailing: ShrinkCandidate | undefined;

  function tryParse(candidate: ShrinkCandidate): Scenario | undefined {
    try {
      const scenario = candidateToScenario(base, candidate);
      return { ...scenario, checks: scenario.checks.filter(({ name }) => name === checker) };
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      return undefined;
    }
  }

  /** The result if it violates the rule. */
  function run(scenario: Scenario): RunResult | undefined {
    const result = runWithinLimit(scenario, eventLimit);
    spent += RUN_OVERHEAD + (result?.log?.length ?? eventLimit) * (1 + scenario.faults.length / 100);
    if (result === undefined || result.broken !== undefined) return undefined;
    return violatedRules(result.checks).includes(rule) ? result : undefined;
  }

  function violates(scenario: Scenario, candidate: ShrinkCandidate): RunResult | undefined {
    if (spent > budget) return undefined;
    onRun(lastFailing);
    const result = run(scenario);
    const reference = isMutantSpecific && result !== undefined ? withoutMutants(scenario) : undefined;
    if (result === undefined || (reference !== undefined && run(reference) !== undefined)) return undefined;
    eventLimit = Math.min(eventLimit, Math.max(ALWAYS_ALLOWED_EVENTS, result.log!.length * maxGrowth));
    lastFailing = candidate;
    return result;
  }

  return {
    isValid: (candidate) => tryParse(candidate) !== undefined,
    fails(candidate) {
      const scenario = tryParse(candidate);
      return scenario && violates(scenario, candidate);
    },
    search(candidate, seeds) {
      const scenario = tryParse(candidate);
      if (scenario === undefined) return undefined;
      if (violates(scenario, candidate)) return candidate;
      const spentBefore = spent;
      for (let seed = 1; seed <= seeds && spent - spentBefore < seeds * MAX_COST_PER_SEED; seed++) {
        if (violates(withSeed(scenario, seed), candidate)) return { ...candidate, seed };
      }
      return undefined;
    },
  };
}

/** The scenario without its planted bugs; undefined where there are none. */
export function withoutMutants(scenario: Scenario): Scenario | undefined {
  if (!scenario.nodes.some(({ run }) => 'mutant' in run)) return undefined;
  const nodes = scenario.nodes.map((node) =>
    'mutant' in node.run ? { ...node, run: { reference: true as const } } : node,
  );
  return { ...scenario, nodes };
}

function runWithinLimit(scenario: Scenario, eventLimit: number): RunResult | undefined {
  try {
    return checkInSimulation(scenario, eventLimit);
  } catch (error) {
    if (!(error instanceof EventLimitError)) throw error;
    return undefined;
  }
}
