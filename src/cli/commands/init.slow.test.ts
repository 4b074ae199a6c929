import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { PYTHON, testWithLanguages } from '../../../test/support/examples/languages.js';
import { BANK_SYSTEMS } from '../../banks/registry.js';
import { clusterOf } from '../../features/clusters/adapter/api/members.js';
import { discardPooledProcesses } from '../../features/simulators/lockstep/pool.js';
import { openScenario } from '../../run/open-scenario.js';
import { openSystemFile } from '../../run/open-system.js';
import { checkInSimulation } from '../../run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';

const folder = mkdtempSync(join(tmpdir(), 'init-'));
symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['mutex-ledger', 'python', ['node.py', 'link.py', 'requirements.txt']],
  ['mutex-ledger', 'go', ['main.go', 'go.mod', 'internal/stdio/stdio.go']],
  ['bank', 'go', ['main.go', 'go.mod']],
  ['shard-bank', 'go', ['main.go', 'go.mod', 'internal/cluster/paxos.go']],
  ['mutex-ledger', 'javascript', ['node.mjs', 'link.mjs']],
  ['mutex-ledger', 'rust', ['Cargo.toml', 'Cargo.lock', 'src/link.rs', '.gitignore']],
  ['mutex-ledger', 'java', ['pom.xml', 'src/main/java/node/Link.java', '.gitignore']],
  ['bank', 'typescript', ['node.mts', 'tsconfig.json']],
  ['broadcast', 'go', ['main.go', 'go.mod', 'go.sum']],
  ['kafka', 'javascript', ['node.mjs', 'protocol.mjs']],
  ['bank', 'python', ['node.py']],
  ['snapshot-bank', 'python', ['node.py', 'link.py']],
  ['branch-bank', 'javascript', ['node.mjs', 'link.mjs']],
  ['shard-bank', 'python', ['node.py', 'client.py', 'link.py', 'replica.py', 'paxos.py']],
  ['paxos-bank', 'javascript', ['node.mjs', 'link.mjs', 'replica.mjs', 'paxos.mjs']],
  ['paxos-bank', 'python', ['node.py', 'link.py', 'replica.py', 'paxos.py']],
])('creates a valid scenario, a node and a workflow for %s in %s', async (system, language, files) => {
  const to = join(folder, `${system}-${language}`);
  const { code, out } = await runCli(['init', to, '--system', system, '--language', language]);
  expect([code, files.filter((file) => !existsSync(join(to, file)))]).toEqual([0, []]);
  expect(openScenario(join(to, 'scenario.yaml'))).toMatchObject({ name: 'my first scenario', system });
  const workflow = readFileSync(join(to, '.github/workflows/touchstone.yml'), 'utf8');
  const [command] = /conform .* --node ".*"/.exec(out)!;
  expect(workflow).toContain(command);
});

// The scenario of `bank` names its own node, and test/contracts/bank/examples.slow.test.ts runs it.
test.each(Object.keys(BANK_SYSTEMS).filter((name) => name !== 'bank'))(
  'the starter scenario of %s passes',
  async (system) => {
    const to = join(folder, system);
    await runCli(['init', to, '--system', system]);
    const { verdict } = checkInSimulation(openScenario(join(to, 'scenario.yaml')));
    expect(verdict.verdict).toBe('pass');
  },
);

async function simulateStarter(system: string, language: string, command: (to: string) => string): Promise<number> {
  const to = join(folder, `simulated-${system}-${language}`);
  await runCli(['init', to, '--system', system, '--language', language]);
  const { code } = await runCli(['run', join(to, 'scenario.yaml'), '--sim', '--node', command(to), '--out', to]);
  discardPooledProcesses();
  return code;
}

for (const system of ['broadcast', 'lin-kv', 'kafka', 'txn-list-append'])
  testWithLanguages('python without nats-py')(`the Python starter of ${system} passes`, async () => {
    expect(await simulateStarter(system, 'python', (to) => `${PYTHON} ${to}/node.py`)).toBe(0);
  });

test("a template keeps an existing package.json, and says how to install this package's tarball", async () => {
  const to = join(folder, 'project');
  mkdirSync(to);
  writeFileSync(join(to, 'package.json'), '{}');
  const { out } = await runCli(['init', '--template', 'own-system', to]);
  const [, tarball] = /npm install .* touchstone@file:(\S+)/.exec(out)!;
  expect([existsSync(join(to, tarball!)), readFileSync(join(to, 'package.json'), 'utf8')]).toEqual([true, '{}']);
});

test("rewrites the node's imports to the copied files", async () => {
  const to = join(folder, 'alone');
  await runCli(['init', to, '--language', 'javascript']);
  expect(readFileSync(join(to, 'node.mjs'), 'utf8')).toContain("from './link.mjs'");
});

test('imports the shared Go packages from a module that already exists', async () => {
  const to = join(folder, 'module');
  mkdirSync(to);
  writeFileSync(join(to, 'go.mod'), 'module example.org/mine\n\ngo 1.24\n');
  await runCli(['init', to, '--language', 'go']);
  expect(readFileSync(join(to, 'main.go'), 'utf8')).toContain('"example.org/mine/internal/stdio"');
});

test('does not overwrite an existing file', async () => {
  writeFileSync(join(folder, 'node.py'), 'mine');
  const { out } = await runCli(['init', folder]);
  expect(out).toContain(`exists   ${join(folder, 'node.py')}`);
  expect(readFileSync(join(folder, 'node.py'), 'utf8')).toBe('mine');
});

test('rejects a directory that was initialized for another system', async () => {
  const to = join(folder, 'two-banks');
  await runCli(['init', to]);
  const { code, err } = await runCli(['init', to, '--system', 'branch-bank']);
  expect([code, err]).toEqual([
    2,
    expect.stringContaining('scenario.yaml is a scenario for mutex-ledger. Use a separate directory'),
  ]);
});

test('says where to move the workflow if the directory is not the root of its repository', async () => {
  const top = join(folder, 'repository');
  mkdirSync(join(top, '.git'), { recursive: true });
  expect((await runCli(['init', join(top, 'node')])).out).toContain(`Move .github to ${top}.`);
  expect((await runCli(['init', top])).out).not.toContain('Move .github');
});

test.each([
  [['--language', 'pyton'], 'Did you mean python?'],
  [['--system', 'snapshotbank'], 'Did you mean snapshot-bank?'],
  [['--system', 'lin-kv', '--language', 'go'], 'There is no Go starter for lin-kv.'],
  [['--system', 'bank', '--language', 'rust'], 'start from --system mutex-ledger and keep its connection module'],
  [['--system', 'echo', '--language', 'java'], 'There is no java starter for echo.'],
  [['--template', 'ownsystem'], 'Did you mean own-system?'],
  [['--template', 'own-system', '--system', 'bank'], 'cannot be used with'],
])('rejects %j', async (args, why) => {
  expect(await runCli(['init', folder, ...args])).toMatchObject({ code: 2, err: expect.stringContaining(why) });
});

test('--compose writes a file that names its marked lines, and reads secrets when it is loaded', async () => {
  const to = mkdtempSync(join(folder, 'compose-'));
  const compose = join(to, 'compose.yaml');
  const system = join(to, 'system.yaml');
  writeFileSync(
    compose,
    'services: {api: {build: ., command: go run . $WORD, ports: [80], env_file: .env}, db: {image: postgres, env_file: .env}}',
  );
  writeFileSync(
    join(to, '.env'),
    "POSTGRES_PASSWORD=pw{name}\nDATABASE_URL=postgres://elsewhere.test/a\nPATH=/x\nWORD=a'b",
  );
  expect((await runCli(['init', to, '--compose', compose])).code).toBe(0);
  expect(() => openSystemFile(system)).toThrow(/still to do: describe the requests.*still to do: build api/s);

  const text = readFileSync(system, 'utf8')
    .replace(/UNFINISHED.*/, 'buy: {http: POST /buy}')
    .replace(/UNFINISHED.*/, '');
  writeFileSync(system, text);
  expect((await runCli(['init', to, '--compose', compose])).err).toContain('exists already');
  const { command, env, groups } = clusterOf(openSystemFile(system))!.members;
  expect(command).toContain(String.raw` '''a'\''b'''`);
  expect(env).toMatchObject({ POSTGRES_PASSWORD: 'pw\\{name}', DATABASE_URL: '{first db:{url}}' });
  expect(groups!.db!.password).toBe('pw{name}');
  writeFileSync(join(to, '.env'), '');
  writeFileSync(join(to, 'copy.yaml'), text);
  expect(() => openSystemFile(join(to, 'copy.yaml'))).toThrow('.env does not set POSTGRES_PASSWORD');
});
