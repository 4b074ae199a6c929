import { isRenumberedId } from '../../../../../checkers/compare/noise/id-counters.js';
import { listWords } from '../../../../../checkers/compare/noise/words.js';
import { isAcknowledged } from '../../../../../checkers/compare/serial-runs.js';
import { flattenChanges, isReplyCell, listNewKeys, pathOfCell } from '../../../../../checkers/compare/state/rows.js';
import type { KnownNoise, TrialEvent } from '../../../../history/trials.js';
import { getOrCreate } from '../../../../support/collections.js';
import { sum } from '../../../../support/numbers.js';
import type { OperationStep } from '../../../scenario/scenario.js';
import { runSerially } from '../trial/reference-trials.js';
import type { TrialTask } from '../trial/task.js';
import { createIdempotencyKey } from '../trial/trial-runner.js';
import { addNoise, findSerialRuns, NewRoundError, RememberedError, type Round, retryAfterTimeout } from './round.js';
import {
  countsUp,
  hasKnownSource,
  listDifferingValues,
  listSeries,
  listValues,
  looksRandom,
  type Sample,
} from './word-series.js';

/**
 * Finds out why a column differs between equal serial runs, before a mask may hide it. A random code may be hidden. A balance that a member
 * keeps in memory may not: a restore does not reset it, so it goes 1010, 1020, 1030, and its mask would hide a lost update.
 *
 * Most such columns hold times, tokens or the IDs of new rows, and need nothing more. For the others, the requests are repeated, and these
 * controls decide, from the cheapest to the costliest:
 *
 * 1. If the values go up and down, and still differ after a long wait, they are random. Otherwise they may show unfinished work.
 * 2. If each request gives a new row the next number, they come from a counter. That may have gaps, but no duplicates.
 * 3. If two fresh starts give the same values, they come from memory, and each trial needs fresh members. If not, they are generated.
 *
 * A mask makes the comparison ignore a column, or some words of its values. `serial.varying` lists the columns that have one, as paths such as
 * `bookings.code`, and `serial.unsteady` holds what still differs despite the masks. An order is the list of requests of a serial run. A sample
 * is what one run has stored, and a series is one word of a value across several samples.
 *
 * The history gets only the conclusions, and not the repeated runs.
 */

type Order = readonly OperationStep[];

/** A choice between two values needs about nine runs to look random. */
const MAX_REPETITIONS = 14;
/** A value that one request in ten gets occurs twice in 99% of so many runs. */
const MAX_REPETITIONS_FOR_RARE_VALUE = 64;
/** Columns whose names change with each start would cause one control after another. */
const LAST_ROUND_WITH_FRESH_STARTS = 6;
/** A choice between two values has the same result in all of these runs once in 128 times. */
const MAX_PATIENT_RUNS = 8;
const RUNS_PER_FRESH_START = 3;

/** Returns the columns that differ between the runs of this order for a reason that is not yet known. */
export function listUnexplainedColumns(round: Round, order: Order): string[] {
  const { serial, runner } = round;
  if (serial.varying.length === 0 && serial.unsteady === undefined) return [];
  const samples = listSerialSamples(round, order);
  if (samples.length < 2) return [];
  const unsteady = serial.unsteady?.rows?.flatMap((row) => row.cells.map((cell) => pathOfCell(row, cell))) ?? [];
  const isControlled = (path: string) =>
    order.some(({ operation }) => runner.crossTrial.generatedColumns.get(path)?.has(operation));
  return [...new Set([...serial.varying, ...unsteady])].filter((path) => {
    const series = listSeries(samples, path);
    if (!isMasked(round, path)) return series.length > 0;
    return !serial.noise.numbered.includes(path) && !isControlled(path) && !series.every(hasKnownSource);
  });
}

/**
 * Runs the controls for the unexplained columns of an order. A column that stays unexplained has no mask afterwards, which ends the round.
 * Throws RememberedError if one comes from memory, and NewRoundError after fresh starts.
 */
export function* controlVariation(round: Round, order: Order): TrialTask {
  const paths = listUnexplainedColumns(round, order);
  if (round.usesFreshMembers) {
    // Fresh members remember nothing.
    const unmasked = paths.filter((path) => !isMasked(round, path));
    const confirmed = yield* listVaryingAfterWait(round, order, unmasked);
    return addNoise(round, {
      choices: confirmed.flatMap((path) => listChoices(round, listSerialSamples(round, order), path)),
    });
  }
  if (paths.length === 0) return;

  const { generatedColumns, columnsDifferingBetweenStarts } = round.runner.crossTrial;
  const masked = paths.filter((path) => isMasked(round, path));
  const samples = yield* repeatUntilRandom(round, order, paths);

  // Control 1. The long wait is needed only once for each column.
  const seeminglyRandom = paths.filter((path) => isRandom(samples, path));
  const isFirstSeen = (path: string) => !generatedColumns.has(path);
  const random = [
    ...seeminglyRandom.filter((path) => !isFirstSeen(path)),
    ...(yield* listVaryingAfterWait(round, order, seeminglyRandom.filter(isFirstSeen))),
  ];
  const choices = random.flatMap((path) => listChoices(round, samples, path));

  // Control 2.
  const numbered = yield* listNumberedColumns(round, order, samples, paths);
  addNoise(round, { choices, numbered });

  // Control 3, which a dry run only announces.
  const maskedWithoutCause = masked.filter((path) => !random.includes(path) && !numbered.includes(path));
  const needingFreshStarts = maskedWithoutCause.filter((path) => !columnsDifferingBetweenStarts.has(path));
  if (round.runner.pace.isDryRun) for (const path of needingFreshStarts) round.postponedColumns.add(path);
  else if (needingFreshStarts.length > 0) yield* ruleOutMemory(round, order, needingFreshStarts);

  for (const path of [...random, ...maskedWithoutCause])
    for (const { operation } of order) getOrCreate(generatedColumns, path, () => new Set()).add(operation);
  // A fresh start has repeated the setup requests, so the earlier serial runs have other IDs and tokens than later ones would.
  if (needingFreshStarts.length > 0) throw new NewRoundError();
}

function isRandom(samples: readonly Sample[], path: string): boolean {
  const series = listSeries(samples, path);
  return series.some(looksRandom) && series.every((one) => hasKnownSource(one) || looksRandom(one));
}

/**
 * Returns the random words that the checker must be told of, such as `{path: 'tickets.label', word: 1}` for `gate A`, `gate B`, `gate A`. By
 * itself, it masks only words that never repeat. If it has no mask although none repeats in these samples, all of them are returned.
 */
function listChoices(round: Round, samples: readonly Sample[], path: string): KnownNoise['choices'] {
  const series = listSeries(samples, path).filter((one) => !hasKnownSource(one));
  const repeating = series.filter((one) => new Set(one.map(({ word }) => word)).size < one.length);
  const chosen = repeating.length > 0 || isMasked(round, path) ? repeating : series;
  return [...new Set(chosen.map(([{ index }]) => index))].map((word) => ({
    path,
    ...(word !== undefined && { word }),
  }));
}

/** A column may have a mask for some of its words, and still differ. */
function isMasked({ serial }: Round, path: string): boolean {
  return serial.varying.includes(path) && !serial.unsteady?.paths.includes(path);
}

function listSerialSamples(round: Round, order: Order): Sample[] {
  const runs = findSerialRuns(round, order).filter(({ stage }) => stage === 'settled');
  return runs.map((run) => toSample(round, order, run));
}

/** Repeats an order with nothing in between. One pause keeps the readings of a clock from rising in equal steps. */
function* repeatUntilRandom(round: Round, order: Order, paths: readonly string[]): TrialTask<Sample[]> {
  const { context } = round.runner.ports;
  const start = context.now();
  const samples: Sample[] = [];
  // With short waits, a rare value more likely shows late work, which the next attempt rules out.
  const mayBeRare = round.wait >= round.runner.pace.slowWait && !paths.every((path) => isMasked(round, path));
  const maxRepetitions = mayBeRare ? MAX_REPETITIONS_FOR_RARE_VALUE : MAX_REPETITIONS;
  do {
    if (samples.length === 2) yield* round.runner.settle(context.now() - start);
    samples.push(yield* takeSample(round, order));
  } while (samples.length < maxRepetitions && !paths.every((path) => isRandom(samples, path)));
  return samples;
}

/** Returns those of the columns that differ between equal runs even if the service gets a long time to finish its work. */
function* listVaryingAfterWait(round: Round, order: Order, paths: readonly string[]): TrialTask<string[]> {
  const { slowWait } = round.runner.pace;
  if (paths.length === 0 || round.wait >= slowWait) return [...paths];
  const samples: Sample[] = [];
  const varies = (path: string) => listSeries(samples, path).length > 0;
  do samples.push(yield* takeSample(round, order, slowWait));
  while (samples.length < MAX_PATIENT_RUNS && !paths.every(varies));
  return paths.filter(varies);
}

/** Returns the columns that a counter fills. A count of likes rises by one too, but the next request overwrites it. */
function* listNumberedColumns(
  round: Round,
  order: Order,
  samples: readonly Sample[],
  paths: readonly string[],
): TrialTask<string[]> {
  const countValues = (path: string) => listDifferingValues(samples, path)[0].length;
  // One counter may number the rows of several tables.
  const steps = Array.from({ length: sum(paths.map(countValues)) }, (_, i) => i + 1);
  const candidates = paths.filter((path) => {
    const series = listSeries(samples, path).filter((one) => !hasKnownSource(one));
    const isOverwritten = listValues(samples[0], path, -1).length > 0;
    return !isOverwritten && series.length > 0 && steps.some((step) => series.every((one) => countsUp(one, step)));
  });
  if (candidates.length === 0) return [];
  const { run, sample } = yield* performSample(round, [...order, ...order]);
  const isRepeatable = run.requests.every(isAcknowledged);
  return candidates.filter(
    (path) => !isRepeatable || listValues(sample, path).length > listValues(samples[0], path).length,
  );
}

/** Starts the members twice. Random numbers, the clock and the databases' sequences differ between two starts, but memory does not. */
function* ruleOutMemory(round: Round, order: Order, paths: readonly string[]): TrialTask {
  const { runner } = round;
  if (round.number > LAST_ROUND_WITH_FRESH_STARTS) throw new RememberedError({ paths: [...paths] });
  runner.ports.run.notify(`Note: the members start twice more, to see whether they remember ${paths.join(', ')}.`);
  const samples: Sample[] = [];
  for (const pause of [0, runner.pace.firstRecheck]) {
    yield* runner.state.startAfresh();
    // The pause makes a member's uptime differ too.
    yield* runner.settle(pause);
    for (let count = 0; count < RUNS_PER_FRESH_START; count++) samples.push(yield* takeSample(round, order));
  }
  const remembered = paths.filter((path) => {
    const series = listSeries(samples, path).map((one) => one.map(({ word }) => word));
    const repeats = (words: string[]) => `${words.slice(0, words.length / 2)}` === `${words.slice(words.length / 2)}`;
    return series.length === 0 || series.some(repeats);
  });
  if (remembered.length > 0) throw new RememberedError({ paths: remembered });
  for (const path of paths) runner.crossTrial.columnsDifferingBetweenStarts.add(path);
}

/** Throws RememberedError if a request no longer succeeds, as when it has used up a cached balance. */
function* takeSample(round: Round, order: Order, furtherWait?: number): TrialTask<Sample> {
  const usual = findSerialRuns(round, order)[0].requests;
  const { run, sample } = yield* performSample(round, order, furtherWait);
  const failed = run.requests.findIndex((request, i) => isAcknowledged(usual[i]) && !isAcknowledged(request));
  if (failed >= 0) throw new RememberedError({ paths: [], requests: [usual[failed], run.requests[failed]] });
  return sample;
}

function* performSample(
  round: Round,
  order: Order,
  furtherWait?: number,
): TrialTask<{ run: TrialEvent; sample: Sample }> {
  const { runner } = round;
  const trial = yield* retryAfterTimeout(round, () => runSerially(runner, order));
  if (furtherWait !== undefined) yield* runner.settle(furtherWait);
  const changes = yield* runner.state.read();
  const clock: TrialEvent['clock'] = [trial.clock![0], runner.readClock()];
  const run: TrialEvent = { ...trial, series: round.number, stage: 'settled', changes, clock };
  return { run, sample: toSample(round, order, run) };
}

function toSample({ serial, runner }: Round, order: Order, run: TrialEvent): Sample {
  const recorded = flattenChanges(run.changes);
  const stubReplies = recorded.flatMap(({ source, cells }) =>
    source.kind === 'call' ? cells.filter(isReplyCell) : [],
  );
  const keys = order.map(({ client }) => createIdempotencyKey(runner.ports, client, run.number));
  const ids = [...listNewKeys(recorded), ...stubReplies.map(({ value }) => value), ...keys];
  const rows = serial.rowsOf(run);
  // These are the IDs from stored counters, which the checker has made unique.
  const renumbered = rows.flatMap(({ cells }) => cells.flatMap(({ value }) => listWords(value).filter(isRenumberedId)));
  return { rows, clock: run.clock!, knownIds: new Set([...ids, ...renumbered].flatMap(listWords)) };
}
