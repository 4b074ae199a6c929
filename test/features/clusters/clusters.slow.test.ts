import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/** These tests need no database, and run as on a machine that forbids namespaces. */

const SERVER = `import { spawn } from 'node:child_process';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
const [host, port, pidFile] = process.argv.slice(2);
// Like a backend of PostgreSQL, this child leaves the process group, and exits when its parent is gone.
writeFileSync(pidFile, String(spawn('cat', { detached: true }).pid));
appendFileSync('set', '');
createServer(({ url }, response) => {
  if (url !== '/') appendFileSync('set', ',' + url.slice(1));
  response.end('[' + readFileSync('set', 'utf8').slice(1) + ']');
}).listen(port, host);`;

const ADAPTER = `const get = async (url) => (await fetch(url, { headers: { connection: 'close' } })).json();
export default {
  async open({ host, ports }) {
    const url = 'http://' + host + ':' + ports.client + '/';
    await get(url);
    return url;
  },
  async invoke(url, { type, element }) {
    if (type === 'read') return { value: await get(url) };
    await get(url + element);
  },
};`;

let folder: string;
const write = (name: string, content: string, mode = 0o644) => writeFileSync(join(folder, name), content, { mode });

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'clusters-'));
  write('unshare', '#!/bin/sh\necho "unshare: Operation not permitted" >&2\nexit 1\n', 0o755);
  write('server.mjs', SERVER);
  write('adapter.mjs', ADAPTER);
  writeSystem();
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function writeSystem(fields: object = {}): void {
  const command = `${process.execPath} {folder}/server.mjs {host} {port.client} {folder}/child.pid`;
  const members = { ports: ['client'], command, ...fields };
  write('system.yaml', JSON.stringify({ name: 'store', extends: 'g-set', adapter: './adapter.mjs', members }));
}

function scenarioWith(faults: object[], duration = '500ms'): string[] {
  const workload = { clients: 2, think: '20ms', duration };
  write('scenario.yaml', JSON.stringify({ system: './system.yaml', workload, limits: { timeout: '30s' }, faults }));
  return ['run', 'scenario.yaml'];
}

function start(args: string[]) {
  const env = { ...process.env, PATH: `${folder}${delimiter}${process.env.PATH}`, STORE_TOKEN: 'hunter22' };
  return spawn(process.execPath, [join(PACKAGE_ROOT, 'dist/src/cli/main.js'), ...args], { cwd: folder, env });
}

async function run(args: string[], input = ''): Promise<{ code: number; output: string }> {
  const child = start(args);
  child.stdin.end(input);
  const [[code], out, err] = await Promise.all([once(child, 'exit'), text(child.stdout), text(child.stderr)]);
  return { code, output: out + err };
}

test('a partition is refused with the remedy', async () => {
  writeSystem({ count: 2 });
  expect(await run(scenarioWith([{ at: '1s', for: '1s', partition: { isolate: 'n0' } }]))).toEqual({
    code: 2,
    output: expect.stringMatching(/cannot act on the members, because .*(sysctl|Linux|apt-get).*Crashes and pauses/s),
  });
});

test('the shell pauses, crashes and restarts the only member', async () => {
  const lines = ['add 1', 'pause n0', 'resume n0', 'add 2', 'crash n0', 'status', 'restart n0', 'read'];
  const { code, output } = await run(['shell', 'system.yaml'], `${lines.join('\n')}\n`);
  expect(output).toMatch(
    /n0 paused.*n0 resumed.*n0 crashed.*nodes +n0 crashed.*n0 restarted\.\nok \{"value":\[1,2\]\}/s,
  );
  expect(code).toBe(0);
});

test.each([
  ['omits a field', '{ value:', '{ val:', /for a read, .* the field "value"/],
  ['has an undefined name in open', 'ports.client', 'port.client', /port is not defined \(adapter\.mjs:4\)/],
])('an adapter that %s makes the run broken', async (_name, right, wrong, message) => {
  write('adapter.mjs', ADAPTER.replace(right, wrong));
  const { code, output } = await run(scenarioWith([], '200s'));
  expect(output.replace(/\s+/g, ' ')).toMatch(new RegExp(`BROKEN .*adapter\\.mjs has a mistake: ${message.source}`));
  expect(code).toBe(4);
});

test('an exception in some requests is noted, without the secrets in it', async () => {
  const failing = "if (element % 2) throw new Error('bad ' + process.env.STORE_TOKEN); await get(url + element)";
  write('adapter.mjs', ADAPTER.replace('await get(url + element)', failing));
  writeSystem({ inheritEnv: ['STORE_TOKEN'] });
  const { output } = await run(scenarioWith([], '2s'));
  expect(output).toMatch(/Note: without any fault, \d+ operations? ended with: bad <masked STORE_TOKEN>/);
});

test('a fault that is aimed at the leader needs an adapter that finds it', async () => {
  write('adapter.mjs', ADAPTER.replace('async open', 'recovered() {}, leader: (all) => all.member[0], async open'));
  writeSystem({ timeout: '1s' });
  const { code, output } = await run(scenarioWith([{ at: '100ms', for: '1s', pause: 'leader' }], '2s'));
  expect(output.replace(/\s+/g, ' ')).toMatch(/failed in "leader": .* \(adapter\.mjs:3\)/);
  expect(code).toBe(4);
});

test('an interrupt does not wait for the adapter', async () => {
  const hanging = "prepare: () => import('node:fs').then((fs) => new Promise(() => fs.mkdirSync('FLAG'))), async open";
  write('adapter.mjs', ADAPTER.replace('async open', hanging.replace('FLAG', join(folder, 'preparing'))));
  writeSystem({ timeout: '1000s' });
  const child = start(scenarioWith([]));
  while (!existsSync(join(folder, 'preparing')) && child.exitCode === null) await sleep(50);
  child.kill('SIGINT');
  expect((await once(child, 'exit'))[0]).toBe(130);
});

const IDLE_MEMBERS = { idle: { count: 16, ports: ['unused'], command: 'sleep 1000' } };

test.each(['install', 'command'])('SIGTERM stops 17 members, although the %s of one ignores it', async (key) => {
  const stubborn = "trap '' TERM; touch {folder}/started; sleep 1000";
  writeSystem({ groups: IDLE_MEMBERS, [key]: stubborn, stopSignal: 'SIGTERM', timeout: '1000s' });
  const child = start(scenarioWith([]));
  while (!existsSync(join(folder, 'started')) && child.exitCode === null) await sleep(50);
  child.kill('SIGTERM');
  expect((await once(child, 'exit'))[0]).toBe(130);
});

test('a cluster that never becomes ready is reported with the line that failed', async () => {
  write('adapter.mjs', ADAPTER.replace('ports.client', 'ports.a.b'));
  writeSystem({ timeout: '1s' });
  const { code, output } = await run(scenarioWith([]));
  expect(output.replace(/\s+/g, ' ')).toMatch(
    /failed in "open": .* \(adapter\.mjs:4\).* ports\.a.* n0 has printed nothing/,
  );
  expect(code).toBe(4);
});

(process.platform === 'linux' ? test : test.skip)('a paused child of a server does not survive SIGKILL', async () => {
  const child = start(scenarioWith([{ at: '100ms', for: '200s', pause: 'n0' }], '200s'));
  const pidFile = join(folder, 'child.pid');
  function readState(): string | undefined {
    try {
      return /\) (\w)/.exec(readFileSync(`/proc/${readFileSync(pidFile, 'utf8')}/stat`, 'utf8'))?.[1];
    } catch {
      // The process has not started yet, or is gone.
      return undefined;
    }
  }
  while (readState() !== 'T' && child.exitCode === null) await sleep(50);
  expect(readState()).toBe('T');
  child.kill('SIGKILL');
  while (readState() === 'T') await sleep(50);
  expect(['Z', 'R', undefined]).toContain(readState());
});
