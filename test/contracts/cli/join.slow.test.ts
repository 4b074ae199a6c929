import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatTicket, parseTicket } from '../../../src/hosts/process/join/ticket.js';
import { findNatsServer } from '../../../src/nats/find-server.js';
import { PACKAGE_ROOT, VERSION } from '../../../src/support/package-root.js';
import { killCliProcesses, startCliProcess, waitForTicket } from '../../support/cli/cli-process.js';
import { runCli } from '../../support/cli/run-cli.js';
import { PYTHON, testWithLanguages } from '../../support/examples/languages.js';
import { startContractServer } from '../../support/nats/brokers.js';

const TIME_LIMIT = 120_000;
const testWithServer = findNatsServer() !== undefined || process.env.CI === 'true' ? test : test.skip;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'touchstone-join-'));
});
afterEach(() => {
  killCliProcesses();
  rmSync(folder, { recursive: true, force: true });
});

const TRANSFER = '{client: c1, at: n2, do: {transfer: {to: n1, amount: 1}}}';
const SHORT_RUN = `system: mutex-ledger\nnodes: {count: 2}\nworkload: {clients: 2, operations: 12}`;

function writeScenario(text: string): string {
  const file = join(folder, 'scenario.yaml');
  writeFileSync(file, `scenario: joined\nlimits: {timeout: 30s, start: 60s}\n${text}\n`);
  return file;
}

const startRun = (scenario: string, args: string[], env = {}) =>
  startCliProcess(['run', writeScenario(scenario), '--out', join(folder, 'run'), ...args], { env });
const startJoin = (args: string[], env = {}) =>
  startCliProcess(['join', '--out', join(folder, 'joined'), ...args], { env });
const tryJoin = (...args: string[]) => runCli(['join', '--out', join(folder, 'joined'), ...args]);

/** Returns the text of every file that the run and its nodes wrote, or of those whose name ends in `suffix`. */
function readOutputs(suffix = ''): string {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name.endsWith(suffix))
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8'))
    .join('\n');
}

function lifecycleOf(node: string): string[] {
  const events = readOutputs('history.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  return events.filter((event) => event.v === 'run' && event.node === node).map(({ k }) => k);
}

/** Returns a node command that records its pid and its environment, and then becomes the reference. */
function recordingNode(system: string): { command: string; pid(): number; environment(): string } {
  const script = join(folder, 'node.sh');
  const child = join(PACKAGE_ROOT, 'dist/src/run/child.js');
  const lines = [
    `echo $$ >${folder}/pid`,
    'env | grep ^TOUCHSTONE_',
    `exec ${process.execPath} ${child} ${system} reference`,
  ];
  writeFileSync(script, lines.join('\n'));
  return {
    command: `sh ${script}`,
    pid: () => Number(readOutputs('pid')),
    environment: () => readOutputs('n2.1.out.log'),
  };
}

/** A zombie counts as gone, because a container may have no process that reaps orphans. */
function isRunning(pid: number): boolean {
  try {
    return !execFileSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).startsWith('Z');
  } catch {
    return false;
  }
}

async function waitUntil(condition: () => boolean): Promise<void> {
  while (!condition()) await sleep(50);
}

testWithLanguages('python')('a joined Python node of paxos-bank is crashed, restarted and paused', async () => {
  const run = startRun(
    `system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 1000}
steps:
  - {until: leader of g1, as: first}
  - {client: c1, at: first, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {until: settled}
  - {fault: {crash: n2}, as: down}
  - {until: leader of g1, as: second}
  - {client: c1, at: second, do: {transfer: {from: 2, to: 3, amount: 2}}}
  - {heal: down}
  - {until: settled}
  - {fault: {pause: n2}, as: frozen}
  - {wait: 100ms}
  - {heal: frozen}
  - {until: leader of g1, as: third}
  - {client: c1, at: third, do: {balance-linearizable: {account: 3}}}`,
    ['--external', 'n2'],
  );
  const node = `${PYTHON} ${join(PACKAGE_ROOT, 'examples/paxos-bank/python/node.py')}`;
  const joined = startJoin([await waitForTicket(run, 'n2'), '--node', node]);
  expect(await run.ended).toMatchObject({ code: 0, err: expect.stringContaining('with its own program') });
  const { code, err } = await joined.ended;
  expect(code).toBe(0);
  expect(err).toMatch(/incarnation 1\)\nn2 killed\nn2 started \(incarnation 2\)\nn2 paused\nn2 resumed\nn2 stopped\n/);
  expect(lifecycleOf('n2')).toEqual(['start', 'ready', 'crash', 'start', 'ready', 'stop']);
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  expect(files.filter((file) => /^joined.*n2\.data\/./.test(file))).not.toEqual([]);
  expect(files.filter((file) => /^run.*n2\./.test(file))).toEqual([]);
});

for (const [broker, testOnBroker] of [
  ['embedded', test],
  ['server', testWithServer],
] as const)
  testOnBroker(
    `on broker ${broker}, a ticket serves one node of one run, once, and appears in no output`,
    async () => {
      const reports = ['--json', '--junit', join(folder, 'junit.xml'), '--html', join(folder, 'report.html')];
      const run = startRun(SHORT_RUN, ['--external', 'n1,n2', '--nats', broker, '--listen', '127.0.0.1', ...reports]);
      const first = await waitForTicket(run, 'n1');
      const second = await waitForTicket(run, 'n2');
      const fields = parseTicket(second, VERSION);
      const refusal = (text: string) => ({ code: 2, out: '', err: expect.stringContaining(text) });
      expect(await tryJoin(formatTicket({ ...fields, secret: '0'.repeat(32) }))).toEqual(refusal('ticket is wrong'));
      expect(await tryJoin(formatTicket({ ...fields, node: 'n1' }))).toEqual(refusal('ticket is wrong'));

      const node = recordingNode('mutex-ledger');
      const n2 = startJoin(['--node', node.command], { TOUCHSTONE_TICKET: second });
      await run.waitFor(/n2 joined from .* Waiting for n1\./);
      expect(await tryJoin(second)).toEqual(refusal('the ticket has already been used'));
      const n1 = startJoin(['-']);
      n1.child.stdin!.write(`${first}\n`);

      const results = await Promise.all([run.ended, n1.ended, n2.ended]);
      expect(results.map(({ code }) => code)).toEqual([0, 0, 0]);
      expect(results[0].err).toContain('Refused a join as n2: the ticket has already been used.');
      expect(node.environment()).toContain('TOUCHSTONE_NATS_USER=n2.1');
      const outputs = [readOutputs(), results[0].out, results[1].err, results[2].err].join('\n');
      expect(outputs).toContain('--external');
      for (const secret of ['tsjoin_', fields.secret, parseTicket(first, VERSION).secret])
        expect(outputs.includes(secret)).toBe(false);
    },
    TIME_LIMIT,
  );

testWithServer(
  "on the user's broker with TLS, the joining side supplies the login",
  async () => {
    const cert = join(folder, 'cert.pem');
    const key = join(folder, 'key.pem');
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=broker'.split(' ');
    const files = ['-keyout', key, '-out', cert, '-addext', 'subjectAltName=IP:127.0.0.1'];
    execFileSync('openssl', [...request, ...files], { stdio: 'ignore' });
    const users = ['runner', 'joiner'].map((user) => ({ user, password: `${user}-password` }));
    const server = await startContractServer({ tls: { cert, key }, users, authTimeout: 30_000 });
    const envOf = (user: string) => ({
      NODE_EXTRA_CA_CERTS: cert,
      TOUCHSTONE_NATS_URL: `tls://${user}:${user}-password@127.0.0.1:${server.port}`,
    });
    try {
      const run = startRun(SHORT_RUN, ['--external', 'n2'], envOf('runner'));
      const ticket = await waitForTicket(run, 'n2');
      const fields = parseTicket(ticket, VERSION);
      expect(JSON.stringify(fields)).not.toContain('runner');
      expect((await tryJoin(ticket)).err).toMatch(/needs a login.*\nSet TOUCHSTONE_NATS_URL/);
      const wrong = startJoin([formatTicket({ ...fields, secret: '0'.repeat(32) })], envOf('joiner'));
      expect(await wrong.ended).toMatchObject({ code: 2, err: 'cannot join: the ticket is wrong.\n' });

      const node = recordingNode('mutex-ledger');
      const results = await Promise.all([
        run.ended,
        startJoin([ticket, '--node', node.command], envOf('joiner')).ended,
      ]);
      expect(results.map(({ code }) => code)).toEqual([0, 0]);
      expect(node.environment()).toContain('TOUCHSTONE_NATS_USER=joiner');
      expect(readOutputs() + JSON.stringify(results)).not.toContain('-password');
      const late = await startJoin([ticket], envOf('joiner')).ended;
      expect(late).toMatchObject({ code: 2, err: expect.stringContaining('Its run has ended') });
    } finally {
      await server.stop();
    }
  },
  TIME_LIMIT,
);

test(
  'a broker restart restarts a joined node, and does not disconnect join',
  async () => {
    const steps = `steps: [{wait: 100ms}, {until: settled}, ${TRANSFER}]\nfaults: [{at: 0ms, broker: restart}]`;
    const run = startRun(`system: mutex-ledger\nnodes: {count: 2}\n${steps}`, ['--external', 'n2']);
    const results = await Promise.all([run.ended, startJoin([await waitForTicket(run, 'n2')]).ended]);
    expect(results).toMatchObject([{ code: 0 }, { code: 0 }]);
    expect(lifecycleOf('n2')).toEqual(['start', 'ready', 'crash', 'start', 'ready', 'stop']);
  },
  TIME_LIMIT,
);

describe('when one side goes away', () => {
  async function startLongRun() {
    const run = startRun(`system: mutex-ledger\nnodes: {count: 2}\nsteps: [${TRANSFER}, {wait: 9m}]`, [
      '--external',
      'n2',
    ]);
    const node = recordingNode('mutex-ledger');
    const joined = startJoin([await waitForTicket(run, 'n2'), '--node', node.command]);
    await waitUntil(() => readOutputs('history.jsonl').includes('"k":"ok"'));
    expect(isRunning(node.pid())).toBe(true);
    return { run, joined, pid: node.pid() };
  }

  test.each(['SIGKILL', 'SIGINT'] as const)(
    'a join that gets %s is reported by name, and its node is not blamed',
    async (signal) => {
      const { run, joined, pid } = await startLongRun();
      joined.child.kill(signal);
      expect(await run.ended).toMatchObject({ code: 4, out: expect.stringContaining('lost the machine of n2') });
      expect(JSON.parse(readOutputs('verdict.json')).verdict).toBe('unknown');
      expect(lifecycleOf('n2')).toEqual(['start', 'ready', 'stop']);
      await waitUntil(() => !isRunning(pid));
    },
    TIME_LIMIT,
  );

  test(
    'join ends its node when the run is killed',
    async () => {
      const { run, joined, pid } = await startLongRun();
      run.child.kill('SIGKILL');
      expect(await joined.ended).toMatchObject({ code: 4, err: expect.stringContaining('Lost the run') });
      expect(isRunning(pid)).toBe(false);
    },
    TIME_LIMIT,
  );
});

test(
  "join never runs the run's command, and the wait can be interrupted",
  async () => {
    const marker = join(folder, 'ran');
    const run = startRun(SHORT_RUN, ['--external', 'n1,n2', '--node', `touch ${marker}`]);
    const ticket = await waitForTicket(run, 'n2');
    expect(await tryJoin(ticket)).toMatchObject({ code: 2, err: expect.stringContaining('join needs --node') });
    run.child.kill('SIGINT');
    const { code, out, err } = await run.ended;
    expect(code).toBe(130);
    expect(out).toContain('interrupted while waiting for n1, n2 to join');
    expect(err).toContain(`${ticket} --node 'touch ${marker}'`);
    expect(existsSync(marker)).toBe(false);
  },
  TIME_LIMIT,
);

test('the wait has a timeout that names the missing nodes', async () => {
  const args = ['--external', 'n2', '--join-timeout', '50ms', '--out', folder];
  const { code, out } = await runCli(['run', writeScenario(SHORT_RUN), ...args]);
  expect(code).toBe(4);
  expect(out).toContain('n2 did not join within 0.05 s');
});

test.each([
  ['run SCENARIO --external n2 --sim', 'cannot be combined with --sim'],
  ['run SCENARIO mutex-ledger/reference-contention --external n2', 'needs exactly one run'],
  ['run SCENARIO --external n7', 'unknown --external node "n7"'],
  ['run SCENARIO --external n2,n2', 'names n2 twice'],
  ['run SCENARIO --listen 127.0.0.1', '--listen requires --external'],
  ['run SCENARIO --external n2 --listen 4222', 'invalid --listen'],
  ['run SCENARIO --external n2 --listen 127.0.0.1 --nats nats://broker.invalid', 'only to a broker that Touchstone'],
  ['run SCENARIO --external n2 --join-timeout soon', 'invalid --join-timeout'],
  ['bench mutex-ledger --external n2 --sim', 'cannot be combined with --sim'],
  ['run tsjoin_misplaced', 'tsjoin_***'],
  ['join', 'join needs the ticket'],
  ['join hello', 'this is not a ticket'],
  ['join tsjoin_x --node no-such-program', 'was not found on PATH'],
])('%s is a usage error', async (line, message) => {
  const args = line.split(' ').map((word) => (word === 'SCENARIO' ? writeScenario(SHORT_RUN) : word));
  expect(await runCli([...args, '--out', folder])).toEqual({ code: 2, out: '', err: expect.stringContaining(message) });
});
