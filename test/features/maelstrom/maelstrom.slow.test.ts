import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { bundledScenarioFiles } from '../../../src/app/scenario-files.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const NODE = join(PACKAGE_ROOT, 'test/contracts/cli/testdata/flood-once.cjs');
const BROADCAST = '-w broadcast --node-count 3 --time-limit 2 --rate 20 --sim';

let out: string;
beforeAll(() => {
  out = mkdtempSync(join(tmpdir(), 'maelstrom-'));
});
afterAll(() => rmSync(out, { recursive: true }));

const maelstrom = (flags: string) => runCli(['maelstrom', 'test', '--bin', NODE, '--out', out, ...flags.split(' ')]);
const scenarioFor = async (flags: string) => load((await maelstrom(`--print-scenario ${flags}`.trim())).out);

test("has Maelstrom's defaults", async () => {
  expect(await scenarioFor('')).toEqual({
    scenario: 'maelstrom lin-kv',
    system: 'lin-kv',
    nodes: { ids: ['n1', 'n2', 'n3', 'n4', 'n5'], run: { command: [NODE] } },
    workload: { rate: 5, duration: '60s' },
    limits: { timeout: '1s', recovery: '10s' },
  });
});

test.each<[string, object]>([
  ['--node-count=3 --nodes a,b --concurrency=2n', { nodes: { count: 3 }, workload: { clients: 6 } }],
  ['--nodes a,b -n d --concurrency 4', { nodes: { ids: ['a', 'b', 'd'] }, workload: { clients: 4 } }],
  ['one --rate 0.5 -- --two', { nodes: { run: { command: [NODE, 'one', '--two'] } }, workload: { rate: 0.5 } }],
  ['--rate 0 --time-limit 3', { steps: [{ wait: '3s' }] }],
  [
    '--latency 200 --latency-dist uniform',
    { network: { delay: { uniform: ['0ms', '400ms'] } }, limits: { timeout: '2s' } },
  ],
  ['-w broadcast --topology tree4 --key-count 3', { config: { topology: 'tree4' } }],
  [
    '-w txn-rw-register --consistency-models read-committed,read-uncommitted --max-txn-length 2 --availability total',
    {
      config: { consistencyModels: ['read-committed', 'read-uncommitted'], maxTxnLength: 2 },
      targets: { availability: 1 },
    },
  ],
  [
    '--nemesis partition,kill --nemesis-interval 2.5',
    { faults: [{ nemesis: 'partition', interval: '2500ms' }, { nemesis: 'crash' }] },
  ],
  ['--node-count 1 --nemesis partition,pause', { faults: [{ nemesis: 'pause' }] }],
  ['--no-ssh --username u --leave-db-running --logging-json --seed 7', { seed: 7 }],
])('converts %s', async (flags, expected) => expect(await scenarioFor(flags)).toMatchObject(expected));

test.each([
  ['-w brodcast', 'Did you mean broadcast?'],
  ['--nemesis partitions', 'Did you mean partition?'],
  ['--concurrency 0n', '--concurrency must give 1 to 1000 clients'],
  ['--time-limit 10s', 'without a unit'],
  ['--availability 2', 'total or a number from 0 to 1'],
  ['--node ./node.py', 'with --bin'],
  ['--nodes a,a', 'listed twice'],
  ['--nodes a,c1', 'reserved'],
  ['--bin ./missing', '--bin ./missing does not exist'],
  [`--bin ${join(PACKAGE_ROOT, 'LICENSE')}`, 'chmod +x'],
  ['--unknown', "unknown option '--unknown'"],
])('exits with 254 for %s', async (flags, message) => {
  expect(await maelstrom(flags)).toMatchObject({ code: 254, err: expect.stringContaining(message) });
});

test('exits with 255 if a node exits before it replies to init', async () => {
  const bin = join(out, 'exits.sh');
  writeFileSync(bin, '#!/bin/sh\nexit 3\n', { mode: 0o755 });
  expect(await maelstrom(`-w echo --node-count 1 --bin ${bin}`)).toMatchObject({
    code: 255,
    out: expect.stringContaining('n0 exited before replying to init'),
  });
});

test('reports statistics that follow from how the node works, and check repeats them', async () => {
  const {
    code,
    out: json,
    err,
  } = await maelstrom(`${BROADCAST} --latency 100 --json --log-stderr --log-net-recv hello`);
  const [{ statistics, history }] = JSON.parse(json).runs;
  const { broadcast, read } = statistics.byOperation;
  expect([code, broadcast.ok + read.ok, statistics.availability]).toEqual([0, 40, 1]);
  const sent = 2 * broadcast.ok;
  expect(statistics.messages.servers).toEqual({ sent, received: sent, perOperation: sent / 40 });
  expect(statistics.stableLatencyMs.max).toBeGreaterThan(0);
  expect(statistics.stableLatencyMs.max).toBeLessThanOrEqual(102);
  expect(err).toMatch(/n2: .*started with hello\n.* recv n\d -> n\d \{"type":"gossip".*availability: 100%/s);
  expect(JSON.parse((await runCli(['check', history, '--json'])).out).runs[0].statistics).toEqual(statistics);
});

test('exits with 1 at the first invalid test, and with 2 if nothing was tested', async () => {
  const invalid = await maelstrom(`${BROADCAST} --nemesis partition --test-count 5`);
  expect([invalid.code, invalid.out]).toEqual([1, expect.stringMatching(/set\/lost.*4 not run/s)]);
  expect((await maelstrom(`${BROADCAST} --rate 0`)).code).toBe(2);
});

test('run accepts the printed scenario, and reports each missed target', async () => {
  const printed = (await maelstrom(`${BROADCAST} --latency 100 --print-scenario`)).out;
  const runWith = (targets: string) => {
    writeFileSync(join(out, 'targets.yaml'), `${printed}targets: ${targets}\n`);
    return runCli(['run', join(out, 'targets.yaml'), '--sim', '--out', out, '--json']);
  };
  expect((await runWith('{availability: 100%, messagesPerOperation: 2, maxStableLatency: 1s}')).code).toBe(0);
  const missed = await runWith('{messagesPerOperation: 0.1, medianStableLatency: 1s, maxStableLatency: 1ms}');
  const [{ unmet, history }] = JSON.parse(missed.out).runs;
  expect([missed.code, unmet]).toMatchObject([
    1,
    [
      { summary: expect.stringMatching(/^the servers sent .* but the target is below 0.1$/) },
      { summary: expect.stringMatching(/^the maximum stable latency was \d+ ms, but the target is below 1 ms$/) },
    ],
  ]);
  expect((await runCli(['check', history])).code).toBe(1);
});

test('misses total availability if nodes are killed', async () => {
  const { code, out: json } = await maelstrom(`${BROADCAST} --nemesis kill --availability total --json`);
  expect([code, JSON.parse(json).runs[0].unmet[0].summary]).toEqual([1, expect.stringMatching(/at least 100%$/)]);
});

test('every challenge is a valid scenario', () => {
  const challenges = bundledScenarioFiles('maelstrom').map((file) => openScenario(file));
  expect(challenges.filter(({ definition }) => definition.spec.maelstrom === true)).toHaveLength(16);
});
