/**
 * A round is one attempt at a scenario: first its serial runs, and then its trials. This file holds what the round has learned so far.
 *
 * After each run, the stores are read. That read is an observation, and becomes one event of the history. An observation of a test,
 * which is a named race or fault, is compared with the others. Those others are the references, and show what the service does normally.
 *
 * For example, a round that races `book` against itself records:
 *
 *   the caller performs    and calls                                  observation              the round then knows
 *   book                   observeTrial(round, run, 'settled')        bookings + {seat: 3}     what one request does
 *   book, once more        observeTrial(round, run, 'settled')        bookings + {seat: 3}     that serial runs repeat
 *   book, then book        observeTrial(round, run, 'settled')        bookings + {seat: 3}     that the second is refused
 *   both at once           observeTrial(round, run, 'settled', test)  two rows for seat 3      nothing new: a test is no reference
 *
 * No reference has two such rows, so the checker reports the last observation. It learns that from the history alone. The round repeats
 * its analysis of the references in `serial`, so that the caller can decide what to run next.
 *
 * Had the second run booked seat 5, the caller would add controls: extra runs that explain why equal serial runs differ. Harmless
 * variation, such as a random choice or an ID counter, is noise, and goes to `addNoise`. Otherwise one of the errors below ends the
 * round. The next one begins without references, perhaps with fresh members, which are started anew for each trial.
 */

import type { KnownNoise, StoreChange, TrialEvent, TrialTest } from '../../../../history/trial-events.js';
import type { OperationStep } from '../../../../scenario/scenario.js';
import { studySerialRuns, type Unsteadiness } from '../../compare/serial-runs.js';
import { flattenChanges, flattenReply, pathOfCell } from '../../compare/state/rows.js';
import { subtractStates } from '../../compare/state/states.js';
import type { TrialTask } from '../trial/task.js';
import type { LoneTrace, SerialRequest } from '../trial/trial-plans.js';
import type { PerformedTrial, TrialMode, TrialRunner } from '../trial/trial-runner.js';
import { markRedirectRefusals, markRefusalsInBody } from './hidden-refusals.js';
import { followTallies } from './tallies.js';

/** The requests of a serial run, such as `[book, cancel]`. The empty order is the idle run. */
export type Order = readonly OperationStep[];

/** The fields of the mode keep the values with which the round began, even if the runner's wait is shortened later. */
export interface Round extends TrialMode {
  /** Counts from 1. The history calls it `series`. */
  number: number;
  runner: TrialRunner;
  /** The observations that belong to no test, which are mostly those of serial runs. */
  references: TrialEvent[];
  /** The checker's analysis of `references`: which states are allowed, and which values are masked. */
  serial: ReturnType<typeof studySerialRuns>;
  /** The traces of the serial runs, by `keyOfSerialRun`. A list has one trace for each repetition. */
  traces: Map<string, LoneTrace[]>;
  /** For how many ns a serial run has been watched for late changes after it had settled, by `keyOfSerialRun`. */
  watchedFor: Map<string, number>;
  /**
   * In an early run, the second request is sent while the background job of the first is held, as when `cancel` precedes the job of
   * `order`. These are the second requests of such runs. See early-runs.ts.
   */
  earlyRequests: SerialRequest[];
  /** One key for each pair that was raced. Pairs that differ only in their values share a key, and are raced once. */
  racedOutlines: Set<string>;
  /** The IDs of the requests that have been run with delays, which shows whether a stored number is a duration. */
  slowedRequests: Set<number>;
  /** The IDs of the requests for which it has been tested whether the numbers that they store come from an ID counter. */
  searchedForCounters: Set<number>;
  /** The columns that may be ignored as noise only after a test with two fresh starts of the members. A dry run just lists them. */
  postponedColumns: Set<string>;
  /**
   * Whether a serial run that times out is repeated, because in real time that may be chance. It becomes false at the first test, which
   * may leave the service stuck, and when a timeout has been recorded despite the repetitions.
   */
  repeatsTimeouts: boolean;
  /** The tests that were given up, because not every serial run has the step at which they should intervene. */
  withdrawn: TrialTest[];
  /** The index of the latest observation in the history. */
  lastEvent: number;
}

/** Equal serial runs differ, so the round is unusable. */
export class UnsteadyError extends Error {
  constructor(readonly unsteadiness: Unsteadiness) {
    super('the serial runs do not repeat');
  }
}

/** A member remembers earlier runs, as with a cached balance that a restore does not reset. Only fresh members can help. */
export class RememberedError extends UnsteadyError {}

/** A control has changed the state from which trials start, so the same attempt must begin a new round. */
export class NewRoundError extends Error {}

export function beginRound(runner: TrialRunner, number: number): Round {
  const { crossTrial } = runner;
  const { usesFreshMembers, repeatsGiven = false, wait } = runner.mode();
  const round: Round = {
    number,
    runner,
    usesFreshMembers,
    repeatsGiven,
    wait,
    references: [],
    serial: studyReferences(runner, []),
    traces: new Map(),
    watchedFor: new Map(),
    earlyRequests: [],
    racedOutlines: new Set(),
    slowedRequests: new Set(),
    searchedForCounters: new Set(),
    postponedColumns: new Set(),
    repeatsTimeouts: runner.pace.isRealTime,
    withdrawn: [],
    lastEvent: 0,
  };
  // What the members' own timers change is known from an earlier round or scenario, and is still true. So it is
  // recorded as an idle run of this round, which saves watching the members again.
  if (crossTrial.timers !== undefined && !usesFreshMembers)
    record(round, { ...numberEmptyRun(round), stage: 'idle', changes: crossTrial.timers.changes });
  if (hasEntries(crossTrial.noise)) recordNoise(round);
  return round;
}

/** Adds what a control has shown. It holds for all later rounds and scenarios on these members. */
export function addNoise(round: Round, found: Partial<KnownNoise>): void {
  if (!hasEntries(found)) return;
  const { noise } = round.runner.crossTrial;
  noise.choices.push(...(found.choices ?? []));
  noise.numbered.push(...(found.numbered ?? []));
  if (found.timed?.length) noise.timed = [...(noise.timed ?? []), ...found.timed];
  for (const counter of found.counters ?? []) {
    // Several operations may take their IDs from one counter.
    const known = noise.counters.find(
      ({ name, row, column }) => name === counter.name && row === counter.row && column === counter.column,
    );
    if (known) known.holders.push(...counter.holders);
    else noise.counters.push(counter);
  }
  recordNoise(round);
}

function hasEntries(noise: Partial<KnownNoise>): boolean {
  return Object.values(noise).some(({ length }) => length > 0);
}

function recordNoise(round: Round): void {
  const noise = structuredClone(round.runner.crossTrial.noise);
  record(round, { ...numberEmptyRun(round), changes: [], stage: 'controlled', noise });
}

/** The checker reads only observations, so what is known without a run is recorded as a run without requests. */
function numberEmptyRun({ runner, number }: Round) {
  return { number: ++runner.crossTrial.trialCount, series: number, since: 0, requests: [] };
}

/**
 * Reads the state after a trial, and records it in the history. `stage` says when it is read, such as `settled` or `late`, or names
 * a special kind of run, such as `slowed`. Without `test`, the observation becomes a reference. A trial may be observed several times,
 * as when later reads show whether the service has repaired a balance after a crash.
 */
export function* observeTrial(
  round: Round,
  trial: PerformedTrial,
  stage: TrialEvent['stage'],
  test?: TrialTest,
): TrialTask<TrialEvent> {
  const observed = yield* readTrialState(round, trial, stage);
  const observation: TrialEvent = { ...observed, requests: markRefusalsInBody(round, trial.requests), test };
  if (test !== undefined) {
    // A redirect that no reference has may be a refusal, such as one to an error page. Only a test can have such a redirect.
    observation.requests = markRedirectRefusals(round, { ...observed, requests: observation.requests });
  } else if (observation.requests.length === 1) {
    // Only a request that ran alone shows which columns it writes itself.
    const givenColumns = findGivenColumns(round.runner.ports.context.results!.given, observed.changes);
    if (givenColumns.length > 0) observation.givenColumns = givenColumns;
  }
  return record(round, observation);
}

/** Reads the state after a trial, without recording it. The trial's end becomes the time of this read. */
export function* readTrialState(
  { runner, number, serial }: Round,
  trial: PerformedTrial,
  stage: TrialEvent['stage'],
): TrialTask<TrialEvent> {
  const changes = yield* runner.state.read();
  const observation: TrialEvent = {
    ...trial,
    series: number,
    stage,
    changes,
    clock: [trial.clock![0], runner.readClock()],
  };
  // A tally is a stored number that a member counts up in memory. How far each run advances it can show a lost update, so it is
  // noted once for each run, at the first read.
  const isFurtherRead = stage === 'late' || stage === 'resent';
  if (!isFurtherRead) followTallies(runner.crossTrial, serial, observation);
  return observation;
}

function record(round: Round, observation: TrialEvent): TrialEvent {
  round.lastEvent = round.runner.ports.run.record({ v: 'run', k: 'trial', body: JSON.stringify(observation) });
  if (observation.test !== undefined || hasTimeout(observation)) round.repeatsTimeouts = false;
  if (observation.test === undefined) addReference(round, observation);
  return observation;
}

/** Adds a reference without recording an event, and repeats the checker's analysis with it. */
export function addReference(round: Round, observation: TrialEvent): void {
  round.references.push(observation);
  round.serial = studyReferences(round.runner, round.references);
}

/** Shared members have the header of their first scenario, but the checker will get that of the current one. */
function studyReferences({ ports: { run } }: TrialRunner, references: readonly TrialEvent[]) {
  return studySerialRuns(references, { ...run.header, scenario: run.scenario.source });
}

/**
 * Returns the columns in which a request has stored a value that the setup requests (`given`) sent or received, such as a user's ID.
 * The checker takes such a value to have one owner, so two requests must not both succeed in writing it.
 */
function findGivenColumns(given: unknown, changes: readonly StoreChange[]): string[] {
  // Flattening turns a value into cells, one for each field.
  const givenValues = flattenReply('given', given).cells.map(({ value }) => value);
  const distinctive = new Set(givenValues.filter(isDistinctive).map(String));
  const addedRows = flattenChanges(changes).filter(({ sign }) => sign > 0);
  const columns = new Set<string>();
  for (const row of addedRows)
    for (const cell of row.cells) if (distinctive.has(String(cell.value))) columns.add(pathOfCell(row, cell));
  return [...columns];
}

/** A flag or a short value may be equal to another by chance. */
function isDistinctive(value: unknown): boolean {
  return typeof value !== 'boolean' && String(value).length > 2;
}

export function hasTimeout({ requests }: PerformedTrial): boolean {
  return requests.some(({ outcome }) => outcome === 'timeout');
}

const ATTEMPTS_AFTER_TIMEOUT = 2;

/** On a busy machine, a request may time out by chance. Equal runs would then differ and end the round, so the attempt is repeated. */
export function* retryAfterTimeout<Run extends PerformedTrial>(
  round: Round,
  attempt: () => TrialTask<Run>,
): TrialTask<Run> {
  for (let retriesLeft = round.repeatsTimeouts ? ATTEMPTS_AFTER_TIMEOUT : 0; ; retriesLeft--) {
    const run = yield* attempt();
    if (retriesLeft === 0 || !hasTimeout(run)) return run;
    round.runner.state.omissions.add('serial runs that timed out, and were repeated');
  }
}

export function haveDifferentStates({ serial }: Round, a: TrialEvent, b: TrialEvent): boolean {
  return subtractStates(serial.stateOf(a), serial.stateOf(b)).length > 0;
}

export function keyOfSerialRun({ runner }: Round, order: Order): string {
  return order.map(runner.crossTrial.idOf).join();
}

/** Returns the round's own list of the order's traces, to which the caller may append. */
export function tracesOf(round: Round, order: Order): LoneTrace[] {
  return round.traces.getOrInsertComputed(keyOfSerialRun(round, order), () => []);
}

/** Returns the observations of the serial runs with exactly these requests. */
export function findSerialRuns({ runner, serial }: Round, order: Order) {
  return serial.find(order.map((step) => ({ id: runner.crossTrial.idOf(step) })));
}
