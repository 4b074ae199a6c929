import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readNodeLogs } from '../../../src/app/reports/node-logs.js';
import { whyNoLossyDisk, whyNoNamespaces } from '../../../src/features/clusters/members/requirements.js';
import { readHistoryFile } from '../../../src/history/io/read.js';
import { whyNotRunnable } from '../../../src/support/processes/executable-check.js';
import { type ClusterProject, runClusterProject } from '../../support/run/cluster-project.js';

/** The network, disks, processes and files of members. The scenarios have steps, so that no result depends on timing. */

const lacksPython = whyNotRunnable('python3') !== undefined && !process.env.CI;
const testUnless = (problem?: string) => (lacksPython || problem ? test.skip : test.concurrent);
const anywhere = testUnless();
const withNamespaces = testUnless(whyNoNamespaces({}));
const withDisk = testUnless(whyNoLossyDisk({}));

const parent = mkdtempSync(join(tmpdir(), 'machines-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));

const server = (code = '', address = '{host} {port.client}') => `python3 {folder}/server.py ${address} "${code}"`;
const add = (element: number) => ({ client: 'c1', at: 'n0', do: { add: { element } } });
const READ = { client: 'c1', at: 'n0', do: 'read' };
const runFolderOf = (folder: string) => join(folder, 'runs', readdirSync(join(folder, 'runs'))[0]!);

let faultCount = 0;
function around(fault: object, ...during: object[]): object[] {
  const name = `f${++faultCount}`;
  return [{ fault, as: name }, ...during, { heal: name }];
}

function run(members: object, steps: object[] = [], project: Partial<ClusterProject> = {}) {
  return runClusterProject(parent, {
    members: { ports: ['client'], command: server(), ...members },
    scenario: { steps: [add(1), ...steps, add(2), READ] },
    ...project,
  });
}

withNamespaces('a partition hits only if it drops a packet', async () => {
  const gossip = "sync = lambda _: socket.socket(type=socket.SOCK_DGRAM).sendto(b'x', ('{others:{host}}', 9))";
  const groups = { idle: { command: 'sleep 1000' } };
  const steps = ['n1', 'idle1'].flatMap((isolate, i) => around({ partition: { isolate } }, add(3 + i)));
  const { output } = await run({ count: 2, command: server(gossip), groups }, steps);
  expect(output).toMatch(/^PASS.*step 5 \(partition\) of the scenario dropped no packet.*1 of 2 faults hit/);
});

const UNLINKED =
  "os.mkdir('d'); f = os.open('d/f', os.O_RDWR | os.O_CREAT); os.unlink('d/f'); os.write(f, b'abc'); s = os.fstat(f); " +
  "assert (s.st_size, s.st_nlink, os.listdir('d')) == (3, 0, []); os.rmdir('d'); assert os.listdir() == ['set']";
const ELSEWHERE = "print(1, file=open('pid', 'w')); fd = os.open('../set', os.O_RDWR | os.O_CREAT)";
const IDENTITY = "assert not os.path.exists('id') or open('id').read(); print(1, file=open('id', 'w'))";

withDisk.each([
  ['syncfs and an unlinked file', `sync = libc.syncfs; ${UNLINKED}`, /^PASS.*1 of 1 fault hit/],
  ['data outside the folder', ELSEWHERE, /^PASS.*nothing was written to the disk.*0 of 1 fault hit/],
  ['a file that the first start never synced', IDENTITY, /^FAIL protocol\/died.*AssertionError/],
])('a power loss with %s', async (_name, code, expected) => {
  expect((await run({ command: server(code) }, around({ 'power-loss': 'n0' }))).output).toMatch(expected);
});

anywhere.each(['crash', 'pause'])('a daemon that escapes a %s makes the run broken', async (kind) => {
  // The daemon ends when the member's folder is removed.
  const daemon =
    'import time; os.fork() and os._exit(0); os.setsid(); ' +
    "threading.Thread(target=lambda: ([time.sleep(0.1) for _ in iter(lambda: os.path.exists('set'), False)], os._exit(0))).start()";
  const system = { outside: { proxies: { db: '$TOUCHSTONE_MEMBER_N0_CLIENT' } } };
  const { output } = await run({ command: `${server(daemon)}; sleep 1000` }, around({ [kind]: 'n0' }), { system });
  expect(output).toMatch(/^BROKEN port \d+ of the member n0 still answers/);
});

anywhere.each([{ path: ['v2'] }, { path: ['v*'], install: 'python3' }])('%j wins over PATH', async (members) => {
  const files = { 'v1/python3': '#!/bin/sh\nexit 6', 'v2/python3': '#!/bin/sh\nexit 7' };
  expect((await run(members, [], { files })).output).toMatch(/^BROKEN .* exited with code 7/);
});

anywhere('stdin stays open for 17 members, also after a restart, and a pass keeps no data', async () => {
  const command = server('threading.Thread(target=lambda: (sys.stdin.read(), os._exit(0))).start()');
  const groups = { idle: { count: 16, command: 'cat' } };
  const { output, folder } = await run({ command, groups, install: 'cat' }, around({ crash: 'all' }));
  expect(output).toMatch(/^PASS.*members ran: .*python/i);
  expect(existsSync(join(runFolderOf(folder), 'members'))).toBe(false);
});

anywhere('a failure keeps the logs and the data, without the password', async () => {
  const command = `if [ -e set ]; then echo cannot replay {password} >server.log; exit 1; fi; echo up; ${server()}`;
  const groups = { side: { install: 'mkdir logs; echo hello >logs/today', command: 'cat' } };
  const { output, folder } = await run({ command, groups }, [], {
    scenario: { limits: { settle: '1s' }, steps: [add(1), ...around({ crash: 'n0' })] },
  });
  expect(output).toMatch(/^FAIL protocol\/died: .*\(code 1: cannot replay \*+ \[in server\.log\]\)/);
  expect(readFileSync(join(runFolderOf(folder), 'members/n0/set'), 'utf8')).toBe('1\n');
  const path = join(runFolderOf(folder), 'history.jsonl');
  const logs = readNodeLogs(path, readHistoryFile(path)).map(({ file, read }) => [file, read().lines]);
  expect(Object.fromEntries(logs)).toMatchObject({
    'members/n0/server.log': [`cannot replay ${'*'.repeat(32)}`],
    'members/side1/logs/today': ['hello'],
  });
});

withNamespaces('a server on localhost is told where it listens', async () => {
  const { output } = await run({ command: server('', '127.0.0.1 5001'), timeout: '10s' });
  expect(output).toMatch(/^BROKEN.*n0 listens on 127\.0\.0\.1:5001, but not on .*network: shared.*client: 5001/);
});

const SHARED = {
  count: 2,
  network: 'shared',
  ports: { client: [5001, 5002] },
  command: server('', 'localhost 500{number}'),
};

withNamespaces.each([SHARED, { count: 2, ports: { client: 80 }, command: server('', '0.0.0.0 80') }])(
  'members restart on the fixed ports $ports',
  async (members) => expect((await run(members, around({ crash: 'all' }))).output).toMatch(/^PASS/),
);

anywhere.each([
  [SHARED, /share one address/],
  [{ ...SHARED, ports: { client: 5001 } }, /port 5001 is used twice/],
  [{ ...SHARED, count: 3 }, /too few ports/],
])('impossible network %# is refused', async (members, message) => {
  const result = await run(members, around({ partition: { isolate: 'n0' } }));
  expect(result).toMatchObject({ code: 2, output: expect.stringMatching(message) });
});

const TERM = "kind='monotonic', key='term', value=1 if is_restart else 2";
const UNREACHABLE = "dict(assert_type='reachability', message='bad', hit=True, must_hit=False, condition=False)";

anywhere.each([
  [`report(${TERM})`, /^FAIL invariants\/monotonic.* from 2 to 1 at n0, across a restart/],
  [
    `report('ANTITHESIS_SDK_LOCAL_OUTPUT', antithesis_assert=${UNREACHABLE})`,
    /^FAIL invariants\/assert.*"bad" failed at n0/,
  ],
  ["report(name='no kind', ok=False)", /^UNKNOWN.*n0 wrote .*must be a JSON object with a "kind"/],
])('a leader that calls %s', async (code, expected) => {
  const { output } = await run({ command: server(`report(kind='lead'); ${code}`) }, around({ crash: 'leader' }));
  expect(output).toMatch(expected);
});
