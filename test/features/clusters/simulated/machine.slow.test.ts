import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { allowSnapshots, isRestored } from '../../../../src/features/simulators/native/snapshot-runs.js';
import { digestRun } from '../../../../src/run/divergence.js';
import { openScenario } from '../../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

const testNatively = testUnlessMissing(probeNativeLink());
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
const parent = mkdtempSync(join(tmpdir(), 'machine-'));
skipConfirmations();
afterAll(() => rmSync(parent, { recursive: true, force: true }));

const withHabit = (habit: string) => ({ command: `python3 -S ${TESTDATA}/habits.py {host} {port.client} ${habit}` });
const SERVE = `exec ${withHabit('none').command}`;

/** The member crashes once. */
function writeProject(members: object) {
  const folder = mkdtempSync(join(parent, 'project-'));
  const system = join(folder, 'system.yaml');
  const scenario = join(folder, 'scenario.yaml');
  const definition = { name: 'store', extends: 'g-set', adapter: `${TESTDATA}/adapter.mjs` };
  writeFileSync(system, JSON.stringify({ ...definition, members: { ports: ['client'], command: SERVE, ...members } }));
  const workload = { clients: 1, think: '50ms', duration: '300ms', calm: 'all' };
  const faults = [{ at: '100ms', for: '50ms', crash: 'n0' }];
  writeFileSync(scenario, JSON.stringify({ system, workload, faults, limits: { patience: '3s' } }));
  return { system, scenario };
}

async function touchstone(...args: string[]): Promise<string> {
  const { out, err } = await runCli([...args, '--out', join(parent, 'runs')]);
  return (out + err).replace(/\s+/g, ' ');
}

const simulate = (members: object) => touchstone('run', writeProject(members).scenario, '--sim');

for (const habit of ['calibrate', 'busy_wait', 'fifo', 'mounts', 'interface', 'home', 'held_file'])
  testNatively(`a member passes, and repeats from a snapshot: ${habit}`, async () => {
    const scenario = openScenario(writeProject(withHabit(habit)).scenario);
    const run = checkInSimulation(scenario);
    expect([run.broken, run.verdict.verdict]).toEqual([undefined, 'pass']);
    const snapshots = allowSnapshots(scenario, 'all')!;
    const restored = checkInSimulation(scenario, Infinity, {}, { snapshots });
    expect([isRestored(snapshots), digestRun(restored.serialize())]).toEqual([true, digestRun(run.serialize())]);
    expect(existsSync(join(homedir(), '.habits-test'))).toBe(false);
  });

const CASES: [name: string, members: object, expected: RegExp][] = [
  [
    'a member that names a hidden file and exits is not blamed',
    { command: 'cat /proc/kallsyms; sleep 0.1; exit 1' },
    /cannot be simulated: it failed soon after it looked for \/proc\/kallsyms/,
  ],
  [
    'nor is one that exits at once without a word',
    { command: 'true; test -e /sys/kernel/uevent_seqnum' },
    /cannot be simulated: .* looked for \/sys\/kernel\/uevent_seqnum/,
  ],
  ['a hidden file does not excuse a later failure', withHabit('optional_file'), /^FAIL.*FileExistsError/],
  ['nor does a file that no machine has', { command: 'cat /proc/missing /sys/missing' }, /^BROKEN/],
  [
    'a refusal names the program that made the call',
    { install: 'mkdir logs && touch /usr/a' },
    /"mkdir \(member n0\)" cannot be simulated: touch writes to \/usr\/a/,
  ],
  [
    'an installation may use sed -i and cp -p',
    { files: { a: 'x' }, install: 'mkdir logs && sed -i s/x/y/ a && cp -p a b', command: `grep -q y b && ${SERVE}` },
    /^PASS/,
  ],
  [
    'a named pipe survives the installation and a crash, unless it is removed',
    { install: 'mkfifo a b && rm b', command: `test -p a -a ! -e b || exit 1; echo x > a & cat a; ${SERVE}` },
    /^PASS/,
  ],
  [
    'data in $HOME is refused',
    { command: `cat ~/data-test; echo 1 > ~/data-test; ${SERVE}` },
    /cannot be simulated: it looks for .*data-test after a restart/,
  ],
  [
    'so is a file that the installation left there',
    { install: 'echo 1 > ~/data-test', command: `cat ~/data-test && ${SERVE}` },
    /cannot be simulated: it looks for .*data-test/,
  ],
  [
    'a home folder that cannot be copied is replaced',
    { env: { HOME: '/missing' }, command: `mkdir ~/a && ${SERVE}` },
    /^PASS/,
  ],
  [
    'the clocks and the installed files have the date',
    {
      date: '2031-05-06',
      install: 'touch a',
      command: `test $(date +%F)$(date -r a +%F) = 2031-05-062031-05-06 && ${SERVE}`,
    },
    /^PASS/,
  ],
];

for (const [name, members, expected] of CASES)
  testNatively(name, async () => expect(await simulate(members)).toMatch(expected));

testNatively('members have their variables in the simulator and in real time', async () => {
  const check = 'test "$WHO $COUNT $TZ" = "n0 of $PORT 3 Asia/Tokyo"';
  const { scenario } = writeProject({
    env: { WHO: '{name} of {port.client}', PORT: '{port.client}', COUNT: 3, TZ: 'Asia/Tokyo' },
    install: check,
    command: `${check} && ${SERVE}`,
    groups: { side: { env: { ROLE: '{name}' }, command: 'test "$ROLE$WHO" = side1 && exec sleep 1000' } },
  });
  for (const flags of [['--sim'], []]) expect(await touchstone('run', scenario, ...flags)).toMatch(/^PASS/);
});

test.each([
  [{ date: '2026-02-30' }, '"2026-02-30" is not a date from 1980 to 2080'],
  [{ env: { PATH: '/bin' } }, 'members.path'],
  [{ env: { 'a.b': 1 } }, 'not the name of a variable'],
  [{ env: { TOUCHSTONE_EVENTS: 'a' } }, 'Touchstone sets TOUCHSTONE_EVENTS'],
  [{ env: { A: '{port.other}' } }, 'unknown placeholder {port.other}'],
])('%j is rejected', async (members, message) => {
  expect(await simulate(members)).toContain(message);
});
