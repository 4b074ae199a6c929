import { isUpdateRequest } from '../../../../checkers/compare/serial-runs.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import type { StoreChange } from '../../../history/store-changes.js';
import { createStepExecutor, stepExecutorPortsOf } from '../../run/drivers/steps.js';
import type { OperationStep, Scenario, ScenarioStep } from '../../scenario/scenario.js';
import { serviceWaitsOf } from '../waits.js';
import type { RowRange } from './excerpt.js';
import { createTrialLedger } from './ledger.js';
import { createTrials } from './run-trials.js';
import { callStateHook, sendGiven, type TrialPorts, toTrialRequest } from './service-state.js';
import { awaitCallback, type TrialTask } from './task.js';

/**
 * Serves many scenarios with members that have started once. The stores have two marks, before and after `given`. A scenario begins
 * at the second, and `given` is repeated from the first before its tokens can expire. Scenarios with the same steps also share the
 * state that those prepare, and its serial runs.
 *
 * No mark restores a member's memory. A rate limiter or a cache may therefore refuse a request that new members would serve, every
 * time, so that no serial run shows it. When an operation has done nothing, a witness is sent again: steps that have worked on these
 * members before. If they no longer do, the members are worn, and the scenario needs new ones.
 */

/** The members can no longer give a scenario the state that new ones would. The message is a clause for the user. */
export class WornError extends Error {}

/** How a scenario has ended. */
export interface SharedPart {
  /** When its steps began and ended, in ns. */
  window?: { start: number; end: number };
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
  /** The operations that have done nothing since the last check. */
  const suspects = new Set<string>();
  let given: { rows: RowRange; time: number; forgetLaterResults(): void } | undefined;
  /** The steps after which `ledger.saved` was taken. */
  let prepared: { key: string; rows: RowRange; forgetLaterResults(): void } | undefined;
  let nextRow = startRows[1];
  let describeStage = () => 'preparing the state';

  const sleep = (ns: number) => awaitCallback((then) => run.scheduleTimeout(context.now() + ns, then));
  const isAged = () => context.now() - given!.time > waits.renewal;

  /** Returns false if `given` has failed on new members, which the history then shows. */
  function* rewind(mustRenew = false): TrialTask<boolean> {
    prepared = ledger.saved = undefined;
    const isFirst = given === undefined;
    const renews = isFirst || mustRenew || isAged();
    const mark = renews ? MARKS.beforeGiven : MARKS.afterGiven;
    yield* callStateHook(ports, isFirst ? { hook: 'mark-state' } : { hook: 'rewind-state', mark }, WornError);
    (renews ? forgetAllResults : given!.forgetLaterResults)();
    yield* sleep(waits.afterRestore);
    if (!renews) return true;
    const firstRow = context.eventCount();
    const why = yield* sendGiven(ports);
    if (why !== undefined && !isFirst) throw new WornError(`"given" worked only the first time: ${why}`);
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

  function* hasChangedState(): TrialTask<boolean> {
    return ((yield* callStateHook(ports, { hook: 'read-state' }, WornError)) as StoreChange[]).length > 0;
  }

  function addWitness(operation: string, witness: Witness): void {
    if (!witnesses.get(operation)?.hasChangedState) witnesses.set(operation, witness);
  }

  /** Returns the events that the latest scenario relies on, and all since the scenario before it. */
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
  function* trace({ steps = [] }: Scenario): TrialTask<SharedPart> {
    if (!(yield* rewind())) return { isLast: true };
    const start = context.now();
    const outcomes = yield* sendSteps(steps);
    const window = { start, end: context.now() };
    if (members.hasExit()) return { window, isLast: true };
    const witness = { steps, hasChangedState: yield* hasChangedState() };
    for (const [operation, isAcknowledged] of outcomes)
      if (isAcknowledged) addWitness(operation, witness);
      else suspects.add(operation);
    ledger.traffic.beginTrial();
    return { window };
  }

  /** Brings the stores into the state from which the trials of a scenario start. Returns undefined if `given` has failed. */
  function* prepareTrials(scenario: Scenario): TrialTask<ReturnType<typeof createTrials> | undefined> {
    const { steps = [], limits } = scenario;
    const key = canonicalJson(Object(scenario.source).steps ?? []);
    const isUsed = given !== undefined;
    function* prepare(mustRenew = false): TrialTask<boolean> {
      if (!(yield* rewind(mustRenew))) return false;
      const firstRow = context.eventCount();
      yield* sendSteps(steps);
      prepared = { key, rows: [firstRow, context.eventCount()], forgetLaterResults: context.results!.save() };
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
    const own = yield* prepareTrials(scenario);
    if (own === undefined) return { isLast: true };
    describeStage = own.describeStage;
    const { problem, neededFreshMembers } = yield* own.perform();
    const updates = [...trials!.races.flat(), ...trials!.breaks];
    for (const step of updates) reviewRequest(step, [...steps, step, { wait: trials!.wait ?? waits.shortest }]);
    return { isLast: problem !== undefined || neededFreshMembers === true || members.hasExit() };
  }

  function reviewRequest(step: OperationStep, steps: ScenarioStep[]): void {
    const alone = ledger.used.findLast(
      ({ event: { requests } }) => requests.length === 1 && requests[0].id === ledger.idOf(step),
    );
    if (alone === undefined) return;
    const { requests, changes } = alone.event;
    if (requests[0].outcome === 'acknowledged')
      addWitness(step.operation, { steps, hasChangedState: changes.length > 0 });
    if (requests[0].outcome !== 'acknowledged' || (changes.length === 0 && isUpdateRequest(run.header, requests[0])))
      suspects.add(step.operation);
  }

  /** Throws WornError unless the witnesses of the suspects still work. An operation without one borrows the first of any. */
  function* checkSuspects(): TrialTask {
    const [first] = witnesses.keys();
    const operations = new Set([...suspects].flatMap((one) => (witnesses.has(one) ? one : (first ?? []))));
    suspects.clear();
    for (const operation of operations) {
      const witness = witnesses.get(operation)!;
      yield* rewind();
      const outcomes = yield* sendSteps(witness.steps);
      if (!outcomes.get(operation) || (witness.hasChangedState && !(yield* hasChangedState())))
        throw new WornError(`"${operation}" worked at first, but not after the stores were restored`);
    }
  }

  return {
    listRows,
    endPart,
    trace,
    compare,
    prepareTrials,
    checkSuspects,
    /** Forgets the suspects of the members' first scenario, which cannot be the victim of an earlier one. */
    clearSuspects: () => suspects.clear(),
    describeStage: () => describeStage(),
  };
}
