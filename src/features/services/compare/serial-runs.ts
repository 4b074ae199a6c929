import type { Header } from '../../../history/header.js';
import type { CompareSettings, KnownNoise, TrialEvent, TrialRequest } from '../../../history/trial-events.js';
import { isUpdate } from '../../../history/updates.js';
import { matchesIgnored, operationOfRequest, type WrittenRequest } from '../model/trials.js';
import { listCompensations, listNeedlessCompensations } from './judgments/compensations.js';
import { listStartRows, omitHarmlessRows } from './judgments/differences.js';
import { listUnclaimedTables } from './judgments/lost-claims.js';
import { learnBookkeeping } from './noise/bookkeeping.js';
import { type ComparedRows, isStoredRow, learnComparedRows } from './noise/compared-rows.js';
import { learnCounterDuplicates } from './noise/counter-duplicates.js';
import { learnFutureTimes } from './noise/future-times.js';
import { learnGeneratedNames } from './noise/generated-names.js';
import { renumberIds } from './noise/id-counters.js';
import { learnIdLinks } from './noise/id-links.js';
import { type ComparedReplies, learnComparedReplies } from './noise/replies.js';
import { listUncomparedPaths, type UncomparedPath } from './noise/uncompared.js';
import type { Mask } from './noise/variation.js';
import { learnQueueData, type QueueData } from './queues/queue-data.js';
import { createRowReader } from './state/row-reader.js';
import { type ChangedRow, flattenChanges, omitPaths } from './state/rows.js';
import { indexRuns, type RunIndex } from './state/run-index.js';
import { listChangedPaths, listRowsOfState, type NetState, subtractStates, toNetState } from './state/states.js';

/**
 * A serial run sends its requests one at a time and without faults. What a service does in such runs serves as its
 * specification.
 *
 * Even two equal serial runs leave different data: each booking gets a new ID and a new time, and a worker writes
 * heartbeats. So the runs are repeated, and this file learns from them what cannot be compared. Three things are taken
 * out of every state: what the user ignores, the bookkeeping that changes without any update, and the values that
 * differ between equal runs, which are replaced by masks such as `<id>`.
 *
 * A `TrialEvent` is one observation, of a trial or of a serial run. A state is the net change that it shows: the rows that were added
 * and removed. A path names a table or a column. `index.settled` has, for each order of requests, its repeated runs as they were read
 * when the background work had ended.
 */
export interface SerialRuns {
  /** Returns the runs of these requests in this order. */
  find(order: readonly Pick<TrialRequest, 'id'>[]): TrialEvent[];
  /** Like `find`, but includes the early runs, except those whose job has ignored a lost claim. */
  findWithEarly: RunIndex['findWithEarly'];
  /** Returns those exceptions, each with the tables that its job has written without the claim. */
  listIgnoredClaims(order: readonly Pick<TrialRequest, 'id'>[]): { run: TrialEvent; tables: string[] }[];
  findAtStage: RunIndex['findAtStage'];
  settings: CompareSettings;
  /** What known job queues store for themselves, and the jobs that a trial has left in them. */
  queues: QueueData;
  /** Returns the changed rows that are compared, before masking. */
  rowsOf(trial: TrialEvent): ChangedRow[];
  mask: Mask;
  /** Returns what a trial or a serial run has changed, in the form in which it is compared. */
  stateOf(trial: TrialEvent): NetState;
  /** Returns the rows that only the trial has with the sign 1, and those that only the run has with -1, except harmless ones. */
  differenceOf(trial: TrialEvent, run: TrialEvent): ChangedRow[];
  /** Returns the routes of stubs that a trial has called, but no serial run has. */
  listUnexpectedRoutes(trial: TrialEvent): string[];
  /** Returns the routes of the calls that count as undoing a surplus call of the trial, such as `pay POST /refunds`. */
  listCompensatingRoutes(trial: TrialEvent, run: TrialEvent): string[];
  replies: ComparedReplies;
  /** Returns whether all requests were acknowledged and have changed more than bookkeeping, even if that is ignored or masked. */
  hasEffect(trial: TrialEvent): boolean;
  /** Set if the same requests did not do the same again, so that nothing can be compared with them. */
  unsteady: Unsteadiness | undefined;
  /** Returns whether the requests use a table, apart from bookkeeping. */
  isUsed(table: string): boolean;
  /** Returns whether some update changes this table or column whenever it is sent alone. */
  isAlwaysChanged(path: string): boolean;
  /** The tables and columns that change without any update. */
  bookkeeping: string[];
  /** Those that record the client's address and the time. */
  visits: readonly string[];
  /** Returns the columns that an update changes although a timer does too, if at least this many runs of each show it. */
  listContested(minRuns: number): string[];
  /** The columns that have a mask. */
  varying: string[];
  /** The columns that the engine's experiments have shown to hold random choices or a counter's numbers. */
  noise: KnownNoise;
  /**
   * The calls to stubs and the replies of reads, or their fields, that differ between equal runs and are therefore
   * omitted.
   */
  erratic: string[];
  /** Returns the tables and columns whose values are not compared, each with its reason. */
  listUncompared(): UncomparedPath[];
  /** Returns the entries of `ignore` and `repeatable` that have matched so far. */
  listUsedWaivers(): string[];
}

/** How two equal serial runs differ, despite the masks. */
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

export const isAcknowledged = ({ outcome }: TrialRequest) => outcome === 'acknowledged';

export function isUpdateRequest({ spec }: ComparedSystem, { operation }: TrialRequest): boolean {
  return isUpdate({ do: operation }, spec.readOnly?.[operation]);
}

/**
 * Learns what can be compared, and returns the functions with which trials are then compared. `events` are the observations of one
 * round. Only those without a race or a fault are learned from.
 *
 * The changes of an observation pass through these stages, each of which builds on the one before:
 *
 * 1. `readRows` turns them into added and removed rows, drops what the user ignores and what job queues store for themselves, and finds the IDs from counters and within names.
 * 2. `rowsOf` also drops the bookkeeping, and the calls to stubs and the replies of reads that differ between equal runs.
 * 3. `stateOf` masks the values and counts equal rows. A booking may give the row `{id: <id>, seat: 1}` of `bookings` the count 1.
 * 4. `differenceOf` subtracts the state of a serial run from that of a trial, and drops harmless rows, such as a missing cache entry.
 */
export function studySerialRuns(events: readonly TrialEvent[], system: ComparedSystem): SerialRuns {
  const settings = system.spec.compare || {};
  const repeatable = settings.repeatable ?? [];
  const index = indexRuns(events);
  const references = events.filter(({ test }) => test === undefined);
  const queues = learnQueueData(references, index);
  const reader = createRowReader(system.nodes, system.spec, queues.readRows);
  const readRows = createIdAwareReader(index, reader.readRows);
  const hasUpdate = ({ requests }: TrialEvent) => requests.some((request) => isUpdateRequest(system, request));
  const { keeps }: { keeps?: string[] } = Object(system.scenario).trials ?? {};
  const bookkeeping = learnBookkeeping(index, readRows, hasUpdate, listSelfRaced(system), keeps);
  const compared = learnComparedRows(index, readRows, bookkeeping.paths);
  const { rowsOf, mask, routes } = compared;
  const caches = findCaches(index, readRows, hasUpdate);
  const stateOf = createStateReader(index, compared, caches);
  const startRows = listStartRows(
    index.restarted.map(stateOf),
    index.restarted.length > 0 ? index.all.map(stateOf) : [],
  );
  const tolerances = { caches, repeatable, startRows };
  const listIgnoredClaims: SerialRuns['listIgnoredClaims'] = (order) =>
    index.findWithEarly(order).flatMap((run) => {
      const [alone] = index.find(run.requests.slice(0, 1));
      const hasLostClaim = alone !== undefined && run.requests[1]?.overtakes?.lostClaim !== undefined;
      const tables = hasLostClaim ? listUnclaimedTables(run, stateOf(run), stateOf(alone)) : [];
      return tables.length > 0 ? { run, tables } : [];
    });
  const maskedStateOf = (run: TrialEvent) => toNetState(rowsOf(run), mask);
  // A route that serial runs call is part of the normal work, even if `compare.ignore` names it.
  const mayCompensate = (route: string) => !routes.has(route);
  const listUnexpectedRoutes = (trial: TrialEvent) => [
    ...new Set(
      readRows(trial).flatMap(({ table, source }) => (source.kind === 'call' && !routes.has(table) ? table : [])),
    ),
  ];
  // A worker's heartbeat is no effect of a request, but the record of its job is one.
  const idleQueueTables = new Set(
    references
      .filter((run) => !hasUpdate(run))
      .flatMap((run) => flattenChanges(run.changes.filter((change) => queues.isQueueChange(run, change))))
      .map(({ table }) => table),
  );

  return {
    find: index.find,
    findWithEarly(order) {
      const ignoring = listIgnoredClaims(order).map(({ run }) => run);
      return index.findWithEarly(order).filter((run) => !ignoring.includes(run));
    },
    listIgnoredClaims,
    findAtStage: index.findAtStage,
    settings,
    queues,
    rowsOf,
    mask,
    stateOf,
    differenceOf(trial, run) {
      const difference = subtractStates(stateOf(trial), stateOf(run));
      const needless = listNeedlessCompensations(trial, run, difference, listUnexpectedRoutes(trial));
      return omitHarmlessRows(difference, trial, run, { ...tolerances, mayCompensate }).concat(
        listRowsOfState(toNetState(needless, mask)),
      );
    },
    listUnexpectedRoutes,
    listCompensatingRoutes(trial, run) {
      const difference = subtractStates(stateOf(trial), stateOf(run));
      // Everything but compensations is excused here, so that the surplus calls remain. The calls that undo them are then looked up.
      const unexcused = omitHarmlessRows(difference, trial, run, { ...tolerances, mayCompensate: () => false });
      const surplus = unexcused.filter(({ source, sign }) => source.kind === 'call' && sign > 0);
      const surplusRoutes = [...new Set(surplus.map(({ table }) => table))];
      return surplusRoutes
        .flatMap((route) => listCompensations(trial, run, route, mayCompensate))
        .map(({ table }) => table);
    },
    replies: learnComparedReplies(index, reader.normalize, stateOf),
    hasEffect({ requests, changes }) {
      if (!requests.every(isAcknowledged)) return false;
      const isBookkeeping = (path: string) => bookkeeping.paths.has(path) || idleQueueTables.has(path);
      return toNetState(omitPaths(flattenChanges(changes), isBookkeeping)).size > 0;
    },
    unsteady: index.settled.map((runs) => findUnsteadiness(runs, maskedStateOf)).find(Boolean),
    bookkeeping: [...bookkeeping.paths].filter((path) => !bookkeeping.visits.includes(path)),
    visits: bookkeeping.visits,
    isUsed: bookkeeping.isUsed,
    isAlwaysChanged: bookkeeping.isAlwaysChanged,
    listContested: bookkeeping.listContested,
    varying: compared.varying,
    noise: index.noise,
    erratic: compared.erratic,
    listUncompared: () => listUncomparedPaths(index, bookkeeping, compared, settings, queues.listUses()),
    listUsedWaivers: () => [
      ...reader.listUsedPatterns(),
      ...(settings.ignore ?? []).filter(queues.isNamedBy),
      ...repeatable.filter((pattern) => [...routes].some((route) => matchesIgnored(pattern, route))),
    ],
  };
}

/** Builds `readRows`. IDs from a stored counter get numbers that no other run has, so that equal runs reveal them like any other ID. */
function createIdAwareReader(index: RunIndex, readPlainRows: (trial: TrialEvent) => ChangedRow[]) {
  const readRenumbered = (trial: TrialEvent) => renumberIds(readPlainRows(trial), index.noise.counters, trial.number);
  const generalizeNames = learnGeneratedNames(index.settled.map((runs) => runs.map(readRenumbered)));
  const rowsByTrial = new Map<TrialEvent, ChangedRow[]>();
  return (trial: TrialEvent) => rowsByTrial.getOrInsertComputed(trial, () => generalizeNames(readRenumbered(trial)));
}

/** Returns the operations that the scenario races with themselves, as in `trials: {races: [[{do: 'book'}, {do: 'book'}]]}`. */
function listSelfRaced({ scenario }: ComparedSystem): string[] {
  const { races = [] }: { races?: WrittenRequest[][] } = Object(scenario).trials ?? {};
  return races.map((pair) => pair.map(operationOfRequest)).flatMap(([a, b]) => (a === b ? a : []));
}

/** Returns the Redis keys, such as `cart:*`, that some read adds and no update adds. They count as caches, so a trial may lack them. */
function findCaches(
  index: RunIndex,
  readRows: (run: TrialEvent) => ChangedRow[],
  hasUpdate: (run: TrialEvent) => boolean,
): Set<string> {
  const listAddedKeys = (runs: readonly TrialEvent[]) =>
    runs.flatMap(readRows).flatMap(({ table, source, sign }) => (source.kind === 'key' && sign > 0 ? table : []));
  const withOneRequest = index.all.filter(({ requests }) => requests.length === 1);
  const addedByReads = listAddedKeys(withOneRequest.filter((run) => !hasUpdate(run)));
  const addedByUpdates = listAddedKeys(withOneRequest.filter(hasUpdate));
  return new Set(addedByReads.filter((key) => !addedByUpdates.includes(key)));
}

/**
 * Builds `stateOf`. Masks alone would hide a line item that refers to the wrong invoice, or a subscription that ends a month early. So
 * `linksOf` adds made-up rows that record which rows share an ID, and `maskOf` replaces a future time by its offset, as in `<time +30d>`.
 * An invoice number that was given out twice becomes `<duplicate INV-7>`, which no serial run has.
 */
function createStateReader(
  { settled, noise }: RunIndex,
  { rowsOf, mask, listIds }: ComparedRows,
  caches: ReadonlySet<string>,
): SerialRuns['stateOf'] {
  // Calls to stubs, replies of reads and caches take no part in links.
  const primaryRowsOf = (trial: TrialEvent) =>
    rowsOf(trial).filter((row) => isStoredRow(row) && !caches.has(row.table));
  const linksOf = learnIdLinks(settled, primaryRowsOf, { mask, listIds });
  const maskOf = learnFutureTimes(settled, rowsOf, mask);
  const duplicatesOf = learnCounterDuplicates(settled.flat(), primaryRowsOf, mask, noise);

  function readState(trial: TrialEvent): NetState {
    const usualMask = maskOf(trial);
    const isDuplicate = duplicatesOf(trial);
    const finalMask: Mask = (path, value) =>
      isDuplicate(path, value) ? `<duplicate ${value}>` : usualMask(path, value);
    return toNetState([...rowsOf(trial), ...linksOf(trial)], finalMask);
  }

  const states = new Map<TrialEvent, NetState>();
  return (trial) => states.getOrInsertComputed(trial, () => readState(trial));
}

/** Compares the first of several equal runs with each of the others: their outcomes first, and then their states. */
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
