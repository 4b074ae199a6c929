import { ADAPTER_NAME } from '../../../../history/event.js';
import type { TrialEvent, TrialRequest } from '../../../../history/trial-events.js';
import { isUpdateIn } from '../../../../history/updates.js';
import { faultModelOf } from '../../../../scenario/conditions.js';
import type { OperationStep } from '../../../../scenario/scenario.js';
import { addIfAbsent } from '../../../../support/collections.js';
import { joinWithAnd } from '../../../../support/text/format-text.js';
import { membersOf } from '../../../clusters/members/section.js';
import { RUNS_TO_CONTEST } from '../../compare/noise/bookkeeping.js';
import { isAcknowledged } from '../../compare/serial-runs.js';
import { pathOfCell } from '../../compare/state/rows.js';
import { listRowsOfState } from '../../compare/state/states.js';
import { describeTrialReply } from '../../compare/trial-results.js';
import { trialsOf } from '../../definition/trials.js';
import { PROMPT_WORK_NS } from '../../model/timer-work.js';
import type { WireStep } from '../../model/wire-steps.js';
import { explainsChange } from '../../plan/unseen-writes.js';
import { addEarlyRuns, areDifferentUpdates, studyEarlyOnlyRequest, studyLastRequest } from '../controls/early-runs.js';
import { hasNewReply } from '../controls/reply-controls.js';
import { findSerialRuns, type Round } from '../controls/round.js';
import { addSerialRun, ensureSerialRun, ensureTwoSerialRuns, watchTimers } from '../controls/round-serial-runs.js';
import { performSample } from '../controls/samples.js';
import { planFaults } from '../trial/fault-plans.js';
import { runSerially } from '../trial/reference-trials.js';
import type { TrialTask } from '../trial/task.js';
import { AT_ONCE, planRace, type StudiedRequest, withFlags } from '../trial/trial-plans.js';
import { TrialError } from '../trial/trial-ports.js';
import { canTestRecovery } from './recovery.js';
import { findRedundancy, markRedundantPlans } from './redundant-races.js';
import { createTestRunner, hasWaiver, subjectOf, type TestRunner } from './test-runner.js';

/**
 * Runs one round: all serial runs and trials of one attempt at a scenario. For `book + cancel`, each request first runs alone twice,
 * which shows its steps and the values that vary by themselves. Then come both serial orders of the pair, the races, and the faults
 * if the scenario lists any under `breaks`. At the end each update runs alone again, which shows that the service still works.
 *
 * The scenario's `trials` look like `{races: [[book, cancel]], breaks: [book], reads: [list]}`. Each request in them is an `OperationStep`,
 * such as `{operation: 'book', arguments: {seat: 3}, at: 'n1'}`. The requests in `races` and `breaks` are the tested
 * ones, and the `reads` only run alone. A step is a statement or message that a request causes.
 *
 * An order is the list of requests of a serial run. `addSerialRun` runs an order, and `ensureSerialRun` does so only if the round has
 * fewer runs of it than the given count. The round keeps the results, which `findSerialRuns` and `tracesOf` look up.
 */

export interface RoundListener {
  /** Receives for how many ns the requests were seen to cause work after their replies. Only a round with shortened waits calls it. */
  onMeasured(background: number): void;
  onTest(name: string): void;
}

/** Runs the round. Returns whether any request has changed the state. Throws UnsteadyError if equal serial runs differ, or TrialError. */
export function* runRound(round: Round, { onMeasured, onTest }: RoundListener): TrialTask<boolean> {
  const { ports, pace } = round.runner;
  const { races, breaks: faulted, reads, earlyFaults } = trialsOf(ports.run.scenario)!;
  // A request that follows another needs that one's result, so it never runs alone.
  const tested = [...races.flat(), ...faulted].filter(({ follows }) => !follows);
  yield* runEachAlone(round, reads, tested);

  // With a long wait, a slow timer can fire in each serial run of a request, and be mistaken for one of its steps.
  // So if a step comes long after the reply, the idle members are watched, and `study` then omits the work of their timers.
  const hasLateStep = (request: OperationStep) =>
    study(round, request).steps.some(({ afterReplyMs }) => 1e6 * afterReplyMs > PROMPT_WORK_NS);
  if (round.wait >= pace.timerProne && tested.some(hasLateStep)) yield* watchTimers(round);
  const chains = races.filter(([first, second]) => second.follows && hasEffect(round, first));
  yield* ensureTwoSerialRuns(round, chains);
  const orders = [...tested.map((request) => [request]), ...chains];
  if (pace.isHurried) onMeasured(1e6 * Math.max(...orders.map((order) => studyLastRequest(round, order).backgroundMs)));

  const tests = createTestRunner(round, onTest);
  for (const [index, pair] of races.entries()) yield* testRace(round, tests, pair, index);
  if (earlyFaults) yield* testEarlyFaults(round, tests, races);
  for (const request of faulted.filter((one) => hasEffect(round, one))) yield* testFaults(round, tests, request);
  noteUntestedPairs(round, races);

  // This throws UnsteadyError if the trials have changed what a request does when it runs alone.
  const effective = tested.filter((request) => hasEffect(round, request));
  const onePerOperation = new Map(effective.map((request) => [request.operation, request]));
  for (const request of onePerOperation.values()) yield* addSerialRun(round, [request]);
  return effective.length > 0;
}

/** Performs the idle run, which is the empty list of requests, and two serial runs of each single request. */
export function* runEachAlone(
  round: Round,
  reads: readonly OperationStep[],
  tested: readonly OperationStep[],
): TrialTask {
  const { header } = round.runner.ports.run;
  const requests = [...reads, ...tested];
  const orders = [[], ...requests.map((request) => [request])];
  yield* ensureTwoSerialRuns(round, orders);

  const isRead = ({ operation }: OperationStep) => !isUpdateIn(header.spec, { do: operation });
  for (const read of requests.filter(isRead)) {
    // What every read writes, such as a log, is not compared. What only the first of two reads writes is data. So a read that
    // writes is also sent twice in one run. A change of the kind `answer` is only a reply, and not a write.
    const writes = findSerialRuns(round, [read])[0].changes.some(({ kind }) => kind !== 'answer');
    if (writes) yield* ensureSerialRun(round, [read, read], 1);
    // An update may have emptied a cache in memory before each run so far. Two more runs rule out the steps that only fill it,
    // which a trial could not rely on reaching.
    const isTested = tested.includes(read);
    if (isTested && !round.usesFreshMembers) for (const count of [3, 4]) yield* ensureSerialRun(round, [read], count);
  }
  // A number is contested if both a timer and a request change it. Further runs show whether it is, or merely drifts at random.
  for (let count = 2; count < RUNS_TO_CONTEST && round.serial.listContested(count).length > 0; count++)
    for (const order of [[], ...tested.map((request) => [request])]) yield* ensureSerialRun(round, order, count + 1);
}

const study = (round: Round, request: OperationStep) => studyLastRequest(round, [request]);

/** Returns whether the request changes the state when it runs alone. */
function hasEffect(round: Round, request: OperationStep): boolean {
  return findSerialRuns(round, [request]).some(round.serial.hasEffect);
}

/** Adds to the report's list of what was not tested. */
function noteOmission({ runner }: Round, text: string): void {
  runner.state.omissions.add(text);
}

/** Runs both serial orders of a pair, and then its races. `index` is the pair's position in the scenario's `races`. */
function* testRace(round: Round, tests: TestRunner, pair: OperationStep[], index: number): TrialTask {
  const { ports, crossTrial } = round.runner;
  const { scenario } = ports.run;
  // The subject is a name such as `book + cancel`. It is finished once it has a finding, if the run needs no more than one.
  if (!pair.some((request) => hasEffect(round, request)) || tests.isFinished(subjectOf(pair))) return;
  const [a, b] = pair;
  if (b.follows) {
    const planned = yield* addEarlyRuns(round, pair);
    if (planned === undefined)
      noteOmission(
        round,
        `${b.operation} during the background work of ${a.operation}, because they share a connection`,
      );
    return yield* tests.runTests({ list: 'races', index }, () => planned ?? []);
  }
  const isSameRequestAtTwoMembers = a.at !== b.at && crossTrial.idOf(a) === crossTrial.idOf(b);
  if (scenario.given?.length && isSameRequestAtTwoMembers) yield* requireSharedLogin(round, b);
  yield* updateTallies(round, pair);
  const orders = [pair, pair.toReversed()];
  for (const order of orders) yield* ensureSerialRun(round, order, 1);
  const redundancy = findRedundancy(round, pair);
  const omit = (text: string) => noteOmission(round, text);
  const plan = () => markRedundantPlans(round, planRace(study(round, a), study(round, b), scenario, omit), redundancy);
  // If `cancel` is refused until there is an order, it shows none of its writes alone. `planRace` then cannot aim a hold at the order's job.
  const needy = areDifferentUpdates(round, pair) ? pair.find((request) => !hasEffect(round, request)) : undefined;
  const hasTrial = () => needy !== undefined || plan().some(({ plans }) => plans.some((one) => !one.isRedundant));
  // Independent requests store the values that they do alone, whose masks are known.
  const needsMasks = redundancy === undefined || (redundancy === 'repeated' && hasTrial());
  for (const order of needsMasks ? orders : [])
    if (mayMaskConstant(round, pair, findSerialRuns(round, order)[0]) || hasNewReply(round, order))
      yield* ensureSerialRun(round, order, 2);
  const duringWork = needy && (yield* addEarlyRuns(round, needy === b ? pair : pair.toReversed()));
  yield* tests.runTests({ list: 'races', index }, () => [...plan(), ...(duringWork ?? [])]);
  yield* tests.forceOverlap({ list: 'races', index, name: AT_ONCE }, pair);
}

/**
 * A crash may have reset a tally since it was last observed, or a trace may have advanced it. Unrecorded runs show its present value, so
 * that the advances of the serial runs and races that follow are their own.
 */
function* updateTallies(round: Round, pair: OperationStep[]): TrialTask {
  if (round.usesFreshMembers || round.runner.crossTrial.tallies.size === 0) return;
  yield* performSample(round, pair);
  if (pair[0].operation !== pair[1].operation) yield* performSample(round, pair.toReversed());
}

/**
 * In a column with IDs, the checker masks each word that only one run has. If the pair has run once, that includes both numbers in
 * `order 17, balance 80`, although 80 is a real result. A value's shape is its text after masking. Returns true if the pair needs a second
 * run: a masked value has a shape that no single request gives, or is in a column that also has compared values.
 */
function mayMaskConstant(round: Round, pair: readonly OperationStep[], run: TrialEvent): boolean {
  const { rowsOf, mask } = round.serial;
  const listCells = (one: TrialEvent) =>
    rowsOf(one)
      .filter(({ sign }) => sign > 0)
      .flatMap((row) => row.cells.map((cell) => ({ path: pathOfCell(row, cell), value: cell.value })))
      .map(({ path, value }) => ({ path, shape: mask(path, value), isMasked: mask(path, value) !== value }));
  const alone = pair.flatMap((request) => listCells(findSerialRuns(round, [request])[0]));
  const comparedColumns = new Set(alone.flatMap(({ path, isMasked }) => (isMasked ? [] : path)));
  const shapes = new Set(alone.map(({ path, shape }) => `${path} ${shape}`));
  return listCells(run).some(
    ({ path, shape, isMasked }) => isMasked && (comparedColumns.has(path) || !shapes.has(`${path} ${shape}`)),
  );
}

/**
 * Equal requests share their serial runs, whichever member (`at`) they go to. If the second member lacks the login that the setup requests
 * (`given`) have made, it refuses its request, and the race would pass without having happened. So that request is first tried alone.
 */
function* requireSharedLogin(round: Round, request: OperationStep): TrialTask {
  const [result] = (yield* runSerially(round.runner, [request])).requests;
  if (result.outcome === 'acknowledged' || hasWaiver(round, subjectOf([request, request]))) return;
  throw new TrialError(
    `"${request.operation}" succeeds at one member, but at ${request.at} it ${describeTrialReply(result)}. If it needs a login, all members must share their sessions. An adapter must get the token as an argument, as in {from: login.token}, because in real time its variables are separate for each member`,
  );
}

/** Plans and runs the crashes and losses at the steps of one request from the scenario's `breaks`. */
function* testFaults(round: Round, tests: TestRunner, request: OperationStep): TrialTask {
  const { scenario } = round.runner.ports.run;
  const { breaks: faulted, crashes } = trialsOf(scenario)!;
  const omit = (text: string) => noteOmission(round, text);
  const studied = study(round, request);
  if (!(yield* canTestRecovery(round, request))) {
    tests.skipRecoveryOf(request);
    omit(`whether the service recovers from a fault in ${request.operation}, which fails whenever it is repeated`);
  }
  // An operation's first arguments get a fault at every step. Further arguments get one only at the client's own exchange. They are
  // still needed, because the first may take the last unit of something, which would make the client's retry harmless.
  const hasFirstArguments =
    request === faulted.find((one) => one.operation === request.operation && hasEffect(round, one));
  const isTested = ({ exchange }: WireStep) => hasFirstArguments || exchange.from === ADAPTER_NAME;
  if (!studied.steps.every(isTested)) omit('faults at the inner steps of an operation with further arguments');
  noteUnseenWrites(round, studied);
  const atomicLimit = crashes === 'one' && !hasFirstArguments ? 'none' : crashes;
  // The scenario's limit holds only while the request makes one atomic write, as it did when the scenario was written.
  const crashLimit = studied.canTear ? undefined : atomicLimit;
  yield* tests.runTests({ list: 'breaks', index: faulted.indexOf(request) }, () => {
    const latest = study(round, request);
    return planFaults({ ...latest, steps: latest.steps.filter(isTested) }, scenario, omit, crashLimit);
  });
}

/** Gives its faults to an update that works only before the background work of the other request of its pair. One such pair is enough. */
function* testEarlyFaults(round: Round, tests: TestRunner, races: readonly OperationStep[][]): TrialTask {
  const { scenario } = round.runner.ports.run;
  const omit = (text: string) => noteOmission(round, text);
  const faulted = new Set<string>();
  for (const [index, pair] of races.entries())
    for (const order of [pair, pair.toReversed()]) {
      const [first, second] = order;
      if (hasEffect(round, second) || studyEarlyOnlyRequest(round, order) === undefined) continue;
      if (!addIfAbsent(faulted, second.operation)) continue;
      if (!(yield* canTestRecovery(round, first))) tests.skipRecoveryOf(first);
      yield* tests.runTests({ list: 'races', index, isEarlyFault: true }, () => {
        const { hold, studied, ownSteps } = studyEarlyOnlyRequest(round, order)!;
        // A crash may interrupt the job of the first request, whose lease must then end.
        const flags = { requests: order, workHold: hold, isEarlyFault: true, isLeased: true } as const;
        return withFlags(planFaults({ ...studied, steps: ownSteps }, scenario, omit), flags);
      });
    }
}

/** Names the data that a request changes without a step at which its member could crash. */
function noteUnseenWrites(round: Round, { request, allSteps, groupOf }: StudiedRequest): void {
  const { ports, crossTrial } = round.runner;
  const { scenario } = ports.run;
  if (!faultModelOf(scenario).crashes) return;
  const rows = findSerialRuns(round, [request]).flatMap((run) => listRowsOfState(round.serial.stateOf(run)));
  const unseen = rows.flatMap(({ table, source: { name } }) => {
    // A call to a stub has no source, because it is itself a step.
    const source = crossTrial.sources.get(name);
    return source === undefined || explainsChange(source, allSteps, groupOf, membersOf(scenario)!.members) ? [] : table;
  });
  if (unseen.length === 0) return;
  const tables = joinWithAnd([...new Set(unseen)].sort().map((table) => `"${table}"`));
  noteOmission(
    round,
    `a crash between the writes with which ${request.operation} changes the data in ${tables}, because no traffic shows those writes`,
  );
}

/** A race proves little if neither request changes anything, or if one is refused in every serial run. So it is reported as untested. */
function noteUntestedPairs(round: Round, races: readonly OperationStep[][]): void {
  for (const [subject, pairs] of Map.groupBy(races, subjectOf)) {
    const alwaysRefused = pairs.map((pair) => pair.find((request) => !isEverAcknowledged(round, request, pair)));
    if (!pairs.flat().some((request) => hasEffect(round, request)))
      noteOmission(round, `${subject} in a state in which neither changes anything`);
    else if (alwaysRefused.every((request) => request !== undefined))
      noteOmission(round, `${subject} in a state in which ${alwaysRefused[0].operation} is always refused`);
  }
}

function isEverAcknowledged(round: Round, request: OperationStep, pair: OperationStep[]): boolean {
  const early = round.earlyRequests.map((second) => [pair[0], second]);
  const serialRuns = [[request], pair, pair.toReversed(), ...early].flatMap((order) => findSerialRuns(round, order));
  const id = round.runner.crossTrial.idOf(request);
  const isSame = (sent: TrialRequest) => (sent.overtakes ?? sent).id === id;
  return serialRuns.some(({ requests }) => requests.some((sent) => isSame(sent) && isAcknowledged(sent)));
}
