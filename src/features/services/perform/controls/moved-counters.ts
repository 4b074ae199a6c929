import type { OperationStep } from '../../../../scenario/scenario.js';
import type { UnmovedCounters } from '../../../clusters/adapter/api/adapter-protocol.js';
import { serverKindOf } from '../../../clusters/traffic/protocols.js';
import { runSerially, type SerialTrial } from '../trial/reference-trials.js';
import type { TrialTask } from '../trial/task.js';
import { RestoreError } from '../trial/trial-ports.js';
import type { TrialRunner } from '../trial/trial-runner.js';
import { NewRoundError } from './round.js';

/**
 * When Touchstone saves the stores, it advances ("moves") the databases' ID counters to eight digits, so that no ID equals
 * another value by chance. That breaks a service that pads an invoice number to six digits, and its failing serial runs would then
 * agree with any race. So a serial run that fails is repeated with the counters where they were.
 *
 * `crossTrial.unmoved` says which counters each save and restore leaves alone: none if it is undefined, the sequences that fill no
 * column if it is `standalone`, or `all`. The values are tried in that order, so that as many IDs as possible stay recognizable.
 */

/** For the report's list of what was not tested. */
export const UNMOVED_COUNTERS =
  'which rows share an ID from a sequence, because a request fails if that has eight digits';

/**
 * If `serialRun`, which has sent the requests in `order`, has failed because the counters were moved, sets `crossTrial.unmoved` to a
 * value with which it works and throws NewRoundError. Otherwise it leaves the setting as it is.
 */
export function* checkMovedCounters(
  runner: TrialRunner,
  order: readonly OperationStep[],
  serialRun: SerialTrial,
): TrialTask {
  const { crossTrial } = runner;
  const current = crossTrial.unmoved;
  if (current === 'all') return;
  /** Repeats the serial run with this setting, and returns whether it still fails. */
  function* failsWith(unmoved: UnmovedCounters | undefined): TrialTask<boolean> {
    crossTrial.unmoved = unmoved;
    try {
      return listSuspectCounters(yield* runSerially(runner, order)).length > 0;
    } catch (error) {
      if (error instanceof RestoreError) return true;
      throw error;
    } finally {
      crossTrial.unmoved = current;
    }
  }
  for (const unmoved of listSuspectCounters(serialRun).filter((one) => one !== current)) {
    if (yield* failsWith(unmoved)) continue;
    // The failure may have been transient, so it must come back when the counters are moved again.
    if (!(yield* failsWith(current))) return;
    crossTrial.unmoved = unmoved;
    throw new NewRoundError();
  }
}

/** Returns the counters that may have made the run fail, and nothing if it has not failed in a way that they could explain. */
function listSuspectCounters({ requests, trace }: SerialTrial): UnmovedCounters[] {
  const statements = trace.exchanges.filter(
    ({ start, protocol }) => start >= trace.start && serverKindOf(protocol) === 'database',
  );
  if (statements.length === 0 || requests.every(({ outcome }) => outcome === 'acknowledged')) return [];
  if (requests.some(({ outcome }) => outcome === 'error')) return ['standalone', 'all'];
  // A service may also turn the database's error into a refusal. Refusals are common, so only `standalone` is tried for them.
  return statements.some(({ outcome }) => outcome === 'error') ? ['standalone'] : [];
}
