import { serverKindOf } from '../../../history/traffic/protocols.js';
import type { UnmovedCounters } from '../../../runtime/members/api/adapter-protocol.js';
import type { OperationStep } from '../../scenario/scenario.js';
import type { TrialLedger } from './ledger.js';
import { RestoreError } from './service-state.js';
import type { TrialTask } from './task.js';
import type { SerialTrial, TrialRunner } from './trial-runner.js';

/**
 * Saving the state moves the databases' ID counters to eight digits, by which a generated ID is recognized. That breaks a service
 * that pads a number to six digits, and its failing serial runs would then agree with any race. So a serial run that fails is
 * repeated with the counters where they were: first the sequences that fill no column, and then all.
 */

/** The trials must begin again, with the counters in `ledger.unmoved` left alone. */
export class MovedCountersError extends Error {}

export const UNMOVED_COUNTERS =
  'which rows share an ID from a sequence, because a request fails if that has eight digits';

/** Throws MovedCountersError if moving them has made this serial run fail. */
export function* blameMovedCounters(
  order: readonly OperationStep[],
  failed: SerialTrial,
  runner: TrialRunner,
  ledger: TrialLedger,
): TrialTask {
  const usual = ledger.unmoved;
  function* failsWith(unmoved: UnmovedCounters | undefined): TrialTask<boolean> {
    ledger.unmoved = unmoved;
    try {
      return listSuspects(yield* runner.runSerially(order)).length > 0;
    } catch (error) {
      if (error instanceof RestoreError) return true;
      throw error;
    } finally {
      ledger.unmoved = usual;
    }
  }
  for (const unmoved of usual === 'all' ? [] : listSuspects(failed).filter((one) => one !== usual)) {
    if (yield* failsWith(unmoved)) continue;
    // The failure may have had a passing cause.
    if (!(yield* failsWith(usual))) return;
    ledger.unmoved = unmoved;
    throw new MovedCountersError();
  }
}

/** A service may also turn the database's error into a refusal. That is too common to be worth moving all counters back. */
function listSuspects({ requests, trace }: SerialTrial): UnmovedCounters[] {
  const statements = trace.exchanges.filter(
    ({ start, protocol }) => start >= trace.start && serverKindOf(protocol) === 'database',
  );
  if (statements.length === 0 || requests.every(({ outcome }) => outcome === 'acknowledged')) return [];
  if (requests.some(({ outcome }) => outcome === 'error')) return ['standalone', 'all'];
  return statements.some(({ outcome }) => outcome === 'error') ? ['standalone'] : [];
}
