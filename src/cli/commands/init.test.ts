import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { openScenario } from '../../run/open-scenario.js';
import { checkInSimulation } from '../../run/simulate.js';
import { SYSTEMS } from '../../systems/registry.js';

const folder = mkdtempSync(join(tmpdir(), 'init-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['mutex-ledger', 'python', ['node.py', 'link.py', 'requirements.txt']],
  ['mutex-ledger', 'go', ['node/main.go', 'node/go.mod']],
  ['mutex-ledger', 'javascript', ['node.mjs', 'link.mjs']],
  ['snapshot-bank', 'python', ['node.py', 'link.py']],
  ['branch-bank', 'javascript', ['node.mjs', 'link.mjs']],
  ['shard-bank', 'python', ['node.py', 'client.py', 'link.py', 'replica.py', 'paxos.py']],
  ['paxos-bank', 'javascript', ['node.mjs', 'link.mjs', 'replica.mjs', 'paxos.mjs']],
  ['paxos-bank', 'python', ['node.py', 'link.py', 'replica.py', 'paxos.py']],
])('%s in %s: a scenario that can be read, a node, and a workflow that tries it', async (system, language, files) => {
  const to = join(folder, `${system}-${language}`);
  const { code, out } = await runCli(['init', to, '--system', system, '--language', language]);
  expect([code, files.filter((file) => !existsSync(join(to, file)))]).toEqual([0, []]);
  expect(openScenario(join(to, 'scenario.yaml'))).toMatchObject({ name: 'my first scenario', system });
  const workflow = readFileSync(join(to, '.github/workflows/touchstone.yml'), 'utf8');
  const [command] = /conform .* --node ".*"/.exec(out)!;
  expect(workflow).toContain(command);
});

test.each(Object.keys(SYSTEMS))('the first scenario of %s passes', async (system) => {
  const to = join(folder, system);
  await runCli(['init', to, '--system', system]);
  const { verdict } = checkInSimulation(openScenario(join(to, 'scenario.yaml')));
  expect(verdict.verdict).toBe('pass');
});

test('what a node takes comes along: nothing in it leads out of its folder', async () => {
  const to = join(folder, 'alone');
  await runCli(['init', to, '--language', 'javascript']);
  expect(readFileSync(join(to, 'node.mjs'), 'utf8')).toContain("from './link.mjs'");
});

test('what is there stays as it is', async () => {
  writeFileSync(join(folder, 'node.py'), 'mine');
  const { out } = await runCli(['init', folder]);
  expect(out).toContain(`is there  ${join(folder, 'node.py')}`);
  expect(readFileSync(join(folder, 'node.py'), 'utf8')).toBe('mine');
});

test('another system takes a folder of its own', async () => {
  const to = join(folder, 'two-banks');
  await runCli(['init', to]);
  const { code, err } = await runCli(['init', to, '--system', 'branch-bank']);
  expect([code, err]).toEqual([
    2,
    expect.stringContaining('scenario.yaml is about mutex-ledger. Name a folder of its own'),
  ]);
});

test('within a repository it says where the workflow belongs', async () => {
  const top = join(folder, 'repository');
  mkdirSync(join(top, '.git'), { recursive: true });
  expect((await runCli(['init', join(top, 'node')])).out).toContain(`move .github to ${top}.`);
  expect((await runCli(['init', top])).out).not.toContain('move .github');
});

test.each([
  [['--language', 'pyton'], 'Did you mean python?'],
  [['--system', 'snapshotbank'], 'Did you mean snapshot-bank?'],
  [['--system', 'branch-bank', '--language', 'go'], 'There is one in python and javascript.'],
])('%j is refused', async (args, why) => {
  expect(await runCli(['init', folder, ...args])).toMatchObject({ code: 2, err: expect.stringContaining(why) });
});
