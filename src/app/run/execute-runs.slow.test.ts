import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'execute-'));
afterAll(() => rmSync(folder, { recursive: true }));

function writeScenario(name: string, more = {}): string {
  const file = join(folder, `${name}.yaml`);
  writeFileSync(file, JSON.stringify({ scenario: name, system: 'mutex-ledger', workload: { operations: 5 }, ...more }));
  return file;
}

/** Writes a checker that ends its own worker process with `statement` in the scenarios whose name starts with "fatal". */
function writeFatalChecker(name: string, statement: string): string {
  const file = join(folder, `${name}.cjs`);
  const check = `(history) => {
    if (JSON.stringify(history.header.scenario).includes('"fatal')) ${statement};
    return { violations: [], counts: { histories: 1 } };
  }`;
  const rules = "{ none: { says: 'nothing', kind: 'safety' } }";
  writeFileSync(
    file,
    `module.exports = { name: '${name}', says: 'nothing', rules: ${rules}, needs: { histories: 'one' }, check: ${check} };`,
  );
  return file;
}

const readVerdicts = (csv: string) =>
  readFileSync(csv, 'utf8')
    .match(/^[\w-]+,\w+/gm)!
    .slice(1);

test('a killed worker costs one run, and the other results and the report files survive', async () => {
  const [junit, csv, html] = ['v.xml', 'v.csv', 'v.html'].map((name) => join(folder, name)) as [string, string, string];
  const checker = writeFatalChecker('killer', "process.kill(process.pid, 'SIGKILL')");
  const files = ['a', 'fatal', 'c'].map((name) => writeScenario(name));
  const flags = ['--sim', '--jobs', '2', '--out', folder, '--junit', junit, '--csv', csv, '--html', html];
  const { code, out } = await runCli(['run', ...files, ...flags, '--checker', checker]);
  expect([code, readVerdicts(csv)]).toEqual([4, ['a,pass', 'fatal,broken', 'c,pass']]);
  expect(out).toMatch(/BROKEN .*exited with SIGKILL.*fatal\.yaml.*3 runs, 1 broken\./s);
  expect(readFileSync(junit, 'utf8').match(/<testsuite /g)).toHaveLength(3);
  expect(readFileSync(html, 'utf8')).toContain('2 of 3 passed');
}, 60_000);

test('runs the remaining scenarios even if every worker exits, and with code 0', async () => {
  const csv = join(folder, 'exit.csv');
  const files = ['fatal-1', 'fatal-2', 'c'].map((name) => writeScenario(name));
  const flags = ['--sim', '--jobs', '2', '--out', folder, '--csv', csv];
  const { code } = await runCli([
    'run',
    ...files,
    ...flags,
    '--checker',
    // In a checker, process.exit only throws.
    writeFatalChecker('quitter', 'process.reallyExit(0)'),
  ]);
  expect([code, readVerdicts(csv)]).toEqual([4, ['fatal-1,broken', 'fatal-2,broken', 'c,pass']]);
}, 60_000);

test.each([
  ['fail', 1, {}],
  ['fail', 1, { checks: ['hash-chain'] }],
  ['broken', 4, { checks: ['mutual-exclusion'], expect: { fail: ['mutual-exclusion/overlap'] } }],
])('a node that exits at once is reported as %s, on the terminal and in the table', async (verdict, exitCode, more) => {
  const csv = join(folder, 'died.csv');
  const file = writeScenario('died', { nodes: { count: 1, run: { command: ['sh', '-c', 'exit 1'] } }, ...more });
  const { code, out, err } = await runCli(['run', file, '--out', folder, '--csv', csv], {
    env: { GITHUB_ACTIONS: 'true' },
  });
  expect([code, out.split(' ')[0], readVerdicts(csv)]).toEqual([exitCode, verdict.toUpperCase(), [`died,${verdict}`]]);
  expect(err).toMatch(/^::error (?!.*unreadable)/);
});
