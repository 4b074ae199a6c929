import { trialsOf } from '../../definition/trials.js';
import { beginRound, NewRoundError, UnsteadyError } from '../controls/round.js';
import { addSerialRun, ensureTwoSerialRuns } from '../controls/round-serial-runs.js';
import type { TrialTask } from '../trial/task.js';
import { RestoreError, TrialError } from '../trial/trial-ports.js';
import type { TrialRunner } from '../trial/trial-runner.js';

/**
 * Suppose that a booking is missing after a crash. That is no bug if the booking would have expired without the crash too. So before a fault
 * gives a finding, the serial runs are watched for a long time. In real time that takes minutes, and idle members do it here while others
 * confirm the finding.
 *
 * Returns whether the state stays as it is, both without requests and after the first request that is to get faults (`breaks`). If so, the
 * confirming run skips its own watch. It returns false if the runs fail in any expected way.
 */
export function* watchSerialRuns(runner: TrialRunner): TrialTask<boolean> {
  const { ports, pace } = runner;
  const round = beginRound(runner, 1);
  const orders = [[], trialsOf(ports.run.scenario)!.breaks.slice(0, 1)];
  const longWait = Math.max(pace.wait, Math.min(pace.patience, pace.long));
  try {
    yield* ensureTwoSerialRuns(round, orders);
    for (const order of orders) {
      const hasChangedLate = yield* addSerialRun(round, order, longWait);
      if (hasChangedLate) return false;
    }
    return true;
  } catch (error) {
    const expected = [TrialError, UnsteadyError, RestoreError, NewRoundError];
    if (expected.some((kind) => error instanceof kind)) return false;
    throw error;
  }
}
