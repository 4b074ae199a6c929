import { isBlocking, type Obligation } from '../../../../checkers/base/obligation.js';
import { clientOperationsOf, ENDED_OK } from '../../../../checkers/evidence/calls/operations.js';
import { directFaultLookupOf } from '../../../../checkers/evidence/faults/fault-lookup.js';
import { isAboutFaults, type WeighedRun, weighRun } from '../../../../checkers/verdict/obligations/many-runs.js';
import type { History } from '../../../history/history.js';
import type { RunResult } from '../../../run/result.js';

export interface WeighedSchedule extends WeighedRun {
  /** Whether it passed, apart from what chance left out. Only such a schedule shows that the system survives its faults. */
  isDecided: boolean;
  hasMissedExpectation: boolean;
}

/**
 * Says what one schedule of a kept failure contributes. Its times are generated, so it counts like a generated run. A correct fix
 * may well refuse the few steps that meet a fault, so steps that failed only then may leave the checks to other schedules.
 */
export function weighSchedule({
  scenario,
  verdict,
  checks,
  unmet,
  log,
}: Pick<RunResult, 'scenario' | 'verdict' | 'checks' | 'unmet' | 'log'>): WeighedSchedule {
  const obligations = verdict.obligations.map((one) => doubtExpectation(one, log!));
  const isFragment = scenario.steps !== undefined && failsOnlyDuringFaults(log!);
  const weighed = weighRun({ ...verdict, obligations, checks }, { isGenerated: true, isBorrowed: true, isFragment });
  const isDecided = obligations.every((one) => !isBlocking(one) || one.cause === 'chance');
  return { ...weighed, isDecided, hasMissedExpectation: unmet.length > 0 };
}

/**
 * An expectation was written for the exact times, so missing it is no violation. A longer fault explains the miss if it made an
 * operation fail. Otherwise the result may be wrong, and no other schedule makes up for that.
 */
function doubtExpectation(one: Obligation, history: History): Obligation {
  if (one.kind !== 'expectation' || one.state !== 'violated') return one;
  const hasFailure = clientOperationsOf(history).ending.some((ending) => ending !== ENDED_OK);
  return { ...one, state: 'open', cause: hasFailure && failsOnlyDuringFaults(history) ? 'timing' : 'defect' };
}

function failsOnlyDuringFaults(history: History): boolean {
  const { invoke, end, ending } = clientOperationsOf(history);
  const isDisturbed = directFaultLookupOf(history);
  return invoke.every((row, i) => ending[i] === ENDED_OK || isDisturbed(row, end[i]));
}

/** Leaves out what the faults of an undecided schedule hit. */
export function withoutUntestedHits(schedule: WeighedSchedule): WeighedSchedule {
  if (schedule.isDecided) return schedule;
  return { ...schedule, obligations: schedule.obligations.filter((one) => !isAboutFaults(one) || one.state !== 'met') };
}
