import { canonicalJson } from '../../../../history/json/exact-json.js';
import type { StoreChange, TrialRequest } from '../../../../history/trial-events.js';
import { createStepExecutor, stepExecutorPortsOf } from '../../../../run/drivers/steps.js';
import { listStepOperations } from '../../../../run/expectations.js';
import type { OperationStep, Scenario, ScenarioStep } from '../../../../scenario/scenario.js';
import { isAcknowledged, isUpdateRequest } from '../../compare/serial-runs.js';
import { listTrialRequests, trialsOf } from '../../definition/trials.js';
import { serviceWaitsOf } from '../../waits.js';
import { previewComparison } from '../rounds/preview.js';
import { createTrials, type PreparedTrials } from '../rounds/run-trials.js';
import { type CrossTrialState, createCrossTrialState, type GivenLimits } from '../trial/cross-trial-state.js';
import type { EventRange } from '../trial/excerpt.js';
import { awaitCallback, type TrialTask } from '../trial/task.js';
import { readStoreChanges, TrialError, type TrialPorts, toTrialRequest } from '../trial/trial-ports.js';
import { repeatUntilServed } from '../trial/unserved-requests.js';
import { createStoreMarks, type GivenRenewal, type StoreMarks, UnusableMembersError } from './store-marks.js';
import {
  findFailingWitness,
  listOperationsToCheck,
  mayBeDenied,
  mayHaveExpiredUnseen,
  noteRequest,
  type Witnesses,
  type WitnessPorts,
} from './witnesses.js';

/**
 * Serves many scenarios with members that have started once. Between two scenarios, such as `book + book` and `book + cancel`, the
 * stores are rewound to the state after `given`, the requests that set up the service. Each scenario returns the ranges of events that
 * make up its own history, which is an excerpt of the members' whole history.
 *
 * A scenario is served in one of two ways: `trace` sends its script, a list of requests and waits, without faults. `compare` runs its
 * trials, for which the script prepares the state. Both run inside `serve`, which afterwards checks that the members still behave like
 * new ones.
 *
 * That check is needed because rewinding does not reset a member's memory. If `book` was refused or changed nothing, it is a suspect,
 * and its witness is sent again: a script in which `book` has worked on these members before. If the witness works, the result stands. If
 * it works only after a new `given`, the tokens from the old one have expired, and the scenario is repeated. If it does not work even
 * then, the members are unusable, and the scenario needs new ones. An operation that has never worked has no witness. If `given` is old
 * when it is refused, the scenario is repeated after a new `given` too.
 *
 * So a scenario ends in one of three ways:
 *
 *   returns its `ranges`          Its result stands, and the members go on.
 *   returns `whySpent`            Its result stands, but the members are spent, as after an exit or after trials with fresh members.
 *   throws UnusableMembersError   An earlier scenario may have spoiled its result, so the caller repeats it on new members.
 *
 * An excerpt consists of the members' start, the preparation that `marks` remembers, the serial runs in `usedSerialRuns`, and all events
 * from `nextEvent` on. `beginNextExcerpt` resets the last two.
 */

/** How a scenario has ended. */
export interface SharedOutcome {
  /** When its script began and ended, in ns. */
  window?: { start: number; end: number };
  /** The tables and keys that its script has changed. */
  changed?: string[];
  /** The ranges of events for its excerpt. Absent with `whySpent`, because the events with which the run ends will belong to it too. */
  ranges?: EventRange[];
  /** Set if the members must not serve another scenario. It is a clause for the user, with the remedy. */
  whySpent?: string | undefined;
}

const SPENT = {
  given: 'a request of "given" has failed on them. Correct it with --dry-run',
  exit: 'a member has exited. If a supervisor restarts it in production, set "supervised: true"',
  freshMembers: 'a scenario has needed fresh members for each trial, as noted above',
};

/** What lasts from one scenario to the next. */
interface SharedState {
  /** Access to the run: its `members`, and its clock and count of events (`context`). */
  ports: TrialPorts;
  /** What the trials of all scenarios share. Its `usedSerialRuns` are those that the current scenario has performed or reused. */
  crossTrial: CrossTrialState;
  /**
   * Keeps copies of the stores from before and after `given`. `rewind('keep')` restores the second. `rewind('renew')` restores the
   * first, and sends `given` again.
   * `areUsed()` says whether a scenario has run on these members.
   */
  marks: StoreMarks;
  /** The witness of each operation that has ever worked (`byOperation`), and the `suspects` of the current scenario. */
  witnesses: Witnesses;
  /** The events of the members' start, which every excerpt includes. */
  startEvents: EventRange;
  /** The first event that belongs to no earlier scenario. */
  nextEvent: number;
  describeStage(): string;
}

export type SharedMembers = ReturnType<typeof shareMembers>;

/** Call this when the members have started, and before `given`. */
export function shareMembers(ports: TrialPorts, givenLimits?: GivenLimits) {
  const crossTrial = createCrossTrialState(ports, givenLimits);
  const startEnd = ports.context.eventCount();
  const shared: SharedState = {
    ports,
    crossTrial,
    marks: createStoreMarks(ports, crossTrial),
    witnesses: { byOperation: new Map(), suspects: new Map() },
    startEvents: [0, startEnd],
    nextEvent: startEnd,
    describeStage: () => 'preparing the state',
  };
  return {
    /** Sends the script of a scenario without trials. Only the changes of the entries from the index `changesFrom` on are reported. */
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
    /** Returns what the comparison will leave out in these scenarios. The members must not serve another scenario afterwards. */
    preview: (scenarios: readonly Scenario[]) =>
      previewComparison(scenarios, function* (scenario, isQuiet) {
        const trials = yield* prepareTrials(shared, scenario);
        if (trials === undefined) throw new TrialError('a request of "given" has failed');
        return trials.createDryRunner(isQuiet);
      }),
    listEventRanges: () => listExcerptRanges(shared),
    describeStage: () => shared.describeStage(),
  };
}

/** Runs `trace` or `compare`, and makes sure that no earlier scenario has spoiled it. Throws UnusableMembersError. */
function* serve(
  shared: SharedState,
  task: () => TrialTask<SharedOutcome>,
  { mayRepeat = true } = {},
): TrialTask<SharedOutcome> {
  const { ports, crossTrial, marks, witnesses } = shared;
  const wereUsed = marks.areUsed();
  witnesses.suspects.clear();
  const outcome = yield* task();
  // This aborts the run if the requests have shown a mistake in the user's adapter.
  ports.members.reviewAdapter(true);
  if (outcome.whySpent !== undefined) return outcome;
  // The excerpt is fixed here, so that it does not include the witnesses that are sent below.
  const ranges = listExcerptRanges(shared);
  const ageOfGiven = marks.ageOfGiven();

  // On new members, no earlier scenario can be the cause of a refusal, so nothing is checked.
  const operations = wereUsed ? listOperationsToCheck(witnesses) : [];
  const mayRenewGiven = mayRepeat && ports.run.scenario.given !== undefined && !crossTrial.givenLimits.isUnrepeatable;
  const check = yield* checkWitnesses(shared, operations, mayRenewGiven);
  beginNextExcerpt(shared);
  if (ports.members.hasExit()) throw new UnusableMembersError(SPENT.exit);
  if (check.result === 'working') {
    const mayHaveExpired = wereUsed && mayHaveExpiredUnseen(witnesses, marks.mayHaveExpired());
    if (!mayRenewGiven || !mayHaveExpired) return { ...outcome, ranges };
    yield* marks.rewind('renew');
    beginNextExcerpt(shared);
    return yield* serve(shared, task, { mayRepeat: false });
  }
  if (check.result === 'unusable')
    throw new UnusableMembersError(
      `"${check.operation}" worked at first, but not after the stores were restored. To avoid this, let the tokens of "given" last longer, or turn off a cache or a rate limit in the members' memory`,
    );
  // The tokens have expired within `ageOfGiven`. From now on `given` is sent more often, and this scenario is repeated once.
  // A witness that has stood in for other operations does not show which token they need.
  const standsFor = witnesses.suspects.has(check.operation) ? [] : witnesses.suspects.keys();
  marks.renewGivenSooner([check.operation, ...standsFor], ageOfGiven);
  return yield* serve(shared, task, { mayRepeat: false });
}

type WitnessCheck = { result: 'working' } | { result: 'given-expired' | 'unusable'; operation: string };

/** Sends the witnesses of these operations. The first that no longer works gets a second try after a new `given`, if that is allowed. */
function* checkWitnesses(shared: SharedState, operations: string[], mayRenewGiven: boolean): TrialTask<WitnessCheck> {
  const { witnesses } = shared;
  const operation = yield* findFailingWitness(witnesses, operations, createWitnessPorts(shared, 'keep'));
  if (operation === undefined) return { result: 'working' };
  if (!mayRenewGiven) return { result: 'unusable', operation };
  const stillFailing = yield* findFailingWitness(witnesses, [operation], createWitnessPorts(shared, 'renew'));
  return { result: stillFailing === undefined ? 'given-expired' : 'unusable', operation };
}

function createWitnessPorts({ ports, marks }: SharedState, renewal: GivenRenewal): WitnessPorts {
  return {
    *replay(script) {
      yield* marks.rewind(renewal);
      return yield* sendScript(ports, script);
    },
    *hasChangedState() {
      return (yield* readStoreChanges(ports, UnusableMembersError)).length > 0;
    },
    shortWait: serviceWaitsOf(ports.context.isRealTime).betweenRequests,
  };
}

/**
 * Sends the script, and notes each operation's witness, or that it is a suspect. The entries before the index `changesFrom` only prepare
 * the state, as `book` does for `cancel`, so their changes are not reported.
 */
function* trace(shared: SharedState, scenario: Scenario, changesFrom = 0): TrialTask<SharedOutcome> {
  const { ports, marks, witnesses } = shared;
  const { steps: script = [] } = scenario;
  const renewal = marks.chooseRenewal(listOperations(scenario));
  const hasPreparation = changesFrom > 0;
  const sent = yield* rewindAndSend(shared, hasPreparation ? script.slice(0, changesFrom) : script, renewal);
  if (sent === undefined) return { whySpent: SPENT.given };
  const before = hasPreparation ? yield* readStoreChanges(ports, UnusableMembersError) : [];
  const requests = hasPreparation ? yield* sendScript(ports, script.slice(changesFrom)) : sent.requests;
  const window = { start: sent.start, end: ports.context.now() };
  if (ports.members.hasExit()) return { window, whySpent: SPENT.exit };
  const after = yield* readStoreChanges(ports, UnusableMembersError);
  for (const request of requests.values())
    noteRequest(witnesses, { script, request, hasChangedState: after.length > 0 });
  // This keeps the exchanges of this script from piling up as the traffic of the current trial.
  shared.crossTrial.traffic.beginTrial();
  return { window, changed: listDifferingNames(before, after) };
}

function listOperations(scenario: Scenario): string[] {
  const { steps = [] } = scenario;
  const trials = trialsOf(scenario);
  return [...steps.flatMap(listStepOperations), ...listTrialRequests(trials)].map(({ operation }) => operation);
}

/** Returns the tables and keys whose change is in only one of the lists. A request may undo an earlier change, as a cancellation does. */
function listDifferingNames(before: readonly StoreChange[], after: readonly StoreChange[]): string[] {
  const byText = Map.groupBy([...before, ...after], canonicalJson);
  return [...new Set([...byText.values()].flatMap((equal) => (equal.length === 1 ? equal[0].name : [])))];
}

/**
 * Runs the trials, and notes the witnesses and suspects among their requests. A `problem` says why the trials could not be completed.
 * On used members it throws UnusableMembersError, so that the scenario is repeated on new ones.
 */
function* compare(shared: SharedState, scenario: Scenario): TrialTask<SharedOutcome> {
  const { ports, marks, witnesses } = shared;
  const wereUsed = marks.areUsed();
  const trials = yield* prepareTrials(shared, scenario);
  if (trials === undefined) return { whySpent: SPENT.given };
  shared.describeStage = trials.describeStage;
  const { problem, neededFreshMembers } = yield* trials.perform();

  // `races` are the pairs of requests that race, and `breaks` are the single requests that get faults.
  const { races, breaks, wait } = trialsOf(scenario)!;
  const finalWait = { wait: wait ?? serviceWaitsOf(ports.context.isRealTime).shortest };
  for (const request of [...races.flat(), ...breaks])
    noteWitnessOrSuspect(shared, request, [...(scenario.steps ?? []), request, finalWait]);
  if (ports.members.hasExit()) return { whySpent: SPENT.exit };
  if (neededFreshMembers) return { whySpent: SPENT.freshMembers };
  if (wereUsed && problem !== undefined) throw new UnusableMembersError(`an earlier scenario may be why ${problem}`);
  // If no request has ever worked, the members may have reported the cause, such as a wrong password, only at their very first request.
  // New members report that cause again.
  const hasNothingWorked = witnesses.byOperation.size === 0 && witnesses.suspects.size > 0;
  if (wereUsed && hasNothingWorked) throw new UnusableMembersError('no request has worked on them');
  return { whySpent: problem && `in the last scenario, ${problem}` };
}

/**
 * Notes a witness if the request was acknowledged, and a suspect if it was not, or if it is an update that changed nothing. The latest
 * serial run that had only this request decides. `script` would repeat that run.
 */
function noteWitnessOrSuspect(shared: SharedState, request: OperationStep, script: ScenarioStep[]): void {
  const { ports, crossTrial, witnesses } = shared;
  // Requests with the same operation and arguments have the same ID. `changes` are what the serial run has changed in the stores.
  const alone = crossTrial.usedSerialRuns.findLast(
    ({ observation: { requests } }) => requests.length === 1 && requests[0].id === crossTrial.idOf(request),
  );
  if (alone === undefined) return;
  const { requests, changes } = alone.observation;
  const witness = { script, request: requests[0], hasChangedState: changes.length > 0 };
  noteRequest(witnesses, witness, isUpdateRequest(ports.run.header, requests[0]));
}

/** Brings the stores into the state from which the trials of a scenario start. Returns undefined if `given` has failed. */
function* prepareTrials(shared: SharedState, scenario: Scenario): TrialTask<PreparedTrials | undefined> {
  const { ports, marks } = shared;
  const { steps: script = [], limits } = scenario;
  // If the previous scenario had the same script, the state that it prepared is used again. The key comes from the file's text, because
  // the parsed entries have line numbers, which differ between scenarios.
  const key = canonicalJson(Object(scenario.source).steps ?? []);
  const wereUsed = marks.areUsed();
  function* prepare(renewal: GivenRenewal): TrialTask<boolean> {
    const sent = yield* rewindAndSend(shared, script, renewal);
    if (sent !== undefined) marks.rememberScript(key, sent.firstEvent);
    return sent !== undefined;
  }
  function* prepareAnew(): TrialTask {
    yield* prepare('renew');
  }

  ports.members.settling.setPatience(limits.patience ?? limits.settle);
  const renewal = marks.chooseRenewal(listOperations(scenario));
  const isPrepared = (renewal === 'keep' && marks.reuseScript(key)) || (yield* prepare(renewal));
  if (!isPrepared) return undefined;
  // If the trials prove unusable on used members, they call `prepareAnew` and try again from a new `given`.
  const scenarioPorts = { ...ports, run: { ...ports.run, scenario }, prepareAnew: wereUsed ? prepareAnew : undefined };
  return createTrials(scenarioPorts, shared.crossTrial);
}

/**
 * Sends the script from the state after `given`, and repeats it while the service is starting. Returns undefined if `given` has
 * failed.
 */
function* rewindAndSend(shared: SharedState, script: readonly ScenarioStep[], renewal: GivenRenewal) {
  const { ports, marks } = shared;
  if (!(yield* marks.rewind(renewal))) return undefined;
  return yield* repeatUntilServed(ports, function* (isRepeated) {
    if (isRepeated) {
      // The unserved attempt must not be in the scenario's excerpt.
      beginNextExcerpt(shared);
      yield* marks.rewind('keep');
    }
    const start = ports.context.now();
    const firstEvent = ports.context.eventCount();
    return { start, firstEvent, requests: yield* sendScript(ports, script) };
  });
}

/** Returns the most successful request of each operation that was sent. */
function* sendScript(
  { run, context }: TrialPorts,
  script: readonly ScenarioStep[],
): TrialTask<Map<string, TrialRequest>> {
  const best = new Map<string, TrialRequest>();
  const rank = (request: TrialRequest) => 2 * Number(isAcknowledged(request)) - Number(mayBeDenied(request));
  const executor = createStepExecutor(stepExecutorPortsOf(context), ({ operation }, completion) => {
    if (completion === undefined) return;
    const request = toTrialRequest(0, operation, completion, run);
    if (!best.has(operation) || rank(request) > rank(best.get(operation)!)) best.set(operation, request);
  });
  for (const entry of script) yield* awaitCallback<unknown>((then) => executor.run(entry, then));
  yield* awaitCallback(executor.finish);
  return best;
}

/** Returns the events of the current scenario's excerpt: the start, the earlier work that it builds on, and its own. */
function listExcerptRanges({ ports, crossTrial, marks, startEvents, nextEvent }: SharedState): EventRange[] {
  const serialRuns = crossTrial.usedSerialRuns.map(({ range }) => range);
  return [startEvents, ...marks.listEventRanges(), ...serialRuns, [nextEvent, ports.context.eventCount()]];
}

/** Call when all events so far have been assigned to a scenario, or belong to none. */
function beginNextExcerpt(shared: SharedState): void {
  shared.nextEvent = shared.ports.context.eventCount();
  shared.crossTrial.usedSerialRuns = [];
}
