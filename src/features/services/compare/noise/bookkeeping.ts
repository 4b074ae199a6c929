import type { TrialEvent } from '../../../../history/trial-events.js';
import { sum } from '../../../../support/numbers.js';
import { parseStoredTime } from '../../model/stored-time.js';
import { type ChangedRow, nameKeyTable, omitPaths, pathOfCell } from '../state/rows.js';
import type { RunIndex } from '../state/run-index.js';
import { listChangedCells, listChangedPaths, listNetPaths, listRowsOfState, toNetState } from '../state/states.js';
import { listVisitPaths } from './visits.js';
import { isWrittenTime, readAmount } from './words.js';

/**
 * Bookkeeping is data that changes without any update request, such as a heartbeat or an access log. It is not compared. It is
 * learned from the runs that have no update: those with one read, with no request, with only a restart, and with only a long wait.
 *
 * A read may also write real data, and sending it twice shows the difference. If `GET /cart` logs the call and creates the cart,
 * two calls add two rows to the log, but still only one cart. So the log is bookkeeping, and the cart is not.
 *
 * A column is bookkeeping only if the updates change it as the reads do. A count of calls rises by one in both. But if a search costs one
 * credit and a top-up adds 100, the credits are compared. If a timer changes a number that an update changes in another way, the two
 * changes cannot be told apart. Such a column is *contested*, and leaves the result undecided.
 *
 * A time of last use is bookkeeping too, if the service renews it only now and then, such as once a minute. So is the data of a rare timer,
 * which the engine finds and records as `noise.timed`, and so is the record of a visit (see visits.ts).
 *
 * A path is the name of a table, or of a column as in `users.last_seen_at`. A run is a `TrialEvent` here, which is one reading of
 * the stores. It is `settled` if it was made when the background work had ended, and `late` if it was made after a long wait.
 */
export interface Bookkeeping {
  /** The tables and columns that are bookkeeping. */
  paths: ReadonlySet<string>;
  /** Those of them that record a visit. */
  visits: readonly string[];
  /** Returns whether the serial runs have changed a table, apart from their bookkeeping, or the scenario lists it under `keeps`. */
  isUsed(table: string): boolean;
  /** Returns whether some update changes this path whenever it is sent alone. */
  isAlwaysChanged(path: string): boolean;
  /** Returns the contested columns, as far as this many runs of the update and of the idle members show them. */
  listContested(minRuns: number): string[];
  /** Returns the reads that make a path bookkeeping, or none if it also changes without a request. */
  listReads(path: string): string[];
}

/** A number that drifts at random, such as a load, may look contested in fewer runs. */
export const RUNS_TO_CONTEST = 5;

type RowsOf = (run: TrialEvent) => readonly ChangedRow[];

/**
 * Collects the bookkeeping from the runs with one read or no request, then from those with only a restart (`index.restarted`), and
 * then from those that only wait (`index.idle`). `selfRaced` are the operations that the scenario races with themselves.
 *
 * `index.settled` and `index.late` group the runs by their requests, as in `[[book, book], [getCart, getCart], ...]`, where each name
 * stands for one run. `index.find(requests)` returns the runs that have sent those requests.
 *
 * `rowsOf` returns the rows that a run has added (with the sign 1) or removed (-1). An update of a row gives one of each. For the
 * read above, it returns `{table: 'access_log', sign: 1, cells: [{column: 'url', value: '/cart'}]}` and a similar row of `carts`.
 */
export function learnBookkeeping(
  index: RunIndex,
  rowsOf: RowsOf,
  hasUpdate: (run: TrialEvent) => boolean,
  selfRaced: readonly string[],
  keeps: readonly string[] = [],
): Bookkeeping {
  // Each group has the repetitions of the same requests, so its first run stands for all of them.
  const groups = [...index.settled, ...index.late];
  const withoutUpdates = groups.filter(([run]) => run.requests.length <= 1 && !hasUpdate(run));
  const loneUpdates = index.settled.filter(([run]) => run.requests.length === 1 && hasUpdate(run));
  // Each suspect is a path, with the runs of a read or of no request that change it.
  const suspects = withoutUpdates.flatMap((runs) =>
    findCommonBookkeeping(runs, index, rowsOf, selfRaced).map((path) => ({ path, runs })),
  );
  const paths = new Set<string>();
  for (const [path, suspectsOfPath] of Map.groupBy(suspects, (suspect) => suspect.path)) {
    const readGroups = suspectsOfPath.map(({ runs }) => runs);
    if (!loneUpdates.some((runs) => changesDifferently(runs, readGroups, path, rowsOf))) paths.add(path);
  }
  for (const runs of index.settled) for (const path of listThrottledTimes(runs, rowsOf)) paths.add(path);
  const visits = listVisitPaths(loneUpdates.flat(), rowsOf).filter((path) => !paths.has(path));
  for (const path of visits) paths.add(path);
  const runsWithoutRequests = index.settled.find(([run]) => run.requests.length === 0) ?? [];
  const timerPaths = suspects.flatMap(({ path, runs }) => (runs === runsWithoutRequests ? path : []));
  const listContested = (minRuns: number) => {
    const updates = loneUpdates.filter((runs) => Math.min(runs.length, runsWithoutRequests.length) >= minRuns);
    return timerPaths.filter((path) => updates.some((runs) => outpacesTimer(runs, runsWithoutRequests, path, rowsOf)));
  };

  const listDataChanges = (run: TrialEvent) => listNetRows(omitPaths(rowsOf(run), (path) => paths.has(path)));
  const usedTables = new Set(groups.flat().flatMap((run) => listDataChanges(run).map(({ table }) => table)));
  const isUsed = (table: string) => usedTables.has(table) || keeps.includes(nameKeyTable(table));
  // A worker may register itself whenever it starts. But what a start does to the requests' own tables is still compared.
  for (const run of index.restarted) {
    const inOtherTables = rowsOf(run).filter(({ table }) => !isUsed(table));
    for (const path of listCandidates(run, inOtherTables)) paths.add(path);
  }

  const isAlwaysChanged = createAlwaysChangedTest(loneUpdates, rowsOf);
  // During a long wait, a timer may also let the requests' own data expire. That data is still compared.
  for (const run of index.idle)
    for (const path of listNetPaths(rowsOf(run))) if (!isAlwaysChanged(path)) paths.add(path);
  for (const path of index.noise.timed ?? []) if (!isAlwaysChanged(path)) paths.add(path);
  function listReads(path: string): string[] {
    const orders = suspects.filter((suspect) => suspect.path === path).map(({ runs }) => runs[0].requests);
    const changesWhileIdle = orders.some((requests) => requests.length === 0);
    return changesWhileIdle ? [] : [...new Set(orders.map(([read]) => read.operation))];
  }
  return { paths, visits, isUsed, isAlwaysChanged, listContested, listReads };
}

/** `runs` have all sent the same read, or no request. Returns the paths that each of them changes, except for real data. */
function findCommonBookkeeping(
  runs: readonly TrialEvent[],
  index: RunIndex,
  rowsOf: RowsOf,
  selfRaced: readonly string[],
): string[] {
  const [read] = runs[0].requests;
  const sentTwice = read === undefined ? undefined : index.find([read, read])[0];
  // A read is raced with itself only to test what it writes, so a column that it always changes in the same way is real data.
  const isTestedAsWriter = selfRaced.includes(read?.operation);

  function isRealData(path: string): boolean {
    const [first, ...others] = runs.map((run) => summarizeChange(rowsOf(run), path));
    // If sending the read twice has the same effect as sending it once, the path is real data, like the cart above.
    if (sentTwice !== undefined && summarizeChange(rowsOf(sentTwice), path) === first) return true;
    // A counter of views has the same value after each of these runs, unlike a time or a duration.
    const addsNoRows = countAddedRows(rowsOf(runs[0]), path) === 0;
    return isTestedAsWriter && addsNoRows && others.every((change) => change === first);
  }

  // A list that grows again with the second read is a log, and not a cache.
  const isLog = (table: string) =>
    sentTwice !== undefined && countAddedRows(rowsOf(sentTwice), table) > countAddedRows(rowsOf(runs[0]), table);
  const candidates = runs.map((run) => listCandidates(run, rowsOf(run), isLog));
  const inAllRuns = candidates.reduce((common, paths) => common.filter((path) => paths.includes(path)));
  return inAllRuns.filter((path) => !isRealData(path));
}

/**
 * Returns the paths that a run without updates has changed in a way that bookkeeping could. `listChangedPaths` names a whole table if
 * its number of rows has changed, and otherwise its changed columns. `growth` is the number of rows that the table has gained.
 */
function listCandidates(
  { stage, requests }: TrialEvent,
  rows: readonly ChangedRow[],
  isLog = (_table: string) => false,
): string[] {
  // A table that loses rows is never a candidate. During a long wait real data may expire, so only the tables that grow count then.
  const minGrowth = stage === 'late' ? 1 : 0;
  return listChangedPaths(listNetRows(rows)).flatMap(({ path, growth, row }) => {
    // If a read has added a key to a store such as Redis, that key is a cache. It is compared, because it must not become stale.
    const isCache = requests.length > 0 && growth > 0 && row.source.kind === 'key' && !isLog(path);
    return isCache || growth < minGrowth ? [] : path;
  });
}

/**
 * Returns whether an update always changes a column, or the total of a table, by one amount, and each of the reads by another. `readGroups`
 * has the runs of each read that changes it. A timer's amount depends on the length of a run, and so proves nothing here.
 */
function changesDifferently(
  update: readonly TrialEvent[],
  readGroups: readonly TrialEvent[][],
  path: string,
  rowsOf: RowsOf,
): boolean {
  if (readGroups.some(([run]) => run.requests.length === 0)) return false;
  function findSteadyChange(runs: readonly TrialEvent[], column: string): number | undefined {
    const [first, ...others] = runs.map((run) => measureChange(run, column, rowsOf)?.amount);
    return others.length > 0 && others.every((amount) => amount === first) ? first : undefined;
  }
  // If `path` is a column, only it is tested. If it is a table, each of its columns is.
  const rowsOfTable = rowsOf(update[0]).filter(({ table }) => table === path);
  const columns = rowsOfTable.flatMap((row) => row.cells.map((cell) => pathOfCell(row, cell)));
  return [path, ...new Set(columns)].some((column) => {
    const amounts = [update, ...readGroups].map((runs) => findSteadyChange(runs, column));
    // A log's status or size differs between requests too, but only a ledger has debits.
    const mayBeData = column === path || amounts.some((amount) => Number(amount) < 0);
    const [updateAmount, ...readAmounts] = amounts;
    return mayBeData && !amounts.includes(undefined) && !readAmounts.includes(updateAmount);
  });
}

/** Returns the columns in which some of these equal runs replace an old time by the current one, and the others change nothing. */
function listThrottledTimes(runs: readonly TrialEvent[], rowsOf: RowsOf): string[] {
  if (runs.length < 2) return [];
  const pathsByRun = runs.map((run) => listNetPaths(rowsOf(run)));
  const irregular = [...new Set(pathsByRun.flat())].filter((path) => !pathsByRun.every((own) => own.includes(path)));
  function renewsTime(run: TrialEvent, path: string): boolean {
    const cells = listChangedCells(selectColumn(rowsOf(run), path));
    const change = measureChange(run, path, rowsOf);
    const replacesTime =
      sum(cells.map(({ count }) => count)) === 0 && cells.every(({ value }) => parseStoredTime(value) !== undefined);
    return replacesTime && change?.isTime === true && change.amount === 0;
  }
  return irregular.filter((path) => runs.every((run, i) => !pathsByRun[i].includes(path) || renewsTime(run, path)));
}

/** If a timer adds 3 in a run of 1 s, it explains a change from 0 to 12 in a run of 2 s. */
const TIMER_MARGIN = 2;

/** Returns whether each run of an update has changed a number in another direction than the timer does, or by far more. */
function outpacesTimer(
  update: readonly TrialEvent[],
  idle: readonly TrialEvent[],
  path: string,
  rowsOf: RowsOf,
): boolean {
  const lengthOf = ({ clock = [0, 1] }: TrialEvent) => clock[1] - clock[0];
  const amountOf = (run: TrialEvent) => {
    const change = measureChange(run, path, rowsOf);
    return change === undefined || change.isTime ? 0 : change.amount;
  };
  return update.every((run) => {
    const timerBounds = idle.map(
      (other) => TIMER_MARGIN * amountOf(other) * Math.max(1, lengthOf(run) / lengthOf(other)),
    );
    return amountOf(run) < Math.min(0, ...timerBounds) || amountOf(run) > Math.max(0, ...timerBounds);
  });
}

/** A time counts in these units, so that the moments within one run are equal. */
const TIME_UNIT_MS = 5 * 60e3;

/** Returns by how much a run has raised the numbers in a column, or how far ahead of the clock it has set a time. */
function measureChange(run: TrialEvent, path: string, rowsOf: RowsOf): { amount: number; isTime: boolean } | undefined {
  const cells = listChangedCells(selectColumn(rowsOf(run), path));
  const amounts = cells.map(({ value, count }) => count * (readAmount(value) ?? Number.NaN));
  if (cells.length === 0 || amounts.some(Number.isNaN)) return undefined;
  const written = cells.find(({ count }) => count > 0)?.value;
  const time = parseStoredTime(written);
  // A number that could be a time is taken for one only if it lies near the clock or ahead of it.
  const ahead = Math.round((Number(time) - (run.clock?.[0] ?? Number(time))) / TIME_UNIT_MS);
  const isTime = time !== undefined && (isWrittenTime(String(written)) || ahead >= 0);
  return { amount: isTime ? ahead : Number(sum(amounts).toPrecision(9)), isTime };
}

function selectColumn(rows: readonly ChangedRow[], path: string): ChangedRow[] {
  return rows.map((row) => ({ ...row, cells: row.cells.filter((cell) => pathOfCell(row, cell) === path) }));
}

/** Builds `isAlwaysChanged`. `loneUpdates` has for each update the runs that sent it alone. A table matches each of its columns. */
function createAlwaysChangedTest(loneUpdates: readonly TrialEvent[][], rowsOf: RowsOf): (path: string) => boolean {
  // Most comparisons never ask, so this is computed at the first call.
  let pathsByUpdate: string[][][] | undefined;
  return (path) => {
    const overlaps = (other: string) => other === path || path.startsWith(`${other}.`) || other.startsWith(`${path}.`);
    pathsByUpdate ??= loneUpdates.map((runs) => runs.map((run) => listNetPaths(rowsOf(run))));
    return pathsByUpdate.some((pathsByRun) => pathsByRun.every((paths) => paths.some(overlaps)));
  };
}

/** Drops the rows that were removed and added again unchanged. */
function listNetRows(rows: readonly ChangedRow[]): ChangedRow[] {
  return listRowsOfState(toNetState(rows));
}

function countAddedRows(rows: readonly ChangedRow[], table: string): number {
  return sum(rows.map((row) => (row.table === table ? row.sign : 0)));
}

/**
 * Describes what a run has done to a path, so that two runs can be compared. For a table, the text is the number of rows gained. For
 * a column, it lists the values lost and gained: a counter of views that goes from 4 to 5 gives `0 [-1,4],[1,5]`.
 */
function summarizeChange(rows: readonly ChangedRow[], path: string): string {
  const values = listChangedCells(selectColumn(rows, path)).map(({ count, value }) => JSON.stringify([count, value]));
  return `${countAddedRows(rows, path)} ${values.sort()}`;
}
