import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { load } from 'js-yaml';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const JOBS = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/job-queue');
const folder = mkdtempSync(join(tmpdir(), 'service-reports-'));
const testOnRedis = testUnlessMissing(
  probeNativeLink(),
  probeProgram('redis-server', folder, 'redis-server', '--version'),
);
afterAll(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function run(name: string, changes = {}): Promise<string> {
  const scenario = load(readFileSync(join(JOBS, name), 'utf8')) as { system: string };
  const file = join(folder, basename(name));
  writeFileSync(file, JSON.stringify({ ...scenario, system: join(JOBS, dirname(name), scenario.system), ...changes }));
  const { out } = await runCli(['run', file, '--sim', '--out', folder]);
  expect(out.trimEnd().split('\n').length).toBeLessThanOrEqual(35);
  return out.replace(/\s+/g, ' ');
}

for (const file of ['report.yaml', 'noise.yaml'])
  testOnRedis(`${file} shows the long outage, and what the worker sent and printed last`, async () => {
    const report = await run(file);
    expect(report).toMatch(
      /^FAIL.* [78]\d{3} ms fault crash of redis1 .*refused \[30 times.*worker1 sends nothing.*worker1 prints: consumer is not running \[\d+ times/,
    );
    expect(report).not.toMatch(/overcommit|redis1 prints| n1 sends no/);
  });

testOnRedis('a write that Redis loses is not blamed on the worker', async () => {
  const file = 'slow-disk.yaml';
  const report = await run(file);
  expect(report).toMatch(/^FAIL.*job (\d+) is not done.*slow-sync of n1.*RPUSH jobs \1 ⇒.*crash of n1/);
  expect(report).not.toMatch(/worker1 (sends|tries)/);
  expect(await run(file, { config: { sync: 'always' } })).toMatch(/^PASS/);
});

testOnRedis('a worker without a timeout waits forever on a half-open connection', async () => {
  const file = 'half-open.yaml';
  expect(await run(file)).toMatch(
    /^FAIL.*job 2 is not done.*RIGHT 0 \[no reply; then worker1 sends nothing.*partition n1 \| worker1.*crash of n1/,
  );
  expect(await run(file, { config: { bug: 'none' } })).toMatch(/^PASS/);
});

testOnRedis("of a worker's many rounds and faults, those that lose the job are shown", async () => {
  const faults = [
    { when: { message: 'LREM taken 1 11', arrived: true }, for: '100ms', crash: 'worker1' },
    ...['4s', '4500ms', '5s', '5500ms'].map((at) => ({ at, for: '50ms', pause: 'worker1' })),
  ];
  const workload = { clients: 2, think: '300ms', duration: '6s' };
  expect(await run('deploy.yaml', { config: { bug: 'acks-first' }, workload, faults })).toMatch(
    /^FAIL.*RIGHT 2 ⇒ 11 .*LREM taken 1 11 .*crash of worker1/,
  );
});

const testOnPostgres = testUnlessMissing(
  probeNativeLink(),
  findMissingServer(clusterOf(openSystemFile(join(JOBS, '../causes/exit-reason/system.yaml')))!),
);

testOnPostgres('the first error after a fault is quoted, although other lines surround it', async () => {
  expect(await run('../causes/buried-error/lost-reply.yaml')).toMatch(/^FAIL.*n1 prints: ERROR the relay has stopped/);
});

testOnPostgres('a crash has its message, a hint and the request that it interrupted', async () => {
  expect(await run('../causes/exit-reason/reset.yaml')).toMatch(
    /^FAIL.*unexpectedly \(code 1: Error: read ECONNRESET\)\. If you rely on a supervisor.*GET \/ .*SELECT 1/,
  );
});
