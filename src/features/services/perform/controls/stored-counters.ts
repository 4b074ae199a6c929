import type { IdCounter, StoreChange, StoredRow } from '../../../../history/trial-events.js';
import type { OperationStep } from '../../../../scenario/scenario.js';
import { addIfAbsent } from '../../../../support/collections.js';
import { sum } from '../../../../support/numbers.js';
import { currentMasker } from '../../../../support/secrets/redact.js';
import { isStoredRow } from '../../compare/noise/compared-rows.js';
import { identifyRow, nameColumn } from '../../compare/noise/id-counters.js';
import { listWords, readNumberInWord, splitAtWords } from '../../compare/noise/words.js';
import { isAcknowledged } from '../../compare/serial-runs.js';
import { type ChangedRow, extractNumberedFields, flattenChanges, isKeyCell } from '../../compare/state/rows.js';
import type { TrialTask } from '../trial/task.js';
import { callStateHook, TrialError } from '../trial/trial-ports.js';
import { addNoise, findSerialRuns, type Round } from './round.js';

/**
 * Recognizes a stored ID counter by an experiment. Suppose that a request raises `next-id` and `note-count` from 0 to 1, and adds the key
 * `note:1`. Each number in turn is moved far ahead, and the request is sent again, for two neighbouring values of the number. It is an ID
 * counter if the request still succeeds, adds as many rows, and gives a new row another key each time. Here that holds for `next-id`.
 *
 * A balance fails the test because it keys no row, and a count of sold seats because the request is refused.
 *
 * A word is a part of a stored name or value: `note:7` has the words `note` and `7`. Its place is its column and its index there. A holder is a
 * place that gets its ID from the counter. A changed row has the `sign` 1 if the run has added it, and -1 if it has removed it.
 */

/** It has eight digits, like the IDs from the databases' sequences, but none of those gets so far. */
const FAR_AHEAD = 17_654_000;
/** The most numbers that are tested for one request. */
const MAX_EXPERIMENTS = 6;

/** A word that a run has written. */
interface StoredWord {
  row: ChangedRow;
  column: string;
  /** Its index among the words of its value. */
  word: number;
  text: string;
  isKey: boolean;
}

/** A number that a request raises. `change` has only its row. */
interface RaisedNumber extends Pick<StoredWord, 'column' | 'word'> {
  change: StoreChange;
  before: number;
  after: number;
}

/** The words of a run by their place. `note/2.(key) 1` is the word at index 1 in the names of keys that have two words and begin with `note`. */
type WordsByPlace = Map<string, StoredWord[]>;

/** Tests the numbers that a request raises, once for each request. */
export function* findStoredCounters(round: Round, request: OperationStep): TrialTask {
  const [first, second] = findSerialRuns(round, [request]);
  const isFirstSearch = addIfAbsent(round.searchedForCounters, round.runner.crossTrial.idOf(request));
  if (!isFirstSearch || !isAcknowledged(first.requests[0])) return;
  // A restore resets the counter, so its IDs are among the words that equal runs agree on.
  const again = groupNewWords(second.changes);
  const steady = new Map(
    [...groupNewWords(first.changes)].filter(([place, words]) => textOf(words) === textOf(again.get(place))),
  );
  const keys = [...steady.values()].flat().filter(({ isKey }) => isKey);
  const keyNumbers = keys.flatMap(({ text }) => readNumberInWord(text) ?? []);
  const isNearKey = ({ before, after }: RaisedNumber) => keyNumbers.some((key) => key >= before && key <= after);
  // A number in a new row is not the source of the keys of its own table.
  const mayBeSource = ({ change }: RaisedNumber) =>
    keys.some(({ row }) => row.source.name !== change.name || change.removed.length > 0);
  const candidates = first.changes
    .filter((change) => !round.serial.queues.isQueueChange(first, change))
    .flatMap(listRaisedNumbers)
    .filter((raised) => mayBeSource(raised) && !isWithinSecret(raised))
    .sort((a, b) => Number(isNearKey(b)) - Number(isNearKey(a)));
  for (const raised of candidates.slice(0, MAX_EXPERIMENTS)) {
    const holders = yield* findHolders(round, request, raised, steady);
    const { change, column } = raised;
    if (holders.length > 0)
      addNoise(round, { counters: [{ name: change.name, row: identifyChange(change), column, holders }] });
  }
}

/** With other digits, the rest of a secret would be stored in a form that nothing masks. */
function isWithinSecret(raised: RaisedNumber): boolean {
  const [before, after] = [raised.change, moveNumber(raised, FAR_AHEAD)].map(({ added }) => JSON.stringify(added));
  return currentMasker().distinctive.some((form) => before.split(form).length > after.split(form).length);
}

/** Returns the places whose words follow the number, or none if it is no ID counter. `steady` has the words of the usual runs. */
function* findHolders(
  round: Round,
  request: OperationStep,
  raised: RaisedNumber,
  steady: WordsByPlace,
): TrialTask<IdCounter['holders']> {
  const { change, before, after } = raised;
  const isCounter = ({ row, column }: StoredWord) =>
    row.source.name === change.name && column === raised.column && identifyRow(row) === identifyChange(change);
  // The odd number keeps the last digits from being those of the usual runs.
  const start = FAR_AHEAD + before + 357;
  const textAt = (words: WordsByPlace, place: string) => textOf(words.get(place)?.filter((one) => !isCounter(one)));
  let places = [...steady.keys()];
  let previous = steady;
  for (const number of [start, start + after - before]) {
    const current = yield* runWithNumber(round, request, raised, number);
    places = places.filter((place) => current.has(place) && textAt(current, place) !== textAt(previous, place));
    if (!places.some((place) => steady.get(place)![0].isKey)) return [];
    previous = current;
  }
  return places
    .map((place) => steady.get(place)![0])
    .map(({ row, column, word }) => ({ column: nameColumn(row, column), word }));
}

/** Sets the number, and sends the request. Returns no words if the store refuses the number, or if the request does something else. */
function* runWithNumber(
  round: Round,
  request: OperationStep,
  raised: RaisedNumber,
  number: number,
): TrialTask<WordsByPlace> {
  const { runner } = round;
  const source = runner.crossTrial.sources.get(raised.change.name);
  const group = typeof source === 'object' ? source.group : undefined;
  yield* runner.begin();
  try {
    yield* callStateHook(runner.ports, { hook: 'write-state', group, change: moveNumber(raised, number) });
  } catch (error) {
    if (error instanceof TrialError) return new Map();
    throw error;
  }
  const reply = yield* runner.send(request);
  yield* runner.settle();
  const changes = yield* runner.state.read();
  const [usual] = findSerialRuns(round, [request]);
  return isAcknowledged(reply) && countRows(changes) === countRows(usual.changes) ? groupNewWords(changes) : new Map();
}

function listStoredWords(row: ChangedRow): StoredWord[] {
  return row.cells.flatMap((cell) =>
    listWords(cell.value).map((text, word) => ({ row, column: cell.column, word, text, isKey: isKeyCell(row, cell) })),
  );
}

/** Returns the words that a run has written to the stores, except those that were in their place before. */
function groupNewWords(changes: readonly StoreChange[]): WordsByPlace {
  // The fields of a map may be named by IDs.
  const rows = flattenChanges(changes).filter(isStoredRow).map(extractNumberedFields);
  const placeOf = ({ row, column, word }: StoredWord) => `${nameColumn(row, column)} ${word}`;
  const words = rows.flatMap(listStoredWords);
  const old = new Set(words.filter(({ row }) => row.sign < 0).map((one) => `${placeOf(one)} ${one.text}`));
  const byPlace: WordsByPlace = new Map();
  for (const one of words)
    if (!old.has(`${placeOf(one)} ${one.text}`)) byPlace.getOrInsertComputed(placeOf(one), () => []).push(one);
  return byPlace;
}

function textOf(words: readonly StoredWord[] = []): string {
  return words
    .map(({ text }) => text)
    .sort()
    .join();
}

/** A number in a row that did not exist counts as raised from 0. */
function listRaisedNumbers({ added, removed, ...source }: StoreChange): RaisedNumber[] {
  if (source.kind !== 'table' && source.kind !== 'key') return [];
  const toChange = (row: StoredRow): StoreChange => ({ ...source, added: [row], removed: [] });
  const oldRows = new Map(removed.map((row) => [identifyChange(toChange(row)), row]));
  return added.flatMap((row) => {
    const old = oldRows.get(identifyChange(toChange(row)));
    const change = { ...toChange(row), removed: old === undefined ? [] : [old] };
    return listWordsOf(toChange(row)).flatMap(({ column, word, text, isKey }) => {
      const before = (old && findNumber(toChange(old), column, word)) ?? 0;
      const after = readNumberInWord(text) ?? 0;
      return !isKey && after > before ? { change, column, word, before, after } : [];
    });
  });
}

/** These take a change with one added row. */
const flattenRow = (change: StoreChange) => flattenChanges([{ ...change, removed: [] }])[0];
const identifyChange = (change: StoreChange) => identifyRow(flattenRow(change));
const listWordsOf = (change: StoreChange) => listStoredWords(flattenRow(change));

function findNumber(change: StoreChange, column: string, word: number): number | undefined {
  return readNumberInWord(listWordsOf(change).find((one) => one.column === column && one.word === word)?.text);
}

function countRows(changes: readonly StoreChange[]): number {
  return sum(changes.map(({ added, removed }) => added.length - removed.length));
}

/** Returns a change that leaves the row as it was before the request, but with another number. */
function moveNumber({ change, column, word, after }: RaisedNumber, number: number): StoreChange {
  const [written] = change.added;
  // The number may be anywhere within a field's text or JSON, so each word that has its value is tried.
  const variants = Object.entries(written).flatMap(([field, value]) => {
    const isText = typeof value === 'string';
    const parts = splitAtWords(isText ? value : JSON.stringify(value));
    return parts.flatMap((part, i) => {
      if (i % 2 === 0 || readNumberInWord(part) !== after) return [];
      const text = parts.with(i, part.replace(/\d+/, String(number))).join('');
      return { ...change, added: [{ ...(change.removed[0] ?? written), [field]: isText ? text : JSON.parse(text) }] };
    });
  });
  return variants.find((variant) => findNumber(variant, column, word) === number) ?? change;
}
