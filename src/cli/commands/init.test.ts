import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { BANK_SYSTEMS } from '../../engine/catalog/registry.js';
import { openScenario } from '../../engine/run/open-scenario.js';
import { checkInSimulation } from '../../engine/run/simulate.js';

const folder = mkdtempSync(join(tmpdir(), 'init-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['mutex-ledger', 'python', ['node.py', 'link.py', 'requirements.txt']],
  ['mutex-ledger', 'go', ['main.go', 'go.mod', 'internal/stdio/stdio.go']],
  ['bank', 'go', ['main.go', 'go.mod']],
  ['shard-bank', 'go', ['main.go', 'go.mod', 'internal/cluster/paxos.go']],
  ['mutex-ledger', 'javascript', ['node.mjs', 'link.mjs']],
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

// The scenario of `bank` names its own node, and test/contracts/bank/examples.test.ts runs it.
test.each(Object.keys(BANK_SYSTEMS).filter((name) => name !== 'bank'))(
  'the starter scenario of %s passes',
  async (system) => {
    const to = join(folder, system);
    await runCli(['init', to, '--system', system]);
    const { verdict } = checkInSimulation(openScenario(join(to, 'scenario.yaml')));
    expect(verdict.verdict).toBe('pass');
  },
);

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
  [['--system', 'lin-kv', '--language', 'go'], 'lin-kv is a Maelstrom workload, so it needs no starter files.'],
])('rejects %j', async (args, why) => {
  expect(await runCli(['init', folder, ...args])).toMatchObject({ code: 2, err: expect.stringContaining(why) });
});
