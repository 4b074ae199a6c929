import { readFileSync } from 'node:fs';
import { globSync } from 'tinyglobby';
import { expectCheckAgrees } from '../../test/support/run/check-agreement.js';
import { correctNodeOf } from '../../test/support/saboteurs/correct-nodes.js';
import { SYSTEMS } from '../banks/registry.js';
import { countPlannedOperations } from '../run/drivers/scenario-driver.js';
import { createRunHeader } from '../run/header.js';
import { openScenario, SCENARIO_CONTEXT } from '../run/open-scenario.js';
import { checkInSimulation, runInSimulation } from '../run/simulate-in-memory.js';
import { parseScenario } from '../scenario/parse.js';
import type { System } from '../system/system.js';
import { buildHistoryReport, runSelectedChecks } from './history-report.js';
import { recoverScenario } from './recorded-scenario.js';

const CLIENTS_STOP = `
scenario: both clients stop
system: mutex-ledger
workload: {clients: 2, operations: 600, think: 20ms}
faults:
  - {at: 75ms, crash: [c1, c2]}
`;

test.each([{}, { minOk: 0.5 }, { blackBox: true }])(
  'a run whose clients stop is unknown to check too, with %j',
  (overrides) => {
    const result = runInSimulation(parseScenario(CLIENTS_STOP, 'clients-stop.yaml', SCENARIO_CONTEXT), overrides);
    expect(result.verdict).toMatchObject({ verdict: 'unknown', exercise: { operations: { due: 600 } } });
    expectCheckAgrees(result, overrides);
  },
);

test.each(globSync(['examples/**/scenarios/*.yaml']))('the plan of %s can be read from its history alone', (file) => {
  const original = openScenario(file);
  const header = createRunHeader(original, original.definition, { run: 'r', host: 'sim', identities: 'enforced' });
  const { scenario, warning } = recoverScenario({ header }, file);
  expect(warning).toBeUndefined();
  expect(countPlannedOperations(scenario!)).toBe(countPlannedOperations(original));
});

test("a workload that only the user's system can parse is checked without that system", () => {
  const text = 'scenario: reads\nsystem: own\nworkload: {operations: 20, reads: 50%}';
  expectCheckAgrees(
    runInSimulation(parseScenario(text, 'reads.yaml', SCENARIO_CONTEXT, { ...SYSTEMS.bank!, name: 'own' })),
  );
});

test('a history whose scenario cannot be parsed does not pass, because its expectations were not checked', () => {
  const text = 'system: mutex-ledger\nworkload: {operations: 20}';
  const log = runInSimulation(parseScenario(text, 'load.yaml', SCENARIO_CONTEXT)).log!;
  const check = () => buildHistoryReport(log, 'history', runSelectedChecks(log), {}, []).verdict;
  expect(check()).toBe('pass');
  Object.assign(log.header.scenario!, { finally: { keyOfLaterRelease: 1 } });
  expect(check()).toBe('unknown');
});

// `testSystem` compares the scenarios of the systems that have a reference implementation.
const folders = ['maelstrom', ...Object.keys(SYSTEMS).filter((name) => SYSTEMS[name]!.program === undefined)];

const systems = Object.fromEntries(
  Object.values(SYSTEMS).map((system) => [system.name, { ...system, program: correctNodeOf(system) } as System]),
);
const context = { ...SCENARIO_CONTEXT, systems };

test.each(globSync(`scenarios/{${folders}}/*.yaml`))('run and check agree on %s, at a low rate', (file) => {
  const text = readFileSync(file, 'utf8').replace(/\brate: \d+/, 'rate: 2');
  expectCheckAgrees(checkInSimulation(parseScenario(text, file, context)));
});
