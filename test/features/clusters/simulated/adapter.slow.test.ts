import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { openScenario } from '../../../../src/run/open-scenario.js';
import { checkInSimulation, runInSimulation } from '../../../../src/run/simulate-in-memory.js';
import { withSeed } from '../../../../src/scenario/overrides.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const testNatively = testUnlessMissing(probeNativeLink());
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
const parent = mkdtempSync(join(tmpdir(), 'simulated-adapter-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(parent, { recursive: true, force: true });
});

const WRITES_FILE = `fs.writeFileSync('note', '')`;

/** The adapter runs `statement` before each request. */
function writeProject(statement: string, { members = {}, adapter = 'adapter.mjs' } = {}) {
  const folder = mkdtempSync(join(parent, 'project-'));
  const system = join(folder, 'system.yaml');
  const scenario = join(folder, 'scenario.yaml');
  writeFileSync(
    join(folder, adapter),
    `import fs from 'node:fs'; import base from '${TESTDATA}/adapter.mjs';
    export default { ...base, invoke(member, request) { ${statement}; return base.invoke(member, request); } };`,
  );
  const command = `python3 -S ${TESTDATA}/member.py {host} {port.client} set`;
  const definition = { name: 'store', extends: 'g-set', adapter, members: { ports: ['client'], command, ...members } };
  writeFileSync(system, JSON.stringify(definition));
  const workload = { clients: 2, think: '30ms', duration: '200ms', calm: 'all' };
  writeFileSync(scenario, JSON.stringify({ system, workload }));
  return { system, scenario };
}

async function touchstone(...args: string[]): Promise<string> {
  const { out, err } = await runCli([...args, '--out', join(parent, 'runs')]);
  return (out + err).replace(/\s+/g, ' ');
}

const historyOf = (output: string) => /history (\S+\.jsonl)/.exec(output)![1]!;
const simulate = ({ scenario }: { scenario: string }) => runInSimulation(openScenario(scenario));

testNatively('a TypeScript adapter gives a seed the same history in a new and in a used process', async () => {
  const statement = 'const padding: string = String(Math.random()); request = { ...request, padding, now: Date.now() }';
  const scenario = openScenario(writeProject(statement, { adapter: 'adapter.ts' }).scenario);
  discardPooledProcesses();
  const [first, , again] = [1, 2, 1].map((seed) => runInSimulation(withSeed(scenario, seed)));
  expect(first).toMatchObject({ verdict: { verdict: 'pass' }, log: { header: { adapterSimulator: 'portable' } } });
  expect(Buffer.from(again!.bytes!).toString()).toBe(Buffer.from(first!.bytes!).toString());
});

testNatively('a refused adapter gets a native machine, with one history in a run, a search and a replay', async () => {
  const { system, scenario } = writeProject(`if (request.type === 'add') ${WRITES_FILE}`);
  const output = await touchstone('run', scenario, '--sim');
  expect(output).toMatch(
    /^PASS.*Note: the adapter runs with --simulator native, because it writes to .* at adapter.mjs:2/,
  );
  const history = readFileSync(historyOf(output), 'utf8');
  expect(history).toContain('"adapterSimulator":"native"');
  expect(Buffer.from(checkInSimulation(openScenario(scenario)).serialize()).toString()).toBe(history);
  expect(await touchstone('replay', historyOf(output), '--system', system)).toMatch(/lines matched PASS/);
});

testNatively('a replay keeps the native machine that the system file chose', async () => {
  const { scenario } = writeProject('', { members: { adapterSimulator: 'native' } });
  const history = historyOf(await touchstone('run', scenario, '--sim'));
  expect(readFileSync(history, 'utf8')).toContain('"adapterSimulator":"native"');
  expect(await touchstone('replay', history, '--system', writeProject('').system)).toMatch(/lines matched PASS/);
});

testNatively('an adapter may throw an uncaught error, but must not exit or hang', async () => {
  expect(simulate(writeProject(`setTimeout(() => { throw new Error('stray'); })`))).toMatchObject({
    verdict: { verdict: 'pass' },
    output: expect.arrayContaining([
      expect.objectContaining({ text: expect.stringContaining('uncaught: Error: stray') }),
    ]),
  });
  expect(simulate(writeProject(`console.log('bye'); process.exit(3)`)).broken).toMatch(
    /^the adapter exited \(.*3.*bye/,
  );
  discardPooledProcesses();
  process.env.TOUCHSTONE_STEP_LIMIT = '2';
  try {
    expect(() => simulate(writeProject('for (;;);'))).toThrow(
      /adapter.mjs" cannot be simulated: it computed for 2 s without/,
    );
  } finally {
    delete process.env.TOUCHSTONE_STEP_LIMIT;
  }
});
