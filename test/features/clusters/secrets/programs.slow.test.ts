/** Gives the command line made-up secrets and addresses, and searches what the programs got and what the run saved. */

import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { startCliProcess } from '../../../support/cli/cli-process.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/secrets/testdata');
const NODE = join(TESTDATA, 'echo-node.mjs');
const parent = mkdtempSync(join(tmpdir(), 'secret-programs-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));

const env = {
  DEPLOY_TOKEN: 'made-up-token-123456',
  DEPLOY_STAGE: 'staging',
  DATABASE_URL: 'postgres://app:made-up-pw-654321@db.invalid/app',
  CACHE_URL: 'redis://cache.invalid',
  REDIS_URL: 'redis://cache.invalid',
};

/** Runs `scenario` in a new folder. `saved` is the text of all files under `runs/`. */
async function run(scenario: object, flags: string[], system?: object) {
  const cwd = mkdtempSync(join(parent, 'project-'));
  writeFileSync(join(cwd, 'scenario.yaml'), JSON.stringify(scenario));
  if (system !== undefined) writeFileSync(join(cwd, 'system.yaml'), JSON.stringify(system));
  const { code, out, err } = await startCliProcess(['run', 'scenario.yaml', ...flags], { cwd, env }).ended;
  const files = globSync('runs/**', { cwd, absolute: true });
  const path = files.find((file) => file.endsWith('history.jsonl'));
  return {
    code,
    path: path!,
    text: (out + err).replace(/\s+/g, ' '),
    history: path === undefined ? '' : readFileSync(path, 'utf8'),
    saved: files.map((file) => readFileSync(file, 'utf8')).join('\n'),
    mode: statSync(join(cwd, 'runs')).mode & 0o777,
  };
}

const echoWith = (node: object) => ({ system: 'echo', nodes: { count: 1, run: node }, workload: { operations: 2 } });

describe.each([
  ['in real time', [], test],
  ['in the portable simulator', ['--sim'], test],
  ['in the native simulator', ['--sim', '--simulator', 'native'], testUnlessMissing(probeNativeLink())],
])('a node %s', (_, host, testOnHost) => {
  testOnHost('gets only the secrets that are listed, and no file has them', async () => {
    const scenario = echoWith({ command: ['true'], inheritEnv: ['DEPLOY_TOKEN'] });
    const { code, history, saved, mode, path } = await run(scenario, [...host, '--node', `node ${NODE}`]);
    const started = JSON.parse(history.split('\n').find((line) => line.includes('"DEPLOY_STAGE":'))!);
    expect(started.body.env).toEqual({ DEPLOY_TOKEN: '<masked DEPLOY_TOKEN>', DEPLOY_STAGE: 'staging' });
    expect(saved).not.toContain('made-up');
    expect([code, (await runCli(['check', path])).code, mode]).toEqual([0, 0, 0o700]);
  });
});

test('a node that does not start is reported with the withheld variable that it reads', async () => {
  const { text } = await run(echoWith({ command: ['node', NODE, 'strict'] }), ['--sim']);
  expect(text).toMatch(/withheld DEPLOY_TOKEN of your environment.*inheritEnv: \[DEPLOY_TOKEN\]/);
});

test('a history does not choose the secrets of its replay', async () => {
  const { path, history } = await run(echoWith({ command: ['node', NODE], inheritEnv: ['DEPLOY_TOKEN'] }), ['--sim']);
  const cwd = mkdtempSync(join(parent, 'replay-'));
  const { out } = await startCliProcess(['replay', path, '--node', `node ${NODE}`], { cwd, env }).ended;
  const replayed = readFileSync(globSync('runs/*/history.jsonl', { cwd, absolute: true })[0]!, 'utf8');
  expect([history, replayed].map((text) => text.includes('<masked DEPLOY_TOKEN>'))).toEqual([true, false]);
  expect(out).toContain('The recorded nodes inherited DEPLOY_TOKEN');
});

test('an outside command gets the secrets that it names, or that are listed for the nodes', async () => {
  const outside = { setup: 'test -n "$CACHE_URL" && printenv DEPLOY_TOKEN && ! printenv DATABASE_URL' };
  const scenario = echoWith({ command: ['node', NODE], inheritEnv: ['DEPLOY_TOKEN'] });
  const { code, saved } = await run({ ...scenario, outside }, []);
  expect([code, saved]).toEqual([0, expect.not.stringContaining('made-up')]);
});

test.each([
  [undefined, 'runs/\n'],
  ['mine', 'mine\nruns/\n'],
  ['/runs\nmine\n', '/runs\nmine\n'],
])('init makes git ignore runs/, and keeps the lines of %j', async (before, after) => {
  const folder = mkdtempSync(join(parent, 'starter-'));
  if (before !== undefined) writeFileSync(join(folder, '.gitignore'), before);
  await runCli(['init', folder, '--database', 'redis']);
  expect(readFileSync(join(folder, '.gitignore'), 'utf8')).toBe(after);
});

const LOOK = { system: './system.yaml', steps: [{ client: 'c1', do: 'look', expect: { status: 200 } }] };
const serviceWith = (members: object) => ({
  name: 'service',
  operations: { look: { http: 'POST /look' } },
  limits: { patience: '1s' },
  members: {
    command: `node ${TESTDATA}/service.cjs`,
    ports: ['http'],
    env: { PORT: '{port.http}', HOST: '{host}' },
    ...members,
  },
});

test('a member gets no address that its file does not name, and a step can expect its secret', async () => {
  const steps = [{ client: 'c1', do: 'look', expect: { 'body.env.DEPLOY_TOKEN': env.DEPLOY_TOKEN } }];
  const { code, history, saved } = await run({ ...LOOK, steps }, [], serviceWith({ inheritEnv: ['DEPLOY_TOKEN'] }));
  expect(code).toBe(0);
  expect(history).toContain('"DEPLOY_TOKEN":"<masked DEPLOY_TOKEN>"');
  expect(saved).not.toMatch(/made-up|\.invalid|staging/);
});

test.each(['command', 'install'])('a failing %s is reported with the withheld variable', async (key) => {
  const { text } = await run(LOOK, [], serviceWith({ [key]: 'test -n "$CACHE_URL"' }));
  expect(text).toMatch(/withheld CACHE_URL .*inheritEnv: \[CACHE_URL/);
  expect(text).not.toMatch(/cache\.invalid|Also,/);
});

testUnlessMissing(
  probeProgram('Redis', parent, 'redis-server', '--version'),
  probeProgram('NATS', parent, 'nats-server', '--version'),
)('Redis and NATS need a generated login, which no file has', async () => {
  const groups = { cache: { use: 'redis' }, broker: { use: 'nats' } };
  const { history, saved } = await run(LOOK, [], serviceWith({ groups }));
  expect(history).toContain('"pings":["NOAUTH","PONG","Violation","PONG"]');
  expect(history).toContain('"REDIS_URL":"redis://default:<masked password>@');
  expect(saved).not.toMatch(/[:/"][\da-f]{32}[@"]/);
});

testUnlessMissing(probeProgram('Redis', parent, 'redis-server', '--version'))(
  'the comparison does not try the digits of a stored secret as a counter',
  async () => {
    const cwd = mkdtempSync(join(parent, 'project-'));
    const command = `node ${TESTDATA}/counter.cjs`;
    const system = serviceWith({ command, inheritEnv: ['DEPLOY_TOKEN'], groups: { cache: { use: 'redis' } } });
    writeFileSync(join(cwd, 'system.yaml'), JSON.stringify(system));
    const args = ['conform', 'system.yaml', '--verbose', '--jobs', '1', '--only', 'look + look'];
    await startCliProcess(args, { cwd, env }).ended;
    const saved = globSync('runs/**', { cwd, absolute: true })
      .map((file) => readFileSync(file, 'utf8'))
      .join('\n');
    expect(saved).toContain(`{"token":"${'*'.repeat(env.DEPLOY_TOKEN.length)}"}`);
    expect(saved).not.toContain('made-up');
  },
);
