import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { openScenario } from '../../../../src/run/open-scenario.js';
import { recordInSimulation } from '../../../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const testWithGo = testUnlessMissing(probeNativeLink(), probeProgram('Go', '.', 'go', 'version'));
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
const folder = mkdtempSync(join(tmpdir(), 'timer-slack-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
afterAll(discardPooledProcesses);

/** Returns the virtual ms that the member's two sleeps and its yield took. */
function measureSleeps(timerSlack: string): number[] {
  const system = join(folder, 'system.yaml');
  const file = join(folder, 'scenario.yaml');
  const members = { ports: ['client'], command: `${folder}/sleeper {listen.client}` };
  writeFileSync(system, JSON.stringify({ name: 'a', extends: 'g-set', adapter: `${TESTDATA}/adapter.mjs`, members }));
  const steps = [{ client: 'c1', at: 'n0', do: 'read' }];
  writeFileSync(file, JSON.stringify({ system, seed: 1, steps, limits: { timerSlack } }));
  const { log } = recordInSimulation(openScenario(file), Infinity, {});
  return (log.body(rowsOfKind(log, 'client', 'ok')[0]!) as { value: number[] }).value;
}

testWithGo("slack makes a timer late, but Go's monitor still frees a blocked core in time", async () => {
  execFileSync('go', ['build', '-o', folder, join(TESTDATA, 'sleeper.go')]);
  const [exact] = measureSleeps('0ms');
  const [late, blocked, yielded] = measureSleeps('8ms');
  expect(exact).toBeLessThanOrEqual(21);
  expect(late).toBeGreaterThan(21);
  expect(late).toBeLessThanOrEqual(29);
  expect(blocked).toBeLessThanOrEqual(40);
  expect(yielded).toBeLessThanOrEqual(40);
});
