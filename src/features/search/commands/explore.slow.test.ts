import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../../test/support/cli/run-cli.js';
import { useSharedWorkers } from '../../../../test/support/shared-workers.js';
import { EXIT } from '../../../app/exit-code.js';
import { mutexLedger } from '../../../banks/mutex-ledger/system.js';
import { createProgressTicker } from '../../../cli/progress/ticker.js';
import type { NodeProgram } from '../../../hosts/node-api/program.js';
import { openScenario } from '../../../run/open-scenario.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';

useSharedWorkers();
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

test('reports the coverage of a scenario that passes on every seed', async () => {
  const { code, out } = await runExplore(scenario('reference-original-example'), '--seeds', '12');
  expect(out.replace(/; \d+\.\d s, [\d,.]+ (per second|s per run)/, '; TIME')).toBe(`AS EXPECTED  pass on 12 of 12 seeds

example from the assignment: 12 seeds starting at 3, in simulation
covered  48 operations, 168 messages, 4 delivery orders, 1,248 events; 12 of 12 runs passed; TIME
`);
  expect(code).toBe(EXIT.asExpected);
});

test('--fail-fast ends at the first seed that shows the expected violation', async () => {
  const { code, out } = await runExplore(scenario('mutant-stale-replies'), '--seeds', '8', '--fail-fast', '--json');
  expect([code, JSON.parse(out)]).toMatchObject([
    EXIT.asExpected,
    { runs: 1, stopped: { reason: 'failure', seed: 3 } },
  ]);
});

test('groups failures by rule, saves their first histories, and shrinks one to a runnable scenario', async () => {
  const file = scenario('mutant-stale-replies');
  const { code, out } = await runExplore(file, '--seeds', '8', '--shrink', '--json');
  const report = JSON.parse(out);
  expect(report).toMatchObject({
    scenario: openScenario(file).name,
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
  expect(readFileSync(path, 'utf8')).toMatch(/^# mutual-exclusion\/stale-reply: n\d entered the critical section/);
  const run = await runCli(['run', path, '--out', newFolder()]);
  expect(run.code).toBe(EXIT.asExpected);
});

test('exits with 1 for a failure that the scenario does not expect', async () => {
  const file = join(newFolder(), 'unexpected.yaml');
  writeFileSync(file, readFileSync(scenario('mutant-stale-replies'), 'utf8').replace(/^expect:.*$/m, ''));
  const { code, out } = await runExplore(file, '--seeds', '2', '--verbose');
  expect(code).toBe(EXIT.notAsExpected);
  expect(out).toContain(`
mutual-exclusion/stale-reply  on 2 seeds, first on seed 3
  n1 entered the critical section without a reply to its current request from n2 and n3.
  rerun    npx touchstone run ${file} --sim --seed 3
`);
  expect(out).toMatch(/^NOT AS EXPECTED {2}violated: mutual-exclusion\/stale-reply\n/);
});

test('prints the warnings that occur on most seeds, even if all seeds pass', async () => {
  const file = join(newFolder(), 'late.yaml');
  const late = 'faults: [{partition: [[n1], [n2, n3]], at: 100s, for: 1s}]';
  const alone = 'faults: [{partition: [[n1], [n2, n3]], at: 5ms, for: 100s}]\nchecks: [money-conservation]';
  const start = 'scenario: late\nsystem: mutex-ledger\nworkload: {operations: 20, mix: {transfer: 1}}\n';
  writeFileSync(file, `${start}${late}\n`);
  const { code, out } = await runExplore(file, '--seeds', '2');
  expect(code).toBe(EXIT.undecided);
  expect(out).toMatch(
    /^UNDECIDED {2}on every seed, fault 1 \(partition\) of the scenario never fired[\s\S]*\n {2}on 2 of 2 seeds: fault 1 \(partition\) never fired\n\n/,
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

test('applies --min-ok to every seed and repeats it in the rerun command', async () => {
  const file = join(newFolder(), 'cut.yaml');
  const fault = 'faults: [{partition: [[n1], [n2, n3]], at: 0ms, for: 100s}]';
  writeFileSync(file, `scenario: cut\nsystem: mutex-ledger\nworkload: {operations: 3, mix: {transfer: 1}}\n${fault}\n`);
  const { out } = await runExplore(file, '--seeds', '2', '--min-ok', '90%', '--json');
  expect(JSON.parse(out).unmet).toMatchObject([
    { where: '--min-ok', runs: 2, again: expect.stringMatching(/--min-ok '?90%/) },
  ]);
});

test('explains that an unmet step cannot be shrunk', async () => {
  const file = join(newFolder(), 'step.yaml');
  const step = '{client: c1, at: n1, do: balance, expect: {balance: 11}}';
  writeFileSync(file, `scenario: a step\nsystem: mutex-ledger\nsteps: [${step}]\n`);
  const { code, out } = await runExplore(file, '--seeds', '1', '--shrink');
  expect(code).toBe(EXIT.notAsExpected);
  expect(out).toContain(
    '\nnothing was shrunk: no check found a violation; unmet expectations about steps, final states and',
  );
});

test('rejects invalid flags', async () => {
  const file = scenario('mutant-stale-replies');
  const errors = [];
  for (const flags of [
    ['--seeds', 'many'],
    ['--seeds', '0'],
    ['--jobs', '0'],
    ['--jobs', '1000'],
    ['--rule', 'progress/silent'],
    ['--shrink', '--rule', 'mutual-exclusion/stale'],
    ['--shrink', '--shrink-timeout', '10'],
    ['--shrink', '--nats'],
    ['--node', './no-such-program'],
  ]) {
    const { code, err } = await runCli(['explore', file, ...flags]);
    errors.push(`${code} ${err.split('. ')[0]!.trim()}`);
  }
  expect(errors).toEqual([
    '2 --seeds must be an integer of at least 1, but got "many".',
    '2 --seeds must be an integer of at least 1, but got 0.',
    '2 --jobs must be an integer of at least 1, but got 0.',
    '2 --jobs must be at most 256, but got 1000.',
    '2 --rule selects what to shrink, so it requires --shrink.',
    '2 unknown rule "mutual-exclusion/stale"',
    '2 --shrink-timeout must be a positive duration such as 30s, 5m or 2h, but got "10".',
    '2 --shrink cannot be combined with --nats, because a run on a broker cannot be repeated exactly.',
    expect.stringMatching(/^2 --node: ".\/no-such-program"/),
  ]);
});

test('explores a scenario with host: nats only on brokers, and keeps only the runs that it reports', async () => {
  const file = join(newFolder(), 'external.yaml');
  writeFileSync(file, 'scenario: external\nsystem: mutex-ledger\nhost: nats\nnodes: {count: 1}\nworkload: {}\n');
  expect(await runCli(['explore', file])).toMatchObject({ code: 2, err: expect.stringContaining('Add --nats') });
  const out = newFolder();
  const run = await runExplore(file, '--node', 'false', '--seeds', '4', '--out', out, '--json', '--nats');
  const report = JSON.parse(run.out);
  const again = `npx touchstone run ${file} --seed 3 --node false`;
  expect([run.code, report]).toMatchObject([
    EXIT.notAsExpected,
    { host: 'nats', runs: 4, violated: [{ rule: 'protocol/died', runs: 4, seeds: [3, 4, 5], again }] },
  ]);
  expect(report.violated[0].histories.map(existsSync)).toEqual([true, true, true]);
  expect(readdirSync(out)).toHaveLength(3);
});

test('reports a nondeterministic node before exploring', async () => {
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
    // With --fail-fast, the first seed runs in this process, which alone has the changed program.
    const { code, out } = await runExplore(scenario('reference-contention'), '--seeds', '10', '--fail-fast');
    expect(out).toMatch(/: n3 is not deterministic: two runs of seed 3 differ at event #\d+\.\n/);
    expect(code).toBe(EXIT.broken);
  } finally {
    mutexLedger.program = program;
  }
});

test('reports its coverage so far when interrupted', async () => {
  const args = ['explore', scenario('reference-contention'), '--seeds', '1000000', '--first-seed', '1'];
  const { code, out } = await runCli([...args, '--out', newFolder()], {
    interruptible: (work) => work(AbortSignal.abort()),
  });
  expect(code).toBe(EXIT.interrupted);
  expect(out).toContain(': 0 of 1,000,000 seeds starting at 1');
  expect(out).toMatch(/^INTERRUPTED {2}nothing failed so far\n/);
  expect(out).toContain('reference-contention.yaml --first-seed 1 --seeds 1000000\n');
});

test.each([
  ['the search', ' violated', '1000000'],
  ['shrinking', 'shrinking: ', '10'],
])('an interrupt during %s keeps the history of the finding', async (phase, progress, seeds) => {
  const controller = new AbortController();
  const notices: (string | undefined)[] = [];
  const ticker = createProgressTicker(
    () => {},
    () => {},
  );
  const args = ['explore', 'mutex-ledger', '--mutant', 'release-before-block', '--first-seed', '1', '--seeds', seeds];
  const { code, out } = await runCli([...args, '--no-fail-fast', '--jobs', '1', '--out', newFolder()], {
    interruptible: (work) => work(controller.signal),
    ticker: {
      ...ticker,
      setStatus: (_, status) => status?.formatLine(undefined).includes(progress) && controller.abort(),
      setNotice: (notice) => notices.push(controller.signal.aborted ? undefined : notice),
    },
  });
  const [line, history] = /history {2}(\S+)/.exec(out)!;
  expect([code, existsSync(history!)]).toEqual([EXIT.interrupted, true]);
  if (phase === 'shrinking') expect(notices[0]).toContain(line);
});

test('accepts the name of one bundled scenario, but not a folder of several', async () => {
  const args = ['--seeds', '2', '--first-seed', '1', '--jobs', '1', '--out', newFolder()];
  expect((await runCli(['explore', 'mutex-ledger/reference-who-comes-first', ...args])).code).toBe(EXIT.asExpected);
  expect(await runCli(['explore', join(PACKAGE_ROOT, 'scenarios', 'mutex-ledger'), ...args])).toMatchObject({
    code: EXIT.badInput,
    err: expect.stringContaining('Name one of them'),
  });
});

test('rejects seeds above the largest safe integer, and runs the largest one', async () => {
  const from = (firstSeed: number, seeds: number) =>
    runExplore(scenario('reference-original-example'), '--first-seed', String(firstSeed), '--seeds', String(seeds));
  const rejected = { code: EXIT.badInput, err: expect.stringContaining('would be above 9007199254740991') };
  expect(await from(Number.MAX_SAFE_INTEGER - 1, 10)).toMatchObject(rejected);
  expect(await from(2, Number.MAX_SAFE_INTEGER)).toMatchObject(rejected);
  expect((await from(Number.MAX_SAFE_INTEGER - 1, 2)).out).toContain('pass on 2 of 2 seeds');
});

test('--mutant applies to a scenario, and the annotation of each rule has a command that repeats it', async () => {
  const flags = ['--mutant', 'queue-ignored', '--seeds', '2', '--jobs', '1', '--out', newFolder()];
  const env = { GITHUB_ACTIONS: 'true' };
  const { code, err } = await runCli(['explore', 'mutex-ledger/reference-contention', ...flags], { env });
  const annotations = [...err.matchAll(/^::error title=mutual-exclusion\/overlap::.*npx touchstone (.*)$/gm)];
  expect([code, annotations.length]).toEqual([EXIT.notAsExpected, 1]);
  const again = await runCli([...annotations[0][1].split(' '), '--out', newFolder()]);
  expect(again).toMatchObject({ code: EXIT.notAsExpected, out: expect.stringContaining('mutual-exclusion/overlap') });
  expect((await runCli(['explore', scenario('mutant-queue-ignored'), ...flags.slice(2)], { env })).err).not.toContain(
    '::',
  );
});
