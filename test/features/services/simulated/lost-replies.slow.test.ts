import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { measureMemberProfile } from '../../../../src/features/search/generate/member-pilot.js';
import { generateScenario } from '../../../../src/features/search/generate/plans.js';
import { assumeMemberProfile } from '../../../../src/features/search/generate/profile.js';
import { createPilotScenario, searchSetupsOf } from '../../../../src/features/search/generate/setups.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { listGeneratedKinds } from '../../../../src/history/fault-kinds.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const testNatively = testUnlessMissing(probeNativeLink());
const system = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/orders/system.yaml');
const folder = mkdtempSync(join(tmpdir(), 'lost-replies-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
afterAll(discardPooledProcesses);

async function touchstone(args: string[], bug: string, ...faults: object[]): Promise<string> {
  const file = join(folder, 'scenario.yaml');
  const workload = { clients: 2, think: '20ms', duration: '300ms', calm: 'all' };
  const timed = faults.map((fault) => ({ at: '0ms', ...fault }));
  writeFileSync(file, JSON.stringify({ system, config: { bug }, workload, faults: timed }));
  const { out, err } = await runCli([...args, file, '--out', folder]);
  return (out + err).replace(/\s+/g, ' ');
}

testNatively('a service with idempotency keys passes, and a fault that hit nothing is named', async () => {
  const faults = [
    { 'lose-reply': 'all', every: 3 },
    { 'lose-reply': 'db', to: 'clients', optional: true },
  ];
  const output = await touchstone(['run', '--sim'], 'none', ...faults);
  expect(output).toMatch(/^PASS.*fault 2 \(lose-reply\) of the scenario lost no reply/);
  const history = readFileSync(/history (\S+\.jsonl)/.exec(output)![1]!, 'utf8');
  const hits = new Set(history.match(/(?<="k":"lost-reply","body":\{)"member":"\w+","to":"\w+"/g));
  expect([...hits].sort()).toEqual(['"member":"db1","to":"n1"', '"member":"n1","to":"adapter"']);
});

testNatively('a lost reply between machines that never talk leaves the run undecided', async () => {
  expect(await touchstone(['run', '--sim'], 'none', { delay: '1ms' }, { 'lose-reply': 'db', to: 'clients' })).toMatch(
    /^UNKNOWN.*fault 2 \(lose-reply\) of the scenario cannot affect .* Use \{lose-reply: n1, to: clients\}, or add "optional/,
  );
});

test.each([
  [
    [],
    { random: { every: '1s', of: { 'lose-reply': 1 }, for: '1s' } },
    /not supported in real time: only a simulated member.*--sim/,
  ],
  [['--sim'], { 'lose-reply': 'n1', to: 'client' }, /unknown node "client".*did you mean clients/],
])('run %j refuses %j', async (flags, fault, expected) => {
  expect(await touchstone(['run', ...flags], 'none', fault)).toMatch(expected);
});

testNatively('the search of a service aims at its database, and never mentions a leader', async () => {
  const definition = openSystemFile(system);
  const setups = searchSetupsOf(definition);
  const pilot = createPilotScenario(definition, setups[0]!, {}, true);
  const notes: string[] = [];
  const assumed = assumeMemberProfile(false, listGeneratedKinds('simulatedMembers'), true);
  const profile = await measureMemberProfile(pilot, assumed, (note) => notes.push(note));
  const generate = (fields: object) =>
    JSON.stringify(
      Array.from({ length: 24 }, (_, seed) => generateScenario({ pilot, setups, profile, ...fields }, seed).source),
    );
  const faults = { crash: true };
  const scenarios = generate({ faults });
  for (const part of [
    '"lose-reply":["n1"],"to":"clients"',
    '"lose-reply":"db1","to":["n1"]',
    'unreachable backends',
    '{"isolate":"db1"}',
  ])
    expect(scenarios).toContain(part);
  expect(notes.join() + scenarios).not.toMatch(/leader|follower|reign|election/);
  expect(generate({ faults: { 'lose-reply': false } })).not.toContain('lose-reply');
  const withLeader = generate({ faults, profile: { ...profile, events: { lead: 1 } } });
  expect(withLeader.split('lose-reply').length).toBeLessThan(scenarios.split('lose-reply').length / 3);
});
