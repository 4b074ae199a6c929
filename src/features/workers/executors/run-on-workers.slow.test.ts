import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { killCliProcesses, startCliProcess } from '../../../../test/support/cli/cli-process.js';
import { runCli } from '../../../../test/support/cli/run-cli.js';
import { testUnlessMissing } from '../../../../test/support/external-programs.js';
import { type JetStreamServers, MISSING_NATS_SERVER, startJetStream } from '../../../../test/support/nats/jetstream.js';
import { discardPooledProcesses } from '../../simulators/lockstep/pool.js';

const testOnServer = testUnlessMissing(MISSING_NATS_SERVER);
const root = mkdtempSync(join(tmpdir(), 'touchstone-conform-workers-'));
const here = join(root, 'coordinator');
const there = join(root, 'a-worker');

/** These nodes import the correct one. `MACHINE` is set only on the worker. */
const NODES = {
  'crash.mjs': "setTimeout(() => { throw new Error('planted'); }, 8);",
  'machine.mjs': "if (process.env.MACHINE) throw new Error('no package mydep');",
  // The random numbers are seeded. This spares seed 1, and fails seed 2.
  'late.mjs': "if (Math.random() > 0.7 && process.env.MACHINE) throw new Error('no package mydep');",
};
const WORKER_NODES = ['lock.mjs --bug', ...Object.keys(NODES)];

for (const folder of [here, there]) {
  cpSync('examples/lock-service', folder, { recursive: true });
  rmSync(join(folder, 'scenarios'), { recursive: true });
  for (const [name, code] of Object.entries(NODES))
    writeFileSync(join(folder, name), `import './lock.mjs';\n${code}\n`);
}
mkdirSync(join(here, 'scenarios'));
// This scenario runs the node that the system file names.
writeFileSync(join(here, 'scenarios', 'usual.yaml'), 'system: ../lock.yaml\nworkload: {clients: 3, operations: 10}\n');
for (const [name, operations, node] of [
  ['small', 10, 'lock.mjs'],
  ['overlap', 20, 'lock.mjs --bug'],
  ['crash', 10, 'crash.mjs'],
] as const) {
  const run = { command: ['node', ...`${here}/${node}`.split(' ')], transport: 'stdio' };
  const scenario = { system: '../lock.yaml', nodes: { run }, workload: { clients: 3, operations } };
  writeFileSync(join(here, 'scenarios', `${name}.yaml`), JSON.stringify(scenario));
}

let started: Promise<JetStreamServers> | undefined;

/** Starts the server and one worker on first use. */
function startCluster(): Promise<JetStreamServers> {
  started ??= startJetStream().then(async (servers) => {
    const nodes = WORKER_NODES.flatMap((node) => ['--node', `node ${there}/${node}`]);
    const flags = ['--jobs', '1', '--name', 'nodep', '--system', `${there}/lock.yaml`, ...nodes];
    await startCliProcess(['worker', servers.url, ...flags], { env: { MACHINE: 'worker' } }).waitFor(
      /Waiting for jobs/,
    );
    return servers;
  });
  return started;
}

afterAll(async () => {
  killCliProcesses();
  discardPooledProcesses();
  await (await started)?.stop();
  rmSync(root, { recursive: true });
});

/** Runs conform, and returns everything that it produced, without times and folders. */
async function conform(...flags: string[]) {
  const out = mkdtempSync(join(root, 'out-'));
  const files = ['--out', out, '--junit', `${out}/junit.xml`, '--baseline', `${out}/baseline.txt`, '--update-baseline'];
  const {
    code,
    out: json,
    err,
  } = await runCli([
    'conform',
    `${here}/lock.yaml`,
    '--sim',
    '--seeds',
    '1',
    '--first',
    '4',
    '--no-shrink',
    '--verbose',
    '--json',
    ...files,
    ...flags,
  ]);
  const read = (name: string) => (existsSync(join(out, name)) ? readFileSync(join(out, name), 'utf8') : '');
  const clean = (text: string) =>
    text
      .replaceAll(out, 'OUT')
      .replaceAll(there, here)
      .replace(/(seconds": |time=")[\d.e-]+/g, '$10')
      .replace(/ +[\d.]+ m?s$/gm, '');
  const junit = clean(read('junit.xml'));
  const baseline = read('baseline.txt');
  return {
    code,
    json: JSON.parse(clean(json)),
    text: clean(err),
    junit,
    baseline,
    history: read('overlap-yaml-seed-1/history.jsonl'),
  };
}

testOnServer('conform on a worker gives the results and files of a local run', async () => {
  const servers = await startCluster();
  const remote = await conform('--workers', servers.url);
  expect(remote).toEqual(await conform('--jobs', '1'));
  expect(remote.baseline).toMatch(/^crash: protocol\/died\b.*^overlap: mutual-exclusion\/overlap$/ms);
  expect(remote.json.conformance.scenarios).toMatchObject({ passed: 2 });
  expect(remote.history).toContain('"seal":true');
  expect(await servers.listStreams()).toEqual([]);
});

const withNode = (name: string) => ['--node', `node ${here}/${name}`, '--transport', 'stdio'];

testOnServer('a node that fails only on the worker gets no verdict', async () => {
  const flags = ['--workers', (await startCluster()).url, ...withNode('machine.mjs'), '--only', 'small'];
  const { code, text, baseline } = await conform(...flags);
  expect([code, baseline]).toEqual([4, '']);
  expect(text).toMatch(/Fix next: seed 1 failed on worker nodep, .*no package mydep/);
  expect(text).not.toMatch(/not deterministic|FAIL/);
});

async function explore(node: string) {
  const flags = ['--seeds', '2', '--first-seed', '1', '--shrink', '--out', mkdtempSync(join(root, 'out-'))];
  const args = ['explore', `${here}/scenarios/small.yaml`, ...withNode(node), ...flags];
  return runCli([...args, '--workers', (await startCluster()).url]);
}

testOnServer('explore does not count a failure that only a worker saw', async () => {
  const { code, out } = await explore('late.mjs');
  const text = out.replace(/\s+/g, ' ');
  expect([code, text]).toEqual([3, expect.stringMatching(/seed 2: seed 2 failed on worker nodep, .*no package mydep/)]);
  expect(readFileSync(/history is in (\S+)/.exec(text)![1]!, 'utf8')).toContain('no package mydep');
});

testOnServer('a job that every worker refuses does not pass and writes no baseline', async () => {
  const servers = await startCluster();
  appendFileSync(join(there, 'machine.mjs'), '// changed\n');
  const { code, text, json, junit, baseline } = await conform(
    '--workers',
    servers.url,
    '--wait-for-workers',
    '1s',
    ...withNode('machine.mjs'),
  );
  expect([code, baseline]).toEqual([4, '']);
  expect(text).toContain('not run because the workers did not finish the job');
  expect(json.conformance.scenarios.passed).toBe(0);
  expect(junit).toContain('<error');
  expect(await servers.listStreams()).toEqual([]);
});

test.each([
  [[], '--workers requires --sim'],
  [['--sim', '--jobs', '2'], '--jobs cannot be combined with --workers'],
])('--workers with %j is rejected before connecting', async (flags, message) => {
  const { code, err } = await runCli(['conform', 'mutex-ledger', '--workers', 'nats://127.0.0.1:1', ...flags]);
  expect([code, err]).toEqual([2, expect.stringContaining(message)]);
});
