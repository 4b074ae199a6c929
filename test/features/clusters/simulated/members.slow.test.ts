import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { assumeMemberProfile } from '../../../../src/features/search/generate/profile.js';
import { shrink } from '../../../../src/features/search/shrink/shrink.js';
import { admitJobs } from '../../../../src/features/workers/job/admit-job.js';
import { describeJob } from '../../../../src/features/workers/job/describe-job.js';
import { openScenario } from '../../../../src/run/open-scenario.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

const testNatively = testUnlessMissing(probeNativeLink());
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
const parent = mkdtempSync(join(tmpdir(), 'simulated-members-'));
skipConfirmations();
afterAll(() => rmSync(parent, { recursive: true, force: true }));

const SYNCING = { config: { flags: 'set sync' } };
const withFault = (fault: object) => ({ faults: [{ at: '100ms', for: '100ms', ...fault }] });

function writeProject(fields: object, members: object = {}) {
  const folder = mkdtempSync(join(parent, 'project-'));
  const system = join(folder, 'system.yaml');
  const scenario = join(folder, 'scenario.yaml');
  const command = `python3 -S ${TESTDATA}/member.py {host} {port.client} {config.flags}`;
  const definition = {
    name: 'store',
    extends: 'g-set',
    adapter: join(TESTDATA, 'adapter.mjs'),
    config: { flags: 'set' },
  };
  writeFileSync(system, JSON.stringify({ ...definition, members: { ports: ['client'], command, ...members } }));
  const workload = { clients: 2, think: '30ms', duration: '300ms', calm: 'all' };
  writeFileSync(scenario, JSON.stringify({ system, workload, limits: { patience: '3s' }, ...fields }));
  return { system, scenario };
}

async function touchstone(...args: string[]): Promise<string> {
  const { out, err } = await runCli([...args, '--out', join(parent, 'runs')]);
  return (out + err).replace(/\s+/g, ' ');
}

const historyOf = (output: string) => /history (\S+\.jsonl)/.exec(output)![1]!;

const CASES: [name: string, scenario: object, expected: RegExp, members?: object][] = [
  [
    'a write stays unsynced through a crash and an exit after a disk error',
    {
      workload: undefined,
      steps: [1, 2].flatMap((element) => [{ client: 'c1', at: 'n0', do: { add: { element } } }, { wait: '1s' }]),
      faults: [
        { at: '100ms', for: '100ms', crash: 'n0' },
        { at: '900ms', for: '300ms', 'disk-full': 'n0' },
        { at: '1800ms', for: '100ms', 'power-loss': 'n0' },
      ],
    },
    /^FAIL set\/lost.*crash of n0.*last disk calls: create set, write set \(2 bytes\).*exits after a disk error.*loses 2 unsynced bytes/,
  ],
  ["a member cannot have the adapter's name", { nodes: { ids: ['adapter'] } }, /Rename the member/],
  [
    'a power loss keeps synced writes',
    { ...SYNCING, ...withFault({ 'power-loss': 'all' }) },
    /^PASS.* 1 of 1 fault hit/,
  ],
  [
    'a member may exit after a failed sync',
    { ...SYNCING, ...withFault({ 'failed-sync': 'n0' }) },
    /^PASS.* 1 of 1 fault hit/,
  ],
  [
    'a member sees a skew, and its events are read',
    withFault({ skew: { node: 'n0', by: '400d' } }),
    /^FAIL.*right year/,
  ],
  [
    'no episode follows a violated invariant',
    {
      workload: { clients: 2, think: '30ms', episodes: ['300ms', '600ms'] },
      faults: [
        { at: '100ms', for: '100ms', skew: { node: 'n0', by: '400d' } },
        { at: '400ms', for: '100ms', 'power-loss': 'n0' },
      ],
    },
    /^FAIL invariants\/assert(?!.*set\/lost)/,
  ],
  [
    'data outside {dir} is refused',
    { config: { flags: '/tmp/simulated-set' }, ...withFault({ crash: 'all' }) },
    /cannot be simulated.*\{dir\}/,
  ],
  [
    'a failing install breaks the run',
    {},
    /^BROKEN.*install command of n0 exited with code 3: no/,
    { install: 'echo no; exit 3' },
  ],
  [
    'a member finds its installed files, and its log file explains its exit',
    {},
    /^BROKEN.*n0 exited with code 1: I am n0 \[in a.log\]/,
    { files: { 'etc/a': 'I am {name}' }, install: 'cat etc/a - > b', command: 'cat b > a.log; false' },
  ],
  ['commands under outside are refused', { outside: { setup: 'true' } }, /exist only in real time/],
];

for (const [name, fields, expected, members] of CASES)
  testNatively(name, async () => {
    expect(await touchstone('run', writeProject(fields, members).scenario, '--sim')).toMatch(expected);
  });

testNatively('a crash keeps unsynced writes, and the run replays exactly', async () => {
  const { system, scenario } = writeProject(withFault({ crash: 'all' }), { network: 'shared' });
  const output = await touchstone('run', scenario, '--sim');
  expect(output).toMatch(/^PASS.* in native simulation/);
  expect(readFileSync(join(dirname(historyOf(output)), 'n0.member.log'), 'utf8')).toMatch(/serving.*killed.*serving/s);
  expect(await touchstone('replay', historyOf(output), '--system', system)).toMatch(/lines matched PASS/);
  expect(await touchstone('replay', historyOf(output), '--system', system, '--nats', 'embedded')).toContain(
    'never run',
  );
});

testNatively("neither a history nor a job can change a member's command", async () => {
  const changed = writeProject(SYNCING);
  const history = historyOf(await touchstone('run', changed.scenario, '--sim'));
  expect(await touchstone('replay', history, '--system', changed.system)).toContain('changes config.flags');
  const admit = ({ system, scenario }: typeof changed) => admitJobs([describeJob(openScenario(scenario))], { system });
  expect(admit(changed)).toEqual([{ refusal: expect.stringContaining('changes config.flags') }]);
  const plain = writeProject({});
  const generator = { setups: [{ nodes: 1, ...SYNCING }], profile: assumeMemberProfile(false, []) };
  expect(admitJobs([describeJob({ ...openScenario(plain.scenario), generator })], plain)).toEqual([
    { refusal: expect.stringContaining('changes config.flags') },
  ]);
  expect(admit(writeProject({}))).toMatchObject([{ scenario: { plans: { members: { nodes: ['n0'] } } } }]);
});

testNatively('a failure is shrunk to its evidence, with the actual time and target of its fault', async () => {
  const faults = [
    { at: '10ms', for: '10ms', pause: 'n0' },
    { when: { disk: 'write', nth: 4, after: '20ms' }, for: '50ms', 'power-loss': 'sender' },
  ];
  expect(await shrink(openScenario(writeProject({ faults }).scenario), 'set/lost')).toMatchObject({
    operations: 1,
    document: { faults: [{ at: expect.stringMatching(/^\d+ms$/), for: expect.any(String), 'power-loss': ['n0'] }] },
  });
});

testNatively('members reach each other by name, and a delay hits their packets', async () => {
  const command = `bash -c 'while sleep 0.05; do echo > /dev/udp/n0/9; done'`;
  const { scenario } = writeProject(withFault({ delay: '20ms' }), { groups: { sender: { command } } });
  expect(await touchstone('run', scenario, '--sim')).toMatch(/^PASS.* 1 of 1 fault hit/);
});

const withSender = (script: string) => ({ groups: { sender: { command: `python3 -S -c '${script}'` } } });

testNatively('a reset ends the connection between two members', async () => {
  const script = 'import socket, time; time.sleep(0.15); socket.create_connection(("n0", 7000)).recv(1)';
  const faults = [{ at: '250ms', for: '1ms', 'reset-connections': 'sender1' }];
  const { scenario } = writeProject({ faults }, { ...withSender(script), ports: { client: 7000 } });
  expect(await touchstone('run', scenario, '--sim')).toMatch(/^FAIL.*exited unexpectedly.*(ConnectionResetError)/);
  expect(await touchstone('run', scenario)).toContain('Run the scenario with --sim');
});

testNatively('a flood of packets ends the run', async () => {
  const script =
    'import socket; s = socket.socket(type=2); to = (socket.gethostbyname("n0"), 9); any(s.sendto(b"", to) for _ in iter(int, 1))';
  const { scenario } = writeProject({ workload: { clients: 1, think: '1s', duration: '60s' } }, withSender(script));
  expect(await touchstone('run', scenario, '--sim')).toMatch(/^BROKEN.*limit: the member sender1 sent/);
});

testNatively('a recovery is not timed while a delay is active', async () => {
  // The restart takes longer than all extensions of the timeout.
  const command = `test -e up && sleep 12; touch up; exec python3 -S ${TESTDATA}/member.py {host} {port.client} set`;
  const crash = { at: '100ms', for: '100ms', crash: 'n0' };
  const verdictWith = (...faults: object[]) => {
    const workload = { clients: 2, think: '1s', duration: '14s', calm: 'all' };
    return touchstone('run', writeProject({ workload, faults }, { command, timeout: '1s' }).scenario, '--sim');
  };
  expect(await verdictWith(crash)).toMatch(/^FAIL progress\/unrecovered/);
  expect(await verdictWith(crash, { at: '0ms', for: '13s', delay: '1s' })).not.toContain('unrecovered');
});
