import { isUpdateRequest } from '../../../../checkers/compare/serial-runs.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import type { StoreChange } from '../../../history/store-changes.js';
import { groupByKey } from '../../../support/collections.js';
import { createStepExecutor, stepExecutorPortsOf } from '../../run/drivers/steps.js';
import type { OperationStep, Scenario, ScenarioStep } from '../../scenario/scenario.js';
import { serviceWaitsOf } from '../waits.js';
import { type CrossTrialState, createCrossTrialState } from './cross-trial-state.js';
import type { RowRange } from './excerpt.js';
import { createTrials, type PreparedTrials } from './run-trials.js';
import { createStoreMarks, type StoreMarks, UnusableMembersError } from './store-marks.js';
import { awaitCallback, type TrialTask } from './task.js';
import { readStoreChanges, type TrialPorts, toTrialRequest } from './trial-ports.js';
import { repeatUntilServed } from './unserved-requests.js';
import {
  addWitness,
  findFailingWitness,
  listOperationsToCheck,
  type Witnesses,
  type WitnessPorts,
} from './witnesses.js';

/**
 * Serves many scenarios with members that have started once. Between two scenarios, such as `book + book` and `book + cancel`, the
 * stores are rewound to the state after `given`, the requests that set up the service. Each scenario returns the ranges of events that
 * make up its own history, which is an excerpt of the members' whole history.
 *
 * Rewinding does not reset a member's memory. So when an operation has done nothing, its witness is sent again: steps in which it has
 * worked on these members before. If they work only after a new `given`, its tokens have expired, and the scenario is repeated. If
 * they do not work even then, the members are unusable, and the scenario needs new ones.
 */

/** How a scenario has ended. */
export interface SharedOutcome {
  /** When its steps began and ended, in ns. */
  window?: { start: number; end: number };
  /** The tables and keys that its steps have changed. */
  changed?: string[];
  /** The events for its excerpt. Absent with `isLast`, because those with which the run ends belong to it too. */
  rows?: RowRange[];
  /** Set if the members must not serve another scenario. */
  isLast?: boolean;
}

/** What lasts from one scenario to the next. */
interface SharedState {
  ports: TrialPorts;
  crossTrial: CrossTrialState;
  marks: StoreMarks;
  witnesses: Witnesses;
  /** The events of the members' start, which every excerpt includes. */
  startRows: RowRange;
  /** The first event that belongs to no earlier scenario. */
  nextRow: number;
  describeStage(): string;
}

export type SharedMembers = ReturnType<typeof shareMembers>;

/** Call this when the members have started, and before `given`. */
export function shareMembers(ports: TrialPorts) {
  const crossTrial = createCrossTrialState(ports);
  const startEnd = ports.context.eventCount();
  const shared: SharedState = {
    ports,
    crossTrial,
    marks: createStoreMarks(ports, crossTrial),
    witnesses: { byOperation: new Map(), suspects: new Map() },
    startRows: [0, startEnd],
    nextRow: startEnd,
    describeStage: () => 'preparing the state',
  };
  return {
    /** Sends the steps of a scenario without trials. Only the changes of the steps from the index `changesFrom` on are reported. */
    trace: (scenario: Scenario, changesFrom?: number) => serve(shared, () => trace(shared, scenario, changesFrom)),
    /** Runs the trials of a scenario. */
    compare: (scenario: Scenario) => serve(shared, () => compare(shared, scenario)),
    /** Returns whether the state after the scenario's serial runs stays as it is for a long time. */
    *watchSerialRuns(scenario: Scenario): TrialTask<boolean> {
      const trials = yield* prepareTrials(shared, scenario);
      const isSteady = trials !== undefined && (yield* trials.watchSerialRuns());
      beginNextExcerpt(shared);
      return isSteady;
    },
    listRows: () => listExcerptRows(shared),
    describeStage: () => shared.describeStage(),
  };
}

/** Runs `trace` or `compare`, and makes sure that no earlier scenario has spoiled it. Throws UnusableMembersError. */
function* serve(shared: SharedState, task: () => TrialTask<SharedOutcome>, mayRepeat = true): TrialTask<SharedOutcome> {
  const { ports, marks, witnesses } = shared;
  const wereUsed = marks.areUsed();
  witnesses.suspects.clear();
  const outcome = yield* task();
  ports.members.reviewAdapter(true);
  if (outcome.isLast) return outcome;
  const rows = listExcerptRows(shared);
  const ageOfGiven = marks.ageOfGiven();

  const operations = wereUsed ? listOperationsToCheck(witnesses) : [];
  const failing = yield* findFailingWitness(witnesses, operations, createWitnessPorts(shared, false));
  let hasGivenExpired = false;
  if (failing !== undefined && mayRepeat && ports.run.scenario.given !== undefined) {
    const stillFailing = yield* findFailingWitness(witnesses, [failing], createWitnessPorts(shared, true));
    hasGivenExpired = stillFailing === undefined;
  }
  beginNextExcerpt(shared);
  if (ports.members.hasExit()) throw new UnusableMembersError('a member has exited between two scenarios');
  if (failing === undefined) return { ...outcome, rows };
  if (!hasGivenExpired)
    throw new UnusableMembersError(`"${failing}" worked at first, but not after the stores were restored`);
  marks.renewGivenSooner(ageOfGiven);
  return yield* serve(shared, task, false);
}

function createWitnessPorts({ ports, marks }: SharedState, renewsGiven: boolean): WitnessPorts {
  return {
    *replay(steps) {
      yield* marks.rewind(renewsGiven);
      return yield* sendSteps(ports, steps);
    },
    *hasChangedState() {
      return (yield* readStoreChanges(ports, UnusableMembersError)).length > 0;
    },
    shortWait: serviceWaitsOf(ports.context.isRealTime).betweenRequests,
  };
}

function* trace(shared: SharedState, { steps = [] }: Scenario, changesFrom = 0): TrialTask<SharedOutcome> {
  const { ports, witnesses } = shared;
  const hasPreparingSteps = changesFrom > 0;
  const sent = yield* rewindAndSend(shared, hasPreparingSteps ? steps.slice(0, changesFrom) : steps);
  if (sent === undefined) return { isLast: true };
  const before = hasPreparingSteps ? yield* readStoreChanges(ports, UnusableMembersError) : [];
  const acknowledged = hasPreparingSteps ? yield* sendSteps(ports, steps.slice(changesFrom)) : sent.acknowledged;
  const window = { start: sent.start, end: ports.context.now() };
  if (ports.members.hasExit()) return { window, isLast: true };
  const after = yield* readStoreChanges(ports, UnusableMembersError);
  for (const [operation, isAcknowledged] of acknowledged) {
    if (isAcknowledged) addWitness(witnesses, operation, { steps, hasChangedState: after.length > 0 });
    else witnesses.suspects.set(operation, 'refused');
  }
  shared.crossTrial.traffic.beginTrial();
  return { window, changed: listDifferingNames(before, after) };
}

/** Returns the tables and keys whose change is in only one of the lists. A request may undo an earlier change, as a cancellation does. */
function listDifferingNames(before: readonly StoreChange[], after: readonly StoreChange[]): string[] {
  const byText = groupByKey([...before, ...after], canonicalJson);
  return [...new Set([...byText.values()].flatMap((equal) => (equal.length === 1 ? equal[0].name : [])))];
}

function* compare(shared: SharedState, scenario: Scenario): TrialTask<SharedOutcome> {
  const { ports, marks, witnesses } = shared;
  const wereUsed = marks.areUsed();
  const trials = yield* prepareTrials(shared, scenario);
  if (trials === undefined) return { isLast: true };
  shared.describeStage = trials.describeStage;
  const { problem, neededFreshMembers } = yield* trials.perform();

  const { races, breaks, wait } = scenario.trials!;
  const finalWait = { wait: wait ?? serviceWaitsOf(ports.context.isRealTime).shortest };
  for (const request of [...races.flat(), ...breaks])
    noteWitnessOrSuspect(shared, request, [...(scenario.steps ?? []), request, finalWait]);
  if (neededFreshMembers || ports.members.hasExit()) return { isLast: true };
  if (wereUsed && problem !== undefined) throw new UnusableMembersError(`an earlier scenario may be why ${problem}`);
  // Only the very first request may have shown the cause, such as a wrong password.
  const hasNothingWorked = witnesses.byOperation.size === 0 && witnesses.suspects.size > 0;
  if (wereUsed && hasNothingWorked) throw new UnusableMembersError('no request has worked on them');
  return { isLast: problem !== undefined };
}

/** Decides by the latest serial run that had only this request. `steps` would repeat that run. */
function noteWitnessOrSuspect(shared: SharedState, request: OperationStep, steps: ScenarioStep[]): void {
  const { ports, crossTrial, witnesses } = shared;
  const { operation } = request;
  const alone = crossTrial.usedSerialRuns.findLast(
    ({ observation: { requests } }) => requests.length === 1 && requests[0].id === crossTrial.idOf(request),
  );
  if (alone === undefined) return;
  const { requests, changes } = alone.observation;
  if (requests[0].outcome !== 'acknowledged') {
    if (!witnesses.suspects.has(operation)) witnesses.suspects.set(operation, 'refused');
    return;
  }
  addWitness(witnesses, operation, { steps, hasChangedState: changes.length > 0 });
  if (changes.length === 0 && isUpdateRequest(ports.run.header, requests[0]))
    witnesses.suspects.set(operation, 'unchanged');
}

/** Brings the stores into the state from which the trials of a scenario start. Returns undefined if `given` has failed. */
function* prepareTrials(shared: SharedState, scenario: Scenario): TrialTask<PreparedTrials | undefined> {
  const { ports, marks } = shared;
  const { steps = [], limits } = scenario;
  const key = canonicalJson(Object(scenario.source).steps ?? []);
  const wereUsed = marks.areUsed();
  function* prepare(mustRenewGiven?: boolean): TrialTask<boolean> {
    const sent = yield* rewindAndSend(shared, steps, mustRenewGiven);
    if (sent !== undefined) marks.rememberSteps(key, sent.firstRow);
    return sent !== undefined;
  }
  function* prepareAnew(): TrialTask {
    yield* prepare(true);
  }

  ports.members.settling.setPatience(limits.patience ?? limits.settle);
  const isPrepared = marks.reuseSteps(key) || (yield* prepare());
  if (!isPrepared) return undefined;
  const scenarioPorts = { ...ports, run: { ...ports.run, scenario }, prepareAnew: wereUsed ? prepareAnew : undefined };
  return createTrials(scenarioPorts, shared.crossTrial);
}

/**
 * Sends the steps from the state after `given`, and repeats them while the service is starting. Returns undefined if `given` has
 * failed.
 */
function* rewindAndSend(shared: SharedState, steps: readonly ScenarioStep[], mustRenewGiven?: boolean) {
  const { ports, marks } = shared;
  if (!(yield* marks.rewind(mustRenewGiven))) return undefined;
  return yield* repeatUntilServed(ports, function* (isRepeated) {
    if (isRepeated) {
      // The unserved attempt must not be in the scenario's excerpt.
      beginNextExcerpt(shared);
      yield* marks.rewind(false);
    }
    const start = ports.context.now();
    const firstRow = ports.context.eventCount();
    return { start, firstRow, acknowledged: yield* sendSteps(ports, steps) };
  });
}

/** Returns for each operation whether any of its requests was acknowledged. */
function* sendSteps({ run, context }: TrialPorts, steps: readonly ScenarioStep[]): TrialTask<Map<string, boolean>> {
  const acknowledged = new Map<string, boolean>();
  const executor = createStepExecutor(stepExecutorPortsOf(context), ({ operation }, completion) => {
    const outcome = completion && toTrialRequest(0, operation, completion, run).outcome;
    acknowledged.set(operation, acknowledged.get(operation) || outcome === 'acknowledged');
  });
  for (const step of steps) yield* awaitCallback<unknown>((then) => executor.run(step, then));
  yield* awaitCallback(executor.finish);
  return acknowledged;
}

/** Returns the events of the current scenario's excerpt: the start, the earlier work that it builds on, and its own. */
function listExcerptRows({ ports, crossTrial, marks, startRows, nextRow }: SharedState): RowRange[] {
  const serialRuns = crossTrial.usedSerialRuns.map(({ rows }) => rows);
  return [startRows, ...marks.listRows(), ...serialRuns, [nextRow, ports.context.eventCount()]];
}

/** Call when all events so far have been assigned to a scenario, or belong to none. */
function beginNextExcerpt(shared: SharedState): void {
  shared.nextRow = shared.ports.context.eventCount();
  shared.crossTrial.usedSerialRuns = [];
}
