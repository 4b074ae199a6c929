import type { TimeBudget } from '../../../../checkers/base/checker.js';
import { weighRun } from '../../../../checkers/verdict/obligations/many-runs.js';
import { parseHistory } from '../../../history/io/read.js';
import { checkRun } from '../../../run/check-run.js';
import type { RunResult } from '../../../run/result.js';
import type { RecordedSimulation } from '../../../run/run-options.js';
import { checkInSimulation } from '../../../run/simulate-in-memory.js';
import { hasUserPrograms } from '../../../run/user-programs.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { checkInterruptibly } from '../explore/check-interruptibly.js';
import { findRuleViolation } from '../variants/variant.js';
import { type FailingRun, type ShrinkTarget, withCheckerOf, withReferencePrograms } from './candidate-tester.js';
import { showsAfterHealing, showsWithinWaits, withShortWaits } from './short-waits.js';

/** The run with which shrinking begins. */
export interface Failure extends FailingRun {
  /** The scenario whose settings the candidates get. */
  scenario: Scenario;
  run: RunResult;
  reference: ShrinkTarget['reference'];
  /** Whether that scenario has shorter waits at its end than the original. */
  isHurried: boolean;
}

type Reproduction = Omit<Failure, 'isHurried'>;

interface FailureOptions {
  /** The original run, which then need not be simulated again. */
  recorded: RecordedSimulation | undefined;
  /** With `short-if-cited`, the waits are shortened only for a violation that shows in them. */
  waits: 'kept' | 'short' | 'short-if-cited';
  createCheckBudget(): TimeBudget | undefined;
  signal: AbortSignal | undefined;
}

/** Returns undefined if the scenario does not violate the rule, or after an interrupt. */
export async function findFailure(
  original: Scenario,
  rule: string,
  { recorded, waits, createCheckBudget, signal }: FailureOptions,
): Promise<Failure | undefined> {
  const hurried = waits === 'kept' ? undefined : withShortWaits(original, rule);
  const known = recorded && readFailure(original, rule, recorded);
  const quick =
    hurried &&
    (known && showsWithinWaits(known, hurried)
      ? { ...known, scenario: hurried }
      : await reproduceFailure(hurried, rule, createCheckBudget(), signal));
  if (quick !== undefined && (hasUserPrograms(original) || quick.reference === 'obeys-rule')) {
    if (waits === 'short' || showsAfterHealing(quick)) return { ...quick, isHurried: true };
    // A violation that precedes the waits needs no second run with the long ones.
    if (quick.reference === 'any') return { ...quick, scenario: original, isHurried: false };
  }
  const failure = known ?? (await reproduceFailure(original, rule, createCheckBudget(), signal));
  return failure && { ...failure, isHurried: false };
}

/**
 * Whether the scenario violates the rule only with its `probe` steps. A candidate has no such steps, so it could then
 * fail only for another reason.
 */
export async function needsProbes(scenario: Scenario, rule: string, signal: AbortSignal | undefined): Promise<boolean> {
  if (!scenario.steps?.some((step) => 'probe' in step)) return false;
  const steps = scenario.steps.filter((step) => !('probe' in step));
  const run = await checkInterruptibly(signal, withCheckerOf(rule, { ...scenario, steps }), Infinity);
  return run !== undefined && findRuleViolation(run.checks, rule) === undefined;
}

/** Returns undefined if the system has a reference implementation, which must run beside it. */
function readFailure(
  scenario: Scenario,
  rule: string,
  { history, outcome }: RecordedSimulation,
): Reproduction | undefined {
  if (withReferencePrograms(scenario) !== undefined) return undefined;
  const log = parseHistory(history, `${scenario.name} (seed ${scenario.seed})`);
  const checked = checkRun(withCheckerOf(rule, scenario), log, outcome.broken ?? outcome.silent);
  const violation = findRuleViolation(checked.checks, rule);
  const run: RunResult = { scenario, seed: scenario.seed, host: 'sim', log, ...outcome, ...checked };
  return violation && { scenario, run, log, violation, reference: 'any' };
}

/** Runs the scenario. Returns undefined if it does not violate the rule, or is interrupted. */
async function reproduceFailure(
  scenario: Scenario,
  rule: string,
  referenceBudget: TimeBudget | undefined,
  signal: AbortSignal | undefined,
): Promise<Reproduction | undefined> {
  const run = await checkInterruptibly(signal, withCheckerOf(rule, scenario), Infinity, undefined, {
    capturesTraffic: true,
  });
  if (run === undefined) return undefined;
  const violation = findRuleViolation(run.checks, rule);
  if (violation === undefined) return undefined;
  return { scenario, run, log: run.log!, violation, reference: observeReference(scenario, rule, referenceBudget) };
}

/** Finds out how the reference implementation does in the failing scenario. It must do as well in every candidate. */
function observeReference(scenario: Scenario, rule: string, budget: TimeBudget | undefined): ShrinkTarget['reference'] {
  const correct = withReferencePrograms(scenario);
  if (correct === undefined) return 'any';
  const { checks, verdict } = checkInSimulation(correct, Infinity, undefined, { budget });
  if (findRuleViolation(checks, rule) !== undefined) return 'any';
  // Only a user's shrunk scenario expects to pass.
  return hasUserPrograms(scenario) &&
    (verdict.verdict === 'pass' || weighRun({ ...verdict, checks }).standing === 'partial')
    ? 'passes'
    : 'obeys-rule';
}
