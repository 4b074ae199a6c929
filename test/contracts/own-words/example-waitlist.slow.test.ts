/** The guide's waiting list passes at each level, and each bug in the guide's table fails the check beside it. */

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'example-waitlist-'));
afterAll(() => rmSync(folder, { recursive: true }));

const SYSTEM = join(PACKAGE_ROOT, 'examples/waitlist/system.yaml');
const table = readRepositoryFile('docs/own-system.md').match(/^\| Planted `bug` \|.*?\n\n/ms)![0];
const bugs = [...table.matchAll(/^\| `([a-z-]+)` \|.*\| `([a-z]+)` \| `([a-z-]+)` \|$/gm)].map((row) => row.slice(1));

const joinAs = (client: string, guest: string) =>
  `{client: ${client}, at: n${client[1]}, do: {join: {guest: ${guest}}}}`;
const STEPS = `
scenario: three guests for two seats
system: ${SYSTEM}
network: {delay: 1ms}
faults: [{at: 0ms, delay: 2ms, only: {from: n1, to: n3}}]
steps:
  - together: [${joinAs('c1', 'ann')}, ${joinAs('c2', 'bob')}, ${joinAs('c3', 'cy')}]
  - ${joinAs('c3', 'dee')}
  - {client: c3, at: n3, do: list}
  - together: [{client: c2, at: n2, do: list}, {client: c1, at: n1, do: {leave: {guest: ann}}}]
`;
const scenario = join(folder, 'steps.yaml');
writeFileSync(scenario, STEPS);

function run(bug: string, consistency: string, out = folder) {
  const settings = [
    `bug=${bug}`,
    `consistency=${consistency}`,
    `reads=${consistency === 'sequential' ? 'local' : 'primary'}`,
  ];
  return runCli(['run', scenario, '--sim', ...settings.flatMap((one) => ['--config', one]), '--out', out]);
}

test.each([
  ['linearizable', ['linearizability']],
  ['sequential', ['serializability', 'snapshot-consistency', 'read-your-writes', 'replica-agreement']],
])('passes the checks of the level %s', async (consistency, checks) => {
  const { code, out } = await run('none', consistency);
  const passed = [...out.matchAll(/^ +pass +(\S+)/gm)].map(([, check]) => check);
  expect(passed).toEqual([...checks, 'protocol', 'progress']);
  expect(code).toBe(0);
});

test.each(bugs)('%s at the level %s fails %s', async (bug, consistency, check) => {
  const { code, out } = await run(bug, consistency);
  expect(out).toContain(`${check}/`);
  expect(code).toBe(1);
});

test('a stored history needs the file of its model', async () => {
  const runs = join(folder, 'stored');
  await run('last-moves-up', 'linearizable', runs);
  const history = join(runs, readdirSync(runs).find((name) => name.startsWith('three'))!, 'history.jsonl');
  expect(await runCli(['check', history])).toMatchObject({ code: 3, out: expect.stringContaining('--system') });
  expect((await runCli(['check', history, '--system', SYSTEM])).code).toBe(1);
  expect((await runCli(['check', history, '--model', join(SYSTEM, '../model.mjs')])).code).toBe(1);
});

test('the search finds a race in its tiny runs', async () => {
  const flags = [
    '--config',
    'bug=seat-checked-locally',
    '--first-seed',
    '21',
    '--seeds',
    '1',
    '--no-shrink',
    '--jobs',
    '1',
  ];
  const { code, out } = await runCli(['explore', SYSTEM, ...flags, '--out', folder]);
  expect(out).toContain('a-few-concurrent-requests');
  expect(code).toBe(1);
});
