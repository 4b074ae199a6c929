import { join } from 'node:path';
import { openScenario, SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { checkInSimulation } from '../../../run/simulate-in-memory.js';
import { withSeed } from '../../../scenario/overrides.js';
import { parseScenario } from '../../../scenario/parse.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { findRuleViolation } from '../variants/variant.js';
import { formatShrunkScenario } from './scenario-file.js';
import { shrink } from './shrink.js';

const RULE = 'linearizability/no-order';

const STORM = `scenario: storm
system: bank
nodes: {count: 3, run: {mutant: stale-leader-read}}
workload: {clients: 5, duration: 3s, route: any, mix: {transfer: 2, read: 2}, think: {uniform: [0ms, 100ms]}}
limits: {timeout: 300ms}
faults:
  - {at: 0ms, delay: {exponential: 3ms}}
  - {at: 0ms, reorder: 0.1, by: {uniform: [0ms, 200ms]}}
  - {at: 0ms, duplicate: 0.1}
  - {at: 0ms, loss: 0.03}
  - {at: 500ms, for: 20ms, crash: n1}
  - {at: 900ms, for: 20ms, crash: n2}
  - {when: {event: lead, nth: 2, after: 30ms}, for: 50ms, pause: sender}
  - {at: 1400ms, for: 600ms, partition: {isolate: leader}, drop: true}
  - {at: 2300ms, for: 600ms, partition: {isolate: leader}, drop: true}
  - {when: {event: lead, nth: 99}, for: 50ms, crash: sender}
`;

test('shrinks a failure under many faults to a few operations and faults that fail again', async () => {
  const storm = parseScenario(STORM, 'storm.yaml', SCENARIO_CONTEXT);
  const failing = Array.from({ length: 20 }, (_, i) => withSeed(storm, i + 1)).find((scenario) =>
    findRuleViolation(checkInSimulation(scenario).checks, RULE),
  )!;
  const shrunk = (await shrink(failing, RULE))!;
  expect(shrunk.originalOperations).toBeGreaterThan(50);
  expect(shrunk.operations).toBeLessThanOrEqual(4);
  expect(shrunk.faults).toBeLessThanOrEqual(2);
  const small = parseScenario(formatShrunkScenario(shrunk, failing), 'small.yaml', SCENARIO_CONTEXT);
  expect(checkInSimulation(small).asExpected).toBe(true);
});

test('does not spend its budget on slices that fail as late as the whole run', async () => {
  const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios/mutex-ledger/mutant-abort-keeps-request.yaml'));
  const [rule] = (scenario.expect as { fail: string[] }).fail;
  const shrunk = (await shrink(scenario, rule!))!;
  expect(shrunk.document.nodes).toMatchObject({ count: 2 });
  expect(shrunk.runs).toBeLessThan(250);
});
