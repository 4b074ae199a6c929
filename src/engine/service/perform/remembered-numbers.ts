import { isStoredRow } from '../../../../checkers/compare/compared-rows.js';
import { flattenChanges, isReplyCell, listNewKeys, pathOfCell } from '../../../../checkers/compare/rows.js';
import { revisionOf } from '../../../history/revisions.js';
import type { StoreChange } from '../../../history/store-changes.js';
import { getOrCreate } from '../../../support/collections.js';
import type { OperationStep } from '../../scenario/scenario.js';
import { runSerially } from './reference-trials.js';
import { findSerialRuns, type Round } from './round.js';
import { UnsteadyError } from './round-serial-runs.js';
import type { TrialTask } from './task.js';

/**
 * Checks that a masked number is really generated. Suppose that a member caches a balance, and writes it to the store after each request.
 * A restore does not reset the cache, so three serial runs of `deposit`, with a `withdraw` in between, store 1010, 1017 and 1027. The
 * checker takes that for a random code and masks it, which would also hide a lost update.
 *
 * So the request is sent four more times with nothing in between. A number that the member remembers then follows a pattern, such as
 * 1037, 1047, 1057, 1067, and the trials need fresh members. A random code or a duration follows none. These runs are not shown to the
 * checker, because more runs make it likelier that a short random code occurs twice and loses its mask.
 *
 * Stored scenarios of older revisions must behave as they did, so `rememberedNumbers` turns this check on.
 */

/** The numbers that one run has stored, in ascending order, by the path of their column. */
type StoredNumbers = Map<string, number[]>;

/** A longer number is masked by its form, as an ID or a time. */
const SHORT_NUMBER = /^-?\d{1,7}(\.\d+)?$/;
/** By what fraction a step may deviate from the pattern, because amounts are rounded. */
const STEP_TOLERANCE = 0.02;

/** Throws UnsteadyError if a masked number that the request stores comes from a member's memory. Each column is checked only once. */
export function* checkMaskedNumbers(round: Round, request: OperationStep): TrialTask {
  const { crossTrial, ports } = round.runner;
  if (round.usesFreshMembers || !revisionOf(ports.run.scenario).rememberedNumbers) return;
  const serialRuns = findSerialRuns(round, [request]).map(({ changes }) => readNumbers(changes));
  const differs = (path: string) => new Set(serialRuns.map((numbers) => numbers.get(path)?.join())).size > 1;
  const suspects = round.serial.varying.filter((path) => differs(path) && !crossTrial.generatedColumns.has(path));
  if (suspects.length === 0) return;

  const samples = yield* sampleNumbers(round, request);
  const remembered = suspects.filter((path) => {
    const lists = samples.map((numbers) => numbers.get(path) ?? []);
    // A request may change several rows of one column, as a transfer does.
    return lists[0].some((_, i) => followsPattern(lists.map((list) => list[i])));
  });
  if (remembered.length > 0) throw new UnsteadyError({ paths: remembered });
  for (const path of suspects) crossTrial.generatedColumns.add(path);
}

/** Runs the request four times. A pause before the last run keeps the readings of a clock from following a pattern too. */
function* sampleNumbers({ runner }: Round, request: OperationStep): TrialTask<StoredNumbers[]> {
  const { now } = runner.ports.context;
  const start = now();
  const samples: StoredNumbers[] = [];
  for (const isLast of [false, false, false, true]) {
    if (isLast) yield* runner.settle(Math.round((now() - start) / samples.length));
    yield* runSerially(runner, [request]);
    samples.push(readNumbers(yield* runner.state.read()));
  }
  return samples;
}

/** The keys of new rows and the IDs from a stub are left out. They count up too, but their mask is right. */
function readNumbers(changes: readonly StoreChange[]): StoredNumbers {
  const rows = flattenChanges(changes);
  const stubReplies = rows.flatMap(({ source, cells }) => (source.kind === 'call' ? cells.filter(isReplyCell) : []));
  const ids = new Set([...listNewKeys(rows), ...stubReplies.map(({ value }) => value)].map(String));
  const numbers: StoredNumbers = new Map();
  for (const row of rows.filter((one) => one.sign > 0 && isStoredRow(one)))
    for (const cell of row.cells) {
      const text = String(cell.value);
      if (SHORT_NUMBER.test(text) && !ids.has(text))
        getOrCreate(numbers, pathOfCell(row, cell), () => []).push(Number(text));
    }
  for (const list of numbers.values()) list.sort((a, b) => a - b);
  return numbers;
}

/** Returns whether four values move in one direction, in steps that are equal or change by one factor, as they do with interest. */
function followsPattern(values: readonly number[]): boolean {
  const [first, second, third] = values.slice(1).map((value, i) => value - values[i]);
  const factor = second / first;
  return factor > 0 && Math.abs(third - factor * second) <= STEP_TOLERANCE * Math.abs(third);
}
