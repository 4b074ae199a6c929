import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const SERVER = `${process.execPath} ${join(PACKAGE_ROOT, 'test/contracts/testdata/members/server.mjs')} {host} {port.client}`;
const CRASH = [{ at: '0ms', for: '10ms', crash: 'all' }];

const parent = mkdtempSync(join(tmpdir(), 'member-lifecycle-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));

interface Setup {
  mode?: string;
  /** Statements at the start of `invoke`, and further functions of the adapter. */
  invoke?: string;
  hooks?: string;
  members?: object;
  system?: object;
  scenario?: object;
}

/** The adapter's `open` does not connect, so only a request shows whether a server works. */
async function run({ mode = '', invoke = '', hooks = '', members, system, scenario }: Setup): Promise<string> {
  const folder = mkdtempSync(join(parent, 'project-'));
  const files = {
    'adapter.mjs': `const ask = async ({ host, ports }, request) =>
      (await fetch('http://' + host + ':' + ports.client, { headers: { connection: 'close', request: JSON.stringify(request) } })).json();
      export default { open: (member) => member, async invoke(member, request, cluster, route) { ${invoke}; return ask(member, request); }, ${hooks} };`,
    'system.yaml': JSON.stringify({
      name: 'store',
      extends: 'g-set',
      adapter: './adapter.mjs',
      members: { ports: ['client'], command: `${SERVER} ${mode}`, ...members },
      ...system,
    }),
    'scenario.yaml': JSON.stringify({
      system: './system.yaml',
      workload: { clients: 2, operations: 20 },
      limits: { timeout: '30s', quiet: '20ms' },
      ...scenario,
    }),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const { out, err } = await runCli(['run', join(folder, 'scenario.yaml'), '--out', join(folder, 'runs')]);
  return (out + err).replace(/\s+/g, ' ');
}

test.concurrent('the workload waits for the first answer of a server that is loading', async () => {
  const output = await run({ mode: 'loading', invoke: 'if (member.ports.tls) return' });
  expect(output).toMatch(/^PASS.* on real servers.* 20 operations: 20 completed /);
  expect(output).not.toContain('messages per operation');
});

test.concurrent.each([
  ["await fetch('http://' + member.host + ':' + member.ports.http)", 'it reads ports.http, .* ports: client'],
])('an adapter with %s makes the run broken', async (code, text) => {
  expect(await run({ invoke: `if (request.type === 'add') ${code}` })).toMatch(
    new RegExp(`^BROKEN .*has a mistake: ${text}`),
  );
});

test.concurrent.each([
  ['14', /^PASS.* indeterminate/],
  ["'failed'", /^FAIL set/],
])('a write that took effect may end with the error %s only if that is indefinite', async (error, verdict) => {
  const invoke = `if (request.type === 'add' && !globalThis.hasLied) { globalThis.hasLied = true; await ask(member, request); return { error: ${error} }; }`;
  expect(await run({ invoke })).toMatch(verdict);
});

test.concurrent('a server that is mute after a restart violates progress', async () => {
  const scenario = { faults: CRASH, limits: {} };
  expect(await run({ mode: 'mute-after-restart', members: { timeout: '10s' }, scenario })).toMatch(
    /^FAIL .*progress\/unrecovered/,
  );
});

test.concurrent('a restarted member must listen again, although the adapter never asks it', async () => {
  const members = { count: 2, timeout: '10s', startOrder: ['n1'] };
  const scenario = { faults: [{ at: '0ms', for: '10ms', crash: 'n1' }] };
  const output = await run({ mode: 'stuck-after-restart', invoke: 'member = cluster.members[0]', members, scenario });
  expect(output).toMatch(/^FAIL progress\/unrecovered: n1 did not recover/);
});

describe('a bank that has only balance', () => {
  const withoutRead = { extends: 'bank', operations: { read: { weight: 0 } } };

  test.concurrent.each(['return { error: 10 }', "throw new Error('no such call')"])(
    'passes if read does: %s',
    async (code) => {
      const scenario = { workload: { operations: 20, mix: { transfer: 1, balance: 1 } } };
      const output = await run({
        invoke: `if (request.type === 'read') ${code}`,
        system: { extends: 'bank' },
        scenario,
      });
      expect(output).toMatch(/^PASS.* 5 of 5 accounts read at the end/);
    },
  );

  test.concurrent('fails if a transfer in doubt loses money', async () => {
    expect(await run({ mode: 'half-transfer', system: withoutRead })).toMatch(/^FAIL .*money-conservation\/read-total/);
  });
});

test.concurrent.each([
  [2, 'g2', 'n1'],
  [{ east: ['n1'], west: ['n0'] }, 'west', 'n0'],
])('with the shards %j, the leader of %s is %s', async (shards, shard, leader) => {
  const output = await run({
    invoke: 'member = cluster.members[0]',
    hooks: 'leader: (cluster, shard) => shard.members[0]',
    members: { count: 2, shards, install: `echo {shard} {each shard:{name}} > {folder}/../${shard}-{name}` },
    scenario: { faults: [{ at: '0ms', for: '10ms', pause: `leader of ${shard}` }] },
  });
  expect(readFileSync(/history (\S+\.jsonl)/.exec(output)![1]!, 'utf8')).toContain(`"options":{"nodes":["${leader}"]}`);
  expect(readFileSync(join(parent, `${shard}-${leader}`), 'utf8')).toBe(`${shard} ${leader}\n`);
});

test.concurrent.each<[Setup, string]>([
  [{ members: { count: 3, shards: 2 } }, 'cannot be split into 2 equal shards'],
  [{ members: { shards: { a: ['n0'], b: ['n0'] } } }, 'n0 is listed twice'],
  [{ members: { shards: { a: ['n7'] } } }, '"n7"'],
  [{ members: { startOrder: ['broker'] } }, 'group or member "broker"'],
  [{ members: { count: 2, shards: 2 }, scenario: { nodes: { count: 4 } } }, 'fix its members'],
  [{ scenario: { faults: [{ at: '1s', crash: 'leader of g2' }] } }, 'needs shards'],
])('rejects %j', async (setup, message) => {
  expect(await run(setup)).toContain(message);
});

test.concurrent('members start and restart in their order', async () => {
  const members = { groups: { broker: { ports: ['client'], command: `${SERVER} slow` } }, startOrder: ['broker'] };
  const scenario = { faults: CRASH, workload: { clients: 2, operations: 20, calm: 'all' } };
  const output = await run({ mode: 'needs {first broker:{address.client}}', members, scenario });
  expect(output).toMatch(/ pass protocol .* pass progress /);
});

test.concurrent('a report names the member that the adapter asked', async () => {
  const invoke = 'route.asks((member = cluster.members[1]))';
  const output = await run({ mode: 'forgetful', invoke, members: { count: 2 } });
  expect(output).toMatch(/^FAIL set\/lost: \S+ final read at n1 /);
  expect(output).not.toMatch(/→ n0|n0 →|asked_member/);
});
