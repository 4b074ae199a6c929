import type { Header } from '../../src/history/header.js';
import { matchesIgnored, type TrialEvent, type TrialRequest } from '../../src/history/trials.js';
import { isUpdate } from '../../src/history/updates.js';
import { getOrCreate, groupByKey } from '../../src/support/collections.js';
import { sum } from '../../src/support/numbers.js';
import { type ChangedRow, flattenChanges, flattenReply, pathOfCell } from './rows.js';
import { listChangedCells, type NetState, subtractStates, toNetState } from './states.js';
import { learnVariation } from './variation.js';

/**
 * What a service does with one request at a time, and without faults. That is its specification. Three things are taken out of
 * every state: what the user ignores, the bookkeeping that changes without any update, and the values that vary by themselves.
 */
export interface SerialRuns {
  /** Returns the runs of these requests in this order. */
  find(order: readonly Pick<TrialRequest, 'id'>[]): TrialEvent[];
  /**
   * Returns whether both requests succeed in some order if the second does not wait for the first's background work. The state of
   * such a run is no reference, because that work may race.
   */
  succeedBackToBack(pair: readonly TrialRequest[]): boolean;
  stateOf(trial: TrialEvent): NetState;
  replyOf(request: TrialRequest): NetState;
  /** Returns whether a trial was acknowledged and has changed something, even if that is ignored or masked. */
  hasEffect(trial: TrialEvent): boolean;
  /** Set if the same requests did not do the same again, so that nothing can be compared with them. */
  unsteady: Unsteadiness | undefined;
  /** The tables that any of these runs has changed, apart from bookkeeping. */
  usedTables: ReadonlySet<string>;
  /** Returns whether some update changes this table or column whenever it is sent alone. */
  isAlwaysChanged(path: string): boolean;
  /** Tables and columns. */
  bookkeeping: string[];
  varying: string[];
  /** Returns the entries of `ignore` that have matched so far. */
  listIgnored(): string[];
}

export interface Unsteadiness {
  /** The tables or columns that differ. */
  paths: string[];
  /** The same request with two outcomes. */
  requests?: [TrialRequest, TrialRequest];
}

type ComparedSystem = Pick<Header, 'nodes'> & { spec: Pick<Header['spec'], 'compare' | 'readOnly' | 'members'> };

const orderOf = (requests: readonly Pick<TrialRequest, 'id'>[]) => requests.map(({ id }) => id).join();

export const isAcknowledged = ({ outcome }: TrialRequest) => outcome === 'acknowledged';

export function isUpdateRequest({ spec }: ComparedSystem, { operation }: TrialRequest): boolean {
  return isUpdate({ do: operation }, spec.readOnly?.[operation]);
}

export function studySerialRuns(trials: readonly TrialEvent[], system: ComparedSystem): SerialRuns {
  const serial = trials.filter(({ test, stage }) => test === undefined && (stage === 'settled' || stage === 'late'));
  const backToBack = trials.filter(({ stage, requests }) => stage === 'back-to-back' && requests.every(isAcknowledged));
  const byOrder = groupByKey(serial, ({ requests }) => orderOf(requests));
  const [settled, late] = ['settled', 'late'].map((wanted) =>
    [...byOrder.values()]
      .map((runs) => runs.filter(({ stage }) => stage === wanted))
      .filter(({ length }) => length > 0),
  );
  const { readRows, listIgnored } = createRowReader(system);
  const bookkeeping = new Set(
    [...settled, ...late]
      .filter(([{ requests }]) => !requests.some((one) => isUpdateRequest(system, one)))
      .flatMap((runs) =>
        runs.map((run) => listBookkeeping(run, readRows(run))).reduce((a, b) => a.filter((one) => b.includes(one))),
      ),
  );
  const rowsOf = (trial: TrialEvent) => omitPaths(readRows(trial), (path) => bookkeeping.has(path));
  // A worker may register itself whenever it starts. What a start does to the requests' own data still counts.
  const usedTables = new Set(
    serial.flatMap((run) => subtractStates(toNetState(rowsOf(run)))).map(({ table }) => table),
  );
  for (const run of trials.filter(({ stage }) => stage === 'restarted'))
    for (const path of listBookkeeping(
      run,
      readRows(run).filter(({ table }) => !usedTables.has(table)),
    ))
      bookkeeping.add(path);
  const pathsOf = (run: TrialEvent) =>
    listChangedPaths(subtractStates(toNetState(readRows(run)))).map(({ path }) => path);
  let updated: string[][][] | undefined;
  function isAlwaysChanged(path: string): boolean {
    const overlaps = (other: string) => `${path}.`.startsWith(`${other}.`) || other.startsWith(`${path}.`);
    updated ??= settled.flatMap((runs) =>
      runs[0].requests.length === 1 && isUpdateRequest(system, runs[0].requests[0]) ? [runs.map(pathsOf)] : [],
    );
    return updated.some((runs) => runs.every((paths) => paths.some(overlaps)));
  }
  // During a long watch, a timer may also let the requests' own data expire.
  for (const run of trials.filter(({ stage }) => stage === 'idle'))
    for (const path of pathsOf(run)) if (!isAlwaysChanged(path)) bookkeeping.add(path);
  const toRows = (groups: TrialEvent[][]) => groups.map((runs) => runs.map(rowsOf));
  const variation = learnVariation(toRows(settled), toRows(late));
  const toReplyRow = ({ operation, reply }: TrialRequest) => flattenReply(operation, reply);
  const replies = learnVariation(settled.map((runs) => runs.map(({ requests }) => requests.map(toReplyRow))));
  const states = new Map<TrialEvent, NetState>();
  const stateOf = (trial: TrialEvent) => getOrCreate(states, trial, () => toNetState(rowsOf(trial), variation.mask));

  function findUnsteadiness([first, ...others]: readonly TrialEvent[]): Unsteadiness | undefined {
    for (const other of others) {
      const i = other.requests.findIndex((one, k) => isAcknowledged(one) !== isAcknowledged(first.requests[k]));
      if (i >= 0) return { paths: [], requests: [first.requests[i], other.requests[i]] };
      const rows = subtractStates(stateOf(first), stateOf(other));
      if (rows.length > 0) return { paths: listChangedPaths(rows).map(({ path }) => path) };
    }
    return undefined;
  }

  return {
    find: (order) => byOrder.get(orderOf(order)) ?? [],
    succeedBackToBack: (pair) =>
      backToBack.some(({ requests }) => [pair, pair.toReversed()].map(orderOf).includes(orderOf(requests))),
    stateOf,
    replyOf: (request) =>
      toNetState(
        omitPaths([toReplyRow(request)], (path) => replies.unsteady.includes(path)),
        replies.mask,
      ),
    hasEffect: (trial) =>
      trial.requests.every(isAcknowledged) &&
      toNetState(omitPaths(flattenChanges(trial.changes), (path) => bookkeeping.has(path))).size > 0,
    unsteady: settled.map(findUnsteadiness).find(Boolean),
    bookkeeping: [...bookkeeping],
    usedTables,
    isAlwaysChanged,
    varying: variation.varying,
    listIgnored,
  };
}

/** Applies `ignore`, and hides which member has done something. */
function createRowReader({ nodes, spec }: ComparedSystem) {
  const { ignore = [] } = spec.compare || {};
  const members = new Set<unknown>([...nodes, ...(spec.members?.others ?? [])]);
  const matches = new Map<string, string[]>();
  const isIgnored = (path: string) =>
    getOrCreate(matches, path, () => ignore.filter((pattern) => matchesIgnored(pattern, path))).length > 0;
  return {
    readRows: ({ changes }: TrialEvent): ChangedRow[] =>
      omitPaths(flattenChanges(changes), isIgnored).map((row) => ({
        ...row,
        cells: row.cells.map((cell) => (members.has(cell.value) ? { ...cell, value: '<member>' } : cell)),
      })),
    listIgnored: () => [...new Set([...matches.values()].flat())],
  };
}

/** A key is known by its own name, and by the pattern that it shares with others. */
function omitPaths(rows: readonly ChangedRow[], isOmitted: (path: string) => boolean): ChangedRow[] {
  return rows.flatMap((row) => {
    const names = [row.table, row.source.name];
    if (names.some(isOmitted)) return [];
    const cells = row.cells.filter(({ column }) => !names.some((name) => isOmitted(`${name}.${column}`)));
    return cells.length === 0 && row.cells.length > 0 ? [] : { ...row, cells };
  });
}

/** Names a table if its number of rows has changed, and otherwise its columns that have. */
export function listChangedPaths(rows: readonly ChangedRow[]): { path: string; growth: number; row: ChangedRow }[] {
  return [...groupByKey(rows, ({ table }) => table)].flatMap(([table, own]) => {
    const [row, growth] = [own[0], sum(own.map(({ sign }) => sign))];
    const columns = growth === 0 ? listChangedCells(own).map((cell) => pathOfCell(row, cell)) : [];
    return (columns.length > 0 ? [...new Set(columns)] : [table]).map((path) => ({ path, growth, row }));
  });
}

/**
 * Returns what a run without updates has changed, such as a heartbeat or an access log. A key that a read has added is a cache,
 * which must not become stale. During a long wait real data may expire, so only the tables that grow count then.
 */
function listBookkeeping({ stage, requests }: TrialEvent, rows: readonly ChangedRow[]): string[] {
  return listChangedPaths(subtractStates(toNetState(rows))).flatMap(({ path, growth, row }) => {
    const isCache = requests.length > 0 && growth > 0 && row.source.kind === 'key';
    return isCache || growth < (stage === 'late' ? 1 : 0) ? [] : path;
  });
}
