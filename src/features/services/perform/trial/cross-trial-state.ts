import { canonicalJson } from '../../../../history/json/exact-json.js';
import type { KnownNoise, StoreChange, TrialEvent } from '../../../../history/trial-events.js';
import type { UnmovedCounters } from '../../../clusters/adapter/api/adapter-protocol.js';
import type { DataSource } from '../../plan/unseen-writes.js';
import type { EventRange } from './excerpt.js';
import type { MemberRunPorts } from './member-run-ports.js';
import type { LoneTrace, SerialRequest } from './trial-plans.js';
import { type TrialTraffic, watchTrialTraffic } from './trial-traffic.js';

/**
 * What lasts from one trial to the next: counters, the saved state of the stores, and what has been learned about the service.
 * Scenarios that share their members also share this, so that `book + cancel` can reuse the serial runs of `book + book`.
 */
export interface CrossTrialState {
  /** The numbers of the latest trial and of the latest fault. The faults of trials are numbered after the scenario's own. */
  trialCount: number;
  faultCount: number;
  /** Requests with the same operation and arguments get the same ID, unless they differ in how they relate to the request before them. */
  idOf(step: SerialRequest): number;
  traffic: TrialTraffic;
  /** Set while the stores have a saved state that trials can start from. */
  saved?: SavedState | undefined;
  /** For how many ns fresh members must run before they serve requests, if they have been seen to need that. */
  warmUpTime?: number;
  /** The ID counters that must not be moved to eight digits, because the service then fails. See moved-counters.ts. */
  unmoved?: UnmovedCounters | undefined;
  /**
   * What the members' own timers, such as a periodic cleanup, have changed and sent in the longest run without requests, which lasted
   * `span` ns. It is kept so that later scenarios do not mistake that work for the work of a request.
   */
  timers?: { changes: StoreChange[]; trace: LoneTrace; span: number };
  /** The tables and columns that timers change in the minutes after a request, by its operation. See rare-timers.ts. */
  derivedPaths: Map<string, string[]>;
  /** The random choices and ID counters that experiments have found. `addNoise` extends it, and records it for the checker. */
  noise: KnownNoise;
  /**
   * The columns whose values differ in each run and are known to be generated, not remembered by a member, with the operations for which that
   * was tested. For example, `bookings.code` has `{book}`. variation-controls.ts adds to this and to the next field, so that it tests each once.
   */
  generatedColumns: Map<string, Set<string>>;
  /** The tallies, by the path of their column. */
  tallies: Map<string, Tally>;
  /** The columns that have differed between two fresh starts. */
  columnsDifferingBetweenStarts: Set<string>;
  /** For each operation, the latest longer `wait` that a scenario has needed, and how many more have needed one than have not. */
  neededWaits: Map<string, { wait: number; lead: number }>;
  /** The places and states (`keyOfJobs`) in which a job has outlasted a whole watch. */
  stuckJobs: Set<string>;
  /** How often the trials have prepared their state again from before `given`, on the same members or on fresh ones. */
  preparations: number;
  /** When the latest start of fresh members had ended, in ns. */
  freshStartTime?: number;
  /** Where each table or key that has changed so far was read, by its name. */
  sources: Map<string, DataSource>;
  /** All sessions of a command share this object, so it outlasts these members. */
  givenLimits: GivenLimits;
  /** The serial runs that the current scenario has used. Its history must include them, even if another scenario performed them. */
  usedSerialRuns: RecordedSerialRun[];
}

/** A number that a member counts up in memory. See tallies.ts. */
export interface Tally {
  /** The highest number that the latest run with one has stored. */
  latest?: number;
  /** How far each run has advanced it, by the run's number. That is too high if a request has used a number without storing it. */
  advances: Map<number, number>;
}

/** What is known about `given`, the requests that set up the service. It also holds for the members that start later. */
export interface GivenLimits {
  /** For each operation whose token has expired: at which age in ns `given` is sent again. */
  maxAges?: ReadonlyMap<string, number>;
  /** Set if it has failed on members that had served it before. */
  isUnrepeatable?: boolean;
}

/** What is known about the saved copy of the stores, to which each trial resets them. The copy itself is not held here. */
export interface SavedState {
  /** What could not be saved, as phrases for the report's list of what was not tested. */
  omissions: string[];
  /**
   * The serial runs from this state that a later scenario need not repeat. The key lists the IDs of their requests, such as `1,2` for
   * `book` and then `cancel`. The value has the repetitions of that run.
   */
  serialRuns: Map<string, RecordedSerialRun[]>;
}

export interface RecordedSerialRun {
  /** Its replies, and how it has changed the stores. */
  observation: TrialEvent;
  /** Its traffic, from which the steps of its request are read. */
  trace: LoneTrace;
  /** The indexes of its events in the history. */
  range: EventRange;
}

/**
 * Returns the number that is added to the databases' sequences when the stores are saved: 0, 1000, 2000 and so on for successive preparations, and
 * then 0 again, to stay within their ranges. IDs that are equal after two starts would look like something that a member computes.
 */
export function idOffsetOf({ preparations }: CrossTrialState): number {
  return (1000 * preparations) % 100_000;
}

export function createCrossTrialState(
  { run, members }: MemberRunPorts,
  givenLimits: GivenLimits = {},
): CrossTrialState {
  const ids = new Map<string, number>();
  return {
    trialCount: 0,
    faultCount: run.scenario.faults.length,
    idOf: ({ operation, arguments: args, follows = false, overtakes }) =>
      ids.getOrInsertComputed(
        canonicalJson([operation, args, follows, overtakes?.step.name ?? '']),
        () => ids.size + 1,
      ),
    traffic: watchTrialTraffic(members.wire),
    derivedPaths: new Map(),
    noise: { choices: [], numbered: [], counters: [] },
    generatedColumns: new Map(),
    columnsDifferingBetweenStarts: new Set(),
    tallies: new Map(),
    neededWaits: new Map(),
    stuckJobs: new Set(),
    preparations: 0,
    sources: new Map(),
    givenLimits,
    usedSerialRuns: [],
  };
}
