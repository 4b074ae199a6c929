import { isStoredRow } from '../../compare/noise/compared-rows.js';
import {
  areUnrelated,
  differWidely,
  isWrittenTime,
  listWords,
  mayBeToken,
  parseTimeWord,
  readNumberInWord,
} from '../../compare/noise/words.js';
import { type ChangedRow, pathOfCell } from '../../compare/state/rows.js';

/**
 * Follows the words of a column through several equal runs. If three runs store `paid 1,010 at 10:00:01`, `paid 1,020 at 10:00:02` and
 * `paid 1,030 at 10:00:03`, the column has two *series*: one of amounts, and one of times. The tests here say what a series can be.
 * A path names a column, such as `payments.note`.
 */

/** What one run has stored. */
export interface Sample {
  /** A row has the `sign` 1 if the run has added it, and -1 if it has removed it. An update gives one of each. */
  rows: readonly ChangedRow[];
  /** When the run began and ended, in ms on the members' clock. */
  clock: readonly [start: number, end: number];
  /** The IDs whose source is known: the keys of new rows, the replies of stubs, and the idempotency keys of the requests. */
  knownIds: ReadonlySet<string>;
}

/** One word, as each of the samples has it. `index` is its position in the value, if that is the same in all of them. */
export type Series = { word: string; sample: Sample; index: number | undefined }[];

/** Returns the values that a run has written to a column of a store, or with the sign -1, those that it has overwritten. */
export function listValues({ rows }: Sample, path: string, sign = 1): string[] {
  return rows
    .filter((row) => row.sign === sign && isStoredRow(row))
    .flatMap((row) => row.cells.flatMap((cell) => (pathOfCell(row, cell) === path ? String(cell.value) : [])));
}

/** A run that has written the old value again shows no change. So it gets the values that another run has overwritten. */
function listFinalValues(samples: readonly Sample[], path: string): string[][] {
  const old = samples.map((sample) => listValues(sample, path, -1));
  const initial = old.find(({ length }) => length > 0) ?? [];
  return samples.map((sample, i) => [...listValues(sample, path), ...(old[i].length > 0 ? [] : initial)]);
}

/** Sorts numbers by size, whatever separators they have. */
function compareWords(a: string, b: string): number {
  return a.length - b.length || Number(a > b) - Number(a < b);
}

/** Returns each sample's values in a column, except those that all of them have. New rows come in any order, so the values are sorted. */
export function listDifferingValues(samples: readonly Sample[], path: string): string[][] {
  const counts = listFinalValues(samples, path).map((values) => {
    const count = new Map<string, number>();
    for (const value of values) count.set(value, (count.get(value) ?? 0) + 1);
    return count;
  });
  const countInAll = (value: string) => Math.min(...counts.map((count) => count.get(value) ?? 0));
  return counts.map((count) =>
    [...count].flatMap(([value, own]) => Array<string>(own - countInAll(value)).fill(value)).sort(compareWords),
  );
}

/** The format of bcrypt, Argon2 and others. Its alphabet has punctuation, so its words may be too short to look like tokens. */
const PASSWORD_HASH = /^\w*\$\w+\$[\w$=,]*[\w./+=$]{40,}$/;

/** Returns the series of a column that are not constant. A sample with more or fewer values than the first is left out. */
export function listSeries(samples: readonly Sample[], path: string): Series[] {
  const counts = listFinalValues(samples, path).map(({ length }) => length);
  const alike = samples.filter((_, i) => counts[i] === counts[0]);
  const values = listDifferingValues(alike, path);
  const all = values[0].flatMap((_, position) => {
    const texts = values.map((own) => own[position]);
    const areHashes = texts.every((text) => PASSWORD_HASH.test(text));
    const byWord = areHashes ? undefined : align(texts, listWords);
    return (areHashes ? [texts] : (byWord ?? alignByField(texts))).map((words, index) =>
      words.map((word, i) => ({ word, sample: alike[i], index: byWord === undefined ? undefined : index })),
    );
  });
  return all.filter((series) => series.some(({ word }) => word !== series[0].word));
}

/**
 * A random token may itself have any number of words. So the texts are split at their spaces and colons, and then each field into words.
 * `key a-b` and `key c` give `[['key', 'key'], ['a-b', 'c']]`.
 */
function alignByField(texts: readonly string[]): (readonly string[])[] {
  const fields = align(texts, (text) => text.split(/[\s:;|]+/)) ?? [texts];
  return fields.flatMap((field) => align(field, listWords) ?? [field]);
}

/** Returns the first part of each text, then the second part of each, and so on, or undefined if their numbers of parts differ. */
function align(texts: readonly string[], split: (text: string) => string[]): string[][] | undefined {
  const parts = texts.map(split);
  return parts.every(({ length }) => length === parts[0].length)
    ? parts[0].map((_, i) => parts.map((own) => own[i]))
    : undefined;
}

/** Returns whether a series needs no control: it has IDs from a known source, readings of the clock, or hashes. */
export function hasKnownSource(series: Series): boolean {
  return hasKnownIds(series) || areTokens(series.map(({ word }) => word)) || followsClock(series);
}

/** By chance, a short ID may look like a name. It still counts beside an ID of the same length. */
function areTokens(words: readonly string[]): boolean {
  const token = words.find(mayBeToken) ?? words[0];
  const isOtherId = (word: string) => mayBeToken(token) && word.length === token.length && differWidely(token, word);
  return words.every((word) => word === token || areUnrelated(token, word) || isOtherId(word));
}

export function hasKnownIds(series: Series): boolean {
  return series.every(({ word, sample }) =>
    [word, readNumberInWord(word)].some((id) => sample.knownIds.has(String(id))),
  );
}

/** A stored time may be rounded to a second, or to a day if it has no time of day. */
function followsClock([first, ...others]: Series): boolean {
  const rounding = /^\d{4}-\d\d-\d\d$/.test(first.word) ? 86_400e3 : 1000;
  return others.every(({ word, sample }) => {
    const shift = Number(parseTimeWord(word)) - Number(parseTimeWord(first.word));
    if (Number.isNaN(shift)) return isWrittenTime(word);
    return shift >= 0 && shift <= sample.clock[1] - first.sample.clock[0] + rounding;
  });
}

/** The fewest changes of direction in a random series. A balance can show two, when its lowest digits wrap around from 990 to 000. */
const MIN_TURNS = 3;

/** Returns whether a series goes up and down without a cycle. A balance that a member remembers moves in one direction. */
export function looksRandom(series: Series): boolean {
  const words = series.map(({ word }) => word);
  const steps = words.slice(1).flatMap((word, i) => Math.sign(compareWords(word, words[i])) || []);
  const turns = steps.filter((step, i) => i > 0 && step !== steps[i - 1]).length;
  const repeats = new Set(words).size < words.length;
  // In 1, 2, 3, 1, 2, each word always has the same successor, so it is computed.
  const isCycle = repeats && words.slice(1).every((word, i) => word === words[words.indexOf(words[i]) + 1]);
  return turns >= MIN_TURNS && !isCycle;
}

/** Returns whether each word of a series is higher by `step` than the one before. */
export function countsUp(series: Series, step: number): boolean {
  const numbers = series.map(({ word }) => Number(word.match(/\d+/g)?.at(-1)));
  return numbers.every((number, i) => number === numbers[0] + i * step);
}
