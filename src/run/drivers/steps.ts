import type { OperationStep, ScenarioStep } from '../../scenario/scenario.js';
import type { ClientOperation } from '../workload/operation.js';
import type { ClientSession } from '../workload/session.js';

export interface StepPorts {
  sessions: ReadonlyMap<string, Pick<ClientSession, 'perform'>>;
  operations: Readonly<Record<string, ClientOperation>>;
  /** Calls `then` after `ns` nanoseconds. */
  wait(ns: number, then: () => void): void;
  untilSettled(then: () => void): void;
  /** Begins or ends the fault with this number. */
  toggleFault(what: 'begin' | 'end', fault: number): void;
  onStepDone(step: number): void;
}

/** Runs a scenario's steps in order. The operations of a `together` step run concurrently, each after its own delay. */
export function runSteps(steps: readonly ScenarioStep[], ports: StepPorts, done: () => void): void {
  const runStep = (index: number): void => {
    const step = steps[index];
    if (step === undefined) return done();
    const then = (): void => {
      ports.onStepDone(index);
      runStep(index + 1);
    };
    if ('wait' in step) ports.wait(step.wait, then);
    else if ('until' in step) ports.untilSettled(then);
    else if ('together' in step) runTogether(step.together, then);
    else if ('disturb' in step) {
      ports.toggleFault(step.disturb, step.fault);
      then();
    } else runTogether([step], then);
  };

  function runTogether(operations: readonly OperationStep[], then: () => void): void {
    let open = operations.length;
    const busy = new Set<string>();
    /** Operations that became due while their client was busy. */
    const queued: OperationStep[] = [];

    function begin(step: OperationStep): void {
      const { client, at, operation: name, arguments: args } = step;
      if (busy.has(client)) return void queued.push(step);
      busy.add(client);
      ports.sessions.get(client)!.perform({ at, name, operation: ports.operations[name]!, arguments: args }, () => {
        busy.delete(client);
        const next = queued.findIndex((one) => one.client === client);
        if (next >= 0) begin(queued.splice(next, 1)[0]!);
        if (--open === 0) then();
      });
    }

    for (const step of operations) {
      if (step.after === undefined) begin(step);
      else ports.wait(step.after, () => begin(step));
    }
  }

  runStep(0);
}
