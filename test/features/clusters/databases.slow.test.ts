import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { whyNoNamespaces } from '../../../src/features/clusters/members/requirements.js';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import {
  createDatabaseStarter,
  findMissingStarterServer,
  readReportedHistory,
  runStarter,
  STARTER_VERDICTS,
  type StarterCase,
} from '../../support/examples/database-starters.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';

/** Runs one scenario of each database's starter, except that of Redis with its costly sentinels. The campaign `simulated-servers` runs the rest. */

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'databases-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));
skipConfirmations();

/** A missing server fails in CI. If the kernel forbids namespaces, the test is skipped, which fails `.ci/run`. */
function testWithEtcd(name: string, body: () => Promise<void>): void {
  const forbidden = whyNoNamespaces({});
  if (forbidden !== undefined) return void test.skip(`${name} (${forbidden})`, () => {});
  testUnlessMissing(findMissingStarterServer('etcd correct'))(name, body);
}

testWithEtcd('etcd passes a partition, a crash and a pause of its leader in real time', async () => {
  const { out, err } = await runCli(await createDatabaseStarter(folder, 'etcd correct', { think: '200ms' }));
  expect(out + err).toMatch(STARTER_VERDICTS['etcd correct']);
});

/** In the simulator, waiting is free and requests are not, so the same faults get fewer requests. */
const ANOMALIES: [StarterCase, workload: object, repeats?: true][] = [
  ['postgresql anomaly', { operations: 200 }],
  ['mariadb anomaly', { operations: 100 }],
  ['redis-cluster anomaly', { think: '400ms' }],
  ['nats anomaly', {}, true],
];

for (const [name, workload, repeats] of ANOMALIES)
  testUnlessMissing(probeNativeLink(), findMissingStarterServer(name))(
    `the ${name} gets a short report in the simulator${repeats ? ', and repeats exactly' : ''}`,
    async () => {
      const { args, report: out } = await runStarter(name, [
        ...(await createDatabaseStarter(folder, name, workload)),
        '--sim',
      ]);
      expect(out).toMatch(STARTER_VERDICTS[name]);
      expect(out.trimEnd().split('\n').length).toBeLessThanOrEqual(35);
      if (!repeats) return;
      const first = readReportedHistory(out);
      discardPooledProcesses();
      expect(readReportedHistory((await runCli(args)).out)).toEqual(first);
    },
  );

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
