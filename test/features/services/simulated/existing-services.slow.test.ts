import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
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

const DATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
const SERVICE = join(DATA, 'existing-service/system.yaml');
const testService = testUnlessMissing(probeNativeLink(), findMissingServer(clusterOf(openSystemFile(SERVICE))!));
const folder = mkdtempSync(join(tmpdir(), 'existing-services-'));
skipConfirmations();
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function write(name: string, content: object | string): string {
  const file = join(mkdtempSync(join(folder, 'case-')), name);
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
  return file;
}

async function report(...args: string[]): Promise<string> {
  const { out, err } = await runCli([...args, '--out', folder]);
  return (out + err).replace(/\s+/g, ' ');
}

const run = (system: string, host: string, config = {}) =>
  report('run', write('scenario.yaml', { system, host, config, steps: ['ask'] }));

for (const [host, addresses] of [
  ['sim', 'compose'],
  ['nats', 'exported'],
])
  testService(`a service finds its logins, schema and migration at ${addresses} addresses`, async () => {
    expect(await run(SERVICE, host, { addresses })).toMatch(/^PASS/);
  });

const IDLE = 'exec sleep 1000';

const groups = { db: { command: `echo up; ${IDLE}`, ready: 'up', url: 'db' } };
const connect = (address: string) => `bash -c ': </dev/tcp/${address}'`;
const CASES: [name: string, host: string, members: object, text: RegExp][] = [
  [
    'a failed migration',
    'sim',
    { migrate: ['true', 'echo no table; false'] },
    /^BROKEN migrate command 2 of n1 .*1: no table/,
  ],
  ['a failed migration', 'nats', { migrate: 'echo no table; false', groups }, /^BROKEN the migrate command .*no table/],
  ['an endless migration', 'sim', { migrate: IDLE }, /^BROKEN .* did not exit within 30 s/],
  ['a migration as install', 'sim', { install: 'false', groups }, /^BROKEN .*members.migrate/],
  ['a migration as a group', 'sim', { groups: { job: { command: 'true' } } }, /^BROKEN .*members.migrate/],
  ['an unknown name', 'sim', { command: connect('database/5432'), groups }, /n1 looked up the name "database"/],
  [
    'a wrong port',
    'sim',
    { command: `${connect('db/99')}; ${IDLE}`, groups },
    /refused a connection to port 99 of db1/,
  ],
  [
    'a supervised exit',
    'sim',
    { supervised: true, command: `[ -e f ] && ${IDLE}; : >f` },
    /n1 exited and was restarted/,
  ],
  ['an early crash loop', 'sim', { supervised: true, command: 'false', ready: 'up' }, /^BROKEN .* crash loop/],
  [
    'a late crash loop',
    'sim',
    { supervised: true, command: 'echo up; sleep 0.15', ready: 'up' },
    /^FAIL .* crash loop/,
  ],
];

for (const [name, host, members, text] of CASES)
  testService(`the report explains ${name} on the host ${host}`, async () => {
    const adapter = write(
      'adapter.mjs',
      'export default { open() {}, invoke: () => new Promise((end) => setTimeout(end, 200, {})) };',
    );
    const system = { name: 'service', adapter, operations: { ask: {} }, members: { command: IDLE, ...members } };
    expect(await run(write('system.yaml', system), host)).toMatch(text);
  });

for (const host of ['sim', 'nats'])
  testService(`the log of a member has what its migration printed on the host ${host}`, async () => {
    const adapter = write('adapter.mjs', 'export default { open() {}, invoke: async () => ({}) };');
    const migrate = ['echo no colours >&2', 'echo "loaded with $API_TOKEN"'];
    const members = {
      count: 1,
      command: `echo up; ${IDLE}`,
      ready: 'up',
      migrate,
      env: { API_TOKEN: 'k3y-0f-the-api' },
      groups,
    };
    const system = write('system.yaml', { name: 'service', adapter, operations: { ask: {} }, members });
    const out = mkdtempSync(join(folder, 'out-'));
    await runCli(['run', write('scenario.yaml', { system, host, steps: ['ask'] }), '--out', out]);
    const log = readdirSync(out, { recursive: true, encoding: 'utf8' }).find((name) => name.endsWith('n1.member.log'))!;
    expect(readFileSync(join(out, log), 'utf8').replace(/^\[t=\S+ /gm, '')).toMatch(
      /^no colours\nloaded with \*\*\*\nup\n/,
    );
  });
