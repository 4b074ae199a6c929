import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rowsOfKind } from '../../../checkers/analysis/event-index.js';
import { digestRun } from '../../../src/engine/explore/determinism.js';
import { simulateFromSnapshots } from '../../../src/engine/explore/snapshot-runs.js';
import { openScenario } from '../../../src/engine/run/open-scenario.js';
import { recordInSimulation } from '../../../src/engine/run/simulate.js';
import { discardPooledProcesses } from '../../../src/runtime/hosts/sim/lockstep/pool.js';
import { withSnapshots } from '../../../src/runtime/hosts/sim/native/startup.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';

const testNatively = testUnlessMissing(probeNativeLink());
const TESTDATA = join(PACKAGE_ROOT, 'test/contracts/native-simulator/testdata');
const PYTHON = `python3 -S ${TESTDATA}/startup.py {host} {port.client}`;
const NODE = `${process.execPath} ${TESTDATA}/startup.mjs {host} {port.client}`;
const parent = mkdtempSync(join(tmpdir(), 'snapshots-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));
afterAll(discardPooledProcesses);

/** Reads before and after a restart. */
function openRestart(command: string, seed: number) {
  const folder = mkdtempSync(join(parent, 'project-'));
  const [system, file] = [join(folder, 'system.yaml'), join(folder, 'scenario.yaml')];
  const members = { ports: ['client'], command };
  writeFileSync(system, JSON.stringify({ name: 'a', extends: 'g-set', adapter: `${TESTDATA}/adapter.mjs`, members }));
  const read = { client: 'c1', at: 'n0', do: 'read' };
  const faults = [{ at: `${100 + seed}ms`, for: '100ms', crash: 'n0' }];
  writeFileSync(file, JSON.stringify({ system, seed, steps: [read, { wait: '1s' }, read], faults }));
  const scenario = openScenario(file);
  return { scenario, simulate: () => recordInSimulation(scenario, Infinity, {}) };
}

for (const [name, command] of Object.entries({
  Python: PYTHON,
  'Node.js': NODE,
}))
  testNatively(`a member in ${name} runs the same from a snapshot that another seed has taken`, async () => {
    for (const seed of [1, 2]) {
      const { simulate } = openRestart(command, seed);
      const { result, isExact } = withSnapshots(simulate);
      expect([isExact, result.broken]).toEqual([false, undefined]);
      expect(digestRun(result.serialize())).toBe(digestRun(simulate().serialize()));
      const [before, after] = Array.from(rowsOfKind(result.log, 'client', 'ok'), (row) => result.log.body(row));
      expect(after).toBeDefined();
      expect(after).not.toEqual(before);
    }
  });

testNatively('a member whose start-up may depend on its data starts normally', async () => {
  const { simulate } = openRestart(`test -r flag || exec ${NODE}`, 1);
  const { result, isExact } = withSnapshots(simulate);
  expect(isExact).toBe(true);
  expect(digestRun(result.serialize())).toBe(digestRun(simulate().serialize()));
});

testNatively('a search does without snapshots if a member depends on the time of its start', async () => {
  const { scenario, simulate } = openRestart(`${PYTHON} dated`, 1);
  const plain = digestRun(simulate().serialize());
  expect(digestRun(withSnapshots(simulate).result.serialize())).not.toBe(plain);
  const { result, isExact } = simulateFromSnapshots(scenario, simulate);
  expect([isExact, digestRun(result.serialize())]).toEqual([true, plain]);
});
