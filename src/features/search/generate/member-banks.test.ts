import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openSystemFile } from '../../../run/open-system.js';
import { fitProfileToOperations, type LoneOperation } from './calibration.js';
import { generateScenario } from './plans.js';
import { assumeMemberProfile } from './profile.js';
import { createPilotScenario, searchSetupsOf } from './setups.js';

const folder = mkdtempSync(join(tmpdir(), 'member-banks-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function generate(fields: object, adapterCode = '', hasLeader = false) {
  const own = mkdtempSync(join(folder, 'system-'));
  const members = { count: 3, command: 'server' };
  writeFileSync(join(own, 'adapter.mjs'), adapterCode);
  writeFileSync(join(own, 'system.yaml'), JSON.stringify({ name: 'mine', adapter: 'adapter.mjs', members, ...fields }));
  const system = openSystemFile(join(own, 'system.yaml'));
  const setups = searchSetupsOf(system);
  const profile = assumeMemberProfile(hasLeader, ['partition', 'pause'], true);
  const space = { pilot: createPilotScenario(system, setups[0]!, {}, true), setups, profile };
  return Array.from({ length: 24 }, (_, seed) => generateScenario(space, seed));
}

test.each(['bank', 'mutex-ledger', 'snapshot-bank', 'branch-bank', 'paxos-bank', 'shard-bank'])(
  'some amounts of %s exceed the balances, and others stay small',
  (base) => {
    const scenarios = generate({ extends: base, config: { initialBalance: 4000 } });
    const largest = new Set(scenarios.map(({ workload }) => workload!.amount[1]));
    expect([...largest].sort((a, b) => a - b)).toEqual([10, 2000, 4000, 6000]);
  },
);

test('empty accounts keep the default amounts', () => {
  for (const { workload } of generate({ extends: 'branch-bank', config: { initialBalance: 0 } }))
    expect(workload!.amount).toEqual([1, 10]);
});

test('no withdrawal at a branch can miss another', () => {
  const withdrawing = generate({ extends: 'branch-bank' }).filter(({ workload }) => 'withdraw' in workload!.mix);
  const moving = withdrawing.filter(({ workload }) => workload!.route !== 'own');
  for (const { workload } of withdrawing) expect(workload).toMatchObject({ clients: 1, calm: 'reads' });
  expect(new Set(moving.map(({ faults }) => faults.length))).toEqual(new Set([0]));
  expect(withdrawing.length).toBeGreaterThan(moving.length);
});

test('only an adapter that types is limited to one client for each console', () => {
  const countClients = (code: string) =>
    generate({ extends: 'mutex-ledger' }, code).map((one) => one.workload!.clients);
  expect(new Set(countClients('member.console.send(text)'))).toEqual(new Set([3]));
  expect(Math.min(...countClients('member.console.waitFor(/ready/)'))).toBeGreaterThan(3);
});

test('titles mention leaders only if there is one', () => {
  const listTitles = (hasLeader: boolean) =>
    generate({ extends: 'bank' }, '', hasLeader)
      .map(({ name }) => name)
      .join();
  expect(listTitles(true)).toContain('leaders');
  expect(listTitles(false)).not.toContain('leader');
});

test('a lone client that never withdraws always moves', () => {
  const workloads = generate({ extends: 'branch-bank', operations: { withdraw: { weight: 0 } } }).map(
    (one) => one.workload!,
  );
  expect(new Set(workloads.filter(({ clients }) => clients === 1).map(({ route }) => route))).toEqual(new Set(['any']));
});

test('concurrent transfers are small enough to go on during snapshots', () => {
  const concurrent = generate({ extends: 'snapshot-bank' }).filter(({ name }) => name.endsWith('concurrent requests'));
  expect(new Set(concurrent.map(({ workload }) => workload!.amount[1]))).toEqual(new Set([10]));
});

test("a request that waits for propagation has time for a whole storm's updates", () => {
  const quick = { latencyMs: 2, tailMs: 0, steps: 10 } as LoneOperation;
  const operations = [quick, { ...quick, latencyMs: 1000, hasMoved: true }];
  const { shape } = fitProfileToOperations(assumeMemberProfile(false, [], true), operations, 3)!;
  const updates = Math.max(...shape.load.operationsPerScale) * Math.max(...shape.storm.choices!);
  expect(shape.minLimitsMs!.timeout).toBeGreaterThan(1000 * updates);
});
