import { isStoredRow } from '../../../../../checkers/compare/noise/compared-rows.js';
import { isAcknowledged } from '../../../../../checkers/compare/serial-runs.js';
import { flattenChanges, isReplyCell, listNewKeys, pathOfCell } from '../../../../../checkers/compare/state/rows.js';
import type { StoreChange } from '../../../../history/store-changes.js';
import { getOrCreate } from '../../../../support/collections.js';
import type { OperationStep } from '../../../scenario/scenario.js';
import { runSerially } from '../trial/reference-trials.js';
import type { TrialTask } from '../trial/task.js';
import type { PerformedTrial } from '../trial/trial-runner.js';
import { findSerialRuns, type Round } from './round.js';
import { retryAfterTimeout, UnsteadyError } from './round-serial-runs.js';

/**
 * Checks that a masked number is really generated. Suppose that a member caches a balance, and writes it to the store after each request.
 * A restore does not reset the cache, so three serial runs that deposit 10, with a withdrawal of 3 in between, store 1010, 1017
 * and 1027. The checker takes that for a random code and masks it, which would also hide a lost update.
 *
 * So the request is sent four more times with nothing in between. A number that the member remembers then follows a pattern, such as
 * 1037, 1047, 1057, 1067, and the trials need fresh members. A random code or a duration follows none. These runs are not shown to the
 * checker, because more runs make it likelier that a short random code occurs twice and loses its mask.
 */

/** The numbers that one run has stored, by the path of their column. A column has several if the run has changed several rows. */
type StoredNumbers = Map<string, number[]>;

/**
 * Selects one number of each run. The rows of a column are matched by their position, as suits a transfer between two accounts, and
 * also by size, because new rows with random keys come in any order.
 */
interface Place {
  path: string;
  row: number;
  isSorted: boolean;
}

/** Leads straight to fresh members, because another attempt on the same ones might find their cached balance used up. */
export class RememberedError extends UnsteadyError {}

/** A longer number is masked by its form, as an ID or a time. */
const SHORT_NUMBER = /^-?\d{1,7}(\.\d+)?$/;
const CURRENCY_CODE = Intl.supportedValuesOf('currency').join('|');
const CURRENCY = new RegExp(String.raw`[A-Z]{0,2}\p{Sc}|^(${CURRENCY_CODE})\s|\s(${CURRENCY_CODE})$`, 'iu');
/** A single point separates thousands only if a comma follows, because an amount may have three decimals. */
const THOUSANDS_SEPARATOR = /[,\s](?=\d{3}\b)|\.(?=\d{3}[.,])|\.(?<=\.\d{3}\.)/g;
const RUNS_PER_SAMPLE = 4;

/** Throws RememberedError if a masked number that the request stores comes from a member's memory. */
export function* checkMaskedNumbers(round: Round, request: OperationStep): TrialTask {
  const { crossTrial } = round.runner;
  if (round.usesFreshMembers) return;
  const checked = getOrCreate(crossTrial.generatedColumns, crossTrial.idOf(request), () => new Set<string>());
  const serialRuns = findSerialRuns(round, [request]).map(({ changes }) => readNumbers(changes));
  const differs = (path: string) => new Set(serialRuns.map((numbers) => numbers.get(path)?.join())).size > 1;
  const masked = round.serial.varying.filter((path) => differs(path) && !checked.has(path));
  if (masked.length === 0) return;

  const sample = yield* sampleNumbers(round, request);
  const suspects = masked.flatMap((path) => listPlaces(sample, path)).filter((place) => hasPatternAt(sample, place));
  if (suspects.length > 0) {
    // Four durations or random numbers may follow a pattern by chance, so a second sample must confirm it.
    const second = yield* sampleNumbers(round, request);
    const paths = new Set(suspects.filter((place) => hasPatternAt(second, place)).map(({ path }) => path));
    if (paths.size > 0) throw new RememberedError({ paths: [...paths] });
  }
  for (const path of masked) checked.add(path);
}

/**
 * Runs the request several times, and returns the numbers of each run. A pause before the last run keeps the readings of a clock from
 * following a pattern too. Throws RememberedError if the request no longer succeeds, as when it has used up a cached balance.
 */
function* sampleNumbers(round: Round, request: OperationStep): TrialTask<StoredNumbers[]> {
  const { runner } = round;
  const { context } = runner.ports;
  const [usual] = findSerialRuns(round, [request])[0].requests;
  const hasFailed = ({ requests }: PerformedTrial) => isAcknowledged(usual) && !isAcknowledged(requests[0]);

  /** Returns the last run, with the numbers up to it. */
  function* attempt(): TrialTask<PerformedTrial & { sample: StoredNumbers[] }> {
    const start = context.now();
    const sample: StoredNumbers[] = [];
    for (;;) {
      const isLast = sample.length === RUNS_PER_SAMPLE - 1;
      if (isLast) yield* runner.settle(Math.round((context.now() - start) / sample.length));
      const run = yield* runSerially(runner, [request]);
      if (hasFailed(run)) return { ...run, sample };
      sample.push(readNumbers(yield* runner.state.read()));
      if (isLast) return { ...run, sample };
    }
  }

  // A request that times out may still have changed the number. That would break the pattern, so the whole sample is repeated.
  const last = yield* retryAfterTimeout(round, attempt);
  if (hasFailed(last)) throw new RememberedError({ paths: [], requests: [usual, last.requests[0]] });
  return last.sample;
}

/** The keys of new rows and the IDs from a stub are left out. They count up too, but their mask is right. */
function readNumbers(changes: readonly StoreChange[]): StoredNumbers {
  const rows = flattenChanges(changes);
  const stubReplies = rows.flatMap(({ source, cells }) => (source.kind === 'call' ? cells.filter(isReplyCell) : []));
  const ids = new Set([...listNewKeys(rows), ...stubReplies.map(({ value }) => value)].map(String));
  const numbers: StoredNumbers = new Map();
  for (const row of rows.filter((one) => one.sign > 0 && isStoredRow(one)))
    for (const cell of row.cells) {
      const text = normalizeAmount(String(cell.value));
      if (SHORT_NUMBER.test(text) && !ids.has(text))
        getOrCreate(numbers, pathOfCell(row, cell), () => []).push(Number(text));
    }
  return numbers;
}

/** Turns `$1,010.00`, as PostgreSQL prints the type `money`, or `1.010,00 EUR` into `1010.00`. A text without a currency stays as it is. */
function normalizeAmount(text: string): string {
  if (!CURRENCY.test(text)) return text;
  return text.replace(CURRENCY, '').trim().replace(THOUSANDS_SEPARATOR, '').replace(',', '.');
}

function listPlaces([firstRun]: readonly StoredNumbers[], path: string): Place[] {
  return (firstRun.get(path) ?? []).flatMap((_, row) => [false, true].map((isSorted) => ({ path, row, isSorted })));
}

function hasPatternAt(sample: readonly StoredNumbers[], { path, row, isSorted }: Place): boolean {
  const columns = sample.map((numbers) => numbers.get(path) ?? []);
  return followsPattern(columns.map((values) => (isSorted ? values.toSorted((a, b) => a - b) : values)[row]));
}

/** Returns whether four values move in one direction, in steps that are equal or change by one factor, as they do with interest. */
function followsPattern(values: readonly number[]): boolean {
  const [first, second, third] = values.slice(1).map((value, i) => value - values[i]);
  const factor = second / first;
  const expected = factor * second;
  // Amounts are rounded, so the step may be off by 2% and two whole units. But the doubled step of a clock must never fit.
  const tolerance = Math.min(0.02 * Math.abs(expected) + 2, Math.abs(expected) / 3);
  return factor > 0 && Number.isFinite(factor) && Math.abs(third - expected) <= tolerance;
}
