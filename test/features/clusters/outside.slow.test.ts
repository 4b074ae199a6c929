import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { readHistoryFile } from '../../../src/history/io/read.js';
import { replaceHistoryHeader } from '../../../src/history/io/replace-header.js';
import { killCliProcesses, startCliProcess } from '../../support/cli/cli-process.js';
import { runCli } from '../../support/cli/run-cli.js';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'outside test '))));
afterEach(() => {
  killCliProcesses();
  rmSync(folder, { recursive: true, force: true });
});

const note = (word: string) => `echo ${word} >>trace`;
const OUTSIDE = {
  setup: note('setup'),
  teardown: note('teardown'),
  faults: { outage: { begin: note('begin'), end: note('end') } },
};
const OUTAGE = { fault: { command: 'outage' }, as: 'outage-1' };
const DEPOSIT = { client: 'c1', at: 'n1', do: { deposit: { amount: 1 } } };

/** The nodes are built in and ignore the outside system, whose commands only write to the file `trace`. */
function writeScenario(outside: object, rest: object = {}): string[] {
  const steps = 'workload' in rest ? {} : { steps: [OUTAGE, DEPOSIT] };
  const base = { scenario: 'outside', system: 'branch-bank', nodes: { count: 1 }, limits: { quiet: '10ms' } };
  const file = join(folder, 'scenario.yaml');
  writeFileSync(file, JSON.stringify({ ...base, outside: { ...OUTSIDE, ...outside }, ...steps, ...rest }, null, 1));
  return [file, '--out', join(folder, 'runs')];
}

const read = (file: string) => (existsSync(join(folder, file)) ? readFileSync(join(folder, file), 'utf8') : '');
const trace = () => read('trace').trim().replaceAll('\n', ' ');
const runFile = (name: string) => join('runs', readdirSync(join(folder, 'runs'))[0]!, name);
const unwrap = (text: string) => text.replace(/\s+/g, ' ');

function events(): { v: string; k: string }[] {
  const lines = read(runFile('history.jsonl')).trim().split('\n');
  return lines.map((line) => JSON.parse(line));
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await sleep(10);
}

/** A zombie has ended too. In a container, nothing may reap it. */
function isRunning(pid: string): boolean {
  return /^[^Z]/.test(spawnSync('ps', ['-o', 'stat=', '-p', pid.trim()], { encoding: 'utf8' }).stdout.trim());
}

test('runs the commands in order, waits for them between steps, and stops what setup left running', async () => {
  const args = writeScenario(
    {
      setup: `sleep 600 & echo $! >pid; echo "SERVER=$!" >>"$TOUCHSTONE_ENV"; ${note('setup')}`,
      teardown: `kill -0 $SERVER && ${note('$GREETING')}`,
      environment: { SUFFIX: 'x', GREETING: 'costs-$$-$SUFFIX' },
      faults: { outage: { begin: `sleep 0.1; ${note('begin')}`, end: `sleep 0.1; ${note('end')}` } },
    },
    { steps: [OUTAGE, DEPOSIT, { heal: 'outage-1' }, DEPOSIT] },
  );
  expect((await runCli(['run', ...args])).code).toBe(0);
  expect(trace()).toBe('setup begin end costs-$-x');
  const order = events().filter(({ v, k }) => v === 'fault' || k === 'invoke' || k === 'healed');
  expect(order.slice(0, 5).map(({ k }) => k)).toEqual(['begin', 'invoke', 'end', 'invoke', 'healed']);
  await until(() => !isRunning(read('pid')));
});

test('overlapping instances of a fault share one begin and one end', async () => {
  const faults = [{ at: '0ms', command: 'outage' }];
  await runCli(['run', ...writeScenario({}, { faults, steps: [OUTAGE, { heal: 'outage-1' }, DEPOSIT] })]);
  expect(trace()).toBe('setup begin end teardown');
});

test('random generates outside faults, and those that affect no connection are reported', async () => {
  const faults = [{ random: { every: '5ms', of: { command: 1, stall: 1 }, for: '1ms' } }];
  const outside = { proxies: { db: '$TOUCHSTONE_PROXY_DB' } };
  const { out } = await runCli(['run', ...writeScenario(outside, { faults, steps: [{ wait: '400ms' }, DEPOSIT] })]);
  expect(trace()).toMatch(/^setup (begin end )+teardown$/);
  expect(unwrap(out)).toContain('the fault "stall: db" did not affect any connection');
});

test('a fault between nodes that send each other nothing is reported', async () => {
  const { out } = await runCli(['run', ...writeScenario({}, { faults: [{ at: '0ms', loss: 0.5 }] })]);
  expect(unwrap(out)).toContain('fault 1 (loss) of the scenario did not affect any message');
});

const failing = (word: string) => `${note(word)}; echo no luck >&2; exit 7`;
test.each([
  ['setup', { setup: failing('setup') }, 'setup teardown'],
  ['faults.outage.begin', { faults: { outage: { begin: failing('begin'), end: note('end') } } }, undefined],
  ['faults.outage.end', { faults: { outage: { begin: note('begin'), end: failing('end') } } }, undefined],
  ['teardown', { teardown: failing('teardown') }, undefined],
])('a failing %s gives exit code 4 with its output, and the cleanup runs', async (label, outside, expected) => {
  const { code, out } = await runCli(['run', ...writeScenario(outside)]);
  expect(unwrap(out)).toMatch(new RegExp(`the command outside.${label} exited with code 7.* no luck`));
  expect([code, trace()]).toEqual([4, expected ?? 'setup begin end teardown']);
});

test.each([
  [{ setup: 'sleep 600', timeout: '500ms', teardown: undefined }, 'outside.setup did not finish within 0.5 s'],
  [{ setup: 'echo 5432 >>"$TOUCHSTONE_ENV"' }, 'line 1 of the file $TOUCHSTONE_ENV is not of the form NAME=value'],
  [{ proxies: { db: '127.0.0.1:$NO_SUCH_PORT' } }, 'outside.proxies.db refers to a variable that is not set'],
  [{ environment: { URL: '$NO_SUCH_URL' } }, 'outside.environment.URL refers to a variable that is not set'],
])('%j gives exit code 4', async (outside, message) => {
  const { code, out } = await runCli(['run', ...writeScenario(outside)]);
  expect(unwrap(out)).toContain(message);
  expect(code).toBe(4);
});

test('teardown runs after an exception', async () => {
  const args = writeScenario({ setup: 'mkdir "$TOUCHSTONE_RUN_DIR/history.jsonl"' });
  const { code } = await startCliProcess(['run', ...args]).ended;
  expect([code === 0, trace()]).toEqual([false, 'teardown']);
});

test.each(['SIGINT', 'SIGTERM', 'SIGKILL'] as const)('end and teardown run after %s', async (signal) => {
  const outside = {
    setup: `sleep 600 & echo $! >pid; printf 'WORD=it'"'"'s\\nSERVER=%s\\n' $! >>"$TOUCHSTONE_ENV"`,
    teardown: `kill -0 $SERVER && echo "$WORD" >>trace; dirname "$TOUCHSTONE_ENV" >private`,
  };
  const args = writeScenario(outside, { steps: [OUTAGE, { wait: '10m' }, DEPOSIT] });
  const run = startCliProcess(['run', ...args], { env: { TMPDIR: folder } });
  await until(() => trace() === 'begin');
  run.child.kill(signal);
  expect((await run.ended).code).toBe(signal === 'SIGKILL' ? null : 130);
  await until(() => read('private') !== '' && !existsSync(read('private').trim()) && !isRunning(read('pid')));
  expect(trace()).toBe("begin end it's");
});

test('an interrupt stops a setup that hangs, and teardown runs', async () => {
  const run = startCliProcess(['run', ...writeScenario({ setup: `${note('setup')}; sleep 600` })]);
  await until(() => trace() === 'setup');
  run.child.kill('SIGINT');
  expect([(await run.ended).code, trace()]).toEqual([130, 'setup teardown']);
});

test('passwords appear neither in the output nor in the files of the run', async () => {
  const outside = {
    setup: 'set -x; echo DB_TOKEN=hunter$((1+1)) >>"$TOUCHSTONE_ENV"; PGPASSWORD=hunter3 env',
    teardown: 'echo postgres://me:hunter4@db/bank --password hunter5 $DB_TOKEN; exit 1',
    environment: { DB_URL: 'postgres://me:hunter6@db/bank', DB_PASSWORD: 'hunter7' },
  };
  const nodes = { count: 1, run: { command: ['sh', '-c', 'echo $DB_URL $DB_PASSWORD $DB_TOKEN >&2; exit 1'] } };
  const { out, err } = await runCli(['run', ...writeScenario(outside, { nodes, 'x-anchors': outside })]);
  const files = readdirSync(join(folder, runFile('')), { withFileTypes: true }).filter((file) => file.isFile());
  expect([out, err, ...files.map(({ name }) => read(runFile(name)))].join('\n')).not.toContain('hunter');
  expect(read(runFile('n1.1.err.log'))).toBe('postgres://me:***@db/bank *** ***\n');
  expect(read(runFile('outside.1.setup.log'))).toContain('PGPASSWORD=***');

  const invalid = await runCli(['run', ...writeScenario({ setup: undefined, setpu: 'PGPASSWORD=hunter8 ./reset' })]);
  expect(invalid.err).toContain('PGPASSWORD=******* ./reset');
  expect([invalid.code, invalid.err.includes('hunter')]).toEqual([2, false]);
});

test('check and replay never run the commands in a history', async () => {
  await runCli(['run', ...writeScenario({})]);
  const history = join(folder, runFile('history.jsonl'));
  expect((await runCli(['check', history])).code).toBe(0);
  const header = JSON.stringify(readHistoryFile(history).header);
  replaceHistoryHeader(history, JSON.parse(header.replaceAll('"***"', JSON.stringify(`touch '${folder}/ran'`))));
  expect((await runCli(['check', history])).code).toBe(0);
  expect(unwrap((await runCli(['replay', history])).out)).toContain('replay never runs a command from a history');
  const rerun = await runCli(['replay', history, '--node', 'true', '--out', join(folder, 'runs')]);
  expect([rerun.code, existsSync(join(folder, 'ran'))]).toEqual([2, false]);
});

test.each([
  [['run', '--sim'], 'an outside system cannot be simulated'],
  [['explore'], 'explore it with --nats'],
  [['explore', '--nats', 'embedded', '--jobs', '2'], 'which parallel runs would share'],
])('%j is refused before any command runs', async (command, reason) => {
  const { code, err } = await runCli([...command, ...writeScenario({})]);
  expect(unwrap(err)).toContain(reason);
  expect([code, trace()]).toEqual([2, '']);
});

test('explore runs one seed at a time', async () => {
  await runCli(['explore', ...writeScenario({}), '--nats', '--seeds', '2']);
  expect(trace()).toBe('setup begin end teardown setup begin end teardown');
});

test.each([
  [{ command: 'outrage' }, 'did you mean outage?'],
  [{ cut: 'db' }, '"cut" needs an entry under outside.proxies'],
  [{ command: 'outage', only: { from: 'n1' } }, '"only" has no effect on command'],
])('the fault %j is rejected', async (fault, message) => {
  const { code, err } = await runCli(['run', ...writeScenario({}, { faults: [{ at: '0ms', ...fault }] })]);
  expect(err).toContain(message);
  expect(code).toBe(2);
});

test('logs the output of a daemon that has left the process group of setup', async () => {
  const daemon = 'until [ -f go ]; do sleep 0.01; done; echo still here >&2; touch done';
  const detach = `require('child_process').spawn('sh', ['-c', '${daemon}'], { detached: true, stdio: 'inherit' }).unref()`;
  const args = writeScenario({
    setup: `"${process.execPath}" -e "${detach}"`,
    teardown: 'touch go; until [ -f done ]; do sleep 0.01; done',
  });
  expect((await runCli(['run', ...args])).code).toBe(0);
  expect(read(runFile('outside.1.setup.log'))).toBe('still here\n');
});

test('reports a proxy that never connected to its target', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  const client = `require('net').connect(process.env.TOUCHSTONE_PROXY_DB.split(':')[1], '127.0.0.1').on('error', () => {})`;
  const args = writeScenario({ proxies: { db: `127.0.0.1:${port}` }, setup: `"${process.execPath}" -e "${client}"` });
  const { code, out, err } = await runCli(['run', ...args]);
  expect(code).toBe(4);
  expect(unwrap(out + err)).toContain('the proxy db never connected to its target (ECONNREFUSED)');
});

test('commands can write to /dev/stdout and /dev/stderr', async () => {
  const args = writeScenario({ setup: 'echo one >/dev/stderr && echo two >/dev/stdout && exit 7' });
  const { out, err } = await runCli(['run', ...args]);
  expect(unwrap(out + err)).toMatch(/exited with code 7.* one two/);
});

test.each([
  ['setup', (command: string) => ({ setup: command })],
  [
    'a fault',
    (command: string) => ({
      setup: 'echo PORT=1 >>"$TOUCHSTONE_ENV"',
      faults: { outage: { begin: command, end: 'true' } },
    }),
  ],
])('a proxy uses the port that %s publishes while its command still runs', async (_, commandsWith) => {
  writeFileSync(
    join(folder, 'member.cjs'),
    `const net = require('node:net');
    const server = net.createServer((socket) => socket.end('hello')).listen(0, '127.0.0.1', () => {
      require('node:fs').appendFileSync(process.env.TOUCHSTONE_ENV, 'PORT=' + server.address().port + '\\n');
      const [host, port] = process.env.TOUCHSTONE_PROXY_PEER.split(':');
      net.connect(port, host).on('data', () => process.exit(0)).on('close', () => process.exit(1));
    });`,
  );
  const outside = { ...commandsWith(`"${process.execPath}" member.cjs`), proxies: { peer: '127.0.0.1:$PORT' } };
  expect((await runCli(['run', ...writeScenario(outside)])).code).toBe(0);
});
