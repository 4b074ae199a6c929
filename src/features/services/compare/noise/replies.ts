import type { TrialEvent, TrialRequest } from '../../../../history/trial-events.js';
import { type ChangedRow, flattenChanges, flattenReply, omitPaths } from '../state/rows.js';
import type { RunIndex } from '../state/run-index.js';
import { listChangedCells, listRowsOfState, type NetState, subtractStates, toNetState } from '../state/states.js';
import { findDurations } from './durations.js';
import { learnVariation } from './variation.js';
import { listWords } from './words.js';

/**
 * Learns which parts of a reply can be compared. A reply is one row of a table such as `reply of show`, so `compare.ignore` can name
 * its fields. Three kinds of difference are noise:
 *
 * - The field differs between equal serial runs. It gets a mask or, if none fits, is omitted.
 * - The field grows when the network is slowed, so it is a duration.
 * - The reply repeats a stored value that is itself not compared, such as an ID from a counter that the loser of a race has advanced.
 */
export interface ComparedReplies {
  /** Returns a reply as a state of one masked row. */
  stateOf(request: TrialRequest): NetState;
  /** Returns whether a request of `trial` has the reply that `serialRequest` has in `run`, apart from noise. */
  areEqual(request: TrialRequest, trial: TrialEvent, serialRequest: TrialRequest, run: TrialEvent): boolean;
  /** The fields that are omitted, because they differ between equal serial runs. */
  erratic: string[];
}

/** The columns are the fields of the result, such as `body.total`. A result that is no object has the column `value`. */
export function toReplyRow({ operation, reply }: TrialRequest): ChangedRow {
  const row = flattenReply(`reply of ${operation}`, reply);
  return {
    ...row,
    cells: row.cells.map((cell) => ({ ...cell, column: cell.column.slice('reply.'.length) || 'value' })),
  };
}

/** `normalize` drops what the user ignores. `storedStateOf` returns the changes of a run that are compared. */
export function learnComparedReplies(
  index: RunIndex,
  normalize: (rows: ChangedRow[]) => ChangedRow[],
  storedStateOf: (run: TrialEvent) => NetState,
): ComparedReplies {
  const rowsOf = ({ requests }: TrialEvent) => normalize(requests.map(toReplyRow));
  const { mask, unsteady } = learnVariation(index.settled.map((runs) => runs.map(rowsOf)));
  const durations = index.slowed.flatMap((runs) => findDurations(runs, index.find(runs[0].requests), rowsOf));
  const isOmitted = (path: string) => unsteady.includes(path) || durations.includes(path);
  const stateOf = (request: TrialRequest) => toNetState(omitPaths(normalize([toReplyRow(request)]), isOmitted), mask);

  const wordsByRun = new Map<TrialEvent, ColumnWord[]>();
  const uncomparedOf = (run: TrialEvent) =>
    wordsByRun.getOrInsertComputed(run, () => listUncomparedWords(run, storedStateOf(run)));

  function areEqual(request: TrialRequest, trial: TrialEvent, serialRequest: TrialRequest, run: TrialEvent): boolean {
    const difference = subtractStates(stateOf(request), stateOf(serialRequest));
    if (difference.length === 0) return true;
    const stored = [...Map.groupBy([trial, run].flatMap(uncomparedOf), ({ column }) => column).values()];
    const fields = [...Map.groupBy(listChangedCells(difference), ({ column }) => column).values()];
    return fields.every((cells) => {
      const [observed, expected] = [1, -1].map((sign) =>
        cells.flatMap(({ value, count }) => (count * sign > 0 ? listWords(value) : [])),
      );
      const differing = [...observed, ...expected].filter(
        (word) => observed.includes(word) !== expected.includes(word),
      );
      const isStoredIn = (column: ColumnWord[]) => differing.every((word) => column.some((one) => one.word === word));
      return observed.length === expected.length && differing.length > 0 && stored.some(isStoredIn);
    });
  }

  return { stateOf, areEqual, erratic: unsteady };
}

interface ColumnWord {
  column: string;
  word: string;
}

/** Returns the words of the values that a run has changed, but that its compared `state` lacks. */
function listUncomparedWords({ changes }: TrialEvent, state: NetState): ColumnWord[] {
  const listChangedWords = (rows: readonly ChangedRow[]) =>
    [...Map.groupBy(rows, ({ table }) => table).values()]
      .flatMap(listChangedCells)
      .flatMap(({ column, value }) => listWords(value).map((word) => ({ column, word })));
  const compared = new Set(listChangedWords(listRowsOfState(state)).map(({ column, word }) => `${column} ${word}`));
  return listChangedWords(flattenChanges(changes)).filter(({ column, word }) => !compared.has(`${column} ${word}`));
}
