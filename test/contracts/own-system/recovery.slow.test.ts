import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { useSharedWorkers } from '../../support/shared-workers.js';

useSharedWorkers();
const out = mkdtempSync(join(tmpdir(), 'touchstone-recovery-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(out, { recursive: true, maxRetries: 3 });
});

const dataFile = (name: string) => join(PACKAGE_ROOT, 'test/contracts/own-system/testdata/recovery', name);

async function invoke(node: string, ...args: string[]) {
  const result = await runCli([...args, '--node', `node ${dataFile(node)}`, '--out', out, '--json']);
  return JSON.parse(result.out);
}

const explore = (system: string, node: string, seed: number, ...flags: string[]) =>
  invoke(node, 'explore', dataFile(system), '--first-seed', String(seed), '--seeds', '1', '--jobs', '1', ...flags);

const run = async (file: string, node: string) => (await invoke(node, 'run', file, '--sim')).runs[0];

function writeRestartScenario(workload: object): string {
  const file = join(out, 'restart.yaml');
  const faults = [{ at: '1s', for: '10ms', crash: 'all' }];
  const scenario = { system: dataFile('ids.yaml'), workload: { duration: '4s', think: '100ms', ...workload }, faults };
  writeFileSync(file, JSON.stringify(scenario));
  return file;
}

test.each([
  ['silent', 'fail', 'progress/unrecovered: n'],
  ['follower', 'fail', 'progress: {everyNode: false}'],
  ['errors', 'fail', 'progress/unrecovered: no node serves "generate"'],
  ['own-code', 'unknown', ': refused}" to the system file'],
  ['slow', 'pass', 'passed'],
])('after a restart and a calm phase, the node "%s" gets the verdict %s', async (mode, verdict, because) => {
  const result = await run(writeRestartScenario({ calm: 'all' }), `ids.cjs ${mode}`);
  expect(result).toMatchObject({ verdict, because: expect.stringContaining(because) });
});

test('without a calm phase, a run whose updates never succeed again is undecided', async () => {
  const result = await run(writeRestartScenario({}), 'ids.cjs errors');
  expect(result).toMatchObject({ verdict: 'unknown', because: expect.stringContaining('stopped succeeding') });
});

test('a failure to recover shrinks to a scenario that fails until the node is fixed', async () => {
  // This seed restarts the node.
  const { shrunk } = await explore('ids.yaml', 'ids.cjs silent', 2, '--nodes', '1');
  const [{ path: file }] = shrunk;
  expect(readFileSync(file, 'utf8')).toContain('steps:');
  expect((await run(file, 'ids.cjs silent')).because).toContain('progress/unrecovered');
  expect((await run(file, 'ids.cjs')).verdict).toBe('pass');
});

test('a search finds a node that stops serving after a few requests', async () => {
  const { violated } = await explore('ids.yaml', 'ids.cjs leak', 1, '--nodes', '1', '--no-shrink');
  expect(violated).toMatchObject([{ rule: 'progress/unrecovered' }]);
});

test('a search waits for a queue whose lease lasts a minute', async () => {
  // On this seed, a partition drops leases, so their jobs are done only after a minute.
  expect(await explore('jobs-done.yaml', 'jobs.cjs 60000', 2)).toMatchObject({ passed: 1 });
});
