import { sum } from '../../../../support/numbers.js';
import { membersOf } from '../../../clusters/members/section.js';
import { isAcknowledged } from '../../compare/serial-runs.js';
import { pathOfCell } from '../../compare/state/rows.js';
import { trialsOf } from '../../definition/trials.js';
import type { TrialTask } from '../trial/task.js';
import { ruleOutMemory } from './fresh-starts.js';
import { addNoise, NewRoundError, type Order, type Round, UnsteadyError } from './round.js';
import { listSerialSamples, performSample, takeSample } from './samples.js';
import {
  countsUp,
  hasKnownSource,
  listDifferingValues,
  listSeries,
  listValues,
  looksRandom,
  type Sample,
  type Series,
} from './word-series.js';

/**
 * Finds out why a column differs between equal serial runs. The checker gives a *mask* to every column whose values are new in each run, and
 * then ignores them. That is right for a random code. It is wrong for a balance that a member keeps in memory, which a restore does not reset.
 *
 * Most such columns hold times, tokens or the IDs of new rows, and need nothing more. For the others, the requests are repeated, and each column
 * gets a cause:
 *
 *   Values              Cause     What follows
 *   4711 0815 9001      random    The mask stays.
 *   ann bob bob ann     random    They repeat, so the checker has no mask. The history records the choice for it.
 *   INV-1 INV-2 INV-3   counter   The history records the counter, and the checker accepts gaps, but no duplicates.
 *   6 6 6, and then 7   counter   The same, if it is the latest ID that another operation has taken from a sequence.
 *   7 8 9, in one row   tally     The same, and the engine checks that each race counts as far as a serial run. See tallies.ts.
 *   1010 1020 1030      unknown   Two fresh starts decide whether the mask may stay.
 *   busy done done      unknown   There is no mask, so the caller ends the round, and tries longer waits or fresh members.
 *
 * A path names a column, such as `bookings.code`. An order is the requests of a serial run, and a sample is what one run has stored. A series
 * is one word of a value across several samples. `round.serial` is the checker's view: `varying` lists the paths that have a mask, and
 * `unsteady` holds what differs despite the masks.
 */

type Cause = 'random' | 'counter' | 'tally' | 'unknown';

/** A choice between two values needs about nine runs to look random. */
const MAX_REPETITIONS = 14;
/** A value that one request in ten gets occurs twice in 99% of so many runs. */
const MAX_REPETITIONS_FOR_RARE_VALUE = 64;
/** A choice between two values has the same result in all of these runs once in 128 times. */
const MAX_PATIENT_RUNS = 8;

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

/** Acts on the table above. Throws RememberedError if a column comes from memory, and NewRoundError after fresh starts that found none. */
export function* controlVariation(round: Round, order: Order): TrialTask {
  const paths = listUnexplainedColumns(round, order);
  if (paths.length === 0) return;
  if (round.usesFreshMembers) return yield* controlWithFreshMembers(round, order, paths);
  const samples = yield* repeatUntilRandom(round, order, paths);
  // One counter may number the rows of several tables, so its step may be as large as the count of all differing values.
  const maxStep = sum(paths.map((path) => listDifferingValues(samples, path)[0].length));
  const suspects: string[] = [];
  for (const path of paths) {
    const cause = yield* findCause(round, order, samples, path, maxStep);
    if (cause === 'random') acceptRandomColumn(round, order, samples, path);
    else if (cause !== 'unknown') addNoise(round, { numbered: [path] });
    else if (isMasked(round, path)) suspects.push(path);
    if (cause === 'tally') round.runner.crossTrial.tallies.set(path, { advances: new Map() });
  }
  yield* testSuspects(round, order, suspects);
}

/** Fresh members remember nothing. So every mask may stay, and any other difference is random, unless it comes from unfinished work. */
function* controlWithFreshMembers(round: Round, order: Order, paths: readonly string[]): TrialTask {
  for (const path of paths)
    if (!isMasked(round, path) && (yield* variesAfterLongWait(round, order, path)))
      acceptRandomColumn(round, order, listSerialSamples(round, order), path);
}

function* findCause(
  round: Round,
  order: Order,
  samples: readonly Sample[],
  path: string,
  maxStep: number,
): TrialTask<Cause> {
  if (!isRandom(samples, path)) {
    if (listSeries(samples, path).length === 0 && (yield* copiesCounter(round, order, path))) return 'counter';
    if (!countsUpEvenly(samples, path, maxStep)) return 'unknown';
    if (yield* numbersNewRows(round, order, samples, path)) return 'counter';
    return mayBeTally(round, samples, path) ? 'tally' : 'unknown';
  }
  // Unfinished work repeats a few values, so it leaves no column with a mask.
  const isFinal = isMasked(round, path) || round.runner.crossTrial.generatedColumns.has(path);
  return isFinal || (yield* variesAfterLongWait(round, order, path)) ? 'random' : 'unknown';
}

/** Records the random words that the checker would not mask by itself, such as word 1 of `gate A`, `gate B`, `gate A`. */
function acceptRandomColumn(round: Round, order: Order, samples: readonly Sample[], path: string): void {
  const series = listSeries(samples, path).filter((one) => !hasKnownSource(one));
  const repeating = series.filter((one) => new Set(one.map(({ word }) => word)).size < one.length);
  // The column lacks a mask because some word has repeated in the serial runs. If these samples do not show which, all of them count.
  const isRepetitionUnseen = repeating.length === 0 && !isMasked(round, path);
  const indexes = new Set((isRepetitionUnseen ? series : repeating).map(([{ index }]) => index));
  addNoise(round, { choices: Array.from(indexes, (word) => (word === undefined ? { path } : { path, word })) });
  rememberAsGenerated(round, order, path);
}

/** Decides by fresh starts whether these masks may stay. A column is tested once, and a dry run only announces the test. */
function* testSuspects(round: Round, order: Order, suspects: readonly string[]): TrialTask {
  const { crossTrial, pace } = round.runner;
  const untested = suspects.filter((path) => !crossTrial.columnsDifferingBetweenStarts.has(path));
  const needsStarts = untested.length > 0 && !pace.isDryRun;
  // A repeated `given` may itself take numbers from memory. Two starts are too costly to find that out, while other attempts are left.
  if (needsStarts && round.repeatsGiven) throw new UnsteadyError({ paths: untested });
  if (needsStarts) yield* ruleOutMemory(round, order, untested);
  const handled = pace.isDryRun ? round.postponedColumns : crossTrial.columnsDifferingBetweenStarts;
  for (const path of untested) handled.add(path);
  for (const path of suspects) rememberAsGenerated(round, order, path);
  // A fresh start has repeated the setup requests, so the earlier serial runs have other IDs and tokens than later ones would.
  if (needsStarts) throw new NewRoundError();
}

function rememberAsGenerated({ runner }: Round, order: Order, path: string): void {
  for (const { operation } of order)
    runner.crossTrial.generatedColumns.getOrInsertComputed(path, () => new Set()).add(operation);
}

function isRandom(samples: readonly Sample[], path: string): boolean {
  const series = listSeries(samples, path);
  // If two rows each get a rare value, the second series has it only when both do. That is too seldom to look random by itself.
  // A word counts only at its own position, or an amount could pass for a random word beside it.
  const listPlacedWords = (one: Series) => one.map(({ index, word }) => `${index} ${word}`);
  const drawn = new Set(series.filter(looksRandom).flatMap(listPlacedWords));
  return (
    drawn.size > 0 &&
    series.every((one) => hasKnownSource(one) || listPlacedWords(one).every((word) => drawn.has(word)))
  );
}

/** A column may have a mask for some of its words, and still differ. */
function isMasked({ serial }: Round, path: string): boolean {
  return serial.varying.includes(path) && !serial.unsteady?.paths.includes(path);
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

/** Returns whether a column differs between equal runs even if the service gets a long time to finish its work. */
function* variesAfterLongWait(round: Round, order: Order, path: string): TrialTask<boolean> {
  const { slowWait } = round.runner.pace;
  if (round.wait >= slowWait) return true;
  const samples: Sample[] = [];
  while (samples.length < MAX_PATIENT_RUNS) {
    samples.push(yield* takeSample(round, order, slowWait));
    if (listSeries(samples, path).length > 0) return true;
  }
  return false;
}

function countsUpEvenly(samples: readonly Sample[], path: string, maxStep: number): boolean {
  const series = listSeries(samples, path).filter((one) => !hasKnownSource(one));
  const steps = Array.from({ length: maxStep }, (_, i) => i + 1);
  return series.length > 0 && steps.some((step) => series.every((one) => countsUp(one, step)));
}

/** A client's retry may count twice, and nothing follows a tally through a fault. So a service with retries gets fresh members. */
function mayBeTally({ runner }: Round, samples: readonly Sample[], path: string): boolean {
  const { requests } = membersOf(runner.ports.run.scenario)!;
  const isSentOnce = requests !== undefined && Object.values(requests).every(({ retries }) => retries === 0);
  return isSentOnce && samples.every((sample) => listValues(sample, path).every((value) => /^\d+$/.test(value)));
}

const RUNS_FOR_COPIED_COUNTER = 3;

/**
 * Returns whether a new row gets the latest ID that the other request of a race has taken from a sequence, and that a member remembers.
 * Sequences have been moved to eight digits. A smaller number may be a count of items, which must be compared.
 */
function* copiesCounter(round: Round, order: Order, path: string): TrialTask<boolean> {
  const { races } = trialsOf(round.runner.ports.run.scenario)!;
  const other = races.flat().find(({ operation, follows }) => !follows && operation !== order[0]?.operation);
  if (other === undefined || order.length !== 1 || isMasked(round, path)) return false;
  const samples: Sample[] = [];
  while (samples.length < RUNS_FOR_COPIED_COUNTER)
    samples.push((yield* performSample(round, [other, ...order])).sample);
  const areIds = listSeries(samples, path).every((series) => series.every(({ word }) => /^\d{8}$/.test(word)));
  return areIds && listValues(samples[0], path, -1).length === 0 && countsUpEvenly(samples, path, 1);
}

/** Returns whether a counter gives each new row the next number. */
function* numbersNewRows(round: Round, order: Order, samples: readonly Sample[], path: string): TrialTask<boolean> {
  const replacesOldValue = listValues(samples[0], path, -1).length > 0;
  if (replacesOldValue) return false;
  // A count of likes rises by one too. But if the requests are sent twice, the second count overwrites the first, while a row keeps its number.
  const twice = yield* performSample(round, [...order, ...order]);
  const keepsBoth = listValues(twice.sample, path).length > listValues(samples[0], path).length;
  return keepsBoth || !twice.run.requests.every(isAcknowledged);
}
