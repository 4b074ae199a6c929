import type { DriverContext } from '../../../run/drivers/driver.js';
import type { ScenarioDriver } from '../../../run/drivers/scenario-driver.js';
import {
  createStepExecutor,
  type StepExecutor,
  stepExecutorPortsOf,
  type UntilOutcome,
} from '../../../run/drivers/steps.js';
import type { ScenarioRunOptions } from '../../../run/run-options.js';
import { findFaultUnsupportedBy } from '../../../run/unsupported-faults.js';
import type { OperationStep, Scenario, ScenarioStep } from '../../../scenario/scenario.js';
import type { OperationCompletion } from '../../../system/clients/session.js';
import { FAULTS } from '../../../system/faults/registry.js';
import { StepError } from './errors.js';
import { createStepResolver, type ResolvedStep, type StepDocument } from './live-scenario.js';

/** A client driver that receives its steps one at a time. Between steps it is idle, for as long as its caller likes. */
export interface LiveDriver extends ScenarioDriver {
  /** Starts a step. The driver must be idle. Throws StepError if the step is invalid. */
  execute(document: StepDocument): void;
  /** Lets the run move on to settling, once the background operations have finished. The driver must be idle. */
  finish(): void;
  /** The steps that have been executed, as they were given. */
  readonly steps: readonly StepDocument[];
  /**
   * The steps of a scenario that does the same as this run. Each idle period is a `wait`. In a simulation those take no
   * time, but they make the scenario reproduce the order of simultaneous events.
   */
  readonly script: readonly StepDocument[];
}

export interface LiveDriverEvents {
  /** Called when the nodes are ready, and after each step with its outcome. */
  onIdle(outcome?: StepOutcome): void;
  /** Called if the run is aborted or ends early. */
  onCancel(): void;
}

export interface StepOutcome {
  /** One for each operation of the step, unless it runs in the background or its client is down for good. */
  completions: (OperationCompletion & { client: string })[];
  /** The node that met the condition of an `until` step. */
  node?: string;
  /** Describes what an `until` step waited for in vain. */
  timedOut?: string;
  /** For how long the run was idle before this step. It is 0 in a simulation. */
  idleMs: number;
}

export function createLiveDriver(
  base: Scenario,
  host: ScenarioRunOptions['host'],
  { onIdle, onCancel }: LiveDriverEvents,
): LiveDriver {
  const resolver = createStepResolver(base);
  const steps: StepDocument[] = [];
  const script: StepDocument[] = [];
  const stepRows: number[] = [];
  const completions = new Map<OperationStep, OperationCompletion | undefined>();
  let context: DriverContext;
  let executor: StepExecutor;
  let done: () => void;
  let idleSince = 0;
  let isCancelled = false;

  /** Leaves the call stack of the event that ended the step, exactly as a `wait` of zero does. */
  function becomeIdle(outcome?: StepOutcome): void {
    context.schedule(context.now(), () => {
      if (isCancelled) return;
      idleSince = context.now();
      onIdle(outcome);
    });
  }

  /** Ends an idle period and returns its length in ms. */
  function recordIdlePeriod(): number {
    const idleMs = Math.round((context.now() - idleSince) / 1e6);
    script.push({ wait: `${idleMs}ms` });
    stepRows.push(context.eventCount());
    return idleMs;
  }

  /** A simulation stands still between two events. A real host must call the action itself, to catch its errors. */
  function resume(action: () => void): void {
    if (host.kind === 'sim') action();
    else context.schedule(context.now(), () => isCancelled || action());
  }

  function ensureExecutable({ step, scenario }: ResolvedStep): void {
    const stranger = operationsOf(step).find(({ client }) => !context.clients.has(client));
    if (stranger !== undefined) throw new StepError(`this run has no client "${stranger.client}". Use one such as c1`);
    for (const feature of scenario.features ?? []) {
      const lacking = context.findLacking(feature);
      if (lacking.length > 0)
        throw new StepError(`this needs ${feature}, which is not supported by ${lacking.join(', ')}`);
    }
    const unsupported = findFaultUnsupportedBy(host, scenario);
    if (unsupported !== undefined) throw new StepError(unsupported);
    // The faults that it generates would take the numbers of later steps' faults.
    const generator = scenario.faults.find(({ fault }) => FAULTS[fault]!.generator !== undefined);
    if (generator !== undefined) throw new StepError(`the fault "${generator.fault}" works only in a scenario file`);
  }

  function describeOutcome(document: StepDocument, step: ScenarioStep, until: UntilOutcome | undefined) {
    if (until !== undefined && 'awaited' in until) {
      // In a scenario, this step would end the run.
      const wait = { wait: `${base.limits.settle / 1e6}ms` };
      steps[steps.length - 1] = wait;
      script.splice(-1, 1, wait, { wait: '0ms' });
      stepRows.push(context.eventCount());
      return { completions: [], timedOut: `timed out waiting for ${until.awaited}` };
    }
    resolver.accept(document);
    const own = operationsOf(step).flatMap((operation) => {
      const completion = completions.get(operation);
      return completion === undefined ? [] : [{ ...completion, client: operation.client }];
    });
    completions.clear();
    return { completions: own, ...until };
  }

  return {
    steps,
    script,
    stepRows,
    start(givenContext, givenDone) {
      context = givenContext;
      done = givenDone;
      executor = createStepExecutor(stepExecutorPortsOf(context), (step, completion) =>
        completions.set(step, completion),
      );
      becomeIdle();
    },
    cancel() {
      isCancelled = true;
      onCancel();
    },
    execute(document) {
      const resolved = resolver.resolve(document);
      ensureExecutable(resolved);
      const { step, scenario } = resolved;
      const idleMs = recordIdlePeriod();
      steps.push(document);
      script.push(document);
      resume(() => {
        if ('disturb' in step && step.disturb === 'begin') context.addFault(scenario.faults.at(-1)!);
        executor.run(step, (until) => {
          stepRows.push(context.eventCount());
          becomeIdle({ ...describeOutcome(document, step, until), idleMs });
        });
      });
    },
    finish() {
      recordIdlePeriod();
      resume(() => executor.finish(done));
    },
  };
}

function operationsOf(step: ScenarioStep): OperationStep[] {
  return 'together' in step ? step.together : 'client' in step ? [step] : [];
}
