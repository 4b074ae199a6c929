import type { TrialEvent } from '../../../../history/trial-events.js';
import { type Cell, type ChangedRow, isKeyCell, pathOfCell } from '../state/rows.js';
import { subtractStates, toNetState } from '../state/states.js';
import type { Variation } from './variation.js';

/**
 * Masks hide generated IDs, and with them which rows belong together. Suppose that two orders are placed at once, and
 * one gets both lines while the other gets none. With masked IDs, `orders` and `lines` look just as in a serial run.
 *
 * So each new ID adds a made-up row to the state, in a table such as `links of lines.order_id`. This link row describes
 * the rows that contain the ID, without the ID itself. In the example, the serial run has two link rows with one
 * reference each, and the trial has one with two references and one with none.
 *
 * A column counts as a reference if it shares an ID with another in every repetition of a serial run. If neither is the key of its row,
 * the link is *weak*. Its ID may be a correlation ID, which changes with each attempt at a request, so only races compare such links.
 *
 * A path names a column with its table.
 */

/** The prefix of the names of the tables that hold link rows. */
export const LINK_TABLE = 'links of ';

type Masks = Pick<Variation, 'mask' | 'listIds'>;
type RowsOf = (trial: TrialEvent) => readonly ChangedRow[];

/** A cell with a new ID. */
interface Mention {
  path: string;
  isKey: boolean;
  row: ChangedRow;
  /** The cells of its row that no mask hides. */
  unmasked: Cell[];
}

/** Such as from `lines.order_id` to `orders.id`. */
interface Reference {
  from: string;
  to: string;
  isWeak: boolean;
}

/** `repetitions` are the serial runs, grouped by their requests. Returns a function that lists the link rows of a trial. */
export function learnIdLinks(
  repetitions: readonly (readonly TrialEvent[])[],
  rowsOf: RowsOf,
  masks: Masks,
): (trial: TrialEvent) => ChangedRow[] {
  const mentions = new Map<TrialEvent, Mention[][]>();
  const mentionsOf = (trial: TrialEvent) =>
    mentions.getOrInsertComputed(trial, () => groupMentions(rowsOf(trial), masks));
  const repeated = repetitions.filter(({ length }) => length > 1);

  /** Returns a link row for each new ID in either column of the reference. */
  function listLinks(trial: TrialEvent, reference: Reference): ChangedRow[] {
    return mentionsOf(trial).flatMap((mentionsOfId) => {
      const linked = mentionsOfId.filter(({ path }) => path === reference.from || path === reference.to);
      return linked.length === 0 ? [] : toLinkRow(reference, linked);
    });
  }

  function listCommonReferences(runs: readonly TrialEvent[]): Reference[] {
    const [first, ...others] = runs.map((run) => findReferences(mentionsOf(run)));
    return [...first.values()].filter(({ from, to }) => others.every((found) => found.get(from)?.to === to));
  }

  /** A reference cannot be compared if its link rows differ even between equal runs. */
  function isSteady(reference: Reference): boolean {
    return repeated.every((runs) => {
      const [first, ...others] = runs.map((run) => toNetState(listLinks(run, reference)));
      return others.every((other) => subtractStates(first, other).length === 0);
    });
  }

  const byColumn = new Map(repeated.flatMap(listCommonReferences).map((reference) => [reference.from, reference]));
  const references = [...byColumn.values()].filter(isSteady);
  return (trial) => references.flatMap((reference) => listLinks(trial, reference));
}

/** Returns for each new ID the cells that contain it. */
function groupMentions(rows: readonly ChangedRow[], { mask, listIds }: Masks): Mention[][] {
  const byId = new Map<string, Mention[]>();
  for (const { row, count } of toNetState(rows).values()) {
    // A negative count stands for a removed row, which has no new ID.
    if (count < 0) continue;
    const unmasked = row.cells.filter((cell) => mask(pathOfCell(row, cell), cell.value) === cell.value);
    for (const cell of row.cells) {
      const path = pathOfCell(row, cell);
      for (const id of listIds(path, cell.value))
        byId.getOrInsertComputed(id, () => []).push({ path, isKey: isKeyCell(row, cell), row, unmasked });
    }
  }
  return [...byId.values()];
}

/** Of the columns that share an ID, all refer to one: a key if there is one, and otherwise the first by name. Keyed by `from`. */
function findReferences(byId: readonly Mention[][]): Map<string, Reference> {
  const references = new Map<string, Reference>();
  for (const mentions of byId) {
    const [target] = mentions.toSorted((a, b) => Number(b.isKey) - Number(a.isKey) || (a.path < b.path ? -1 : 1));
    for (const { path } of mentions) {
      const refersToKey = references.get(path)?.isWeak === false;
      if (path !== target.path && !refersToKey)
        references.set(path, { from: path, to: target.path, isWeak: !target.isKey });
    }
  }
  return references;
}

/**
 * Builds the link row of one ID. An open order with two lines gives these cells:
 *
 *   the number of references: 2, the number of rows with that key: 1, lines.item[0]: milk, lines.item[1]: tea, orders.state[0]: open
 *
 * The row must not depend on the ID or on the order of rows, so the mentions are sorted by their unmasked cells. A stream may have a
 * message twice, so equal messages count once.
 */
function toLinkRow({ from: column, isWeak }: Reference, mentions: readonly Mention[]): ChangedRow {
  const textOf = ({ path, unmasked }: Mention) => `${path} ${unmasked.map((cell) => JSON.stringify(cell)).sort()}`;
  const distinct = [...Map.groupBy(mentions, textOf)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, same]) => (same[0].row.source.kind === 'stream' ? same[0] : same));
  // The cells of several rows become one row, like the elements of an array. So `lines.item` gets the positions [0] and [1].
  const cells = [...Map.groupBy(distinct, ({ path }) => path).values()].flatMap((inColumn) =>
    inColumn.flatMap(({ row, unmasked }, i) =>
      unmasked.map((cell) => ({ ...cell, column: pathOfCell(row, cell), position: `[${i}]${cell.position}` })),
    ),
  );
  const referring = distinct.filter(({ path }) => path === column).length;
  const counts = {
    'the number of references': referring,
    'the number of rows with that key': distinct.length - referring,
  };
  cells.unshift(...Object.entries(counts).map(([name, value]) => ({ column: name, position: '', value })));
  const table = LINK_TABLE + column;
  return { table, source: { name: table, kind: 'table' }, sign: 1, cells, isWeakLink: isWeak };
}
