import { classifyReply } from '../../../../checkers/analysis/classify-reply.js';
import { describeTrialReply } from '../../../../checkers/compare/trial-results.js';
import { unwrapResult } from '../../../history/references.js';
import { revisionOf } from '../../../history/revisions.js';
import type { StoreChange, StoredRow } from '../../../history/store-changes.js';
import type { TrialRequest } from '../../../history/trials.js';
import type { OperationCompletion, OperationRequest } from '../../../runtime/clients/session.js';
import type { StateCall } from '../../../runtime/members/api/adapter-protocol.js';
import { memberTimeoutOf } from '../../../runtime/members/api/members.js';
import { getOrCreate } from '../../../support/collections.js';
import type { MemberRunPorts } from '../../run/drivers/driver.js';
import { runGiven } from '../../run/drivers/given.js';
import { createScenarioDriver } from '../../run/drivers/scenario-driver.js';
import type { RunContext } from '../../run/runner/run-context.js';
import { listTrialRequests, type OperationStep } from '../../scenario/scenario.js';
import { isPlainMap } from '../../scenario/system-file/source.js';
import type { SavedState, TrialLedger } from './ledger.js';
import { listStubCalls } from './stub-calls.js';
import { awaitCallback, type TrialTask } from './task.js';
import { markBeforePreparation, undoPreparation } from './unserved-requests.js';

/** What trials need of a run, on any host. */
export interface TrialPorts extends MemberRunPorts {
  /** Present if the members have served other scenarios. It prepares the scenario's state again, beginning with `given`. */
  prepareAnew?: (() => TrialTask) | undefined;
}

/** The trials cannot go on. The message is for the user. */
export class TrialError extends Error {}

/** A store cannot undo a trial, so only fresh members can give the same state again. */
export class RestoreError extends Error {}

/** The state that trials start from, and their differences from it. */
export interface ServiceState {
  /** With `restarts`, all members start anew with empty disks, and the final read is part of the state. */
  reset(restarts: boolean): TrialTask;
  /** Call after `prepareAnew`. The next reset then saves the state as it is. */
  forget(): void;
  /** Returns the changes in the stores, the calls to stubs, and what reads answer. */
  read(): TrialTask<StoreChange[]>;
  /** References are filled in from the state that the trial started from, because later results are rolled back. */
  requestOf(step: OperationStep): OperationRequest;
  omissions: Set<string>;
}

export function* callStateHook(
  { run, members }: TrialPorts,
  call: StateCall,
  Failure = TrialError,
): TrialTask<unknown> {
  const timeout = memberTimeoutOf(run.scenario.members!.members);
  const { value, error } = yield* awaitCallback<{ value?: unknown; error?: string }>((then) =>
    members.callAdapter(call, timeout, then),
  );
  if (error !== undefined) throw new Failure(error);
  return value;
}

/** Returns the reason if a request has failed. */
export function* sendGiven(ports: TrialPorts): TrialTask<string | undefined> {
  const { run, context, members, givenSession: session } = ports;
  if (session === undefined) return undefined;
  const restoreStores = (then: (wasChanged: boolean) => void) => undoPreparation(ports, then);
  return yield* awaitCallback<string | undefined>((then) =>
    runGiven(run.scenario, { session, context, settling: members.settling, restoreStores }, then),
  );
}

/** `settle` waits for the work that the preparation has caused. */
export function createServiceState(
  ports: TrialPorts,
  ledger: TrialLedger,
  settle: () => TrialTask<unknown>,
): ServiceState {
  const { run, context, members } = ports;
  const { scenario, system } = run;
  const steps = listTrialRequests(scenario.trials);
  const omissions = new Set<string>();
  let requests: Map<OperationStep, OperationRequest> | undefined;
  let finalReads: OperationRequest[] = [];
  let initialRows = new Map<string, StoredRow[]>();
  /** From the first serial run, which has no requests. Reading them before each trial would fill the caches. */
  let initialAnswers: Map<string, StoredRow[]> | undefined;
  const { readsAfter = [] } = scenario.trials!;

  function* startAnew(): TrialTask {
    yield* awaitCallback(members.restartAll);
    const { warmUpTime } = ledger;
    if (warmUpTime !== undefined) yield* awaitCallback((then) => run.scheduleTimeout(context.now() + warmUpTime, then));
    yield* awaitCallback((then) => markBeforePreparation(ports, then));
    const failure = yield* sendGiven(ports);
    if (failure !== undefined) throw new TrialError(failure);
    yield* awaitCallback((then) => createScenarioDriver(scenario).start(context, then));
  }

  function fill(name: string, at: string, args: StoredRow = {}, references: readonly string[] = []): OperationRequest {
    const request = context.results!.fill(
      { at, name, operation: system.operations[name], arguments: args },
      references,
    );
    if ('why' in request) throw new TrialError(request.why);
    return request;
  }

  function fillRequests(): Map<OperationStep, OperationRequest> {
    return new Map(steps.map((one) => [one, fill(one.operation, one.at, one.arguments, one.references)]));
  }

  /** An earlier scenario may have saved the state. */
  function adopt(saved: SavedState): void {
    requests ??= fillRequests();
    for (const text of saved.omissions) omissions.add(text);
  }

  /** A read whose only argument is `key` gets the keys of the trials' requests. */
  function planFinalReads(): OperationRequest[] {
    const { operations = [], requestsFor } = system.finalRead ?? {};
    const keys = new Set([...requests!.values()].flatMap(({ arguments: { key } }) => key ?? []));
    return operations.flatMap((name) => {
      const { constants, references } = system.operations[name];
      const all = requestsFor === undefined ? [constants] : [...keys].map((key) => ({ key }));
      return all.map((args) => fill(name, context.nodes[0], args, references));
    });
  }

  function* sendRead(request: OperationRequest): TrialTask<TrialRequest> {
    const completion = yield* awaitCallback<OperationCompletion | undefined>((then) =>
      context.clients.get(steps[0].client)!.perform(request, then),
    );
    return toTrialRequest(0, request.name, completion!, run);
  }

  function* readAnswers(): TrialTask<StoreChange[]> {
    const tables = new Map<string, StoredRow[]>();
    for (const step of readsAfter)
      addAsRows(tables, `reply of ${step.operation}`, (yield* sendRead(requests!.get(step)!)).reply);
    initialAnswers ??= tables;
    return listReplacements('answer', initialAnswers, tables);
  }

  function* readFinalRows(): TrialTask<Map<string, StoredRow[]>> {
    const tables = new Map<string, StoredRow[]>();
    for (const request of finalReads) {
      const read = yield* sendRead(request);
      if (read.outcome !== 'acknowledged' && read.outcome !== 'not-found')
        throw new TrialError(`the final read "${request.name}" ${describeTrialReply(read)}`);
      const { key } = request.arguments;
      addAsRows(tables, request.name, key === undefined ? read.reply : { key, result: read.reply });
    }
    return tables;
  }

  return {
    omissions,
    requestOf: (step) => requests!.get(step)!,
    *reset(restarts) {
      if (ledger.saved !== undefined && !restarts) {
        adopt(ledger.saved);
        return void (yield* callStateHook(ports, { hook: 'restore-state', unmoved: ledger.unmoved }, RestoreError));
      }
      if (requests !== undefined || ledger.saved !== undefined) yield* startAnew();
      yield* settle();
      requests = fillRequests();
      finalReads = restarts && readsAfter.length === 0 ? planFinalReads() : [];
      initialRows = yield* readFinalRows();
      const saved = (yield* callStateHook(ports, { hook: 'save-state', unmoved: ledger.unmoved })) as {
        omissions: string[];
      };
      ledger.saved = { ...saved, serialRuns: new Map() };
      adopt(ledger.saved);
    },
    forget: () => void (requests = undefined),
    *read() {
      const stored = (yield* callStateHook(ports, { hook: 'read-state' })) as StoreChange[];
      const calls = revisionOf(scenario).widerTrials
        ? listStubCalls(ledger.traffic.sent, scenario, members.wire.listConnections())
        : [];
      const finalRows = listReplacements('table', initialRows, yield* readFinalRows());
      return [...stored, ...calls, ...finalRows, ...(yield* readAnswers())];
    },
  };
}

function listReplacements(
  kind: StoreChange['kind'],
  before: ReadonlyMap<string, StoredRow[]>,
  after: ReadonlyMap<string, StoredRow[]>,
): StoreChange[] {
  const names = new Set([...before.keys(), ...after.keys()]);
  return Array.from(names, (name) => ({ kind, name, added: after.get(name) ?? [], removed: before.get(name) ?? [] }));
}

/** Each list in a result becomes a table, so that its order does not count. What remains is one row. */
function addAsRows(tables: Map<string, StoredRow[]>, name: string, result: unknown): void {
  const add = (table: string, value: unknown) =>
    getOrCreate(tables, table, () => []).push(isPlainMap(value) ? value : { value });
  function withoutLists(value: unknown, path: string): unknown {
    if (isPlainMap(value))
      return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, withoutLists(one, `${path}.${key}`)]));
    if (!Array.isArray(value)) return value;
    for (const item of value) add(path, item);
    return null;
  }
  add(name, withoutLists(result, name));
}

export function toTrialRequest(
  id: number,
  operation: string,
  { kind, result, reply: sent, why = 'no reply', timedOut, invoke, row }: OperationCompletion,
  { system, scenario }: Pick<RunContext, 'system' | 'scenario'>,
): TrialRequest {
  const fields = { ...sent, ...result, type: kind === 'ok' ? undefined : 'error' };
  const found = classifyReply(system.spec, operation, fields, revisionOf(scenario));
  const outcomes = {
    acknowledged: 'acknowledged',
    redirected: 'refused',
    refused: found.cause === 'data' ? 'not-found' : 'refused',
    unknown: timedOut || found.cause === 'timeout' ? 'timeout' : 'error',
  } as const;
  const value = unwrapResult(result);
  const reply = kind !== 'ok' ? why : typeof value === 'string' ? { value } : value;
  return { id, operation, outcome: outcomes[found.class], reply, events: [invoke, row] };
}
