import { isStoredRow } from '../../../../../checkers/compare/noise/compared-rows.js';
import { identifyRow, readNumberInWord } from '../../../../../checkers/compare/noise/id-counters.js';
import { listWords, splitAtWords } from '../../../../../checkers/compare/noise/words.js';
import { isAcknowledged } from '../../../../../checkers/compare/serial-runs.js';
import {
  type ChangedRow,
  extractFieldNames,
  flattenChanges,
  isKeyCell,
  pathOfCell,
} from '../../../../../checkers/compare/state/rows.js';
import type { StoreChange, StoredRow } from '../../../../history/store-changes.js';
import type { IdCounter, NumberPlace } from '../../../../history/trials.js';
import { addIfAbsent } from '../../../../support/collections.js';
import { sum } from '../../../../support/numbers.js';
import type { OperationStep } from '../../../scenario/scenario.js';
import type { TrialTask } from '../trial/task.js';
import { callStateHook, TrialError } from '../trial/trial-ports.js';
import { addNoise, findSerialRuns, type Round } from './round.js';

/**
 * Recognizes a stored ID counter by an experiment. Suppose that a request raises `next-id` and `note-count` from 0 to 1, and adds the key
 * `note:1`. Each number is moved far ahead in turn, and the request is sent again. A number is an ID counter if the request still succeeds,
 * does the same, and gives a new row the moved number as its key. Here that holds for `next-id`, so a gap in it is no finding.
 *
 * A balance fails the test because it keys no row, and a count of sold seats because the request is refused.
 */

/** It has eight digits, like the IDs from the databases' sequences, but none of those gets so far. */
const FAR_AHEAD = 17_654_000;
const MAX_EXPERIMENTS = 6;

/** A number that a request raises. */
interface RaisedNumber {
  /** The change that has this one row. */
  change: StoreChange;
  place: NumberPlace;
  before: number;
  after: number;
}

/** Tests the numbers that a request raises, once for each request. */
export function* findStoredCounters(round: Round, request: OperationStep): TrialTask {
  const { crossTrial } = round.runner;
  const [alone] = findSerialRuns(round, [request]);
  if (!isAcknowledged(alone.requests[0]) || !addIfAbsent(round.searchedForCounters, crossTrial.idOf(request))) return;
  const keys = listNumbers(listNewRows(alone.changes)).filter(({ isKey }) => isKey);
  const mayBeSource = ({ before, after, change }: RaisedNumber) =>
    keys.some(({ number, row }) => {
      const isOwnKey = change.removed.length === 0 && row.source.name === change.name;
      return number >= before && number <= after && !isOwnKey;
    });
  const isKnown = ({ change, place }: RaisedNumber) =>
    crossTrial.noise.counters.some(
      (one) => one.name === change.name && one.place.path === place.path && one.row === identifyChange(change),
    );
  const candidates = alone.changes.flatMap(listRaisedNumbers).filter((one) => mayBeSource(one) && !isKnown(one));
  for (const candidate of candidates.slice(0, MAX_EXPERIMENTS)) {
    const counter = yield* moveAndRepeat(round, request, candidate, alone.changes);
    if (counter !== undefined) addNoise(round, { counters: [counter] });
  }
}

function* moveAndRepeat(
  { runner }: Round,
  request: OperationStep,
  raised: RaisedNumber,
  usual: readonly StoreChange[],
): TrialTask<IdCounter | undefined> {
  const { change, place, before, after } = raised;
  const start = FAR_AHEAD + 2 * before;
  const end = start + after - before;
  const source = runner.crossTrial.sources.get(change.name);
  const group = typeof source === 'object' ? source.group : undefined;
  yield* runner.begin();
  try {
    yield* callStateHook(runner.ports, { hook: 'write-state', group, change: moveNumber(raised, start) });
  } catch (error) {
    // The store cannot take the number, so nothing is known about it.
    if (error instanceof TrialError) return undefined;
    throw error;
  }
  const reply = yield* runner.send(request);
  yield* runner.settle();
  const changes = yield* runner.state.read();
  if (!isAcknowledged(reply) || countRows(changes) !== countRows(usual)) return undefined;

  const row = identifyChange(change);
  const isCounter = (one: StoredNumber) =>
    one.row.source.name === change.name && identifyRow(one.row) === row && one.place.path === place.path;
  const moved = listNumbers(flattenChanges(changes).filter(({ sign }) => sign > 0)).filter(
    (one) => one.number >= start && one.number <= end && !isCounter(one),
  );
  if (!moved.some(({ isKey }) => isKey)) return undefined;
  const holders = [...new Map(moved.map((one) => [JSON.stringify(one.place), one.place])).values()];
  return { name: change.name, row, place, holders, isAhead: moved.some(({ number }) => number === start) };
}

interface StoredNumber {
  row: ChangedRow;
  place: NumberPlace;
  number: number;
  isKey: boolean;
}

function listNumbers(rows: readonly ChangedRow[]): StoredNumber[] {
  return rows.flatMap((row) =>
    row.cells.flatMap((cell) =>
      listWords(cell.value).flatMap((text, word) => {
        const number = readNumberInWord(text);
        const place = { path: pathOfCell(row, cell), word };
        return number === undefined ? [] : { row, place, number, isKey: isKeyCell(row, cell) };
      }),
    ),
  );
}

/** Returns the added rows of the stores. The name of a field that is a number becomes a key, as it does once the number is long. */
function listNewRows(changes: readonly StoreChange[]): ChangedRow[] {
  const rows = flattenChanges(changes).filter((row) => row.sign > 0 && isStoredRow(row));
  return rows.map((row) => extractFieldNames(row, (_, field) => (/\d/.test(field) ? field : undefined)));
}

function listRaisedNumbers({ added, removed, ...source }: StoreChange): RaisedNumber[] {
  if (source.kind !== 'table' && source.kind !== 'key') return [];
  return added.flatMap((row) => {
    const own = { ...source, added: [row], removed: [] };
    const old = removed.filter((one) => identifyChange({ ...own, added: [one] }) === identifyChange(own));
    const change = { ...own, removed: old.slice(0, 1) };
    const numbers = listNumbers(flattenChanges([change])).filter(({ isKey }) => !isKey);
    return numbers.flatMap(({ row: { sign }, place, number: after }) => {
      const previous = numbers.find(
        (one) => one.row.sign < 0 && `${one.place.path} ${one.place.word}` === `${place.path} ${place.word}`,
      );
      const before = previous?.number ?? 0;
      return sign > 0 && after > before ? { change, place, before, after } : [];
    });
  });
}

function identifyChange(change: StoreChange): string {
  return identifyRow(flattenChanges([{ ...change, removed: [] }])[0]);
}

function countRows(changes: readonly StoreChange[]): number {
  return sum(changes.map(({ added, removed }) => added.length - removed.length));
}

/** Returns a change that leaves the row as it was before the request, but with another number. */
function moveNumber({ change, place, after }: RaisedNumber, number: number): StoreChange {
  const [written] = change.added;
  const hasNumber = (row: StoredRow) =>
    listNumbers(flattenChanges([{ ...change, removed: [], added: [row] }])).some(
      (one) => one.place.path === place.path && one.place.word === place.word && one.number === number,
    );
  // The number may be anywhere within a field's text or JSON, so each place that has it is tried.
  const variants = Object.entries(written).flatMap(([field, value]) => {
    const isText = typeof value === 'string';
    const parts = splitAtWords(isText ? value : JSON.stringify(value));
    return parts.flatMap((part, i) => {
      if (i % 2 === 0 || readNumberInWord(part) !== after) return [];
      const text = parts.with(i, part.replace(/\d+/, String(number))).join('');
      return { ...(change.removed[0] ?? written), [field]: isText ? text : JSON.parse(text) };
    });
  });
  return { ...change, added: [variants.find(hasNumber) ?? written] };
}
