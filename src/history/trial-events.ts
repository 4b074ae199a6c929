/**
 * The events that the comparison of a service records. A trial restores the stores, sends one request with a fault or
 * two requests at once, waits until the service has settled, and reads what has changed. A serial run does the same
 * without faults and with one request at a time. The checker `compare` requires each trial to end in the state of some
 * serial run.
 */

/** The section `compare` of a system file. */
export interface CompareSettings {
  ignore?: string[];
  allow?: string[];
  repeatable?: string[];
  /** An older history may have another value, which means false. */
  strict?: boolean;
}

/** The body of the event `trial`: one observation of the state after a trial or a serial run. */
export interface TrialEvent {
  /** Numbers the trials and serial runs. The observations of one trial share it. */
  number: number;
  /**
   * Numbers the rounds. A new round begins if the serial runs of the earlier one proved unusable. Only the last is
   * checked.
   */
  series: number;
  /** The index of the trial's first event. */
  since: number;
  /** The race or fault that the trial tests. It is absent for a serial run. */
  test?: TrialTest | undefined;
  /** In the order in which they were sent. */
  requests: TrialRequest[];
  /**
   * When the state was read, or what special kind of run this is:
   *
   * - `settled`: the service has finished its background work.
   * - `late`: a long wait has followed.
   * - `resent`: the request has been sent again.
   * - `back-to-back`: the second request was sent without waiting for the background work of the first.
   * - `during-work`: the second request was sent while that work was held before a write.
   * - `restarted`: the run has a crash, but no request.
   * - `idle`: the run has neither, and lasts long enough for the members' own timers to fire.
   * - `slowed`: the members' own requests were delayed.
   * - `controlled`: it is no run, and only states the result of the control runs so far, as `noise`.
   */
  stage:
    | 'settled'
    | 'late'
    | 'resent'
    | 'back-to-back'
    | 'during-work'
    | 'restarted'
    | 'idle'
    | 'slowed'
    | 'controlled';
  noise?: KnownNoise;
  /** How the stores differ from the state in which the trial began. */
  changes: StoreChange[];
  /** When the trial began and when its state was read, in ms since 1970 on the members' clock. */
  clock?: [start: number, end: number];
  /** For a serial run, the columns in which it has stored a value that a request of `given` has sent or received, such as the user's name. */
  givenColumns?: string[];
  /** The tables that a test has read with SKIP LOCKED. */
  skipsLocked?: string[];
  /** Why the trial proves nothing. */
  problem?: string | undefined;
  /** Set in a race if the traffic shows that the adapter sent each request only after the previous reply. */
  wasSentInTurn?: true;
  /** Set if a hold was long enough for a lock to expire. It may also make a correct service time out or give up. */
  outlastsLock?: true;
  /** The hold was so long that the clients may have given up. */
  outlastsClients?: true;
  /** Set if the fault has lost a statement for which the client's request waited, so that the service saw it fail. */
  losesAwaitedStep?: true;
}

/** What control runs have shown about the data that differs between equal runs. A column is named with its table, as in `orders.id`. */
export interface KnownNoise {
  /** The columns that get one of a few values at random. With `word`, only the word at that index does. */
  choices: { path: string; word?: number }[];
  /** The columns in which each new row gets the next number of a counter that no restore resets. */
  numbered: string[];
  counters: IdCounter[];
  /** The tables and columns that a timer has changed during one run, and that a patient run of the same requests has left alone. */
  timed?: string[];
}

/** A stored number from which the service takes the IDs of new rows. */
export interface IdCounter {
  /** The name of its table or key, the values of its row's primary key, and its column. */
  name: string;
  row: string;
  column: string;
  /** Where the IDs are stored: a column as `nameColumn` names it, and the index of the word within its values. */
  holders: { column: string; word: number }[];
}

/** One race or fault to try. It may take several trials. */
export interface TrialTest {
  /** The place of its requests in the scenario's `trials`. */
  list: 'races' | 'breaks';
  index: number;
  /** Such as `crash after COMMIT`. All trials of one test share it. */
  name: string;
  /** Set if its two requests do not race. The second gets a fault, and comes before the background work of the first. */
  isEarlyFault?: true;
}

export const TRIAL_OUTCOMES = ['acknowledged', 'refused', 'not-found', 'error', 'timeout'] as const;

export interface TrialRequest {
  /** Equal requests have the same number. */
  id: number;
  operation: string;
  outcome: (typeof TRIAL_OUTCOMES)[number];
  /** The result, or the text of the error. */
  reply: unknown;
  /** The indices of its invocation and its completion. */
  events: [number, number];
  /** Set if it got a refusal that no client retries, and `reply` has no status that shows this. */
  isRejected?: true;
  /** Set if it is only ever sent after the reply to the first request, from which it may take an argument. */
  follows?: true;
  /**
   * Set in an early run: a serial run in which this request has ended before the background work of the first one went on. `id` is the
   * request's usual number, and `step` names the statement or command that the work was to send next.
   */
  overtakes?: { id: number; step: string; lostClaim?: LostClaim };
}

/** A write of a job that has changed nothing in an early run, after which the job has made all of its usual writes. */
export interface LostClaim {
  /** Such as `UPDATE orders`. */
  step: string;
  /** The tables, keys and routes of stubs that the job has then written. */
  writes: string[];
}

/** The body of the event `trials`, which follows the last trial. */
export interface TrialsEvent {
  /** Noun phrases for what was not compared or not tried. */
  omissions: string[];
  /** Set if restoring the stores did not suffice, so that the trials began again with fresh members. */
  neededFreshMembers?: boolean;
  /** The error of the restore, if that was the reason. */
  restoreError?: string;
  /** How many of the serial runs an earlier scenario on the same members has performed. */
  borrowedRuns?: number;
  /** The tests of the last round that missed their step, which further serial runs then lacked too. A timer had sent that step. */
  withdrawn?: TrialTest[];
  /** Why the trials ended early, and the name of the test that had begun last. */
  problem?: string | undefined;
  lastTest?: string | undefined;
}

/** A row as JSON. A number that a double cannot hold is a string. */
export type StoredRow = Record<string, unknown>;

/** How one part of a store differs from its saved state. An updated row is removed and added. */
export interface StoreChange {
  /** The name of a table, a key or a stream, as `compare.ignore` matches it. */
  name: string;
  /**
   * The rows of a stream are a set, because a message may be published twice. All others are a multiset. Trials add two kinds that
   * no store has: a `call` is a request to a stub, and an `answer` is the reply to a read after the trial.
   */
  kind: 'table' | 'key' | 'stream' | 'call' | 'answer';
  /** The columns that identify a row, if they are known. */
  primaryKey?: string[] | undefined;
  /** Set for a Redis list, whose rows look like those of a string or a set. */
  isList?: true | undefined;
  added: StoredRow[];
  removed: StoredRow[];
}
