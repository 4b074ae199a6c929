import type { History } from '../../src/history/history.js';
import { clientOperationsOf } from '../evidence/calls/operations.js';
import { runMilestonesOf } from '../evidence/events/incarnations.js';
import { formatWait } from './gave-up.js';

/** Returns a sentence, after a space, that names the limit at which the harness stopped repeating its final reads. */
export function describeFinalWait(history: History): string {
  const { invoke, isHarness } = clientOperationsOf(history);
  const { healed } = runMilestonesOf(history);
  const last = invoke.findLast((_, i) => isHarness(i));
  const waited = healed < 0 || last === undefined ? 0 : history.time[last] - history.time[healed];
  return waited >= 1e6
    ? ` The run waited ${formatWait(waited)} for that. If it may take longer, raise limits.patience.`
    : '';
}
