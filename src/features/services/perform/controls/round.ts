import { findReportedError } from '../../../../history/error-table.js';
import type { KnownNoise, StoreChange, TrialEvent, TrialRequest, TrialTest } from '../../../../history/trial-events.js';
import type { OperationStep } from '../../../../scenario/scenario.js';
import { findAnomaly, isFailingAnomaly } from '../../compare/compare-trial.js';
import { isAcknowledged, studySerialRuns, type Unsteadiness } from '../../compare/serial-runs.js';
import { flattenChanges, flattenReply, pathOfCell } from '../../compare/state/rows.js';
import { subtractStates } from '../../compare/state/states.js';
import type { TrialTask } from '../trial/task.js';
import type { LoneTrace, SerialRequest } from '../trial/trial-plans.js';
import type { PerformedTrial, TrialMode, TrialRunner } from '../trial/trial-runner.js';
import { followTallies } from './tallies.js';

/**
 * The state of a round, and how its observations are recorded. A round is all serial runs and trials of one attempt at a scenario. If
 * it proves unusable, as when two equal serial runs leave different data, a new round begins with nothing known.
 *
 * An observation is one read of the state after a trial, and becomes one event of the history. A transfer that met a crash may have
 * several: one when the service has settled, and later ones that show whether it has repaired the balance.
 *
 * A test is a named race or fault, such as "crash after COMMIT". An observation that belongs to no test is a reference: it shows what
 * the service does normally, and the observations of tests are compared with it. The functions at the end look up serial runs.
 *
 * The caller calls `beginRound` once. It then performs each serial run or trial itself, and passes the result to `observeTrial`, which
 * adds the `changes` to the stores. A serial run of `book` gives this reference, with some fields left out:
 *
 *   {number: 7, series: 1, stage: 'settled', requests: [{id: 1, operation: 'book', outcome: 'acknowledged', reply: {seat: 3}}],
 *    changes: [{kind: 'table', name: 'bookings', added: [{seat: 3}], removed: []}]}
 *
 * `number` counts the trials and serial runs, and `series` is the round's number. Equal requests have the same `id`.
 *
 * A control is an extra run that explains why equal serial runs differ. Noise is the harmless variation that controls have found, such as a
 * random choice or an ID counter. Fresh members are processes of the service that are started anew for each trial.
 */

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
  /** The second requests of its early runs. */
  earlyRequests: SerialRequest[];
  /** The outlines of its pairs so far. See redundant-races.ts. */
  racedOutlines: Set<string>;
  /** The IDs of the requests that have been run with delays. */
  slowedRequests: Set<number>;
  /** The IDs of the requests whose numbers have been tested for being ID counters. */
  searchedForCounters: Set<number>;
  /** The columns that need two fresh starts, if this is a dry run, which makes none. */
  postponedColumns: Set<string>;
  /**
   * Whether a serial run that times out is repeated, because in real time that may be chance. It becomes false at the first test, which
   * may leave the service stuck, and when a timeout has been recorded despite the repetitions.
   */
  repeatsTimeouts: boolean;
  /** The tests that were given up, because further serial runs have lacked their step too. */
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
  if (crossTrial.timers !== undefined && !usesFreshMembers) {
    const { changes } = crossTrial.timers;
    record(round, { number: ++crossTrial.trialCount, series: number, since: 0, requests: [], stage: 'idle', changes });
  }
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
  const { crossTrial } = round.runner;
  const noRun = { number: ++crossTrial.trialCount, series: round.number, since: 0, requests: [], changes: [] };
  record(round, { ...noRun, stage: 'controlled', noise: structuredClone(crossTrial.noise) });
}

/**
 * Reads the state after a trial, and records it in the history. `stage` says when it is read, such as `settled` or `late`, or names
 * a special kind of run, such as `slowed`. Without `test`, the observation becomes a reference.
 */
export function* observeTrial(
  round: Round,
  trial: PerformedTrial,
  stage: TrialEvent['stage'],
  test?: TrialTest,
): TrialTask<TrialEvent> {
  const observed = yield* readTrialState(round, trial, stage);
  const answered = markRefusalsInBody(round, trial.requests);
  const requests = test ? markRedirectRefusals(round, { ...observed, requests: answered }) : answered;
  const { given } = round.runner.ports.context.results!;
  const isSingleReference = test === undefined && requests.length === 1;
  const givenColumns = isSingleReference ? findGivenColumns(given, observed.changes) : [];
  return record(round, { ...observed, requests, test, ...(givenColumns.length > 0 && { givenColumns }) });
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
  if (stage !== 'late' && stage !== 'resent') followTallies(runner.crossTrial, serial, observation);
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

export function markRefusalsInBody(round: Round, requests: readonly TrialRequest[]): TrialRequest[] {
  return requests.map((request) => (isRefusalInBody(round, request) ? { ...request, outcome: 'refused' } : request));
}

/**
 * GraphQL and JSON-RPC refuse with status 200 and an error in the body. That counts as a refusal only if the request gets no such
 * error when it runs alone, because otherwise the error may be a mere warning. A request that `follows` another never runs alone.
 */
function isRefusalInBody({ serial }: Round, request: TrialRequest): boolean {
  const hasError = ({ reply }: TrialRequest) => findReportedError(reply) !== undefined;
  const [alone] = serial.find([request]);
  const isUnusual = request.follows || (alone !== undefined && !hasError(alone.requests[0]));
  return isAcknowledged(request) && hasError(request) && isUnusual;
}

/** A redirect that may report a failure remains an acknowledgment if the state agrees with that. */
function markRedirectRefusals(round: Round, observation: TrialEvent): TrialRequest[] {
  const { serial } = round;
  const isRefusal = (request: TrialRequest) =>
    isOtherRedirect(round, request, observation) &&
    isFailingAnomaly(findAnomaly([{ ...observation, stage: 'settled' }], serial));
  return observation.requests.map((request) => (isRefusal(request) ? { ...request, outcome: 'refused' } : request));
}

/**
 * A form reports a failure by a redirect too, as to `/invalid-link`. So a redirect acknowledges a request only if its reply, which includes
 * its `Location`, is one that the request gets in a serial run.
 */
function isOtherRedirect({ serial, references }: Round, request: TrialRequest, trial: TrialEvent): boolean {
  const { status } = Object(request.reply);
  if (!isAcknowledged(request) || !(status >= 300 && status < 400)) return false;
  const isUsualIn = (run: TrialEvent) =>
    run.requests.some(
      (one) => (one.overtakes ?? one).id === request.id && serial.replies.areEqual(request, trial, one, run),
    );
  return !references.some(isUsualIn);
}

/**
 * Returns the columns in which a request has stored a value that the setup requests (`given`) sent or received, such as a user's ID.
 * The checker takes such a value to have one owner, so two requests must not both succeed in writing it.
 */
function findGivenColumns(given: unknown, changes: readonly StoreChange[]): string[] {
  // Flattening turns a value into cells, one for each field. A flag or a short value may be equal by chance, so it is left out.
  const distinctive = flattenReply('given', given).cells.filter(
    ({ value }) => typeof value !== 'boolean' && `${value}`.length > 2,
  );
  const givenValues = new Set(distinctive.map(({ value }) => `${value}`));
  const addedRows = flattenChanges(changes).filter(({ sign }) => sign > 0);
  const columns = addedRows.flatMap((row) =>
    row.cells.flatMap((cell) => (givenValues.has(`${cell.value}`) ? pathOfCell(row, cell) : [])),
  );
  return [...new Set(columns)];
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
