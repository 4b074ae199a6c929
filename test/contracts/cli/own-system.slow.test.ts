import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { check, run } from '../../../src/api/exports.js';
import { EXIT } from '../../../src/app/exit-code.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { killCliProcesses, startCliProcess, waitForTicket } from '../../support/cli/cli-process.js';
import { pipedInput, runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'own-system-'));
afterAll(() => {
  killCliProcesses();
  rmSync(folder, { recursive: true });
});

const SYSTEM = join(folder, 'tickets.cjs');
copyFileSync(join(PACKAGE_ROOT, 'test/contracts/cli/testdata/tickets.cjs'), SYSTEM);

function writeFile(name: string, text: string): string {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const writeScenario = (name: string, rest: string, system = '../tickets.cjs') =>
  writeFile(name, `scenario: tickets\nsystem: ${system}\n${rest}\n`);

const WORKLOAD = 'workload: {clients: 3, operations: 9}';
const CORRECT = writeScenario('scenarios/correct.yaml', WORKLOAD);
const BUGGY = writeScenario('other/buggy.yaml', `${WORKLOAD}\nnodes: {run: {mutant: local}}`);
writeScenario(
  'scenarios/mutant.yaml',
  `${WORKLOAD}\nnodes: {run: {mutant: local}}\nexpect: {fail: [distinct-tickets/twice]}`,
);

const newOut = () => ['--out', mkdtempSync(join(folder, 'runs-'))];
const unwrap = (text: string) => text.replace(/\s+/g, ' ');

async function record(scenario: string) {
  const { code, out } = await runCli(['run', scenario, '--sim', '--json', ...newOut()]);
  const { history, because } = JSON.parse(out).runs[0] as { history: string; because: string };
  return { code, history, because };
}

test('the program and its mutant run as processes, from worker processes', async () => {
  const { code, out } = await runCli(['run', join(folder, 'scenarios'), '--jobs', '2', '--json', ...newOut()]);
  expect(JSON.parse(out).runs.map(({ verdict }: { verdict: string }) => verdict)).toEqual(['pass', 'fail']);
  expect(code).toBe(EXIT.asExpected);
}, 60_000);

test('own checkers are unknown until the file is named, even in black-box mode', async () => {
  const { history } = await record(BUGGY);
  const without = await runCli(['check', history, '--black-box']);
  expect([without.code, unwrap(without.out)]).toEqual([EXIT.undecided, expect.stringContaining('--system FILE')]);
  const withFile = await runCli(['check', history, '--system', SYSTEM]);
  expect([withFile.code, withFile.out]).toEqual([
    EXIT.notAsExpected,
    expect.stringContaining('distinct-tickets/twice'),
  ]);
  expect((await runCli(['show', history, '--violation', '1', '--system', SYSTEM])).out).toContain('issued twice');
});

test('the expectations of steps are checked without the file', async () => {
  const { history } = await record(
    writeScenario('other/steps.yaml', 'steps: [{client: c1, at: n2, do: take, expect: {ticket: 2}}]'),
  );
  const { code, out } = await runCli(['check', history]);
  expect([code, unwrap(out)]).toEqual([EXIT.notAsExpected, expect.stringContaining('expected ticket: 2')]);
});

test('replay loads only the file on the command line', async () => {
  const { history } = await record(CORRECT);
  const refused = await runCli(['replay', history]);
  expect([refused.code, unwrap(refused.err)]).toEqual([EXIT.badInput, expect.stringContaining('Pass --system')]);
  const replayed = await runCli(['replay', history, '--system', SYSTEM]);
  expect([replayed.code, replayed.out]).toEqual([EXIT.asExpected, expect.stringContaining('history lines matched')]);
  const other = writeFile('other.cjs', "module.exports = {...require('./tickets.cjs'), name: 'other'};");
  expect((await runCli(['replay', history, '--system', other])).err).toContain('is of the system tickets');
});

test('a shrunk scenario finds the system file from its own folder', async () => {
  const out = newOut();
  expect((await runCli(['explore', BUGGY, '--seeds', '3', '--jobs', '1', '--shrink', ...out])).out).toContain(
    'to 2 operations',
  );
  const shrunk = join(out[1]!, readdirSync(out[1]!).find((name) => name.endsWith('.yaml'))!);
  expect(readFileSync(shrunk, 'utf8')).toContain('../tickets.cjs');
  expect((await record(shrunk)).code).toBe(EXIT.asExpected);
}, 60_000);

test('conform runs the scenarios beside the file that expect no failure, and eleven edge cases', async () => {
  const { code, out } = await runCli([
    'conform',
    SYSTEM,
    '--sim',
    '--seeds',
    '1',
    '--jobs',
    '1',
    '--json',
    ...newOut(),
  ]);
  expect([code, JSON.parse(out).conformance.scenarios]).toEqual([
    EXIT.asExpected,
    { total: 12, started: 12, passed: 12 },
  ]);
});

test('bench measures each operation of a system without accounts', async () => {
  const args = ['bench', SYSTEM, '--sim', '--transactions', '20', '--warmup', '0', ...newOut()];
  const { code, out } = await runCli(args);
  expect([code, out]).toEqual([EXIT.asExpected, expect.stringMatching(/^take +20 /m)]);
  expect((await runCli([...args, '--distribution', 'zipf'])).err).toContain('tickets has none');
});

test('the shell offers the operations, and saves a scenario that runs', async () => {
  const saved = join(folder, 'other/session.yaml');
  const lines = ['take', 'take "a b" @n2', 'take not=1', 'help take', `save ${saved}`];
  const { code, out, err } = await runCli(['shell', SYSTEM, '--sim', ...newOut()], pipedInput(lines.join('\n')));
  expect(out).toContain('"ticket":1}\nok {"result":"applied","ticket":2}\ntake [note=VALUE]\n  Take a ticket.');
  expect([code, err]).toEqual([EXIT.badInput, expect.stringContaining('did you mean note?')]);
  expect((await record(saved)).code).toBe(EXIT.asExpected);
});

test.each([
  ['operations', 'take: {note?}'],
  ['rules', 'distinct-tickets/twice'],
  ['mutants', 'every node counts'],
  ['scenarios', 'correct.yaml'],
])('list %s shows those of a system file', async (what, text) => {
  expect((await runCli(['list', what, SYSTEM])).out).toContain(text);
});

test('a system without a safety check is undecided', async () => {
  writeFile('unchecked.cjs', "module.exports = {...require('./tickets.cjs'), checkers: []};");
  const { code, because } = await record(writeScenario('other/unchecked.yaml', WORKLOAD, '../unchecked.cjs'));
  expect([code, because]).toEqual([EXIT.undecided, expect.stringContaining('no safety check other than protocol')]);
});

test('a system without a node says how to name one', async () => {
  const file = writeFile('empty.cjs', "const {program, ...rest} = require('./tickets.cjs'); module.exports = rest;");
  const { code, err } = await runCli(['bench', file, '--sim', ...newOut()]);
  expect([code, unwrap(err)]).toEqual([EXIT.badInput, expect.stringContaining('Pass --node COMMAND')]);
});

test('the library accepts a system object', async () => {
  const system = createRequire(SYSTEM)(SYSTEM);
  const scenario = { scenario: 'object', system, workload: { operations: 9 }, nodes: { run: { mutant: 'local' } } };
  const result = await run(scenario, { sim: true, out: folder });
  expect([result.verdict, check(result, 'distinct-tickets').verdict]).toEqual(['fail', 'fail']);
  expect([check(result.history).verdict, check(result.history, { system }).verdict]).toEqual(['unknown', 'fail']);
  await expect(run(scenario, { out: folder })).rejects.toThrow('cannot run as a process');
  const invalid = { ...system, spec: { ...system.spec, tolerates: {} } };
  expect(() => check(result.history, { system: invalid })).toThrow('system.spec.tolerates');
});

test('an own checker that throws makes the run undecided, although another safety check passes', async () => {
  const system = createRequire(SYSTEM)(SYSTEM);
  const broken = { ...system.checkers[0], name: 'broken', check: () => JSON.parse('') };
  const { verdict } = await run(CORRECT, {
    system: { ...system, checkers: [...system.checkers, broken] },
    sim: true,
    out: folder,
  });
  expect(verdict).toBe('unknown');
});

test('a system file in place of a scenario is recognized', async () => {
  const { code, err } = await runCli(['run', writeFile('ledger.yaml', 'name: ledger\nextends: bank\n')]);
  expect([code, err]).toEqual([EXIT.badInput, expect.stringContaining('"system: ./ledger.yaml"')]);
});

test('a node joins only with its own copy of the system file', async () => {
  const scenario = writeScenario(
    'other/joined.yaml',
    `${WORKLOAD}\nnodes: {count: 1}\nlimits: {timeout: 30s, start: 60s}`,
  );
  const harness = startCliProcess(['run', scenario, '--external', 'n1', ...newOut()]);
  const ticket = await waitForTicket(harness, 'n1');
  expect((await runCli(['join', ticket, ...newOut()])).code).toBe(EXIT.badInput);
  expect((await runCli(['join', ticket, '--system', SYSTEM, ...newOut()])).code).toBe(EXIT.asExpected);
  expect((await harness.ended).code).toBe(EXIT.asExpected);
}, 120_000);
