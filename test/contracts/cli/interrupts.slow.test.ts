import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { EXIT } from '../../../src/app/exit-code.js';
import { createProgressTicker } from '../../../src/cli/progress/ticker.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { memorySink } from '../../../src/history/io/recorder/sinks.js';
import { checkRun } from '../../../src/run/check-run.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { sinkRecorderFactory } from '../../../src/run/recording.js';
import { startSimulation } from '../../../src/run/simulate.js';
import { observeActivities } from '../../../src/support/activity.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { killCliProcesses, startCliProcess } from '../../support/cli/cli-process.js';
import { runCli } from '../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';

/** Long work shows how far it is, and keeps what it has when it is interrupted or killed. */

let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'interrupts-'))));
afterEach(() => {
  observeActivities(undefined);
  killCliProcesses();
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

function write(name: string, content: object): string {
  writeFileSync(join(folder, name), JSON.stringify(content));
  return join(folder, name);
}

const list = (name: string) => (existsSync(join(folder, name)) ? readdirSync(join(folder, name)) : []);
const ENDLESS = { scenario: 'endless', system: 'mutex-ledger', workload: { duration: '60m', think: '1ms' } };

/** Interrupts a command as soon as a simulation says how far it is, after the announcement of its start. */
async function interruptInRun(...args: string[]) {
  const controller = new AbortController();
  let first: string | undefined;
  observeActivities(undefined, (detail) => {
    if (detail?.endsWith(' at 0.000 virtual s')) return;
    first ??= detail;
    if (detail !== undefined) controller.abort();
  });
  const { code, err } = await runCli([...args, '--out', join(folder, 'runs')], {
    interruptible: (work) => work(controller.signal),
  });
  observeActivities(undefined);
  expect(code).toBe(EXIT.interrupted);
  return { detail: first, saved: /interrupted run \(seed \d+\) are in (\S+)/.exec(err)![1]! };
}

async function expectUndecided(saved: string): Promise<void> {
  const { code, out } = await runCli(['check', join(saved, 'history.jsonl')]);
  expect([code, out]).toEqual([EXIT.undecided, expect.stringContaining('interrupted')]);
}

test('explore shows and saves the seed that a worker is simulating', async () => {
  const { detail, saved } = await interruptInRun('explore', write('s.yaml', ENDLESS), '--first-seed=7', '--jobs=1');
  expect(detail).toMatch(/^seed 7 at [\d.]+ virtual s$/);
  await expectUndecided(saved);
});

test('conform does too', async () => {
  mkdirSync(join(folder, 'scenarios'));
  write('scenarios/endless.yaml', { ...ENDLESS, system: '../system.yaml' });
  const system = write('system.yaml', { name: 'ledger', extends: 'mutex-ledger' });
  const { saved } = await interruptInRun('conform', system, '--sim', '--only', 'endless', '--jobs', '1');
  await expectUndecided(saved);
});

const testNatively = testUnlessMissing(probeNativeLink());

/** Writes a system whose only member never syncs. */
function writeStore(): string {
  const testdata = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
  const members = {
    count: 1,
    ports: ['client'],
    command: `python3 -S ${testdata}/member.py {host} {port.client} set`,
  };
  return write('system.yaml', {
    name: 'store',
    adapter: join(testdata, 'adapter.mjs'),
    extends: 'g-set',
    members,
  });
}

for (const command of ['explore', 'conform'])
  testNatively(`${command} names the busy member, and saves a run that prepares the search`, async () => {
    const { detail, saved } = await interruptInRun(command, writeStore(), '--sim');
    expect(detail).toMatch(/^seed 1 at [\d.]+ virtual s, \w+ is busy$/);
    expect(readdirSync(saved)).toEqual(expect.arrayContaining(['history.jsonl', 'scenario.yaml']));
  });

testNatively('a failing run is saved whole if its repetition is interrupted', async () => {
  const scenario = write('s.yaml', {
    system: writeStore(),
    workload: { clients: 2, think: '30ms', duration: '300ms', calm: 'all' },
    faults: [{ at: '200ms', for: '50ms', 'power-loss': 'all' }],
    limits: { patience: '3s' },
  });
  const controller = new AbortController();
  observeActivities(({ label }) => {
    if (label === 'repeating') controller.abort();
    return () => {};
  });
  const args = ['explore', scenario, '--sim', '--first-seed=1', '--seeds=1', '--out', join(folder, 'runs')];
  expect((await runCli(args, { interruptible: (work) => work(controller.signal) })).code).toBe(EXIT.interrupted);
  const { code, out } = await runCli(['check', join(folder, 'runs', list('runs')[0]!, 'history.jsonl')]);
  expect([code, out]).toEqual([EXIT.notAsExpected, expect.stringContaining('set/lost')]);
});

test.each(['mutex-ledger/reference-contention', 'shard-bank/reference-payments'])(
  'wherever %s is interrupted, its history neither passes nor fails',
  (name) => {
    const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios', `${name}.yaml`));
    for (let lastStep = 1; ; lastStep = Math.ceil(1.7 * lastStep)) {
      const sink = memorySink();
      const { advance, runner } = startSimulation(scenario, (header) => sinkRecorderFactory(sink, header));
      let steps = 0;
      if (advance(() => ++steps > lastStep)) return;
      runner.abort('interrupted');
      advance(() => false);
      if (runner.broken() === undefined) return;
      const { verdict, unmet } = checkRun(scenario, parseHistory(sink.bytes(), name));
      expect([lastStep, verdict.verdict, unmet]).toEqual([lastStep, 'unknown', []]);
    }
  },
);

describe('a finding', () => {
  const search = () => [
    ...['explore', 'mutex-ledger', '--mutant', 'release-before-block', '--first-seed', '1', '--jobs', '1'],
    ...['--out', join(folder, 'runs'), '--save-failures', join(folder, 'kept')],
  ];
  const runKept = async () => (await runCli(['run', join(folder, 'kept'), '--out', join(folder, 'again')])).code;

  test('survives SIGKILL during the rest of the search', async () => {
    const { child, ended } = startCliProcess([...search(), '--no-fail-fast', '--for', '1h']);
    const isKept = async () => list('kept').length > 0 && (await runKept()) === EXIT.notAsExpected;
    while (child.exitCode === null && !(await isKept())) await setTimeout(50);
    child.kill('SIGKILL');
    expect((await ended).code).toBeNull();
    const files = list('runs').map((run) => list(join('runs', run)));
    expect(files).toContainEqual(expect.arrayContaining(['history.jsonl', 'scenario.yaml', 'verdict.json']));
  });

  test.each([
    ['is kept once after an interrupt of the shrinking', true],
    ['is kept before the shrinking, whose file then replaces it', false],
  ])('%s', async (_, isInterrupted) => {
    const controller = new AbortController();
    let before: string[] | undefined;
    const ticker = createProgressTicker(
      () => {},
      () => {},
    );
    ticker.setStatus = (_task, status) => {
      if (status?.label !== 'shrinking') return;
      before ??= list('kept');
      if (isInterrupted) controller.abort();
    };
    const { code } = await runCli(search(), { ticker, interruptible: (work) => work(controller.signal) });
    expect([code, before?.length]).toEqual([isInterrupted ? EXIT.interrupted : EXIT.notAsExpected, 1]);
    expect([list('kept').length, await runKept()]).toEqual([1, EXIT.notAsExpected]);
    if (!isInterrupted) expect(list('kept')).not.toEqual(before);
  });
});
