import type { TrialEvent } from '../../src/history/trials.js';
import { getOrCreate, groupByKey } from '../../src/support/collections.js';
import { type Cell, type ChangedRow, KEY_COLUMN, pathOfCell } from './rows.js';
import { toNetState } from './states.js';
import { listMaskedIds, type Mask } from './variation.js';

/**
 * Generated IDs may differ between two runs, but the same rows must share them. So each new ID adds a row to the state, which lists
 * the rows that contain it. If one order has got both lines and the other none, the masked tables look right, but those rows do not.
 *
 * Two columns count as linked only if they share an ID in every repetition of a serial run, and if one of them identifies its row.
 * A trace ID, which may change with each attempt at a request, therefore links nothing.
 */

/** The start of the names of those tables. */
export const LINK_TABLE = 'links of ';

type RowsOf = (trial: TrialEvent) => readonly ChangedRow[];

/** A cell with a new ID. */
interface Mention {
  path: string;
  isKey: boolean;
  row: ChangedRow;
  /** The cells of its row that no mask hides. */
  plain: Cell[];
}

/** `repetitions` are the serial runs, grouped by their requests. Returns the further rows of a trial. */
export function learnIdLinks(
  repetitions: readonly (readonly TrialEvent[])[],
  rowsOf: RowsOf,
  mask: Mask,
): (trial: TrialEvent) => ChangedRow[] {
  const mentions = new Map<TrialEvent, Mention[][]>();
  const mentionsOf = (trial: TrialEvent) => getOrCreate(mentions, trial, () => groupMentions(rowsOf(trial), mask));
  const repeated = repetitions.filter(({ length }) => length > 1);
  /** Each column that refers to a key, with the column of that key. */
  const references = new Map<string, string>();
  for (const runs of repeated) {
    const [first, ...others] = runs.map((run) => listReferences(mentionsOf(run)));
    for (const [column, key] of first)
      if (others.every((found) => found.get(column) === key)) references.set(column, key);
  }

  function listLinks(trial: TrialEvent): ChangedRow[] {
    return mentionsOf(trial).flatMap((all) =>
      [...references].flatMap(([column, key]) => {
        const own = all.filter(({ path }) => path === column || path === key);
        return own.length === 0 ? [] : toLinkRow(column, own);
      }),
    );
  }

  for (const runs of repeated) {
    const [first, ...others] = runs.map((run) => toNetState(listLinks(run)));
    for (const other of others)
      for (const [text, { row }] of [...first, ...other])
        if (first.get(text)?.count !== other.get(text)?.count) references.delete(row.table.slice(LINK_TABLE.length));
  }
  return listLinks;
}

/** Returns for each new ID the cells that contain it. */
function groupMentions(rows: readonly ChangedRow[], mask: Mask): Mention[][] {
  const byId = new Map<string, Mention[]>();
  for (const { row, count } of toNetState(rows).values()) {
    if (count < 0) continue;
    const plain = row.cells.filter((cell) => mask(pathOfCell(row, cell), cell.value) === cell.value);
    const { primaryKey = [] } = row.source;
    for (const cell of row.cells) {
      const path = pathOfCell(row, cell);
      const isKey = cell.column === KEY_COLUMN || (primaryKey.length === 1 && primaryKey[0] === cell.column);
      for (const id of listMaskedIds(cell.value, mask(path, cell.value)))
        getOrCreate(byId, id, () => []).push({ path, isKey, row, plain });
    }
  }
  return [...byId.values()];
}

function listReferences(byId: readonly Mention[][]): Map<string, string> {
  return new Map(
    byId.flatMap((all) => {
      const [key] = all.flatMap(({ path, isKey }) => (isKey ? path : [])).sort();
      return all.flatMap(({ path }): [string, string][] => (key === undefined || path === key ? [] : [[path, key]]));
    }),
  );
}

/** Any renaming of the IDs gives the same row. A stream may have a message twice, so equal ones count once. */
function toLinkRow(column: string, mentions: readonly Mention[]): ChangedRow {
  const textOf = ({ path, plain }: Mention) => `${path} ${plain.map((cell) => JSON.stringify(cell)).sort()}`;
  const distinct = [...groupByKey(mentions, textOf)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, same]) => (same[0].row.source.kind === 'stream' ? same[0] : same));
  const cells = [...groupByKey(distinct, ({ path }) => path).values()].flatMap((own) =>
    own.flatMap(({ row, plain }, i) =>
      plain.map((cell) => ({ ...cell, column: pathOfCell(row, cell), position: `[${i}]${cell.position}` })),
    ),
  );
  const referring = distinct.filter(({ path }) => path === column).length;
  const counts = {
    'the number of references': referring,
    'the number of rows with that key': distinct.length - referring,
  };
  cells.unshift(...Object.entries(counts).map(([name, value]) => ({ column: name, position: '', value })));
  const table = LINK_TABLE + column;
  return { table, source: { name: table, kind: 'table' }, sign: 1, cells };
}
