/** Takes the keys of a scenario through the commands, with users' nodes. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'steps-')));
cpSync(join(PACKAGE_ROOT, 'test/features/search/testdata/steps'), folder, { recursive: true });
afterAll(() => rmSync(folder, { recursive: true }));

const pathOf = (name: string) => join(folder, name);
const cli = (...args: string[]) => runCli([...args, '--out', pathOf('runs')]);

function write(name: string, text: string): string {
  writeFileSync(pathOf(name), text);
  return pathOf(name);
}

test.each(['expect-null', 'expects-only', 'poll'])('%s passes, and so does its history', async (name) => {
  const { code, out } = await cli('run', pathOf(`${name}.yaml`), '--sim', '--json');
  expect(code).toBe(0);
  expect((await runCli(['check', JSON.parse(out).runs[0].history])).code).toBe(0);
});

test('a step is tried again in real time, and fails when its time is up', async () => {
  const text = readFileSync(pathOf('poll.yaml'), 'utf8').replace('done}, retry: 20s', 'lost}, retry: 200ms');
  const { code, out } = await cli('run', write('never.yaml', text), '--json');
  expect([code, JSON.parse(out).runs[0].unmet[0].summary]).toEqual([1, expect.stringContaining('(retry: 200ms)')]);
});

test('an order of events is undecided if the nodes report none', async () => {
  write('silent-jobs.yaml', `${readFileSync(pathOf('jobs.yaml'), 'utf8')}events: {began: {}, ended: {}}\n`);
  const text =
    'system: ./silent-jobs.yaml\nsteps: [{submit: {}, expect: {id: {noneOf: [null]}}}]\nemits: [{inOrder: [{event: began}, {event: ended}]}]';
  const { code, out } = await cli('run', write('order.yaml', text), '--sim');
  expect([code, out]).toEqual([3, expect.stringContaining('"inOrder" was not checked')]);
});

test('the printed command repeats one combination, with its settings', async () => {
  const file = write(
    'locks.yaml',
    'system: mutex-ledger\nworkload: {operations: 20}\nmatrix: {nodes.run: [reference, {mutant: queue-ignored}]}',
  );
  const second = `'${file}[nodes.run=#2]'`;
  const ran = await cli('run', file, '--sim', '--json');
  expect(JSON.parse(ran.out).runs).toMatchObject([{ verdict: 'pass' }, { again: expect.stringContaining(second) }]);
  const replayed = await cli('replay', second.slice(1, -1), '--seed', '1', '--config', 'holdMs=2', '--json');
  expect(JSON.parse(replayed.out).runs).toMatchObject([
    { again: expect.stringContaining(`${second} --config holdMs=2`) },
  ]);

  const kept = pathOf('kept');
  const explored = await cli(
    'explore',
    file,
    '--seeds',
    '3',
    '--jobs',
    '1',
    '--config',
    'holdMs=2',
    '--no-shrink',
    '--save-failures',
    kept,
  );
  expect([explored.code, explored.out]).toEqual([1, expect.stringContaining('[nodes.run=#2]')]);
  expect((await cli('run', kept)).out).toContain('mutual-exclusion');
  expect((await cli('explore', file, '--json')).err).toContain('has a matrix with 2 combinations');
});

test('conform names each combination', async () => {
  mkdirSync(pathOf('scenarios'));
  write(
    'scenarios/ask.yaml',
    'system: ../jobs.yaml\nnodes: 1\nsteps: [{submit: {}, expect: {id: {noneOf: [null]}}}, {submit: {}}]\nmatrix: {steps.1.expect: [ok, fail]}',
  );
  const conform = (...args: string[]) =>
    cli('conform', pathOf('jobs.yaml'), '--sim', '--seeds', '1', '--jobs', '1', ...args);
  expect((await conform('--only', 'ask[steps.1.expect=ok]')).code).toBe(0);
  const baseline = ['--only', 'ask', '--baseline', pathOf('known.txt')];
  await conform(...baseline, '--update-baseline', '--junit', pathOf('junit.xml'));
  expect(readFileSync(pathOf('known.txt'), 'utf8')).toMatch(/\nask\[steps.1.expect=fail\]: missed/);
  expect(readFileSync(pathOf('junit.xml'), 'utf8')).toMatch(
    /name="[^"]*\[steps.1.expect=fail\][^>]* file="[^"]*ask.yaml"/,
  );
  expect((await conform(...baseline)).code).toBe(0);
});
