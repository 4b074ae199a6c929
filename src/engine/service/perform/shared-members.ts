import { isUpdateRequest } from '../../../../checkers/compare/serial-runs.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import type { StoreChange } from '../../../history/store-changes.js';
import { groupByKey } from '../../../support/collections.js';
import { createStepExecutor, stepExecutorPortsOf } from '../../run/drivers/steps.js';
import type { OperationStep, Scenario, ScenarioStep } from '../../scenario/scenario.js';
import { serviceWaitsOf } from '../waits.js';
import type { RowRange } from './excerpt.js';
import { createTrialLedger } from './ledger.js';
import { createTrials } from './run-trials.js';
import { callStateHook, sendGiven, type TrialPorts, toTrialRequest } from './service-state.js';
import { awaitCallback, type TrialTask } from './task.js';
import { repeatUntilServed } from './unserved-requests.js';

/**
 * Serves many scenarios with members that have started once. The stores have two marks, before and after `given`. A scenario begins
 * at the second, and `given` is repeated from the first before its tokens can expire. Scenarios with the same steps also share the
 * state that those prepare, and its serial runs.
 *
 * No mark restores a member's memory. A rate limiter or a cache may therefore refuse a request that new members would serve, every
 * time, so that no serial run shows it. When an operation has done nothing, a witness is sent again: steps that have worked on these
 * members before. If they work only after a new `given`, its tokens are short-lived, and the scenario is repeated. If they do not
 * work even then, the members are worn, and the scenario needs new ones.
 */

/** The members can no longer give a scenario the state that new ones would. The message is a clause for the user. */
export class WornError extends Error {}

/** How a scenario has ended. */
export interface SharedPart {
  /** When its steps began and ended, in ns. */
  window?: { start: number; end: number };
  /** See `TracedRun`. */
  changed?: string[];
  /** The events for its excerpt. Absent with `isLast`, because those with which the run ends belong to it too. */
  rows?: RowRange[];
  /** Set if the members must not serve another scenario. */
  isLast?: boolean;
}

interface Witness {
  steps: readonly ScenarioStep[];
  hasChangedState: boolean;
}

const MARKS = { beforeGiven: 0, afterGiven: 1 };

export type SharedMembers = ReturnType<typeof shareMembers>;

/** Call this when the members have started, and before `given`. */
export function shareMembers(ports: TrialPorts) {
  const { run, context, members } = ports;
  const waits = serviceWaitsOf(context.isRealTime);
  const ledger = createTrialLedger(ports);
  const startRows: RowRange = [0, context.eventCount()];
  const forgetAllResults = context.results!.save();
  const witnesses = new Map<string, Witness>();
  /** The operations that have done nothing in the current scenario. */
  const suspects = new Map<string, 'refused' | 'unchanged'>();
  let given: { rows: RowRange; time: number; forgetLaterResults(): void } | undefined;
  /** The steps after which `ledger.saved` was taken. */
  let prepared: { key: string; rows: RowRange; forgetLaterResults(): void } | undefined;
  /** The first event that belongs to no earlier scenario. */
  let nextRow = startRows[1];
  let maxAge = waits.renewal;
  let describeStage = () => 'preparing the state';

  const sleep = (ns: number) => awaitCallback((then) => run.scheduleTimeout(context.now() + ns, then));
  const isAged = () => context.now() - given!.time > maxAge;

  /** Returns false if `given` has failed on new members, which the history then shows. By default, its age decides whether it is repeated. */
  function* rewind(mustRenew?: boolean): TrialTask<boolean> {
    prepared = ledger.saved = undefined;
    const isFirst = given === undefined;
    const renews = isFirst || (mustRenew ?? isAged());
    const mark = renews ? MARKS.beforeGiven : MARKS.afterGiven;
    yield* callStateHook(ports, isFirst ? { hook: 'mark-state' } : { hook: 'rewind-state', mark }, WornError);
    (renews ? forgetAllResults : given!.forgetLaterResults)();
    yield* sleep(waits.afterRestore);
    if (!renews) return true;
    const firstRow = context.eventCount();
    const why = yield* sendGiven(ports);
    if (why !== undefined && !isFirst) throw new WornError('"given" cannot be repeated on them');
    if (run.scenario.given !== undefined) run.record({ v: 'run', k: 'given', why });
    if (why !== undefined) return false;
    yield* callStateHook(ports, { hook: 'mark-state' }, WornError);
    given = {
      rows: [firstRow, context.eventCount()],
      time: context.now(),
      forgetLaterResults: context.results!.save(),
    };
    return true;
  }

  /** Returns for each operation whether any of its requests was acknowledged. */
  function* sendSteps(steps: readonly ScenarioStep[]): TrialTask<Map<string, boolean>> {
    const outcomes = new Map<string, boolean>();
    const executor = createStepExecutor(stepExecutorPortsOf(context), ({ operation }, completion) => {
      const isAcknowledged = completion && toTrialRequest(0, operation, completion, run).outcome === 'acknowledged';
      outcomes.set(operation, outcomes.get(operation) || isAcknowledged === true);
    });
    for (const step of steps) yield* awaitCallback<unknown>((then) => executor.run(step, then));
    yield* awaitCallback(executor.finish);
    return outcomes;
  }

  /** Rewinds, and sends the steps. Returns undefined if `given` has failed. */
  function* sendFromMark(steps: readonly ScenarioStep[], mustRenew?: boolean) {
    if (!(yield* rewind(mustRenew))) return undefined;
    return yield* repeatUntilServed(ports, function* (isRepeated) {
      if (isRepeated) {
        // The unserved attempt must not be in the scenario's excerpt.
        endPart();
        yield* rewind(false);
      }
      return { start: context.now(), firstRow: context.eventCount(), outcomes: yield* sendSteps(steps) };
    });
  }

  function* readChanges(): TrialTask<StoreChange[]> {
    return (yield* callStateHook(ports, { hook: 'read-state' }, WornError)) as StoreChange[];
  }

  /** The first witness tends to be the shortest. */
  function addWitness(operation: string, witness: Witness): void {
    const known = witnesses.get(operation);
    if (known === undefined || (witness.hasChangedState && !known.hasChangedState)) witnesses.set(operation, witness);
  }

  /** Returns the events for the current scenario's excerpt: the start, the earlier work that it builds on, and its own. */
  function listRows(): RowRange[] {
    const inherited = [given, prepared, ...ledger.used].flatMap((one) => (one ? [one.rows] : []));
    return [startRows, ...inherited, [nextRow, context.eventCount()]];
  }

  /** Call when all events so far have been assigned to a scenario, or belong to none. */
  function endPart(): void {
    nextRow = context.eventCount();
    ledger.used = [];
  }

  /** Sends the steps of a scenario without trials. */
  function* trace({ steps = [] }: Scenario, changesFrom = 0): TrialTask<SharedPart> {
    const sent = yield* sendFromMark(steps.slice(0, changesFrom || undefined));
    if (sent === undefined) return { isLast: true };
    const before = changesFrom > 0 ? yield* readChanges() : [];
    const outcomes = changesFrom > 0 ? yield* sendSteps(steps.slice(changesFrom)) : sent.outcomes;
    const window = { start: sent.start, end: context.now() };
    if (members.hasExit()) return { window, isLast: true };
    const changes = yield* readChanges();
    const witness = { steps, hasChangedState: changes.length > 0 };
    for (const [operation, isAcknowledged] of outcomes)
      if (isAcknowledged) addWitness(operation, witness);
      else suspects.set(operation, 'refused');
    ledger.traffic.beginTrial();
    return { window, changed: listDifferingNames(before, changes) };
  }

  /** Brings the stores into the state from which the trials of a scenario start. Returns undefined if `given` has failed. */
  function* prepareTrials(scenario: Scenario): TrialTask<ReturnType<typeof createTrials> | undefined> {
    const { steps = [], limits } = scenario;
    const key = canonicalJson(Object(scenario.source).steps ?? []);
    const isUsed = given !== undefined;
    function* prepare(mustRenew?: boolean): TrialTask<boolean> {
      const sent = yield* sendFromMark(steps, mustRenew);
      if (sent === undefined) return false;
      prepared = { key, rows: [sent.firstRow, context.eventCount()], forgetLaterResults: context.results!.save() };
      return true;
    }
    function* prepareAnew(): TrialTask {
      yield* prepare(true);
    }

    members.settling.setPatience(limits.patience ?? limits.settle);
    if (prepared?.key === key && !isAged()) prepared.forgetLaterResults();
    else if (!(yield* prepare())) return undefined;
    return createTrials({ ...ports, run: { ...run, scenario }, prepareAnew: isUsed ? prepareAnew : undefined }, ledger);
  }

  /** Runs the trials of a scenario. */
  function* compare(scenario: Scenario): TrialTask<SharedPart> {
    const { steps = [], trials } = scenario;
    const isUsed = given !== undefined;
    const own = yield* prepareTrials(scenario);
    if (own === undefined) return { isLast: true };
    describeStage = own.describeStage;
    const { problem, neededFreshMembers } = yield* own.perform();
    const updates = [...trials!.races.flat(), ...trials!.breaks];
    for (const step of updates) reviewRequest(step, [...steps, step, { wait: trials!.wait ?? waits.shortest }]);
    if (neededFreshMembers || members.hasExit()) return { isLast: true };
    if (isUsed && problem !== undefined) throw new WornError(`an earlier scenario may be why ${problem}`);
    // Only the very first request may have shown the cause, such as a wrong password.
    if (isUsed && witnesses.size === 0 && suspects.size > 0) throw new WornError('no request has worked on them');
    return { isLast: problem !== undefined };
  }

  function reviewRequest(step: OperationStep, steps: ScenarioStep[]): void {
    const alone = ledger.used.findLast(
      ({ event: { requests } }) => requests.length === 1 && requests[0].id === ledger.idOf(step),
    );
    if (alone === undefined) return;
    const { requests, changes } = alone.event;
    if (requests[0].outcome !== 'acknowledged')
      return void suspects.set(step.operation, suspects.get(step.operation) ?? 'refused');
    addWitness(step.operation, { steps, hasChangedState: changes.length > 0 });
    if (changes.length === 0 && isUpdateRequest(run.header, requests[0])) suspects.set(step.operation, 'unchanged');
  }

  /** Returns the first operation whose witness no longer works. */
  function* findFailingWitness(operations: readonly string[], renewsGiven: boolean): TrialTask<string | undefined> {
    for (const operation of operations) {
      const witness = witnesses.get(operation)!;
      const mustChange = witness.hasChangedState && suspects.get(operation) === 'unchanged';
      // A long wait is for background work, which has no bearing on a refusal.
      const shorten = (step: ScenarioStep) =>
        'wait' in step ? { wait: Math.min(step.wait, waits.betweenRequests) } : step;
      yield* rewind(renewsGiven);
      const outcomes = yield* sendSteps(mustChange ? witness.steps : witness.steps.map(shorten));
      if (!outcomes.get(operation) || (mustChange && (yield* readChanges()).length === 0)) return operation;
    }
    return undefined;
  }

  /** Runs `trace` or `compare`, and makes sure that no earlier scenario has spoiled it. Throws WornError. */
  function* serve(task: () => TrialTask<SharedPart>, mayRepeat = true): TrialTask<SharedPart> {
    const isFirst = given === undefined;
    suspects.clear();
    const part = yield* task();
    members.reviewAdapter(true);
    if (part.isLast) return part;
    const rows = listRows();
    const age = context.now() - given!.time;
    // An operation without a witness borrows the first of any.
    const [first] = witnesses.keys();
    const operations = isFirst
      ? []
      : [...new Set([...suspects.keys()].flatMap((one) => (witnesses.has(one) ? one : (first ?? []))))];
    const failing = yield* findFailingWitness(operations, false);
    const hasExpired =
      failing !== undefined &&
      mayRepeat &&
      run.scenario.given !== undefined &&
      !(yield* findFailingWitness([failing], true));
    endPart();
    if (members.hasExit()) throw new WornError('a member has exited between two scenarios');
    if (failing === undefined) return { ...part, rows };
    if (!hasExpired) throw new WornError(`"${failing}" worked at first, but not after the stores were restored`);
    maxAge = Math.min(maxAge, age) / 2;
    return yield* serve(task, false);
  }

  return {
    /** See `TraceSettings`. */
    trace: (scenario: Scenario, changesFrom?: number) => serve(() => trace(scenario, changesFrom)),
    compare: (scenario: Scenario) => serve(() => compare(scenario)),
    /** See `createTrials`. */
    *watchSerialRuns(scenario: Scenario): TrialTask<boolean> {
      const trials = yield* prepareTrials(scenario);
      const isSteady = trials !== undefined && (yield* trials.watchSerialRuns());
      endPart();
      return isSteady;
    },
    listRows,
    describeStage: () => describeStage(),
  };
}

/** A request may also undo an earlier change, as a cancellation does. */
function listDifferingNames(before: readonly StoreChange[], after: readonly StoreChange[]): string[] {
  const byText = groupByKey([...before, ...after], canonicalJson);
  return [...new Set([...byText.values()].flatMap((equal) => (equal.length === 1 ? equal[0].name : [])))];
}
