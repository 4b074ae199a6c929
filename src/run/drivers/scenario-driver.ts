import type { Scenario } from '../../scenario/scenario.js';
import { runClosedLoop } from './closed-loop.js';
import type { ClientDriver } from './driver.js';
import { runSteps, type StepPorts } from './steps.js';

export interface ScenarioDriver extends ClientDriver {
  /** For each finished step, the number of events that had been recorded when it finished. Empty for a workload. */
  readonly stepRows: readonly number[];
}

/** Returns the driver that a scenario asks for: its closed-loop `workload`, or else its `steps`. Use it for one run. */
export function createScenarioDriver(scenario: Pick<Scenario, 'workload' | 'steps'>): ScenarioDriver {
  const { workload, steps = [] } = scenario;
  const stepRows: number[] = [];
  return {
    plannedOperations: countPlannedOperations(scenario),
    stepRows,
    start(context, done) {
      if (workload !== undefined) return runClosedLoop(workload, context.clients, context, done);
      const ports: StepPorts = {
        sessions: context.clients,
        operations: context.operations,
        wait: (ns, then) => void context.schedule(context.now() + ns, then),
        untilSettled: context.awaitSettled,
        until: context.awaitCondition,
        onStalled: context.recordStall,
        toggleFault: context.toggleFault,
        onStepDone: () => void stepRows.push(context.eventCount()),
      };
      runSteps(steps, ports, done);
    },
  };
}

/** Returns the number of client operations in a scenario. */
export function countPlannedOperations({ workload, steps = [] }: Pick<Scenario, 'workload' | 'steps'>): number {
  if (workload !== undefined) return workload.operations;
  return steps.reduce((sum, step) => sum + ('together' in step ? step.together.length : 'client' in step ? 1 : 0), 0);
}
