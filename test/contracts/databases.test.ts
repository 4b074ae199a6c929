import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openSystemFile } from '../../src/engine/run/open-system.js';
import { findMissingServer, whyNoLossyDisk, whyNoNamespaces } from '../../src/runtime/members/requirements.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { runCli } from '../support/cli/run-cli.js';
import { testUnlessMissing } from '../support/external-programs.js';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'databases-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** A missing server fails in CI. What the kernel forbids cannot be installed, so that skips everywhere. */
function testWith(database: string, forbidden: string | undefined, name: string, body: () => Promise<void>): void {
  if (forbidden !== undefined) return void test.skip(`${name} (${forbidden})`, () => {});
  const system = openSystemFile(join(PACKAGE_ROOT, 'examples', 'databases', database, 'system.yaml'));
  testUnlessMissing(findMissingServer(system.cluster!))(name, body);
}

async function initialize(database: string, scenario: string): Promise<string[]> {
  expect((await runCli(['init', '--database', database, folder])).code).toBe(0);
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
  return ['run', join(folder, 'scenarios', `${scenario}.yaml`), '--out', join(folder, 'runs')];
}

for (const [database, scenario, verdict, findForbidden] of [
  ['etcd', 'correct', /^PASS.* leader change/s, whyNoNamespaces],
  ['etcd', 'anomaly', /^FAIL +linearizability/, whyNoNamespaces],
  ['etcd', 'power-loss', /^PASS/, whyNoLossyDisk],
  ['etcd', 'power-loss-no-fsync', /^FAIL +linearizability/, whyNoLossyDisk],
  ['postgresql', 'correct', /^PASS/, undefined],
  ['postgresql', 'anomaly', /^FAIL +serializability.*write-skew/s, undefined],
  ['mariadb', 'correct', /^PASS/, undefined],
  ['mariadb', 'anomaly', /^FAIL +serializability.*lost-update/s, undefined],
  ['redis', 'correct', /^PASS/, whyNoNamespaces],
  ['redis', 'anomaly', /^FAIL +set\/lost/, whyNoNamespaces],
  ['redis-cluster', 'anomaly', /^FAIL +set\/lost/, whyNoNamespaces],
  ['nats', 'correct', /^PASS/, whyNoNamespaces],
  ['nats', 'anomaly', /^FAIL +linearizability/, whyNoNamespaces],
] as const)
  testWith(database, findForbidden?.({}), `${database} gets its verdict for ${scenario}`, async () => {
    const args = await initialize(database, scenario);
    let result = await runCli(args);
    // An anomaly depends on real timing, so it may need another run. A correct configuration gets one.
    for (const seed of ['2', '3'])
      if (verdict.source.startsWith('^FAIL') && result.code === 0) result = await runCli([...args, '--seed', seed]);
    expect(result.out + result.err).toMatch(verdict);
    if (result.out.startsWith('FAIL')) expect(result.out.trimEnd().split('\n').length).toBeLessThanOrEqual(35);
  });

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
