import { USER_ARGUMENT } from '../../../../history/event.js';
import type { StoreChange, StoredRow } from '../../../../history/trial-events.js';
import { describeGivenFailure } from '../../../../run/drivers/given.js';
import { createScenarioDriver } from '../../../../run/drivers/scenario-driver.js';
import type { OperationStep } from '../../../../scenario/scenario.js';
import type { OperationRequest } from '../../../../system/clients/session.js';
import { listTrialRequests, trialsOf } from '../../definition/trials.js';
import { type CrossTrialState, idOffsetOf, type SavedState } from './cross-trial-state.js';
import { listReplacements, type ReplyTables, sendFinalReads, sendReadsAfter } from './state-reads.js';
import { listStubCalls } from './stub-calls.js';
import { awaitCallback, sleep, type TrialTask } from './task.js';
import {
  callStateHook,
  RepeatedGivenError,
  RestoreError,
  readStoreChanges,
  sendGiven,
  TrialError,
  type TrialPorts,
} from './trial-ports.js';
import { markBeforePreparation } from './unserved-requests.js';

/**
 * The state that all trials of a scenario start from, and how a trial has changed it. The first reset saves the state that the
 * scenario has prepared, such as an account with a balance of 100. Each later reset either restores the stores to that copy, or
 * prepares the state again, on the same members or on fresh ones. After a transfer of 5, `read` returns that 95 has replaced 100.
 *
 * Two kinds of reads show data that no store has. The final reads (`finalRead` in the system file) are sent only to fresh members, before
 * and after each trial. A scenario's `readsAfter` take their place, and are sent only after a trial, to show a stale cache.
 */
export interface ServiceState {
  /** With `usesFreshMembers`, all members start anew with empty disks, and the final read is part of the state. With `repeatsGiven`, the same members prepare the state again. */
  reset(mode: { usesFreshMembers: boolean; repeatsGiven?: boolean }): TrialTask;
  /** Starts all members anew, and saves the state for the resets that follow. */
  startAfresh(): TrialTask;
  /** Call after the state has been prepared again on shared members (`prepareAnew`). The next reset then saves the state as it is. */
  forget(): void;
  /** Returns the changes in the stores, the calls to stubs, and the replies of reads. */
  read(): TrialTask<StoreChange[]>;
  /**
   * Returns the request to send for an entry of the scenario's trials. References to earlier results, such as `{from: login.token}`, are
   * filled in from the starting state, because later results are rolled back. A request that `follows` another takes the latest results.
   */
  requestOf(step: OperationStep): OperationRequest;
  /** What the trials have not tested, as phrases for the report. */
  omissions: Set<string>;
}

/** `settle` waits for the work that the preparation has caused. */
export function createServiceState(
  ports: TrialPorts,
  crossTrial: CrossTrialState,
  settle: () => TrialTask<unknown>,
): ServiceState {
  const { scenario } = ports.run;
  const omissions = new Set<string>();
  /** The trials' requests with their references filled in. It is undefined until the first reset, and after `forget`. */
  let requests: Map<OperationStep, OperationRequest> | undefined;
  let finalReads: OperationRequest[] = [];
  /** The replies of the final reads before the trial. */
  let initialRows: ReplyTables = new Map();
  /** The replies of `readsAfter` in the first serial run, which has no requests. Reading them before each trial would fill the caches. */
  let initialReplies: ReplyTables | undefined;
  const requestOf = (step: OperationStep) => (step.follows ? fillStep(ports, step) : requests!.get(step)!);

  /** An earlier scenario may have saved the state, and then this one has not filled in its requests yet. */
  function adopt(saved: SavedState): void {
    requests ??= fillTrialRequests(ports);
    for (const text of saved.omissions) omissions.add(text);
  }

  function* reset({ usesFreshMembers, repeatsGiven }: Parameters<ServiceState['reset']>[0]): TrialTask {
    if (repeatsGiven) {
      yield* callStateHook(ports, { hook: 'rewind-state', mark: 0 }, RestoreError);
      crossTrial.preparations++;
      yield* sendPreparation(ports, RepeatedGivenError);
      return yield* save(false);
    }
    if (crossTrial.saved !== undefined && !usesFreshMembers) {
      adopt(crossTrial.saved);
      yield* callStateHook(ports, { hook: 'restore-state', unmoved: crossTrial.unmoved }, RestoreError);
      return;
    }
    // At the first reset, the members are already in the prepared state, so they need no restart.
    const isJustPrepared = requests === undefined && crossTrial.saved === undefined;
    if (!isJustPrepared) yield* prepareFreshMembers(ports, crossTrial);
    const hasReadsAfter = (trialsOf(scenario)!.readsAfter ?? []).length > 0;
    yield* save(usesFreshMembers && !hasReadsAfter);
  }

  function* startAfresh(): TrialTask {
    yield* prepareFreshMembers(ports, crossTrial);
    yield* save(false);
  }

  function* save(sendsFinalReads: boolean): TrialTask {
    yield* settle();
    requests = fillTrialRequests(ports);
    finalReads = sendsFinalReads ? planFinalReads(ports, [...requests.values()]) : [];
    initialRows = yield* sendFinalReads(ports, finalReads);
    const idOffset = idOffsetOf(crossTrial);
    const saved = yield* callStateHook(ports, { hook: 'save-state', unmoved: crossTrial.unmoved, idOffset });
    crossTrial.saved = { ...(saved as Pick<SavedState, 'omissions'>), serialRuns: new Map() };
    adopt(crossTrial.saved);
  }

  function* read(): TrialTask<StoreChange[]> {
    const stored = (yield* readStoreChanges(ports)).map(({ group, ...change }) => {
      crossTrial.sources.set(change.name, group === undefined ? 'members' : { group });
      return change;
    });
    const calls = listStubCalls(crossTrial.traffic.sent, scenario, ports.members.wire.listConnections());
    const finalRows = listReplacements('table', initialRows, yield* sendFinalReads(ports, finalReads));
    for (const { name } of finalRows) if (!crossTrial.sources.has(name)) crossTrial.sources.set(name, 'final read');
    const replies = yield* sendReadsAfter(ports, requestOf);
    initialReplies ??= replies;
    return [...stored, ...calls, ...finalRows, ...listReplacements('answer', initialReplies, replies)];
  }

  function forget(): void {
    requests = undefined;
  }

  return { omissions, requestOf, reset, startAfresh, forget, read };
}

/** Restarts all members with empty disks, and sends the setup requests (`given`) and the scenario's steps again. */
function* prepareFreshMembers(ports: TrialPorts, crossTrial: CrossTrialState): TrialTask {
  yield* awaitCallback(ports.members.restartAll);
  crossTrial.preparations++;
  crossTrial.freshStartTime = ports.context.now();
  if (crossTrial.warmUpTime !== undefined) yield* sleep(ports, crossTrial.warmUpTime);
  yield* awaitCallback((then) => markBeforePreparation(ports, then, true));
  yield* sendPreparation(ports, TrialError);
}

function* sendPreparation(ports: TrialPorts, Failure: new (message: string) => Error): TrialTask {
  const failure = yield* sendGiven(ports);
  if (failure !== undefined) throw new Failure(describeGivenFailure(failure));
  yield* awaitCallback((then) => createScenarioDriver(ports.run.scenario).start(ports.context, then));
}

/** Builds a request of the operation `name` to the member `at`. References among the arguments get the results of earlier requests. */
function fillRequest(
  { run, context }: TrialPorts,
  name: string,
  at: string,
  args: StoredRow = {},
  references: readonly string[] = [],
): OperationRequest {
  const operation = run.system.operations[name];
  const request = context.results!.fill({ at, name, operation, arguments: args }, references);
  if ('why' in request) throw new TrialError(request.why);
  return request;
}

function fillStep(ports: TrialPorts, step: OperationStep): OperationRequest {
  return fillRequest(ports, step.operation, step.at, step.arguments, step.references);
}

function fillTrialRequests(ports: TrialPorts): Map<OperationStep, OperationRequest> {
  const steps = listTrialRequests(trialsOf(ports.run.scenario)).filter(({ follows }) => !follows);
  return new Map(steps.map((step) => [step, fillStep(ports, step)]));
}

/**
 * Returns the requests of the final read. Each operation is sent once, with its constant arguments. A read whose only argument is `key`,
 * which is when `requestsFor` is set, is sent once for each key that the trials' requests use. Each of its users sends it.
 */
function planFinalReads(ports: TrialPorts, requests: readonly OperationRequest[]): OperationRequest[] {
  const { system } = ports.run;
  const { operations = [], requestsFor } = system.finalRead ?? {};
  const keys = new Set(requests.flatMap(({ arguments: { key } }) => key ?? []));
  return operations.flatMap((name) => {
    const { constants, references, users } = system.operations[name];
    const argumentSets = requestsFor === undefined ? [constants] : [...keys].map((key) => ({ key }));
    const ofEachUser = users?.flatMap((user) => argumentSets.map((args) => ({ ...args, [USER_ARGUMENT]: user })));
    return (ofEachUser ?? argumentSets).map((args) =>
      fillRequest(ports, name, ports.context.nodes[0], args, references),
    );
  });
}
