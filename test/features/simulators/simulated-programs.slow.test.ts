import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { openScenario, SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { withClientCommand } from '../../../src/scenario/overrides.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import { compiledEntry, PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { PYTHON, testWithLanguages } from '../../support/examples/languages.js';

/** These tests run whole scenarios with the user's programs in the simulator. */

const example = (path: string) => join(PACKAGE_ROOT, 'examples', path);
const folder = mkdtempSync(join(tmpdir(), 'simulated-programs-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(folder, { recursive: true });
});

test('a program that exits on a failed sync is restarted among built-in nodes, and the run repeats exactly', () => {
  const document = {
    scenario: 'failed sync',
    system: 'paxos-bank',
    nodes: { count: 3, n2: { run: { command: ['node', example('paxos-bank/javascript/node.mjs')] } } },
    config: { items: 20 },
    workload: { clients: 1, operations: 10 },
    faults: [{ at: '0ms', for: '300ms', 'failed-sync': 'n2' }],
  };
  const scenario = parseScenario(JSON.stringify(document), 'failed-sync.yaml', SCENARIO_CONTEXT);
  const { verdict, bytes } = runInSimulation(scenario);
  const history = Buffer.from(bytes!).toString();
  expect(verdict.verdict).toBe('pass');
  expect(history).toMatch(/"k":"crash","node":"n2","life":1,"why":"code 1: [^"]*EIO/);
  // It syncs when it starts, so it may exit again while the fault lasts.
  expect(history).toMatch(/"k":"ready","node":"n2","life":[2-9]/);
  expect(Buffer.from(runInSimulation(scenario).bytes!).toString()).toBe(history);
});

testWithLanguages('python')('client programs crash and restart', async () => {
  const scenario = openScenario(example('shard-bank/clients-fall.yaml'));
  const result = runInSimulation(withClientCommand(scenario, [PYTHON, example('shard-bank/python/client.py')]));
  expect([result.verdict.verdict, result.asExpected]).toEqual(['pass', true]);
  expect(Buffer.from(result.bytes!).toString()).toMatch(/"k":"ready","node":"c1","life":2/);
});

test("a node's output is saved with virtual time, and quoted when it dies", async () => {
  const program = join(folder, 'dies.mjs');
  writeFileSync(program, "setTimeout(() => { console.log('giving up'); process.exit(3); }, 1500);");
  const flags = ['--sim', '--mix', '--node', `node ${program}`, '--out', folder];
  const { code, out } = await runCli(['run', 'mutex-ledger/reference-contention', ...flags]);
  expect([code, out]).toEqual([1, expect.stringContaining('n1 exited unexpectedly (code 3: giving up')]);
  const log = join(dirname(/^history +(\S+)/m.exec(out)![1]!), 'n1.1.log');
  expect(readFileSync(log, 'utf8')).toContain('[t=1.500000] giving up\n');
});

test('a program without a link is refused with exit code 2', async () => {
  const { code, err } = await runCli([
    'run',
    'mutex-ledger/reference-contention',
    '--sim',
    '--node',
    'false',
    '--simulator',
    'portable',
    '--out',
    folder,
  ]);
  expect([code, err]).toEqual([2, expect.stringMatching(/^"false" cannot be simulated: .*run it on a broker/s)]);
});

test('the library simulates a program in a worker thread, and lets the thread exit', async () => {
  const options = { sim: true, node: `node ${example('mutex-ledger/javascript/node.mjs')}`, out: folder };
  const code = `
    const { run } = require(${JSON.stringify(compiledEntry('src/api/exports.ts').replace(/js$/, 'cjs'))});
    run('mutex-ledger/reference-original-example', ${JSON.stringify(options)})
      .then(({ verdict }) => require('node:worker_threads').parentPort.postMessage(verdict));`;
  const worker = new Worker(code, { eval: true, execArgv: [] });
  const verdicts: unknown[] = [];
  worker.on('message', (verdict) => verdicts.push(verdict));
  const exitCode = await new Promise((resolve, reject) => worker.on('exit', resolve).on('error', reject));
  expect([exitCode, verdicts]).toEqual([0, ['pass']]);
});
