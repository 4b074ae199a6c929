import { readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { load } from 'js-yaml';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { checkRecording } from '../../../support/recorded-runs.js';

// What the report of a broken rule selects from the traffic and the logs of a service.

const JOBS = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/job-queue');
const RECORDINGS = join(PACKAGE_ROOT, 'test/features/services/recorded/testdata');

/** `file` is a scenario, relative to the job queue. */
async function check(name: string, file: string, changes = {}): Promise<string> {
  const scenario = load(readFileSync(join(JOBS, file), 'utf8')) as { system: string };
  const system = join(JOBS, dirname(file), scenario.system);
  const { out, text } = await checkRecording(join(RECORDINGS, `jobs-${name}`), {
    command(folder) {
      const copy = join(folder, basename(file));
      writeFileSync(copy, JSON.stringify({ ...scenario, system, ...changes }));
      return ['run', copy, '--sim'];
    },
    checkFlags: ['--system', system],
  });
  expect(out.trimEnd().split('\n').length).toBeLessThanOrEqual(35);
  return text;
}

for (const file of ['report.yaml', 'noise.yaml'])
  test(`${file} shows the long outage, and what the worker sent and printed last`, async () => {
    const report = await check(file.replace('.yaml', ''), file);
    expect(report).toMatch(
      /^FAIL.* [78]\d{3} ms fault crash of redis1 .*refused \[30 times.*worker1 sends nothing.*worker1 prints: consumer is not running \[\d+ times/,
    );
    expect(report).not.toMatch(/overcommit|redis1 prints| n1 sends no/);
  });

test('a write that Redis loses is not blamed on the worker', async () => {
  const file = 'slow-disk.yaml';
  const report = await check('slow-disk', file);
  expect(report).toMatch(/^FAIL.*job (\d+) is not done.*slow-sync of n1.*RPUSH jobs \1 ⇒.*crash of n1/);
  expect(report).not.toMatch(/worker1 (sends|tries)/);
});

test('a worker without a timeout waits forever on a half-open connection', async () => {
  const file = 'half-open.yaml';
  expect(await check('half-open', file)).toMatch(
    /^FAIL.*job 2 is not done.*RIGHT 0 \[no reply; then worker1 sends nothing.*partition n1 \| worker1.*crash of n1/,
  );
});

test("of a worker's many rounds and faults, those that lose the job are shown", async () => {
  const faults = [
    { when: { message: 'LREM taken 1 11', arrived: true }, for: '100ms', crash: 'worker1' },
    ...['4s', '4500ms', '5s', '5500ms'].map((at) => ({ at, for: '50ms', pause: 'worker1' })),
  ];
  const workload = { clients: 2, think: '300ms', duration: '6s' };
  expect(await check('many-faults', 'deploy.yaml', { config: { bug: 'acks-first' }, workload, faults })).toMatch(
    /^FAIL.*RIGHT 2 ⇒ 11 .*LREM taken 1 11 .*crash of worker1/,
  );
});

test('the first error after a fault is quoted, although other lines surround it', async () => {
  expect(await check('buried-error', '../causes/buried-error/lost-reply.yaml')).toMatch(
    /^FAIL.*n1 prints: ERROR the relay has stopped/,
  );
});

test('a crash has its message, a hint and the request that it interrupted', async () => {
  expect(await check('exit-reason', '../causes/exit-reason/reset.yaml')).toMatch(
    /^FAIL.*unexpectedly \(code 1: Error: read ECONNRESET\)\. If you rely on a supervisor.*GET \/ .*SELECT 1/,
  );
});
