import type { TrialEvent } from '../../../../history/trial-events.js';
import { isRenumberedId } from '../../compare/noise/id-counters.js';
import { listWords } from '../../compare/noise/words.js';
import { isAcknowledged } from '../../compare/serial-runs.js';
import { flattenChanges, isReplyCell, listNewKeys } from '../../compare/state/rows.js';
import { runSerially } from '../trial/reference-trials.js';
import type { TrialTask } from '../trial/task.js';
import { createIdempotencyKey } from '../trial/trial-runner.js';
import { findSerialRuns, type Order, type Round, readTrialState, retryAfterTimeout, UnsteadyError } from './round.js';
import type { Sample } from './word-series.js';

/**
 * A sample is what one serial run has stored. The experiments that explain why a column varies compare many samples. They take most of them
 * from runs of their own, which the history does not record, because the checker needs only the conclusion. This is a sample of `book`:
 *
 *   {rows: [the added booking {id: 20000007, charge: 'ch_81', code: 4711}], clock: [start, end], knownIds: {'20000007', 'ch', '81'}}
 *
 * `knownIds` has the words, which are the runs of letters and digits, of the IDs whose source is known. So only `code` needs an experiment.
 */

/** Returns the samples of the runs that the round has already recorded. */
export function listSerialSamples(round: Round, order: Order): Sample[] {
  const runs = findSerialRuns(round, order).filter(({ stage }) => stage === 'settled');
  return runs.map((run) => toSample(round, run));
}

/** Throws UnsteadyError if a request no longer succeeds, as when it has used up a cached balance, or its token has expired. */
export function* takeSample(round: Round, order: Order, furtherWait?: number): TrialTask<Sample> {
  const usual = findSerialRuns(round, order)[0].requests;
  const { run, sample } = yield* performSample(round, order, furtherWait);
  const failed = run.requests.findIndex((request, i) => isAcknowledged(usual[i]) && !isAcknowledged(request));
  if (failed >= 0) throw new UnsteadyError({ paths: [], requests: [usual[failed], run.requests[failed]] });
  return sample;
}

/** Restores the stores, sends the requests, and reads the stores, after a `furtherWait` in ns if one is given. */
export function* performSample(
  round: Round,
  order: Order,
  furtherWait?: number,
): TrialTask<{ run: TrialEvent; sample: Sample }> {
  const { runner } = round;
  const trial = yield* retryAfterTimeout(round, () => runSerially(runner, order));
  if (furtherWait !== undefined) yield* runner.settle(furtherWait);
  const run = yield* readTrialState(round, trial, 'settled');
  return { run, sample: toSample(round, run) };
}

function toSample({ serial, runner }: Round, run: TrialEvent): Sample {
  // The compared rows lack the replies of stubs, so the IDs are taken from everything that was recorded.
  const recorded = flattenChanges(run.changes);
  const stubReplies = recorded.flatMap(({ source, cells }) =>
    source.kind === 'call' ? cells.filter(isReplyCell) : [],
  );
  // Equal requests share their serial runs, so any client may have sent those of this run.
  const clients = [...runner.ports.context.clients.keys()];
  const keys = clients.map((client) => createIdempotencyKey(runner.ports, client, run.number));
  const ids = [...listNewKeys(recorded), ...stubReplies.map(({ value }) => value), ...keys];
  const rows = serial.rowsOf(run);
  // The checker gives each ID from a known counter in a store a prefix that differs in each run. That difference needs no experiment either.
  const renumbered = rows.flatMap(({ cells }) => cells.flatMap(({ value }) => listWords(value).filter(isRenumberedId)));
  return { rows, clock: run.clock!, knownIds: new Set([...ids, ...renumbered].flatMap(listWords)) };
}
