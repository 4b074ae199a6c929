import { DEFAULT_PATIENCE, type Scenario, type ScenarioWorkload } from '../../scenario/scenario.js';
import { isDrivenBySection } from '../../scenario/section.js';
import { findBoundary } from '../../system/clients/transactions.js';
import { listStepOperations } from '../expectations.js';
import { awaitService, type ServiceWait } from './await-service.js';
import { runCalmPhase } from './calm-phase.js';
import type { ClientDriver, DriverContext } from './driver.js';
import { createReadBack } from './read-back.js';
import { createRequestGenerator, type RequestGenerator } from './requests.js';
import { runSteps, type StepPorts, stepExecutorPortsOf } from './steps.js';
import { isTimedWorkload, type RunningWorkload, runWorkload } from './workload.js';

export interface ScenarioDriver extends ClientDriver {
  /** For each finished step, the number of events that had been recorded when it finished. Empty for a workload. */
  readonly stepRows: readonly number[];
}

/** Returns the driver that a scenario asks for: its `workload`, or else its `steps`. Use it for one run. */
export function createScenarioDriver(
  scenario: Pick<Scenario, 'workload' | 'steps' | 'features'> & Partial<Pick<Scenario, 'definition'>>,
): ScenarioDriver {
  const { workload, steps = [] } = scenario;
  const stepRows: number[] = [];
  let running: RunningWorkload | undefined;

  function startWorkload(load: ScenarioWorkload, context: DriverContext, done: () => void): void {
    const generator = createRequestGenerator(load, context);
    const ports = { ...context, model: scenario.definition?.model };
    const { requests = generator, readBack } = load.readBack ? createReadBack(load, generator, ports) : {};
    const finish = readBack === undefined ? done : () => readBack(done);
    const calmDown = () => runCalmPhase(load, context.patience!, requests, context, finish);
    function begin(): void {
      running = runWorkload(load, context, load.calm === undefined ? finish : calmDown, requests);
    }
    if (!load.awaitService) return begin();
    awaitServiceOrStop({ mix: load.mix, isInTurn: load.clients === 1 }, requests, context, done, () => {
      context.recordWarmedUp();
      if (load.episodes === undefined) context.startFaults();
      begin();
    });
  }

  return {
    plannedOperations: countPlannedOperations(scenario),
    requiredFeatures: scenario.features ?? [],
    stepRows,
    stage: () => running?.stage(),
    cancel: () => running?.cancel(),
    start(context, done) {
      if (workload !== undefined) return startWorkload(workload, context, done);
      const mix = scenario.definition?.defaultMix ?? mapToOne(Object.keys(context.operations));
      let requests: RequestGenerator | undefined;
      const ports: StepPorts = {
        ...stepExecutorPortsOf(context),
        untilServing(onlyReads, then) {
          const isFirstStep = stepRows.length === 0;
          requests ??= createRequestGenerator(
            { ...PROBE_LOAD, mix },
            { ...context, firstOrdinal: FIRST_PROBE_ORDINAL },
          );
          // If a system has stopped serving, the remaining steps gather the evidence.
          awaitServiceOrStop({ mix, onlyReads }, requests, context, isFirstStep ? done : undefined, then);
        },
        onStuck: context.recordStuck,
        onStepDone: () => void stepRows.push(context.eventCount()),
      };
      runSteps(steps, ports, done);
    },
  };
}

const PROBE_LOAD: Omit<ScenarioWorkload, 'mix'> = { clients: 1, amount: [1, 6], think: { constant: 0 }, route: 'own' };
/** Keeps the unique values of probes apart from those that steps use. */
const FIRST_PROBE_ORDINAL = 100_000;

const mapToOne = (names: readonly string[]) => Object.fromEntries(names.map((name) => [name, 1]));

/** Calls `stop` in place of `then` if the system has turned away every request, unless `stop` is undefined. */
function awaitServiceOrStop(
  wait: Omit<ServiceWait, 'patience'>,
  requests: RequestGenerator,
  context: DriverContext,
  stop: (() => void) | undefined,
  then: () => void,
): void {
  const patience = context.patience?.total ?? DEFAULT_PATIENCE;
  awaitService({ ...wait, patience }, requests, context, (refusal) => {
    if (refusal === undefined || stop === undefined) return then();
    context.recordStuck(
      `nothing was tested: ${refusal}, and the nodes turned away every request for ${patience / 1e9} s`,
      'patience',
    );
    stop();
  });
}

/** Returns the number of client operations in a scenario, or undefined if it depends on timing. */
export function countPlannedOperations(
  scenario: Pick<Scenario, 'workload' | 'steps' | 'plans'> & Partial<Pick<Scenario, 'definition'>>,
): number | undefined {
  const { workload, steps = [] } = scenario;
  if (isDrivenBySection(scenario)) return undefined;
  // A workload counts each interactive transaction once, however many steps it takes.
  const hasTransactions = findBoundary(scenario.definition?.operations ?? {}, 'begin') !== undefined;
  if (workload !== undefined) return isTimedWorkload(workload) || hasTransactions ? undefined : workload.operations;
  if (steps.flatMap(listStepOperations).some(({ retry, control }) => (retry ?? control) !== undefined))
    return undefined;
  return steps.reduce((sum, step) => sum + ('together' in step ? step.together.length : 'client' in step ? 1 : 0), 0);
}
