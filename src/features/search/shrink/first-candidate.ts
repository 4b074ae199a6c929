import { formatScenarioDuration } from '../../../hosts/node-api/duration.js';
import { patienceOf } from '../../../run/patience.js';
import { testbedOf } from '../../../run/testbed.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import type { ShrinkCandidate } from './candidate.js';
import { type CandidateTester, type FailingRun, MANY_SEEDS } from './candidate-tester.js';
import { classifyOperations } from './classify-operations.js';
import { withActualTimes } from './episodes.js';
import { extractOperations, freezeRandomFaults } from './freeze.js';
import { withPatienceOf } from './short-waits.js';
import { readStallSetting } from './stalls.js';
import type { ShrinkStrategy } from './strategy.js';
import { measureTailNs } from './timeline.js';

/**
 * A fault in a step waits for the operations before it, but a candidate's fault has a fixed time. The reference
 * implementation may be slower than the failing node, and cannot pass if the fault cuts all of its operations short.
 */
const STEP_FAULT_DELAYS_NS = [0, 2e6, 5e6, 20e6, 100e6];

/**
 * Converts the run to a failing candidate. Tries `guess`, then the operations before the
 * violation, then all operations. Other seeds come last, because they are unlikely to fail.
 */
export async function findFirstCandidate(
  failure: FailingRun & { scenario: Scenario },
  tester: CandidateTester,
  guess: ShrinkStrategy['guess'],
): Promise<ShrinkCandidate | undefined> {
  const { scenario, log, violation } = failure;
  const end = (violation.events.at(-1) ?? log.length) + 1;
  const source = scenario.source as ScenarioFields;
  // With its position as its stream, a fault keeps its random choices when others are removed.
  const declaredFaults = withActualTimes((source.faults as ScenarioFields[]) ?? [], log).map((fault, i) => ({
    ...fault,
    stream: fault.stream ?? i + 1,
  }));
  const whole: ShrinkCandidate = {
    seed: scenario.seed,
    nodes: scenario.nodes,
    operations: extractOperations(log),
    inSequence: false,
    network: readNetwork(scenario),
    // Faults that steps began and ended need explicit times, because the steps are replaced.
    faults: scenario.steps === undefined ? declaredFaults : freezeRandomFaults(declaredFaults, log),
    config: {
      ...(source.config as ScenarioFields),
      ...(source.consistency !== undefined && { consistency: source.consistency }),
    },
    limits: limitsOfSteps(scenario, violation),
    ...readStallSetting(scenario, log),
  };
  const operations = classifyOperations(whole, scenario.definition, tester);
  const before = operations.slice(0, Math.max(1, extractOperations(log, end).length));
  const faults = freezeRandomFaults(declaredFaults, log, end);
  const tailNs = measureTailNs(log);
  async function searchWithStepFaults(): Promise<ShrinkCandidate | undefined> {
    if (scenario.steps === undefined || faults.length === 0) return undefined;
    for (const laterNs of STEP_FAULT_DELAYS_NS) {
      const later = freezeRandomFaults(declaredFaults, log, end, laterNs);
      const found = await tester.search({ ...whole, operations: before, faults: later }, 0);
      if (found !== undefined) return found;
    }
    return undefined;
  }
  return (
    (await guess({ ...whole, operations }, failure, tester, faults.length)) ??
    (await searchWithStepFaults()) ??
    (await tester.search({ ...whole, operations: before, faults }, 0)) ??
    (await tester.search({ ...whole, operations, faults: freezeRandomFaults(declaredFaults, log), tailNs }, 0)) ??
    (await tester.search({ ...whole, operations, tailNs }, 0)) ??
    (await tester.search({ ...whole, operations: before, faults }, MANY_SEEDS)) ??
    (await tester.search({ ...whole, operations, faults: freezeRandomFaults(declaredFaults, log) }, MANY_SEEDS)) ??
    (await tester.search({ ...whole, operations }, MANY_SEEDS))
  );
}

/** A calm phase repeats its requests after a short timeout. As steps, they must not each wait for all of the patience. */
function limitsOfSteps(scenario: Scenario, { rule }: FailingRun['violation']): ScenarioFields {
  const { timeout } = testbedOf(scenario).withSimulatedLimits(scenario).limits;
  const limits = withPatienceOf(scenario, {
    ...((scenario.source as ScenarioFields).limits as ScenarioFields),
    ...(timeout !== scenario.limits.timeout && { timeout: formatScenarioDuration(timeout) }),
  });
  const patience = patienceOf(scenario);
  return patience && rule === 'unrecovered'
    ? { ...limits, timeout: formatScenarioDuration(patience.firstTimeout) }
    : limits;
}

/** A candidate has steps, so it must state a delay that the workload had by default. */
function readNetwork({ source, network: { delay } }: Scenario): ScenarioFields {
  const written: ScenarioFields = Object(source).network ?? {};
  const ns = written.delay === undefined && 'constant' in delay ? delay.constant : 0;
  return ns > 0 ? { ...written, delay: formatScenarioDuration(ns) } : written;
}
