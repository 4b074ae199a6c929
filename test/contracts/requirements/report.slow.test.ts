/** What `conform` and `list` say about requirements, in each format. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';
import { selectBuggyExample } from '../../support/systems/requirement-bugs.js';
import { LEDGER_REQUIREMENT_BUGS } from '../mutex-ledger/requirement-bugs.js';

skipConfirmations();

const folder = mkdtempSync(join(tmpdir(), 'touchstone-requirements-'));
afterAll(() => rmSync(folder, { recursive: true }));
const pathOf = (name: string) => join(folder, name);
const read = (name: string) => readFileSync(pathOf(name), 'utf8');

/** Tests one requirement of a node that breaks it. */
function conform(requirement: string, ...flags: string[]) {
  return conformWith(Object(LEDGER_REQUIREMENT_BUGS[requirement]).diff, requirement, ...flags);
}

function conformWith(diff: string, requirement: string, ...flags: string[]) {
  const node = ['--node', `node ${selectBuggyExample('mutex-ledger', diff, folder)}`];
  const scope = ['--sim', '--seeds', '1', '--jobs', '1', '--no-shrink', '--only', requirement, '--out', folder];
  return runCli(['conform', 'mutex-ledger', ...node, ...scope, ...flags], { env: { GITHUB_ACTIONS: 'true' } });
}

test('a gap quotes its sentence and links to it, in every format', async () => {
  const files = ['--junit', pathOf('a.xml'), '--html', pathOf('a.html')];
  const { code, out, err } = await conform('foreign-tx', '--json', '--verbose', ...files);
  const sentence = 'If the ledger already contains that `tx` from another account, it replies with error 30.';
  const link = ['specs/mutex-ledger/README.md', 'foreign-tx'].join('#');
  expect(code).toBe(1);
  expect(err).toMatch(/Tested 2 of \d+ requirements; 1\s+passed/);
  expect(err.slice(err.indexOf('Fix next'))).toContain(`Requirement foreign-tx: "${sentence}"`);
  const failed = JSON.parse(out).conformance.requirements.filter(
    ({ status }: { status: string }) => status !== 'not-tested' && status !== 'passed',
  );
  expect(failed).toMatchObject([
    { name: 'foreign-tx', status: 'broken', sentence, link: expect.stringContaining(link) },
  ]);
  expect(read('a.xml')).toContain(`<failure type="requirement" message="${sentence}">`);
  expect(read('a.html')).toContain(sentence.replace('`tx`', '<code>tx</code>'));
  expect(read('a.html')).toMatch(new RegExp(`<summary>[^<]*${link}[^<]*</summary><blockquote>`));
});

test('a failure that needs a probe step is not shrunk', async () => {
  const diff = `
    mutex-ledger/javascript/node.mjs
    -if (names.length === 0) {
    +{`;
  const node = ['--node', `node ${selectBuggyExample('mutex-ledger', diff, folder)}`];
  const scope = ['--sim', '--seeds', '1', '--jobs', '1', '--only', 'init-once', '--out', folder];
  const { code, out } = await runCli(['conform', 'mutex-ledger', ...node, ...scope]);
  expect(code).toBe(1);
  expect(out).toContain('was not shrunk: the failure needs a "probe" step');
});

test('breaking a should gives a warning, and fails nothing', async () => {
  const { code, out, err } = await conform(
    'hold-time',
    '--verbose',
    '--fail-fast',
    '--junit',
    pathOf('b.xml'),
    '--baseline',
    pathOf('b.txt'),
    '--update-baseline',
    '--badge',
    pathOf('b.svg'),
  );
  expect(code).toBe(0);
  expect(out).toMatch(/1 {2}warning {2}the critical section lasts holdMs/);
  expect(out).toMatch(/Warnings, which do not affect the exit code:\n- hold-time: "Inside the critical section/);
  expect(err.match(/^::.*?::/gm)).toEqual(['::warning title=requirement hold-time::']);
  expect(read('b.xml')).toContain('failures="0" errors="0"');
  expect(read('b.txt')).not.toMatch(/^[^#\n]/m);
  expect(read('b.svg')).toContain('0 of 1, 1 warning');
  expect(out).not.toMatch(/no run completed/i);
});

test('a node that does not start fails even a scenario for a should', async () => {
  const flags = ['--node', 'node -e 0', '--sim', '--only', 'hold-time', '--jobs', '1', '--no-shrink', '--out', folder];
  expect((await runCli(['conform', 'mutex-ledger', ...flags])).code).not.toBe(0);
});

test('a node that was started with the wrong transport gets a hint', async () => {
  const node = `node ${join(PACKAGE_ROOT, 'examples/bank/javascript/node.mjs')}`;
  const flags = ['--node', node, '--sim', '--first', '1', '--jobs', '1', '--no-shrink', '--out', folder];
  const { code, out } = await runCli(['conform', 'bank', ...flags]);
  expect([code, out]).toEqual([1, expect.stringMatching(/Fix next: protocol\/died.*pass --transport stdio/s)]);
});

test('a step breaks no requirement if its node had already exited', async () => {
  const source = `import '${join(PACKAGE_ROOT, 'examples/bank/javascript/node.mjs')}';\nsetTimeout(process.exit, 1000);`;
  writeFileSync(pathOf('exits.mjs'), source);
  const flags = [
    '--node',
    `node ${pathOf('exits.mjs')}`,
    '--transport',
    'stdio',
    '--sim',
    '--jobs',
    '1',
    '--no-shrink',
  ];
  const { out } = await runCli([
    'conform',
    'bank',
    ...flags,
    '--only',
    'reference-must-accounts',
    '--json',
    '--out',
    folder,
  ]);
  const results: { name: string; status: string }[] = JSON.parse(out).conformance.requirements;
  expect(results.filter(({ status }) => status === 'broken').map(({ name }) => name)).toEqual(['no-exit', 'progress']);
});

test('a node that dies during a step is quoted the requirement on exits', async () => {
  const diff = `
    mutex-ledger/javascript/node.mjs
    -outcome: (_, { tx }) => ({ type: 'outcome_ok', tx, outcome: outcomes.get(tx) ?? 'unknown' }),
    +outcome: () => process.exit(1),`;
  const { out, err } = await conformWith(diff, 'outcome');
  expect(out.slice(out.indexOf('Fix next'))).toMatch(/^Fix next: protocol\/died.*\nRequirement no-exit: /s);
  expect(err.match(/^::.*/gm)).toEqual([expect.stringMatching(/protocol\/died.* run scenarios\/mutex-ledger\//)]);
});

test('a requirement on a request that the node does not support is not tested', async () => {
  const diff = `
    mutex-ledger/javascript/node.mjs
    -outcome: (_, { tx }) => ({ type: 'outcome_ok', tx, outcome: outcomes.get(tx) ?? 'unknown' }),`;
  const { code, out } = await conformWith(diff, 'outcome', '--verbose');
  expect(code).toBe(0);
  expect(out).toContain('The requirement outcome: the node answers "outcome" with error 10');
});

test('list requirements has one line for each, and the same as JSON', async () => {
  const { out } = await runCli(['list', 'requirements', 'mutex-ledger']);
  const { requirements } = JSON.parse((await runCli(['list', 'requirements', 'mutex-ledger', '--json'])).out);
  expect(out.trimEnd().split('\n')).toHaveLength(requirements.length);
  expect(out).toMatch(/^hold-time +should +Inside the critical section, .* \(should-hold-time\)$/m);
  for (const { link } of requirements) {
    const [file, anchor] = link.slice(link.indexOf('specs/')).split('#');
    expect(readFileSync(join(PACKAGE_ROOT, file), 'utf8')).toContain(`id="${anchor}"`);
  }
});

test.each([
  [['list', 'requirements'], /name a system/],
  [['list', 'requirements', 'echo'], /echo has no named requirements/],
  [['conform', 'mutex-ledger', '--only', 'foriegn-tx'], /Did you mean the requirement foreign-tx\?/],
  [['conform', 'mutex-ledger', '--only', 'data-dir'], /is a requirement that no scenario tests/],
])('%j is a usage error', async (args, message) => {
  expect(await runCli(args)).toMatchObject({ code: 2, err: expect.stringMatching(message) });
});
