import type { StoreChange } from './store-changes.js';

/** The section `compare` of a system file. */
export interface CompareSettings {
  ignore?: string[];
  allow?: string[];
  repeatable?: string[];
  strict?: boolean | 'errors';
}

/** The body of the event `trial`: one look at the state after a trial. */
export interface TrialEvent {
  /** Counts the trials of a run. One that is watched for longer has several events. */
  number: number;
  /** Counts the attempts to get serial runs that repeat. Only the last is checked. */
  series: number;
  /** The index of the trial's first event. */
  since: number;
  /** Absent for a serial run. */
  test?: TrialTest | undefined;
  /** In the order in which they were sent. */
  requests: TrialRequest[];
  /**
   * `late` follows a long wait, and `resent` a repetition of the request. A `back-to-back` run settles only after both requests.
   * A `restarted` one has a crash, but no request. An `idle` one has neither, and is long enough for the members' own timers.
   * In a `slowed` one, the members' own requests are delayed.
   */
  stage: 'settled' | 'late' | 'resent' | 'back-to-back' | 'restarted' | 'idle' | 'slowed';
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
  /** Set if the fault has lost a statement for which the client's request waited, so that the service saw it fail. */
  losesAwaitedStep?: true;
}

/** Returns whether both requests of a race were in progress at some moment. */
export function hasOverlap({ requests, wasSentInTurn }: Pick<TrialEvent, 'requests' | 'wasSentInTurn'>): boolean {
  const lastInvocation = Math.max(...requests.map(({ events: [invocation] }) => invocation));
  return !wasSentInTurn && requests.every(({ events: [, completion] }) => completion > lastInvocation);
}

/** The `problem` of a trial whose fault or hold did not hit. */
export const STEP_NOT_REACHED = 'its step was not reached';

/** Among the omissions of a run that has skipped a broker's timeout. */
export const EARLY_REDELIVERY = 'what expires before a redelivery, which trials in real time ask for early';

export interface TrialTest {
  /** The place of its requests in the scenario's `trials`. */
  list: 'races' | 'breaks';
  index: number;
  /** Such as `crash after COMMIT`. The attempts at one test share it. */
  name: string;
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
  /** Why the trials ended early, and the name of the test that had begun last. */
  problem?: string | undefined;
  lastTest?: string | undefined;
}

/** A request of `trials`, as the scenario in a history's header has it. */
export interface WrittenRequest {
  do: string | object;
}

export function operationOfRequest({ do: request }: WrittenRequest): string {
  return typeof request === 'string' ? request : Object.keys(request)[0];
}

/** In the name of a finding, this takes the place of the second operation. */
export const FAULT_PARTNER = 'fault';

/** Returns the name by which `compare.allow` accepts the findings of one broken request, or of two that race. */
export function nameTrialSubject(operations: readonly string[]): string {
  return (operations.length === 1 ? [operations[0], FAULT_PARTNER] : operations.toSorted()).join(' + ');
}

export function listWaiverParts(waiver: string): string[] {
  return waiver.split('+').map((part) => part.trim());
}

/** The two parts of a waiver may be in either order. */
export function findWaiver({ allow = [] }: CompareSettings, subject: string): string | undefined {
  const keyOf = (name: string) => listWaiverParts(name).sort().join();
  return allow.find((waiver) => keyOf(waiver) === keyOf(subject));
}

/** Returns whether an entry of `compare.ignore` is this name, or what the name is a part of. `*` stands for any text. */
export function matchesIgnored(pattern: string, name: string): boolean {
  const parts = pattern.split('*').map((part) => part.replace(/[^\w\s]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}(?:$|\\.)`, 's').test(name);
}

/** Whether the trials of a scenario only screen, with short waits. */
export function isHurriedRun(
  { trials }: { trials?: { first?: string; fresh?: boolean } | undefined },
  host: string,
): boolean {
  return host !== 'sim' && trials?.first === undefined && !trials?.fresh;
}
