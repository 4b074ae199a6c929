import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shrink } from '../../../src/features/search/shrink/shrink.js';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';

const testNatively = testUnlessMissing(probeNativeLink());
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
const parent = mkdtempSync(join(tmpdir(), 'shrinking-members-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));
afterAll(discardPooledProcesses);

/** Shrinks a run whose final read is too low. That read is all that the violation cites. */
function shrinkCounter(threshold: number, fields: object) {
  const folder = mkdtempSync(join(parent, 'project-'));
  const system = join(folder, 'system.yaml');
  const scenario = join(folder, 'scenario.yaml');
  const definition = {
    name: 'counter',
    adapter: join(TESTDATA, 'adapter.mjs'),
    operations: { add: {}, read: { weight: 0 } },
    finalRead: 'read',
    checks: [join(TESTDATA, 'total.cjs')],
    tolerates: { crashes: true },
    members: { ports: ['client'], command: `python3 -S ${TESTDATA}/racy-member.py {host} {port.client} ${threshold}` },
  };
  writeFileSync(system, JSON.stringify(definition));
  writeFileSync(scenario, JSON.stringify({ system, host: 'sim', ...fields }));
  return shrink(openScenario(scenario), 'total/too-low');
}

const workload = { clients: 3, operations: 60, think: { uniform: ['0ms', '100ms'] } };

testNatively('a race is shrunk to two operations in a few runs', async () => {
  const shrunk = await shrinkCounter(0, { workload, faults: [{ at: '500ms', for: '100ms', pause: 'n1' }] });
  expect(shrunk).toMatchObject({ originalOperations: 60, operations: 2, faults: 0 });
  expect(shrunk!.runs).toBeLessThan(6);
});

testNatively('halving finds the fault that damaged the final state', async () => {
  const pauses = [100, 900, 1500, 2100, 2700].map((ms) => ({ at: `${ms}ms`, for: '20ms', pause: 'n1' }));
  const faults = [...pauses, { at: '400ms', for: '20ms', crash: 'n1' }];
  const shrunk = await shrinkCounter(1000, { workload: { ...workload, clients: 1 }, faults });
  expect(shrunk).toMatchObject({ operations: 1, faults: 1 });
});

const NEVER_SYNCS = join(TESTDATA, 'never-syncs/system.yaml');

testUnlessMissing(probeNativeLink())('a power loss destroys the same writes without an earlier one', async () => {
  const adds = Array.from({ length: 20 }, (_, element) => ({ client: 'c1', at: 'n0', do: { add: { element } } }));
  function listViolations(seed: number, ...earlier: object[]) {
    const faults = [...earlier, { at: '3s', for: '10ms', 'power-loss': 'n0', stream: 7 }];
    const steps = [{ wait: '1s' }, ...adds, { wait: '3s' }];
    const file = join(parent, 'power.yaml');
    writeFileSync(file, JSON.stringify({ system: NEVER_SYNCS, host: 'sim', seed, steps, faults }));
    return checkInSimulation(openScenario(file)).checks.flatMap(({ violations }) =>
      violations.map((one) => one.summary),
    );
  }
  const alone = [1, 2].map((seed) => listViolations(seed));
  expect(alone.flat()).not.toEqual([]);
  expect([1, 2].map((seed) => listViolations(seed, { at: '10ms', for: '10ms', 'power-loss': 'n0' }))).toEqual(alone);
});
