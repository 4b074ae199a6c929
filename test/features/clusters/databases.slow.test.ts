import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { load } from 'js-yaml';
import { clusterOf } from '../../../src/features/clusters/adapter/api/members.js';
import {
  findMissingServer,
  whyNoLossyDisk,
  whyNoNamespaces,
} from '../../../src/features/clusters/members/requirements.js';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { openSystemFile } from '../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'databases-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));
afterAll(discardPooledProcesses);

/** A missing server fails in CI. What the kernel forbids cannot be installed, so that skips everywhere. */
function testWith(database: string, forbidden: string | undefined, name: string, body: () => Promise<void>): void {
  if (forbidden !== undefined) return void test.skip(`${name} (${forbidden})`, () => {});
  testUnlessMissing(findMissing(database))(name, body);
}

function findMissing(database: string): string | undefined {
  return findMissingServer(
    clusterOf(openSystemFile(join(PACKAGE_ROOT, 'examples', 'databases', database, 'system.yaml')))!,
  );
}

async function initialize(database: string, scenario: string): Promise<string[]> {
  expect((await runCli(['init', '--database', database, folder])).code).toBe(0);
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
  return ['run', join(folder, 'scenarios', `${scenario}.yaml`), '--out', join(folder, 'runs')];
}

/** Runs the scenario, and returns the arguments and the output of its last run. */
async function expectVerdict(firstArgs: string[], verdict: RegExp): Promise<{ args: string[]; out: string }> {
  let args = firstArgs;
  let result = await runCli(args);
  // An anomaly depends on timing, so it may need another run. A correct configuration gets one.
  for (const seed of ['2', '3']) {
    if (!verdict.source.startsWith('^FAIL') || result.code !== 0) break;
    args = [...firstArgs, '--seed', seed];
    result = await runCli(args);
  }
  expect(result.out + result.err).toMatch(verdict);
  if (result.out.startsWith('FAIL')) expect(result.out.trimEnd().split('\n').length).toBeLessThanOrEqual(35);
  return { args, out: result.out };
}

type Case = [database: string, scenario: string, verdict: RegExp, findForbidden?: typeof whyNoNamespaces];

const ETCD_CASES: Case[] = [
  ['etcd', 'correct', /^PASS.* leader change/s, whyNoNamespaces],
  // Depending on the pages that survive, etcd has lost writes or cannot open its database.
  ['etcd', 'power-loss-no-fsync', /^FAIL +(linearizability|protocol\/died)/, whyNoLossyDisk],
  ['etcd', 'anomaly', /^FAIL +linearizability/, whyNoNamespaces],
  ['etcd', 'power-loss', /^PASS/, whyNoLossyDisk],
];

const SIMULATED_CASES: Case[] = [
  ['postgresql', 'correct', /^PASS/],
  ['postgresql', 'anomaly', /^FAIL +serializability.*write-skew/s],
  ['mariadb', 'correct', /^PASS/],
  ['mariadb', 'anomaly', /^FAIL +serializability.*lost-update/s],
  ['redis', 'correct', /^PASS/, whyNoNamespaces],
  ['redis', 'anomaly', /^FAIL +set\/lost/, whyNoNamespaces],
  ['redis-cluster', 'anomaly', /^FAIL +set\/lost/, whyNoNamespaces],
  ['nats', 'correct', /^PASS/, whyNoNamespaces],
  ['nats', 'anomaly', /^FAIL +linearizability/, whyNoNamespaces],
];

/** In real time, an anomaly needs luck and many requests. Those of etcd show that real faults hit. */
const REAL_TIME_CASES = [...ETCD_CASES, ...SIMULATED_CASES.filter(([, scenario]) => scenario === 'correct')];

for (const [database, scenario, verdict, findForbidden] of REAL_TIME_CASES)
  testWith(database, findForbidden?.({}), `${database} gets its verdict for ${scenario}`, async () => {
    await expectVerdict(await initialize(database, scenario), verdict);
  });

/** These run twice. Each has a crash or a partition. */
const REPEATED_CASES = ['postgresql correct', 'redis anomaly', 'nats anomaly'];

/** In the simulator, waiting is free and requests are not, so the same faults get fewer requests. */
function thinWorkload(file: string): void {
  const scenario = load(readFileSync(file, 'utf8')) as { workload: object };
  const thinner = 'operations' in scenario.workload ? { operations: 200 } : { think: '200ms' };
  writeFileSync(file, JSON.stringify({ ...scenario, workload: { ...scenario.workload, ...thinner } }));
}

const readHistory = (out: string) => readFileSync(/history\s+(\S+\.jsonl)/.exec(out)![1]!, 'utf8').split('\n');

for (const [database, scenario, verdict] of SIMULATED_CASES) {
  const repeats = REPEATED_CASES.includes(`${database} ${scenario}`);
  const name = `simulated ${database} gets its verdict for ${scenario}${repeats ? ', and repeats exactly' : ''}`;
  testUnlessMissing(probeNativeLink(), findMissing(database))(name, async () => {
    const run = await initialize(database, scenario);
    // A stale read needs a write and a read of one key during the partition, which fewer requests can miss.
    if (`${database} ${scenario}` !== 'nats anomaly') thinWorkload(run[1]!);
    const { args, out } = await expectVerdict([...run, '--sim'], verdict);
    if (!repeats) return;
    const first = readHistory(out);
    discardPooledProcesses();
    expect(readHistory((await runCli(args)).out)).toEqual(first);
  });
}

for (const signal of ['SIGINT', 'SIGKILL'] as const)
  testWith('etcd', whyNoNamespaces({}), `nothing of a cluster remains after ${signal}`, async () => {
    const args = await initialize('etcd', 'correct');
    const temporary = join(folder, 'tmp');
    mkdirSync(temporary);
    const child = spawn(process.execPath, [join(PACKAGE_ROOT, 'dist/src/cli/main.js'), ...args], {
      env: { ...process.env, TMPDIR: temporary },
      stdio: 'ignore',
    });
    const listClusters = () => readdirSync(temporary).filter((name) => name.startsWith('touchstone-cluster-'));
    const listProcesses = () => spawnSync('ps', ['-Awwo', 'pid=,args='], { encoding: 'utf8' }).stdout.split('\n');
    const listServers = () => listProcesses().filter((line) => line.includes(`--data-dir ${temporary}`));
    while (listServers().filter((line) => /^ *\d+ etcd /.test(line)).length < 3) await sleep(100);
    // The process that holds the namespaces has their files mounted.
    const holders = readdirSync('/proc').filter((pid) => readMounts(pid).includes(temporary));
    expect(holders.length).toBeGreaterThan(3);
    child.kill(signal);
    await once(child, 'exit');
    while (listClusters().length > 0 || holders.some((pid) => readMounts(pid).includes(temporary))) await sleep(100);
    expect(listServers()).toEqual([]);
  });

function readMounts(pid: string): string {
  try {
    return /^\d+$/.test(pid) ? readFileSync(`/proc/${pid}/mountinfo`, 'utf8') : '';
  } catch {
    // The process has exited.
    return '';
  }
}
