import { type CellValue, type ChangedRow, pathOfCell } from '../state/rows.js';
import { type Column, HOLE, hideWords, type Masked } from './hide-words.js';
import { areUnrelated, listWords, mayBeTimestamp, mayBeToken, parseTimeWord } from './words.js';

/**
 * Learns the masks. The same requests, sent again from the same state, should leave the same values, but a booking gets a new ID and a
 * new time in each run. A mask replaces such a value by a constant, so that `ticket-17` becomes `ticket-<id>`.
 *
 * A column gets a mask only if it differs between equal runs. A word or value is *stable* if every repetition of some requests has it,
 * such as `ticket`, or the ID of a user that the setup has created. It is still compared. The column gets the weakest of these masks
 * that makes the runs agree:
 *
 * 1. Hide the times, and the words that are not stable.
 * 2. Hide the values that are not stable.
 * 3. Hide all values, so that it only counts whether the column has one.
 *
 * Masks 1 and 2 hide only texts that resemble those seen in the runs, so `pending` stays visible in a column of UUIDs. The hidden texts
 * must also be new in each run, because a column that alternates between a few values may show unfinished work. Such a column gets no mask,
 * and is *unsteady*. Two kinds of column may repeat their values, and only they may get mask 3: those that a counter fills, and those with
 * *tokens*, which are texts as different as two hashes.
 *
 * The hidden texts of a column are *IDs* if they are unlikely to equal another value by chance. id-links.ts then compares which rows share
 * them. For example, two runs store `paid 90 for 81234` and `paid 90 for 81235`. The stable words are `paid`, `90` and `for`, so mask 1 gives
 * `paid 90 for <id>`, and 81234 is the first run's ID. A group is the repetitions of one order of requests.
 *
 * Masks would also hide that a member remembers earlier runs, as with a cached balance that goes 90, 80, 70. The engine rules that out
 * with control runs before it relies on a mask. A path names a column with its table, as in `bookings.ticket`.
 */

/** The rows of several runs of the same requests. */
export type Repetitions = readonly (readonly ChangedRow[])[];

/** Returns a value of the column `path` as it is compared. */
export type Mask = (path: string, value: CellValue) => CellValue;

export interface Variation {
  mask: Mask;
  /** Returns the IDs that the mask hides in a value. */
  listIds(path: string, value: CellValue): string[];
  /** The columns that have a mask. */
  varying: string[];
  /** The columns that differ between equal runs, and have no mask. */
  unsteady: string[];
}

/** What is known besides the rows. */
export interface VariationFacts {
  /** The columns that a counter fills, according to the engine's experiments. */
  numbered?: readonly string[];
  /** When the runs took place, in ms since 1970. */
  now?: number | undefined;
}

export const ID_MASK = '<id>';
/** For a value that is too short to be an ID, or for a random choice. */
export const VALUE_MASK = '<generated>';

/** The masks 1 to 3 of the list above, from the weakest to the strongest. */
const LEVELS = ['words', 'values', 'all'] as const;
type Level = (typeof LEVELS)[number];

/** Two unrelated columns often hold the same shorter value, such as the number 17. */
const MIN_ID_LENGTH = 5;
const YEAR_AND_A_MONTH_MS = 400 * 86_400e3;

interface Cell {
  value: CellValue;
  row: ChangedRow;
}

/** The cells of one column in each of several equal runs. */
type ColumnRuns = Cell[][];

interface ColumnMask {
  column: Column;
  level: Level;
  /** What replaces a hidden text. */
  label: string;
  /** Whether another column that has the same text refers to this one. */
  hasLinks: boolean;
  /** Returns whether a text resembles those that the mask was learned from. */
  fits(text: string): boolean;
}

/**
 * Chooses the mask of each column. If different requests need different masks for one column, it gets the strongest.
 *
 * Each element of `settled` has the runs of one order of requests. `late` has further observations of some of those runs, after a
 * long wait. They may add masks, but never make a column unsteady.
 */
export function learnVariation(
  settled: readonly Repetitions[],
  late: readonly Repetitions[] = [],
  { numbered = [], now }: VariationFacts = {},
): Variation {
  const masks = new Map<string, ColumnMask>();
  const unsteady: string[] = [];
  for (const [path, groups] of groupByColumn([...settled, ...late])) {
    const differing = [...groups].filter(([, runs]) => !agree(runs, String));
    if (differing.length === 0) continue;
    const column = studyColumn([...groups.values()], now);
    const levels = differing.map(([, runs]) => findWeakestLevel(runs, column, numbered.includes(path)));
    const level = LEVELS.findLast((one) => levels.includes(one));
    if (level !== undefined) {
      const hidden = differing
        .flatMap(([, runs]) => runs.flat())
        .flatMap(({ value }) => hide(value, column, level).hidden);
      const label = hidden.some(canIdentify) ? ID_MASK : VALUE_MASK;
      const hasLinks = label === ID_MASK || (!numbered.includes(path) && areScattered(hidden));
      masks.set(path, {
        column,
        level,
        label,
        hasLinks,
        fits: level === 'all' ? () => true : learnResemblance(hidden),
      });
    } else if (differing.some(([group]) => settled.includes(group))) unsteady.push(path);
  }

  return {
    mask(path, value) {
      const known = masks.get(path);
      if (known === undefined) return value;
      const { text, hidden } = hide(value, known.column, known.level);
      return text === String(value) || !hidden.every(known.fits) ? value : text.replaceAll(HOLE, known.label);
    },
    listIds(path, value) {
      const known = masks.get(path);
      return known?.hasLinks ? hide(value, known.column, known.level).hidden.filter(known.fits) : [];
    },
    varying: [...masks.keys()],
    unsteady,
  };
}

/** Returns the cells of each column, for each order of requests that has been run more than once. */
function groupByColumn(groups: readonly Repetitions[]): Map<string, Map<Repetitions, ColumnRuns>> {
  const columns = new Map<string, Map<Repetitions, ColumnRuns>>();
  for (const runs of groups.filter(({ length }) => length > 1))
    for (const [i, rows] of runs.entries())
      for (const row of rows)
        for (const cell of row.cells) {
          const byGroup = columns.getOrInsertComputed(pathOfCell(row, cell), () => new Map());
          byGroup.getOrInsertComputed(runs, (): ColumnRuns => runs.map(() => []))[i].push({ value: cell.value, row });
        }
  return columns;
}

/** The order of rows does not count, and neither do duplicates in a stream. */
function agree(runs: ColumnRuns, toText: (value: CellValue) => string): boolean {
  function serialize(cells: readonly Cell[]): string {
    const texts = cells.map(({ value, row }) => `${row.sign} ${toText(value)}`);
    return JSON.stringify((cells[0]?.row.source.kind === 'stream' ? [...new Set(texts)] : texts).sort());
  }
  return new Set(runs.map(serialize)).size === 1;
}

/** The words of a constant hash, such as the `O` in `$2y$10$…oa.O/Tu…`, are no constants of the column. A new hash may have one by chance. */
function isStableHash(text: string, stable: ReadonlySet<string>): boolean {
  return stable.has(text) && /^[\w$+/=.-]{40,}$/.test(text) && /[a-z][A-Z]/.test(text) && mayBeToken(text);
}

function studyColumn(groups: readonly ColumnRuns[], now: number | undefined): Column {
  const stable = new Set<string>();
  for (const runs of groups) {
    const addCommon = (listParts: (text: string) => string[]) => {
      const [first, ...others] = runs.map((cells) => new Set(cells.flatMap(({ value }) => listParts(String(value)))));
      for (const text of first) if (others.every((other) => other.has(text))) stable.add(text);
    };
    addCommon((text) => [text]);
    addCommon((text) => (isStableHash(text, stable) ? [] : listWords(text)));
  }
  const words = groups.flat(2).flatMap(({ value }) => listWords(value));
  // A time in ns has as many digits as a snowflake ID, so it must also be near the clock.
  const isNearClock = (word: string) => now === undefined || Math.abs(parseTimeWord(word)! - now) < YEAR_AND_A_MONTH_MS;
  const isTime = (word: string) => mayBeTimestamp(word) && (!/^\d{19}/.test(word) || isNearClock(word));
  const longNumbers = words.filter((word) => !stable.has(word) && /^\d{10}[\d.-]*$/.test(word));
  return { stable, hasTimestamps: longNumbers.length > 0 && longNumbers.every(isTime) };
}

/** Returns the weakest mask with which a column is equal in all runs. There is none if their numbers of values differ. */
function findWeakestLevel(runs: ColumnRuns, column: Column, isNumbered: boolean): Level | undefined {
  function hidesOnlyNewTexts(level: Level): boolean {
    const byRun = runs.map((cells) => [...new Set(cells.flatMap(({ value }) => hide(value, column, level).hidden))]);
    return new Set(byRun.flat()).size === byRun.flat().length;
  }
  // A counter in memory begins again after a crash, and a member may use one token for a while.
  const mayRepeat = isNumbered || holdsTokens(runs);
  return LEVELS.find(
    (level) =>
      agree(runs, (value) => hide(value, column, level).text) &&
      (mayRepeat || (level !== 'all' && hidesOnlyNewTexts(level))),
  );
}

/** Returns whether the values that differ between the runs are as unrelated as hashes. */
function holdsTokens(runs: ColumnRuns): boolean {
  const texts = runs.map((cells) => new Set(cells.map(({ value }) => String(value))));
  const [first, ...others] = new Set(
    texts.flatMap((own) => [...own].filter((text) => texts.some((run) => !run.has(text)))),
  );
  return others.length > 0 && others.every((other) => areUnrelated(first, other));
}

/** The punctuation that a random ID may begin or end with is not part of the hidden text, so its length varies by this much. */
const LENGTH_TOLERANCE = 2;

/**
 * Returns a test of whether a text could come from the same source as these. The placeholder `pending` in a column of UUIDs could not. If
 * a generated text fails the test, the trial differs, and the further serial runs that follow widen it.
 */
function learnResemblance(samples: readonly string[]): (text: string) => boolean {
  const hasLetter = (text: string) => /\p{L}/u.test(text);
  const mayHaveLetters = samples.some(hasLetter);
  const lengths = [...new Set(samples.map(({ length }) => length))];
  const shortest = Math.min(...lengths);
  const longest = Math.max(...lengths);
  const hasOneLength = longest - shortest <= LENGTH_TOLERANCE;
  const [min, max] = hasOneLength
    ? [shortest - LENGTH_TOLERANCE, longest + LENGTH_TOLERANCE]
    : [shortest / 2, 2 * longest];
  return (text) => (mayHaveLetters || !hasLetter(text)) && text.length >= min && text.length <= max;
}

function canIdentify(text: string): boolean {
  const isFraction = /^\d+\.\d+[a-z]*$/i.test(text);
  return text.length >= MIN_ID_LENGTH && !isFraction;
}

/** Returns whether these are random codes of four characters. Unlike the numbers of two counters, two such codes are rarely equal by chance. */
function areScattered(texts: readonly string[]): boolean {
  const numbers = texts.map(Number).sort((a, b) => a - b);
  // A counter rises by far less than 100 in each run, while random codes spread over thousands. For letters, the difference is NaN.
  const areClose = numbers.at(-1)! - numbers[0] < Math.min(1000, 100 * texts.length);
  return texts.some((text) => /^[\p{L}\d]{4}$/u.test(text)) && !areClose;
}

function hide(value: CellValue, column: Column, level: Level): Masked {
  const text = String(value);
  if (level === 'words' && !isStableHash(text, column.stable)) return hideWords(value, column);
  return level !== 'all' && column.stable.has(text) ? { text, hidden: [] } : { text: HOLE, hidden: [text] };
}
