import type { StoreChange, StoredRow, TrialEvent } from '../../../../history/trial-events.js';
import { sum } from '../../../../support/numbers.js';
import { isRaceTrial, matchesIgnored } from '../../model/trials.js';
import { type ChangedRow, flattenChanges, nameKeyTable, omitPaths, parseEmbeddedJson } from '../state/rows.js';
import type { RunIndex } from '../state/run-index.js';
import type { JobQueue, JobState, QueuePlace } from './job-queue.js';
import { JOB_QUEUES } from './table.js';

/**
 * Separates what a known job queue stores for itself from the service's data. A queue's statistics, logs and finished jobs differ after
 * every retry, although the service is correct. So they are not compared, and a lost or repeated job is found by its effects.
 *
 * A job that has not run has no effects yet, so the jobs that an observation shows are counted:
 *
 * - If the serial runs leave jobs in a place, as with a reminder for tomorrow or a queue without a worker, those jobs are the request's
 *   effect. They are compared, but only by their number and their payload.
 * - Any other job is *left over*. Unless it is dead, the state may still change, so the engine watches it. A job that outlasts the watch
 *   makes a wrong state undecided if its queue is holding it back, and gives a note if the state is right.
 */
export interface QueueData {
  /** Returns the changed rows of an observation. Of a queue's own, only the compared jobs remain. */
  readRows(trial: TrialEvent): ChangedRow[];
  /** Returns whether a change of this observation is to a queue's own table or key. */
  isQueueChange(trial: TrialEvent, change: StoreChange): boolean;
  /** Returns the jobs that a trial has left over. `compare.ignore` does not hide them. */
  listLeftJobs(trial: TrialEvent): LeftJobs[];
  /** Returns the libraries that the observations have shown so far. */
  listUses(): QueueUse[];
  /** Returns whether an entry of `compare.ignore` names some of their data. It is needless then, but no mistake. */
  isNamedBy(pattern: string): boolean;
}

export interface QueueUse {
  library: string;
  /** Its tables and keys that have changed, such as `bull:mail:*`. */
  paths: string[];
}

/** The jobs in one table or key that have one state. */
export interface LeftJobs {
  queue: JobQueue;
  table: string;
  state: JobState;
}

/** A table or key that belongs to a queue. */
interface Owner {
  queue: JobQueue;
  place: QueuePlace;
}

/** A library that the service uses, with one of its namespaces. */
interface Namespace {
  queue: JobQueue;
  /** Undefined if the place does not show where the library's other places are. */
  prefix: string | undefined;
  /** Whether it is in a database. Sidekiq's key `queues` says nothing about a table of that name. */
  hasTables: boolean;
}

/** One job that an observation has added or removed. Its `row` has only the payload. */
type ChangedJob = LeftJobs & { row: ChangedRow };

/** `references` are all observations without a race or a fault. */
export function learnQueueData(references: readonly TrialEvent[], index: RunIndex): QueueData {
  const listNamespaces = (events: readonly TrialEvent[]) =>
    events.flatMap(({ changes }) => changes.flatMap((change) => recognize(change) ?? []));
  const byName = Map.groupBy(listNamespaces(references), ({ queue, prefix }) => `${queue.library} ${prefix}`);
  const known = Array.from(byName.values(), ([first]) => first);
  const ownersByTrial = new Map<TrialEvent, Map<StoreChange, Owner>>();
  const ownersOf = (trial: TrialEvent) =>
    ownersByTrial.getOrInsertComputed(trial, () => findOwners(trial.changes, [...known, ...listNamespaces([trial])]));
  const jobsOf = (trial: TrialEvent) => [...ownersOf(trial)].flatMap(([change, owner]) => listJobs(change, owner));
  const countJobs = (trial: TrialEvent, key: string) =>
    sum(jobsOf(trial).map((job) => (keyOfJobs(job) === key ? job.row.sign : 0)));

  // A periodic job may be under way in any one run, so all repetitions must have left the jobs.
  const compared = new Set(
    index.settled.flatMap((runs) =>
      jobsOf(runs[0])
        .filter(({ state }) => state !== 'dead')
        .map(keyOfJobs)
        .filter((key) => runs.every((run) => countJobs(run, key) > 0)),
    ),
  );
  const listOwned = () => [...references, ...ownersByTrial.keys()].flatMap((trial) => [...ownersOf(trial)]);

  return {
    isNamedBy(pattern) {
      const rows = flattenChanges(listOwned().map(([change]) => change));
      const countCells = (all: ChangedRow[]) => sum(all.map(({ cells }) => cells.length));
      return countCells(omitPaths(rows, (path) => matchesIgnored(pattern, path))) < countCells(rows);
    },
    readRows: (trial) => [
      ...flattenChanges(trial.changes.filter((change) => !ownersOf(trial).has(change))),
      ...jobsOf(trial).flatMap((job) => (compared.has(keyOfJobs(job)) ? job.row : [])),
    ],
    isQueueChange: (trial, change) => ownersOf(trial).has(change),
    listLeftJobs(trial) {
      // Celery counts a job for tomorrow as taken, so one that a crashed worker has taken is a surplus among those that are compared.
      const countExpected = (key: string) =>
        compared.has(key) ? Math.max(0, ...index.find(trial.requests).map((run) => countJobs(run, key))) : 0;
      return [...Map.groupBy(jobsOf(trial), keyOfJobs)].flatMap(([key, [{ queue, table, state }]]) => {
        const isData = compared.has(key) && (state !== 'taken' || isRaceTrial(trial));
        return !isData && countJobs(trial, key) > countExpected(key) ? { queue, table, state } : [];
      });
    },
    listUses() {
      return Array.from(
        Map.groupBy(listOwned(), ([, { queue }]) => queue.library),
        ([library, own]) => ({ library, paths: [...new Set(own.map(([change]) => tableOf(change)))].sort() }),
      );
    },
  };
}

/** One table may hold jobs in all states, so the state is part of the key. */
export const keyOfJobs = ({ table, state }: LeftJobs) => `${state} ${table}`;
const tableOf = ({ kind, name }: StoreChange) => (kind === 'table' ? name : nameKeyTable(name));

/** The engine studies the same changes again after each run. */
const recognized = new WeakMap<StoreChange, (Owner & Namespace) | undefined>();

/** Returns the library that a change proves to be in use, by a name or by fields that no application would choose. */
function recognize(change: StoreChange): (Owner & Namespace) | undefined {
  if (!recognized.has(change)) {
    const [found] = JOB_QUEUES.flatMap((queue) =>
      queue.places.flatMap((place) => {
        const match = place.isCommon ? undefined : matchPlace(place, change.name, change);
        return match ? { queue, place, prefix: match.groups?.prefix, hasTables: change.kind === 'table' } : [];
      }),
    );
    recognized.set(change, found);
  }
  return recognized.get(change);
}

function findOwners(changes: readonly StoreChange[], namespaces: readonly Namespace[]): Map<StoreChange, Owner> {
  const findCommonPlace = (change: StoreChange) =>
    namespaces.flatMap(({ queue, prefix, hasTables }) => {
      if (prefix === undefined || !change.name.startsWith(prefix) || hasTables !== (change.kind === 'table')) return [];
      const place = queue.places.find(
        (one) => one.isCommon && matchPlace(one, change.name.slice(prefix.length), change),
      );
      return place ? { queue, place } : [];
    })[0];
  return new Map(
    changes.flatMap((change) => {
      const owner = recognize(change) ?? findCommonPlace(change);
      return owner ? [[change, owner] as const] : [];
    }),
  );
}

const wholeNames = new Map<RegExp, RegExp>();

function matchPlace(
  { name: pattern, fields, accepts }: QueuePlace,
  name: string,
  change: StoreChange,
): RegExpExecArray | undefined {
  if (change.kind === 'call' || change.kind === 'answer') return undefined;
  const match = wholeNames
    .getOrInsertComputed(pattern, () => new RegExp(`^(?:${pattern.source})$`, `s${pattern.flags}`))
    .exec(name);
  if (match === null || accepts?.(change) === false) return undefined;
  if (fields === undefined) return match;
  const hasFields = (row: StoredRow) => {
    const value = change.kind === 'key' ? Object(parseEmbeddedJson(row.value)) : {};
    return fields.every((field) => field in row || field in value);
  };
  const rows = [...change.added, ...change.removed];
  return rows.length > 0 && rows.every(hasFields) ? match : undefined;
}

function listJobs(change: StoreChange, { queue, place: { jobs } }: Owner): ChangedJob[] {
  if (jobs === undefined) return [];
  const isPayload = (column: string) => queue.payload?.some((pattern) => matchesIgnored(pattern, column));
  const stored = [...change.removed, ...change.added];
  return flattenChanges([change]).flatMap((row, i) => {
    const state = typeof jobs === 'string' ? jobs : jobs(stored[i]);
    if (state === undefined) return [];
    const cells = [
      { column: 'job', position: '', value: state },
      ...row.cells.filter(({ column }) => isPayload(column)),
    ];
    return { queue, table: row.table, state, row: { ...row, cells } };
  });
}
