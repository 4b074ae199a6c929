import type { Scenario } from '../../scenario/scenario.js';
import { isDrivenBySection } from '../../scenario/section.js';
import { listStepOperations } from '../expectations.js';
import { runCalmPhase } from './calm-phase.js';
import type { ClientDriver } from './driver.js';
import { createRequestGenerator } from './requests.js';
import { runSteps, type StepPorts, stepExecutorPortsOf } from './steps.js';
import { isTimedWorkload, type RunningWorkload, runWorkload } from './workload.js';

export interface ScenarioDriver extends ClientDriver {
  /** For each finished step, the number of events that had been recorded when it finished. Empty for a workload. */
  readonly stepRows: readonly number[];
}

/** Returns the driver that a scenario asks for: its `workload`, or else its `steps`. Use it for one run. */
export function createScenarioDriver(scenario: Pick<Scenario, 'workload' | 'steps' | 'features'>): ScenarioDriver {
  const { workload, steps = [] } = scenario;
  const stepRows: number[] = [];
  let running: RunningWorkload | undefined;
  return {
    plannedOperations: countPlannedOperations(scenario),
    requiredFeatures: scenario.features ?? [],
    stepRows,
    stage: () => running?.stage(),
    cancel: () => running?.cancel(),
    start(context, done) {
      if (workload !== undefined) {
        const requests = createRequestGenerator(workload, context);
        const calmDown = () => runCalmPhase(workload, context.patience!, requests, context, done);
        running = runWorkload(workload, context, workload.calm === undefined ? done : calmDown, requests);
        return;
      }
      const ports: StepPorts = {
        ...stepExecutorPortsOf(context),
        onStuck: context.recordStuck,
        onStepDone: () => void stepRows.push(context.eventCount()),
      };
      runSteps(steps, ports, done);
    },
  };
}

/** Returns the number of client operations in a scenario, or undefined if it depends on timing. */
export function countPlannedOperations(scenario: Pick<Scenario, 'workload' | 'steps' | 'plans'>): number | undefined {
  const { workload, steps = [] } = scenario;
  if (isDrivenBySection(scenario)) return undefined;
  if (workload !== undefined) return isTimedWorkload(workload) ? undefined : workload.operations;
  if (steps.flatMap(listStepOperations).some(({ retry }) => retry !== undefined)) return undefined;
  return steps.reduce((sum, step) => sum + ('together' in step ? step.together.length : 'client' in step ? 1 : 0), 0);
}
