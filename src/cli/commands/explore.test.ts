import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';
import type { NodeProgram } from '../../node-api/program.js';
import { openScenario } from '../../run/open-scenario.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { mutexLedger } from '../../systems/mutex-ledger/system.js';
import { EXIT } from '../exit-code.js';

const scenario = (name: string): string => join(PACKAGE_ROOT, 'scenarios/mutex-ledger', `${name}.yaml`);
const folders: string[] = [];
const newFolder = (): string => {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-explore-'));
  folders.push(folder);
  return folder;
};
const runExplore = (name: string, ...flags: string[]) => {
  const fixed = ['--first-seed', '3', '--jobs', '1', '--out', newFolder()];
  return runCli(['explore', name, ...fixed, ...flags]);
};

afterAll(() => {
  for (const folder of folders) rmSync(folder, { recursive: true });
});

test('what holds on every seed', async () => {
  const { code, out } = await runExplore(scenario('reference-original-example'), '--seeds', '12');
  expect(
    out.replace(/; \d+\.\d s, [\d,]+ a second/, '; TIME'),
  ).toBe(`the original's example: 12 seeds from 3 on, in simulation
covered  48 operations, 168 messages, 4 delivery orders, 1,248 events; 12 of 12 runs passed; TIME

as expected: pass on all of 12 seeds
`);
  expect(code).toBe(EXIT.asExpected);
});

test('what fails is grouped by rule, its first histories are kept, and it is shrunk to a file that runs by itself', async () => {
  const file = scenario('mutant-stale-replies');
  const { code, out } = await runExplore(file, '--seeds', '8', '--shrink', '--json');
  const report = JSON.parse(out);
  expect(report).toMatchObject({
    scenario: 'replies of an older request count',
    firstSeed: 3,
    seeds: 8,
    runs: 8,
    outcome: 'as expected',
    interrupted: false,
    violated: [{ rule: 'mutual-exclusion/stale-reply', runs: 8, seeds: [3, 4, 5] }],
    shrunk: [{ rule: 'mutual-exclusion/stale-reply', faults: 0 }],
  });
  expect(code).toBe(EXIT.asExpected);
  expect(report.violated[0].histories.map(existsSync)).toEqual([true, true, true]);
  expect(report.violated[0].again).toBe(`npx touchstone run ${file} --sim --seed 3`);
  const { path } = report.shrunk[0];
  expect(openScenario(path).expect).toEqual({ fail: ['mutual-exclusion/stale-reply'] });
  expect(readFileSync(path, 'utf8')).toMatch(/^# mutual-exclusion\/stale-reply: n\d entered its critical section/);
  const run = await runCli(['run', path, '--out', newFolder()]);
  expect(run.code).toBe(EXIT.asExpected);
});

test('a failure that the scenario does not expect', async () => {
  const file = join(newFolder(), 'unexpected.yaml');
  writeFileSync(file, readFileSync(scenario('mutant-stale-replies'), 'utf8').replace(/^expect:.*$/m, ''));
  const { code, out } = await runExplore(file, '--seeds', '2');
  expect(code).toBe(EXIT.notAsExpected);
  expect(out).toContain(`
mutual-exclusion/stale-reply  on 2 seeds, first 3
  n1 entered its critical section before it had heard from n2 and n3 about this request
  again    npx touchstone run ${file} --sim --seed 3
`);
  expect(out).toContain('\nnot as expected: violated: mutual-exclusion/stale-reply\n');
});

test('what most seeds never put to the test is said, though all pass', async () => {
  const file = join(newFolder(), 'late.yaml');
  const late = 'faults: [{partition: [[n1], [n2, n3]], at: 100s, for: 1s}]';
  const alone = 'faults: [{partition: [[n1], [n2, n3]], at: 5ms, for: 100s}]\nchecks: [money-conservation]';
  const start = 'scenario: late\nsystem: mutex-ledger\nworkload: {operations: 20, mix: {transfer: 1}}\n';
  writeFileSync(file, `${start}${late}\n`);
  const { code, out } = await runExplore(file, '--seeds', '2');
  expect(code).toBe(EXIT.asExpected);
  expect(out).toMatch(
    /\nas expected: pass on all of 2 seeds\n {2}on 2 of 2 seeds: fault 1 \(partition\) never struck\n$/,
  );
  writeFileSync(file, `${start}${alone}\n`);
  const { remarks: warnings } = JSON.parse((await runExplore(file, '--seeds', '2', '--json')).out);
  expect(warnings).toContainEqual({
    remark: 'fewer than half of the operations succeeded',
    runs: 2,
    seeds: [3, 4],
    summary: expect.stringMatching(/^only \d of 20 operations succeeded$/),
  });
});

test('steps that fail are not shrunk, and it says why', async () => {
  const file = join(newFolder(), 'step.yaml');
  const step = '{client: c1, at: n1, do: balance, expect: {balance: 11}}';
  writeFileSync(file, `scenario: a step\nsystem: mutex-ledger\nsteps: [${step}]\n`);
  const { code, out } = await runExplore(file, '--seeds', '1', '--shrink');
  expect(code).toBe(EXIT.notAsExpected);
  expect(out).toContain('\nnothing was shrunk: no check found a violation; steps and final states ');
});

test('flags that make no sense', async () => {
  const file = scenario('mutant-stale-replies');
  const errors = [];
  for (const flags of [
    ['--seeds', 'many'],
    ['--seeds', '0'],
    ['--jobs', '0'],
    ['--jobs', '1000'],
    ['--rule', 'progress/silent'],
    ['--shrink', '--rule', 'mutual-exclusion/stale'],
  ]) {
    const { code, err } = await runCli(['explore', file, ...flags]);
    errors.push(`${code} ${err.split('. ')[0]!.trim()}`);
  }
  expect(errors).toEqual([
    '2 --seeds takes a whole number from 1 to 9007199254740991; it was given "many".',
    '2 --seeds takes a whole number from 1 to 9007199254740991; it was given "0".',
    '2 --jobs takes a whole number from 1 to 9007199254740991; it was given "0".',
    '2 --jobs takes at most 256 processes; it was given 1000.',
    '2 --rule says what to shrink, so it goes with --shrink.',
    '2 no rule is called "mutual-exclusion/stale"',
  ]);
});

test('what only real processes can run', async () => {
  const file = join(newFolder(), 'foreign.yaml');
  const text = 'scenario: foreign\nsystem: mutex-ledger\nworkload: {}\n';
  const errors = [];
  for (const more of ['nodes: {n2: {run: {command: [python3, node.py]}}}', 'host: nats']) {
    writeFileSync(file, `${text}${more}\n`);
    const { code, err } = await runCli(['explore', file]);
    errors.push(`${code} ${err.replace(file, 'FILE')}`);
  }
  const rest = 'explore takes a scenario whose nodes are built in, with host: any or host: sim.\n';
  expect(errors).toEqual([
    `2 FILE runs a program of its own as n2, which cannot be simulated; ${rest}`,
    `2 FILE says host: nats; ${rest}`,
  ]);
});

test('a node that is not deterministic is named before any seed is believed', async () => {
  let calls = 0;
  const reference = mutexLedger.program as NodeProgram<never>;
  const nondeterministic: NodeProgram<never> = (node, config) =>
    reference(
      { ...node, send: (to, body) => node.send(to, node.id === 'n3' ? { ...body, calls: ++calls } : body) },
      config,
    );
  const program = mutexLedger.program;
  mutexLedger.program = nondeterministic as never;
  try {
    const { code, out } = await runExplore(scenario('reference-contention'), '--seeds', '10');
    expect(out).toMatch(/: n3 is not deterministic: two runs of seed 3 differ at event #\d+\.\n/);
    expect(code).toBe(EXIT.notAsExpected);
  } finally {
    mutexLedger.program = program;
  }
});

test('interrupted, it tells what it covered', async () => {
  const args = ['explore', scenario('reference-contention'), '--seeds', '1000000', '--first-seed', '1'];
  const { code, out } = await runCli([...args, '--out', newFolder()], {
    interruptible: (work) => work(AbortSignal.abort()),
  });
  expect(code).toBe(EXIT.interrupted);
  expect(out).toContain(': 0 of 1,000,000 seeds from 1 on');
  expect(out).toContain('\ninterrupted: nothing failed so far\n');
  expect(out).toContain('reference-contention.yaml --first-seed 1 --seeds 1000000\n');
});

test('scenarios that come with Touchstone are called by their names, one at a time', async () => {
  const args = ['--seeds', '2', '--first-seed', '1', '--out', newFolder()];
  expect((await runCli(['explore', 'mutex-ledger/reference-who-comes-first', ...args])).code).toBe(EXIT.asExpected);
  expect(await runCli(['explore', 'mutex-ledger', ...args])).toMatchObject({
    code: EXIT.badInput,
    err: expect.stringContaining('name one of them'),
  });
});
