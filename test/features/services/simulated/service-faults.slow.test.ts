import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

const JOBS = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/job-queue');
const GROUPS = join(JOBS, '../groups');
const testServers = testUnlessMissing(
  probeNativeLink(),
  findMissingServer(clusterOf(openSystemFile(join(GROUPS, 'system.yaml')))!),
);
const folder = mkdtempSync(join(tmpdir(), 'service-faults-'));
skipConfirmations();
afterAll(() => rmSync(folder, { recursive: true, force: true }));

let fileCount = 0;

function write(content: object): string {
  const file = join(folder, `${++fileCount}.yaml`);
  writeFileSync(file, JSON.stringify(content));
  return file;
}

async function run(scenario: object): Promise<string> {
  const file = write({ host: 'sim', ...scenario });
  const { out, err } = await runCli(['run', file, '--out', folder]);
  return (out + err).replace(/\s+/g, ' ');
}

const runJobs = (bug: string, steps: object[]) => run({ system: join(JOBS, 'system.yaml'), config: { bug }, steps });

function writeQueue(worker: object): string {
  const command = 'redis-server --port {port.tcp} --protected-mode no';
  return write({
    name: 'queue',
    adapter: join(JOBS, 'adapter.mjs'),
    operations: { add: { args: { id: 'unique' } }, list: { readOnly: true, weight: 0 } },
    finalRead: 'list',
    checks: [join(JOBS, 'rules.mjs')],
    tolerates: { crashes: true },
    members: { ports: ['tcp'], command, stopTimeout: '1s', groups: { worker } },
  });
}

describe('restart', () => {
  testServers('spares a worker that finishes its job on SIGTERM', async () => {
    const workload = { clients: 1, think: '300ms', duration: '3s' };
    const fixed = { system: join(JOBS, 'system.yaml'), workload, faults: [{ at: '1s', restart: 'worker1' }] };
    expect(await run(fixed)).toMatch(/^PASS(?!.*stopTimeout)/);
  });

  testServers('is part of the derived suite, with work in flight', async () => {
    const flags = ['--sim', '--fail-fast', '--no-shrink', '--config', 'bug=drops-on-stop', '--out', folder];
    const only = ['--only', 'restart of worker1 after BLMOVE'];
    const { out } = await runCli(['conform', join(JOBS, 'system.yaml'), '--verbose', '--jobs', '1', ...only, ...flags]);
    expect(out).toMatch(/^Scenario \d+: add: restart of worker1 after BLMOVE/m);
  });

  // The shell must not die on the signal before its program does.
  const command = `cd . && python3 -S "${JOBS}/worker.py" {first:{host} {port.tcp}} no-timeout; true`;
  for (const host of ['sim', 'nats'])
    testServers(`reports a member that outlasts its stopTimeout on the host ${host}`, async () => {
      const steps = [{ add: 1 }, { wait: '3s' }, { restart: 'worker1' }, { add: 2 }];
      expect(await run({ system: writeQueue({ command }), host, steps })).toMatch(
        /^PASS.*worker1 did not exit within 1s of SIGTERM/,
      );
    });

  testServers('stops one member at a time if it is rolling', async () => {
    const worker = `echo "{name} is up"; ${command}`;
    // Each stop takes a second, so this fires only if they do not overlap.
    const faults = [{ when: { prints: 'worker2 is up', since: '5s' }, for: '1ms', pause: 'worker1' }];
    const system = writeQueue({ command: worker, count: 2 });
    const restartAll = (rolling: boolean) =>
      run({ system, faults, steps: [{ add: 1 }, { wait: '3s' }, { restart: 'worker', rolling }, { wait: '3s' }] });
    expect(await restartAll(true)).toMatch(/^PASS/);
    expect(await restartAll(false)).toMatch(/never fired/);
  });

  testServers('as a step, ends a crash of the member', async () => {
    const steps = [{ crash: 'n1' }, { restart: 'n1' }, { add: 1, expect: 'ok' }, { restart: 'n1' }];
    expect(await runJobs('none', steps)).toMatch(/^PASS/);
  });
});

describe('drop-connections', () => {
  const dropFor = (bug: string, fault: object, ...later: object[]) =>
    runJobs(bug, [{ add: 1 }, { wait: '3s' }, { 'drop-connections': 'n1', ...fault }, ...later]);

  testServers('finds a worker that waits without a timeout, and spares the fix', async () => {
    const fault = { clients: false, resetAfter: '1s' };
    expect(await dropFor('no-timeout', fault, { add: 2 })).toMatch(/^FAIL.*job 2 is not done.*drop-connections of n1/);
    expect(await dropFor('none', fault, { add: 2, expect: 'ok' })).toMatch(/^PASS/);
  });
});

describe('failover', () => {
  const REDIS = { use: 'redis', count: 2 };
  const FAILOVER = { at: '1s', failover: 'store' };

  function runStore(store: object, bug: string, faults: object[], host = 'sim'): Promise<string> {
    const command = `node "${GROUPS}/failover.mjs" {port.http} ${bug}`;
    const members = { ports: ['http'], command, groups: { store } };
    const system = write({ name: 'store', extends: 'g-set', adapter: join(GROUPS, 'http.mjs'), members });
    const workload = { clients: 1, think: '150ms', duration: '9s', calm: 'all' };
    return run({ system, host, workload, faults, limits: { patience: '10s' } });
  }

  testServers('finds a client that stays with the old primary', async () => {
    expect(await runStore(REDIS, 'stays', [FAILOVER])).toMatch(/^FAIL(?=.*read.?only).*failover of store/i);
  });

  testServers('loses nothing on three members, despite a lag and power losses', async () => {
    const faults = [
      { at: '300ms', for: '2s', partition: { isolate: 'store2' } },
      FAILOVER,
      { at: '5s', for: '100ms', 'power-loss': ['store1', 'store2'] },
      { ...FAILOVER, at: '7s' },
    ];
    expect(await runStore({ ...REDIS, count: 3 }, 'none', faults)).toMatch(/^PASS/);
  });

  testServers('does not blame the service for a command that keeps failing', async () => {
    const store = { ...REDIS, failover: { demote: 'echo no way; exit 4', promote: 'true' } };
    expect(await runStore(store, 'none', [FAILOVER])).toMatch(
      /^(?!FAIL|PASS).*"demote" of the group store keeps failing.*no way/,
    );
  });

  test.each([
    [{ use: 'nats', count: 3 }, 'sim', 'use {restart: store, rolling: true}'],
    [{ use: 'redis' }, 'sim', 'the group store has no replica'],
    [REDIS, 'nats', "only the simulator can move a group's address"],
  ])('is refused for %j on the host %s', async (store, host, message) => {
    expect(await runStore(store, 'none', [FAILOVER], host)).toContain(message);
  });
});
