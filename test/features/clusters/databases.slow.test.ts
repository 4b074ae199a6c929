import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { whyNoNamespaces } from '../../../src/features/clusters/members/requirements.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { createDatabaseStarter, findMissingStarterServer } from '../../support/examples/database-starters.js';
import { testUnlessMissing } from '../../support/external-programs.js';

/** A real cluster must leave nothing behind. The campaign `simulated-servers` runs the scenarios of the databases' starters. */

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'databases-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** A missing server fails in CI. If the kernel forbids namespaces, the test is skipped, which fails `.ci/run`. */
function testWithEtcd(name: string, body: () => Promise<void>): void {
  const forbidden = whyNoNamespaces({});
  if (forbidden !== undefined) return void test.skip(`${name} (${forbidden})`, () => {});
  testUnlessMissing(findMissingStarterServer('etcd correct'))(name, body);
}

for (const signal of ['SIGINT', 'SIGKILL'] as const)
  testWithEtcd(`nothing of a cluster remains after ${signal}`, async () => {
    const args = await createDatabaseStarter(folder, 'etcd correct');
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
