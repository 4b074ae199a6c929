import type { Header } from '../../src/history/header.js';
import {
  type CompareSettings,
  matchesIgnored,
  operationOfRequest,
  type TrialEvent,
  type TrialRequest,
  type WrittenRequest,
} from '../../src/history/trials.js';
import { isUpdate } from '../../src/history/updates.js';
import { getOrCreate, groupByKey } from '../../src/support/collections.js';
import { learnBookkeeping, listBookkeeping } from './bookkeeping.js';
import { omitHarmlessRows } from './differences.js';
import { findDurations, maskDurations } from './durations.js';
import { learnFutureTimes } from './future-times.js';
import { learnIdBlocks } from './id-blocks.js';
import { learnIdLinks } from './id-links.js';
import { type Cell, type ChangedRow, flattenChanges, flattenReply } from './rows.js';
import { listChangedPaths, type NetState, subtractStates, toNetState } from './states.js';
import { learnVariation, type Mask } from './variation.js';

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
  settings: CompareSettings;
  stateOf(trial: TrialEvent): NetState;
  /** Returns the rows that only the trial has with the sign 1, and those that only the run has with -1, except harmless ones. */
  differenceOf(trial: TrialEvent, run: TrialEvent): ChangedRow[];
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
  /** The calls and answers, or their fields, that differ between equal runs and are therefore left out. */
  erratic: string[];
  /** Returns the entries of `ignore` and `repeatable` that have matched so far. */
  listUsedWaivers(): string[];
}

export interface Unsteadiness {
  /** The tables or columns that differ. */
  paths: string[];
  /** The rows that differ. */
  rows?: ChangedRow[];
  /** The same request with two outcomes. */
  requests?: [TrialRequest, TrialRequest];
}

type ComparedSystem = Pick<Header, 'nodes' | 'scenario'> & {
  spec: Pick<Header['spec'], 'compare' | 'readOnly' | 'members'>;
};

const orderOf = (requests: readonly Pick<TrialRequest, 'id'>[]) => requests.map(({ id }) => id).join();

export const isAcknowledged = ({ outcome }: TrialRequest) => outcome === 'acknowledged';

export function isUpdateRequest({ spec }: ComparedSystem, { operation }: TrialRequest): boolean {
  return isUpdate({ do: operation }, spec.readOnly?.[operation]);
}

export function studySerialRuns(trials: readonly TrialEvent[], system: ComparedSystem): SerialRuns {
  const settings = system.spec.compare || {};
  const serial = trials.filter(({ test, stage }) => test === undefined && (stage === 'settled' || stage === 'late'));
  const backToBack = trials.filter(({ stage, requests }) => stage === 'back-to-back' && requests.every(isAcknowledged));
  const byOrder = groupByKey(serial, ({ requests }) => orderOf(requests));
  const find: SerialRuns['find'] = (order) => byOrder.get(orderOf(order)) ?? [];
  const [settled, late] = ['settled', 'late'].map((wanted) =>
    [...byOrder.values()]
      .map((runs) => runs.filter(({ stage }) => stage === wanted))
      .filter(({ length }) => length > 0),
  );
  const { readRows, listIgnored } = createRowReader(system);
  const hasUpdate = ({ requests }: TrialEvent) => requests.some((one) => isUpdateRequest(system, one));
  const groups = { all: [...settled, ...late], settled, hasUpdate, readRows, find };
  const { bookkeeping, usedTables, isAlwaysChanged } = findBookkeeping(trials, groups, listSelfRaced(system));
  const slowed = groupByKey(
    trials.filter(({ stage }) => stage === 'slowed'),
    ({ requests }) => orderOf(requests),
  );
  const durations = new Set(
    [...slowed.values()].flatMap((runs) => findDurations(runs, find(runs[0].requests), readRows)),
  );
  const omitIdBlocks = learnIdBlocks(settled.map((runs) => runs.map(readRows)));
  const withoutBookkeeping = (trial: TrialEvent) =>
    maskDurations(
      omitPaths(omitIdBlocks(readRows(trial)), (path) => bookkeeping.has(path)),
      durations,
    );

  const toRows = (all: TrialEvent[][]) => all.map((runs) => runs.map(withoutBookkeeping));
  const variation = learnVariation(toRows(settled), toRows(late));
  const erratic = findErraticObservations(toRows(settled), variation.mask);
  // A call that only a fault causes may fetch a token again, or raise an alert.
  const routes = new Set(
    serial.flatMap(({ changes }) => changes.flatMap(({ kind, name }) => (kind === 'call' ? name : []))),
  );
  const rowsOf = (trial: TrialEvent) =>
    omitPaths(withoutBookkeeping(trial), (path) => erratic.has(path)).filter(
      ({ table, source }) => source.kind !== 'call' || routes.has(table),
    );
  const lone = serial.filter(({ requests }) => requests.length === 1);
  const [filled, written] = [false, true].map((isUpdate) =>
    lone
      .filter((run) => hasUpdate(run) === isUpdate)
      .flatMap(readRows)
      .flatMap(({ table, source, sign }) => (source.kind === 'key' && sign > 0 ? table : [])),
  );
  const caches = new Set(filled.filter((table) => !written.includes(table)));
  const tolerances = { caches, routes, repeatable: settings.repeatable ?? [] };

  const storedRowsOf = (trial: TrialEvent) =>
    rowsOf(trial).filter((row) => !isObservation(row) && !caches.has(row.table));
  const linksOf = learnIdLinks(settled, storedRowsOf, variation.mask);
  const maskOf = learnFutureTimes(settled, rowsOf, variation.mask);
  const states = new Map<TrialEvent, NetState>();
  const stateOf = (trial: TrialEvent) =>
    getOrCreate(states, trial, () => toNetState([...rowsOf(trial), ...linksOf(trial)], maskOf(trial)));
  const toReplyRow = ({ operation, reply }: TrialRequest) => flattenReply(operation, reply);
  const replies = learnVariation(settled.map((runs) => runs.map(({ requests }) => requests.map(toReplyRow))));

  return {
    find,
    succeedBackToBack: (pair) =>
      backToBack.some(({ requests }) => [pair, pair.toReversed()].map(orderOf).includes(orderOf(requests))),
    settings,
    stateOf,
    differenceOf: (trial, run) =>
      omitHarmlessRows(subtractStates(stateOf(trial), stateOf(run)), trial, run, tolerances),
    replyOf: (request) =>
      toNetState(
        omitPaths([toReplyRow(request)], (path) => replies.unsteady.includes(path)),
        replies.mask,
      ),
    hasEffect: (trial) =>
      trial.requests.every(isAcknowledged) &&
      toNetState(omitPaths(flattenChanges(trial.changes), (path) => bookkeeping.has(path))).size > 0,
    unsteady: settled
      .map((runs) => findUnsteadiness(runs, (run) => toNetState(rowsOf(run), variation.mask)))
      .find(Boolean),
    bookkeeping: [...bookkeeping],
    usedTables,
    isAlwaysChanged,
    varying: [...variation.varying, ...durations],
    erratic: [...erratic],
    listUsedWaivers: () => [
      ...listIgnored(),
      ...tolerances.repeatable.filter((pattern) => [...routes].some((route) => matchesIgnored(pattern, route))),
    ],
  };
}

/** Returns the operations that the scenario races with themselves. */
function listSelfRaced({ scenario }: ComparedSystem): string[] {
  const { races = [] }: { races?: WrittenRequest[][] } = Object(scenario).trials ?? {};
  return races.map((pair) => pair.map(operationOfRequest)).flatMap(([a, b]) => (a === b ? a : []));
}

/** The serial runs, grouped by their requests and their stage. */
interface RunGroups extends Pick<SerialRuns, 'find'> {
  all: TrialEvent[][];
  settled: TrialEvent[][];
  hasUpdate(run: TrialEvent): boolean;
  readRows(run: TrialEvent): ChangedRow[];
}

function findBookkeeping(trials: readonly TrialEvent[], groups: RunGroups, selfRaced: readonly string[]) {
  const { all, settled, hasUpdate, readRows, find } = groups;
  const bookkeeping = new Set(
    all.flatMap((runs) => {
      const { requests } = runs[0];
      if (requests.length > 1 || hasUpdate(runs[0])) return [];
      const twice = requests.length > 0 ? find([...requests, ...requests])[0] : undefined;
      return learnBookkeeping({ runs, twice, isRaced: selfRaced.includes(requests[0]?.operation) }, readRows);
    }),
  );
  const changesOf = (run: TrialEvent) =>
    subtractStates(toNetState(omitPaths(readRows(run), (path) => bookkeeping.has(path))));
  // A worker may register itself whenever it starts. What a start does to the requests' own data still counts.
  const usedTables = new Set(
    all
      .flat()
      .flatMap(changesOf)
      .map(({ table }) => table),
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
      runs[0].requests.length === 1 && hasUpdate(runs[0]) ? [runs.map(pathsOf)] : [],
    );
    return updated.some((runs) => runs.every((paths) => paths.some(overlaps)));
  }
  // During a long watch, a timer may also let the requests' own data expire.
  for (const run of trials.filter(({ stage }) => stage === 'idle'))
    for (const path of pathsOf(run)) if (!isAlwaysChanged(path)) bookkeeping.add(path);
  return { bookkeeping, usedTables, isAlwaysChanged };
}

/** No restore brings back a member's memory, so calls and answers need not repeat as stored data must. */
const isObservation = ({ source }: ChangedRow) => source.kind === 'call' || source.kind === 'answer';

/** Returns the calls and answers that differ between equal runs, such as a duration in a metric, or a token that is fetched once. */
function findErraticObservations(repetitions: readonly ChangedRow[][][], mask: Mask): Set<string> {
  const erratic = new Set<string>();
  for (const [first, ...others] of repetitions)
    for (const other of others) {
      const [a, b] = [first, other].map((rows) => toNetState(rows.filter(isObservation), mask));
      for (const { path } of listChangedPaths(subtractStates(a, b))) erratic.add(path);
    }
  return erratic;
}

function findUnsteadiness(
  [first, ...others]: readonly TrialEvent[],
  stateOf: (run: TrialEvent) => NetState,
): Unsteadiness | undefined {
  for (const other of others) {
    const i = other.requests.findIndex((one, k) => isAcknowledged(one) !== isAcknowledged(first.requests[k]));
    if (i >= 0) return { paths: [], requests: [first.requests[i], other.requests[i]] };
    const rows = subtractStates(stateOf(first), stateOf(other));
    if (rows.length > 0) return { paths: listChangedPaths(rows).map(({ path }) => path), rows };
  }
  return undefined;
}

/** Applies `ignore`, and hides which member has done something. */
function createRowReader({ nodes, spec }: ComparedSystem) {
  const { ignore = [] } = spec.compare || {};
  const members = new Set<unknown>([...nodes, ...(spec.members?.others ?? [])]);
  const matches = new Map<string, string[]>();
  const isIgnored = (path: string) =>
    getOrCreate(matches, path, () => ignore.filter((pattern) => matchesIgnored(pattern, path))).length > 0;
  const rows = new Map<TrialEvent, ChangedRow[]>();
  const hideMember = (cell: Cell) => (members.has(cell.value) ? { ...cell, value: '<member>' } : cell);
  // The reply to a call is recorded only to recognize a later call that takes it back.
  const isReply = ({ source }: ChangedRow, { column }: Cell) => source.kind === 'call' && /^reply\b/.test(column);
  return {
    readRows: (trial: TrialEvent): ChangedRow[] =>
      getOrCreate(rows, trial, () =>
        omitPaths(flattenChanges(trial.changes), isIgnored).map((row) => ({
          ...row,
          cells: row.cells.filter((cell) => !isReply(row, cell)).map(hideMember),
        })),
      ),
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
