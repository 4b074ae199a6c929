import { ADMIN_CLIENT, type ServiceCondition } from '../../history/event.js';
import { RAW_BODY_FIELD, RAW_OPERATION } from '../../history/raw-requests.js';
import { listReferences, sourceOfReference } from '../../history/references.js';
import type { OperationStep, ReshardingStep, ScenarioStep, UntilStep } from '../../scenario/scenario.js';
import { interceptOperation } from '../../system/clients/intercept-operation.js';
import { type ClientOperation, nodesServing } from '../../system/clients/operation.js';
import type { RunPlacement } from '../../system/clients/placement.js';
import type { ClientSession, OperationCompletion, OperationRequest } from '../../system/clients/session.js';
import { type NodeAliases, replaceAliases } from '../../system/faults/aliases.js';
import type { WaitCondition } from '../../system/faults/fault.js';
import type { Resharder } from '../../system/resharding.js';
import type { System } from '../../system/system.js';
import { createRawOperation } from '../clients/raw-operation.js';
import { listStepOperations } from '../expectations.js';
import type { DriverContext } from './driver.js';

export interface StepExecutorPorts extends Pick<DriverContext, 'now' | 'meetsExpectation' | 'recordRetry'> {
  sessions: ReadonlyMap<string, Pick<ClientSession, 'perform'>>;
  operations: Readonly<Record<string, ClientOperation>>;
  placement: RunPlacement;
  results?: DriverContext['results'];
  /** Required if there is a `move` or `reshard` step. */
  resharder?: Resharder | undefined;
  /** Calls `then` after `ns` nanoseconds. */
  wait(ns: number, then: () => void): void;
  untilSettled(then: () => void): void;
  /** Without it, a step that waits for service only waits until the system has settled. */
  untilServing?(onlyReads: boolean, then: () => void): void;
  probe: DriverContext['probe'];
  /** See DriverContext.awaitCondition. */
  until(condition: WaitCondition, then: (node: string | undefined) => void): void;
  /** Begins or ends the fault with this number. */
  toggleFault(what: 'begin' | 'end', fault: number, aliases: NodeAliases): void;
  /** See DriverContext.awaitFaults. */
  awaitFaults(then: () => void): void;
}

export interface StepPorts extends StepExecutorPorts {
  /** Reports that the remaining steps are skipped. */
  onStuck(why: string): void;
  onStepDone(step: number): void;
}

export function stepExecutorPortsOf(context: DriverContext): StepExecutorPorts {
  return {
    now: context.now,
    meetsExpectation: context.meetsExpectation,
    recordRetry: context.recordRetry,
    sessions: context.clients,
    operations: context.operations,
    placement: context.placement,
    results: context.results,
    resharder: context.resharder,
    wait: (ns, then) => void context.schedule(context.now() + ns, then),
    untilSettled: context.awaitSettled,
    probe: context.probe,
    until: context.awaitCondition,
    toggleFault: context.toggleFault,
    awaitFaults: context.awaitFaults,
  };
}

/** Runs the steps of one run, one after another. It keeps their aliases and background operations. */
export interface StepExecutor {
  /** Runs a step, and calls `then` when the next one may start. `then` may be called before this returns. */
  run(step: ScenarioStep, then: (outcome?: UntilOutcome) => void): void;
  /** Call after the last step. Calls `done` when all background operations have finished. */
  finish(done: () => void): void;
}

/** The node that met the condition of an `until` step, or a description of the condition if the step timed out. */
export type UntilOutcome = { node: string } | { awaited: string };

/** Runs a scenario's steps in order. Calls `done` when the last step and all background operations have finished. */
export function runSteps(steps: readonly ScenarioStep[], ports: StepPorts, done: () => void): void {
  const executor = createStepExecutor(ports);

  function runStep(index: number): void {
    const step = steps[index];
    if (step === undefined) return executor.finish(done);
    executor.run(step, (outcome) => {
      if (outcome !== undefined && 'awaited' in outcome) {
        ports.onStuck(`step ${index + 1} timed out waiting for ${outcome.awaited}`);
        return executor.finish(done);
      }
      ports.onStepDone(index);
      runStep(index + 1);
    });
  }

  runStep(0);
}

/** The operations of a `together` step run concurrently, each after its own delay. */
export function createStepExecutor(
  ports: StepExecutorPorts,
  onCompletion?: (step: OperationStep, completion: OperationCompletion | undefined) => void,
): StepExecutor {
  const aliases = new Map<string, string>();
  /** The unfinished operations of each client. The first one is in progress. */
  const queues = new Map<string, (() => void)[]>();
  /** The operations that have not ended, in the order of their steps, with what waits for each result. */
  const waiters = new Map<OperationStep, (() => void)[]>();
  /** Counts the background operations, and the sequence of steps itself. */
  let unfinished = 1;
  let onFinished: () => void;

  function finishOne(): void {
    if (--unfinished === 0) onFinished();
  }

  function run(step: ScenarioStep, then: (outcome?: UntilOutcome) => void): void {
    for (const one of listStepOperations(step)) waiters.set(one, []);
    if ('wait' in step) ports.wait(step.wait, then);
    else if ('until' in step) isConditionStep(step) ? runUntil(step, then) : runUntilState(step.until, () => then());
    else if ('together' in step) runTogether(step.together, then);
    else if ('probe' in step) {
      ports.probe(step.probe);
      ports.untilSettled(() => then());
    } else if ('disturb' in step) {
      ports.toggleFault(step.disturb, step.fault, aliases);
      ports.awaitFaults(then);
    } else if (step.background) {
      unfinished++;
      start(step, finishOne);
      then();
    } else start(step, then);
  }

  function start(step: OperationStep | ReshardingStep, then: () => void): void {
    if ('client' in step) perform(step, then);
    else if ('move' in step) enqueue(ADMIN_CLIENT, then, (finish) => ports.resharder!.move(step.move, finish));
    else enqueue(ADMIN_CLIENT, then, (finish) => ports.resharder!.reshard(step.reshard, finish));
  }

  function runUntilState(state: 'settled' | ServiceCondition, then: () => void): void {
    if (state === 'settled' || ports.untilServing === undefined) ports.untilSettled(then);
    else ports.untilServing(state === 'serving reads', then);
  }

  function runUntil({ until, as, others = [] }: UntilStep, then: (outcome: UntilOutcome) => void): void {
    const condition = replaceAliases(until, aliases);
    ports.until(condition, (node) => {
      const candidates = 'role' in condition ? condition.among.filter((other) => other !== node) : [];
      if (node === undefined) return then({ awaited: describeCondition(condition) });
      if (as !== undefined) aliases.set(as, node);
      // Two aliases in `among` may stand for the holder, which leaves fewer other nodes than names.
      for (const [i, name] of others.entries()) aliases.set(name, candidates[i] ?? node);
      then({ node });
    });
  }

  function runTogether(operations: readonly OperationStep[], then: () => void): void {
    let open = operations.length;
    for (const step of operations) {
      const begin = () => perform(step, () => --open === 0 && then());
      if (step.after === undefined) begin();
      else ports.wait(step.after, begin);
    }
  }

  /** Starts an operation as soon as its client is free, and its references have values or can no longer get any. */
  function perform(step: OperationStep, then: () => void): void {
    const { client, operation: name, references = [] } = step;
    const { at, args } = replaceAliases({ at: step.at, args: step.arguments }, aliases);
    const operation = operationOfStep(step, ports.operations);
    enqueue(client, then, function send(finish) {
      const serving = step.isRouted ? nodesServing(operation, args, ports.placement.of(client)) : undefined;
      const node = serving === undefined || serving.includes(at) ? at : serving[0]!;
      const written = { at: node, name, operation, arguments: args };
      const request = ports.results?.fill(written, references) ?? written;
      if (!('why' in request))
        return performWithRetry(step, request, ports, (completion) =>
          performControl(step, request, completion, ports, () => end(step, finish, completion)),
        );
      const source = findOpenSource(step, sourceOfReference(request.from));
      if (source !== undefined) return void waiters.get(source)!.push(() => send(finish));
      ports.results!.recordMissing(request, client);
      end(step, finish);
    });
  }

  /** A step waits only for earlier ones, so that no two wait for each other. */
  function findOpenSource(step: OperationStep, source: string): OperationStep | undefined {
    const open = [...waiters.keys()];
    return open.slice(0, open.indexOf(step)).find(({ as, operation }) => as === source || operation === source);
  }

  function end(step: OperationStep, finish: () => void, completion?: OperationCompletion): void {
    if (step.as !== undefined) ports.results?.remember(step.operation, completion, step.as);
    onCompletion?.(step, completion);
    for (const resume of waiters.get(step) ?? []) ports.wait(0, resume);
    waiters.delete(step);
    finish();
  }

  function enqueue(client: string, then: () => void, work: (finish: () => void) => void): void {
    const queue = queues.get(client) ?? [];
    queues.set(client, queue);
    queue.push(() =>
      work(() => {
        queue.shift();
        queue[0]?.();
        then();
      }),
    );
    if (queue.length === 1) queue[0]!();
  }

  return {
    run,
    finish(done) {
      onFinished = done;
      finishOne();
    },
  };
}

const isConditionStep = (step: { until: unknown }): step is UntilStep => typeof step.until === 'object';

const MIN_RETRY_PAUSE = 10e6;

/**
 * Performs a request, and repeats it for as long as the step says. A pause is a quarter of the time so far, so that a long wait takes
 * few attempts. The last attempt starts when the time is up.
 */
function performWithRetry(
  step: OperationStep,
  request: OperationRequest,
  ports: StepExecutorPorts,
  done: (completion?: OperationCompletion) => void,
): void {
  const session = ports.sessions.get(step.client)!;
  const { retry } = step;
  if (retry === undefined) return session.perform(request, done);
  const start = ports.now();
  const attempt = (isLast: boolean): void =>
    session.perform(request, (completion) => {
      const elapsed = ports.now() - start;
      if (isLast || elapsed >= retry || completion === undefined || ports.meetsExpectation(step, completion))
        return done(completion);
      ports.recordRetry(step.client);
      const pause = Math.max(MIN_RETRY_PAUSE, Math.round(elapsed / 4));
      ports.wait(Math.min(pause, retry - elapsed), () => attempt(elapsed + pause >= retry));
    });
  attempt(false);
}

/** If a step has missed its expectation with an error, sends its request again without what is unusual about it. */
function performControl(
  step: OperationStep,
  request: OperationRequest,
  completion: OperationCompletion | undefined,
  ports: StepExecutorPorts,
  done: () => void,
): void {
  const { control, client } = step;
  if (control === undefined || completion?.errorCode === undefined || ports.meetsExpectation(step, completion))
    return done();
  const plain =
    control === true
      ? { operation: ports.operations[step.operation] }
      : { name: RAW_OPERATION, operation: createRawOperation(control), arguments: { [RAW_BODY_FIELD]: control } };
  const written = { ...request, ...plain };
  const filled = control === true ? written : (ports.results?.fill(written, listReferences(control)) ?? written);
  if ('why' in filled) return done();
  ports.recordRetry(client);
  ports.sessions.get(client)!.perform(filled, done);
}

function describeCondition(condition: WaitCondition): string {
  if ('role' in condition) return `one of ${condition.among.join(', ')} to report that it is the ${condition.role}`;
  const fields = Object.entries(condition.pattern).map(([key, value]) => `${key}: ${value}`);
  return `{${fields.join(', ')}}`;
}

function operationOfStep({ operation, raw, extra }: OperationStep, operations: System['operations']): ClientOperation {
  if (raw !== undefined) return createRawOperation(raw);
  return extra === undefined
    ? operations[operation]
    : interceptOperation(operations[operation], (body) => ({ ...extra, ...body }));
}
