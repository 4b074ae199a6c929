import type { TimeBudget } from '../../../../checkers/base/checker.js';
import { listFindingIds, selectsFinding } from '../../../../checkers/base/finding-id.js';
import { faultInstancesOf } from '../../../../checkers/evidence/faults/fault-impact.js';
import { weighRun } from '../../../../checkers/verdict/obligations/many-runs.js';
import type { History } from '../../../history/history.js';
import { NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { EventLimitError } from '../../../run/simulate-in-memory.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { ScenarioError } from '../../../scenario/scenario-error.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { checkInterruptibly } from '../explore/check-interruptibly.js';
import { type CandidateBase, candidateToScenario, type ShrinkCandidate } from './candidate.js';

/** A fault, a stall or an operation of a shrunk scenario. */
export interface ScenarioPart {
  kind: 'fault' | 'stall' | 'operation';
  /** The position among the parts of its kind, from 1. */
  number: number;
  /** The part in the syntax of a scenario file. */
  entry: ScenarioFields;
}

/** The result of running a shrunk scenario without one of its parts, on the same seed. */
export interface RemovalTrial extends ScenarioPart {
  /** `fail` is the same rule and `other-failure` another one. `unknown` is neither a violation nor a pass. */
  result: 'pass' | 'fail' | 'other-failure' | 'unknown' | 'not-run';
  /** The other rules, or the reason why there is no verdict. */
  because?: string;
  /** The history, if nothing was violated. */
  log?: History;
}

export interface TrialLimits {
  /** Ends the current run too. */
  signal?: AbortSignal | undefined;
  maxEventsPerRun: number;
  isOutOfTime(): boolean;
  createCheckBudget(): TimeBudget | undefined;
}

const MAX_TRIALS = 24;

/**
 * Runs a failing candidate without each of its parts, faults first. The shrinker's own runs cannot answer this: they use
 * only the checker of `rule`, and precede the rounding of times and values.
 */
export async function tryRemovals(
  base: CandidateBase,
  candidate: ShrinkCandidate,
  rule: string,
  limits: TrialLimits,
): Promise<RemovalTrial[]> {
  const trials: RemovalTrial[] = [];
  for (const [part, rest] of listRemovals(candidate)) {
    const skipped = trials.length >= MAX_TRIALS ? 'too many parts' : limits.isOutOfTime() ? 'time ran out' : undefined;
    const open = () => candidateToScenario(base, rest);
    trials.push({
      ...part,
      ...(skipped ? { result: 'not-run', because: skipped } : await runTrial(open, rule, limits)),
    });
  }
  return trials;
}

function listRemovals(candidate: ShrinkCandidate): [ScenarioPart, ShrinkCandidate][] {
  const { faults, operations } = candidate;
  const stalls: readonly ScenarioFields[] = Array.isArray(candidate.stalls) ? candidate.stalls : [];
  // A fault's random choices follow from its position, which must not change when an earlier one is removed.
  const pinned = faults.map((fault, i) => ({ ...fault, stream: fault.stream ?? i + 1 }));
  const removals = (
    kind: ScenarioPart['kind'],
    entries: readonly ScenarioFields[],
    without: (i: number) => Partial<ShrinkCandidate>,
  ) =>
    entries.map((entry, i): [ScenarioPart, ShrinkCandidate] => [
      { kind, number: i + 1, entry },
      { ...candidate, ...without(i) },
    ]);
  // A scenario needs an operation, so the only one stays.
  const steps = operations.length === 1 ? [] : operations;
  return [
    ...removals('fault', faults, (i) => ({ faults: pinned.toSpliced(i, 1) })),
    ...removals('stall', stalls, (i) => ({ stalls: stalls.length === 1 ? 'off' : stalls.toSpliced(i, 1) })),
    ...removals(
      'operation',
      steps.map(({ client, at, operation }) => ({ client, at, do: operation })),
      (i) => ({ operations: operations.toSpliced(i, 1) }),
    ),
  ];
}

/** Runs a variant of a scenario that violates `rule`. `open` may throw ScenarioError. */
export async function runTrial(
  open: () => Scenario,
  rule: string,
  { signal, maxEventsPerRun, createCheckBudget }: TrialLimits,
): Promise<Omit<RemovalTrial, keyof ScenarioPart>> {
  try {
    const run = await checkInterruptibly(signal, open(), maxEventsPerRun, undefined, { budget: createCheckBudget() });
    if (run === undefined) return { result: 'not-run', because: 'it was interrupted' };
    const { checks, verdict, broken, log } = run;
    const violated = listFindingIds(checks);
    if (violated.some((id) => selectsFinding(rule, id))) return { result: 'fail' };
    if (violated.length > 0) return { result: 'other-failure', because: violated.join(', ') };
    if (broken !== undefined) return { result: 'unknown', because: broken };
    // A trial removes faults on purpose.
    return verdict.verdict === 'pass' || weighRun({ ...verdict, checks }).standing === 'partial'
      ? { result: 'pass', log: log! }
      : { result: 'unknown', because: verdict.because, log: log! };
  } catch (error) {
    if (error instanceof ScenarioError) return { result: 'not-run', because: 'the scenario would be invalid' };
    if (error instanceof EventLimitError) return { result: 'unknown', because: 'the run became too long' };
    if (error instanceof NotSimulableError) return { result: 'unknown', because: 'the run cannot be simulated' };
    throw error;
  }
}

/** Returns the faults among `parts` that fire in the failing run but not in `trial`, because their triggers no longer occur. */
export function findUnfiredFaults(
  failing: History,
  trial: RemovalTrial,
  parts: readonly ScenarioPart[],
): ScenarioPart[] {
  const { log } = trial;
  if (log === undefined) return [];
  const fires = (history: History, number: number) => faultInstancesOf(history).some(({ fault }) => fault === number);
  const remaining = parts.filter(
    ({ kind, number }) => kind === 'fault' && !(trial.kind === kind && trial.number === number),
  );
  // The faults after a removed one have lower numbers in the trial.
  return remaining.filter(({ number }, i) => fires(failing, number) && !fires(log, i + 1));
}
