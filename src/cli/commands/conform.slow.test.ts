import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { splitCommand } from '../../app/split-command.js';
import { startEmbeddedBroker } from '../../nats/embedded-broker/start.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { CliConsole } from '../console.js';

let folder: string;
let baseline: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'conform-'));
  baseline = join(folder, 'gaps.txt');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Runs the three easiest scenarios on a node that exits at once, which is fast and violates protocol/died. */
const conform = (flags: string[], console?: Partial<CliConsole>) =>
  runCli(['conform', 'mutex-ledger', '--node', 'false', '--first', '3', '--out', folder, ...flags], console);

test('writes a baseline, suggests a fix, and then fails only for a failure that is not in the baseline', async () => {
  const env = { GITHUB_ACTIONS: 'true' };
  const first = await conform(['--baseline', baseline, '--update-baseline'], { env });
  expect(first.err).not.toContain('::');
  expect([first.code, first.out]).toEqual([0, expect.stringMatching(/Wrote 3 known failures to .*\nFix next: /)]);
  const gaps = readFileSync(baseline, 'utf8').match(/^[^#\n].*/gm)!;
  expect(gaps).toHaveLength(3);
  for (const gap of gaps) expect(gap).toMatch(/^reference-[\w-]+: protocol\/died\b/);
  writeFileSync(baseline, `${gaps.slice(1).join('\n')}\n`);
  const second = await conform(['--baseline', baseline], { env });
  expect([second.code, second.out]).toEqual([1, expect.stringContaining(`not in the baseline: ${gaps[0]}`)]);
  expect(second.err.match(/^::.*?::/gm)).toEqual(['::error title=protocol/died::']);
});

test('the rerun command of a mixed run also replaces only the first node', async () => {
  const mixed = JSON.parse((await conform(['--mix', '--first', '1', '--json'])).out).runs[0];
  const args = splitCommand(mixed.again);
  const rerun = await runCli([...args.slice(args.indexOf('run')), '--out', folder, '--json']);
  const history = readFileSync(JSON.parse(rerun.out).runs[0].history, 'utf8');
  expect(history.match(/(?<="k":"exit","node":")\w+/g)).toEqual(['n1']);
  expect(args).toContain('--mix');
});

test('accepts a baseline that commit ad43b4b wrote, and --fail-fast does not stop at its failures', async () => {
  // Written by that version with: conform mutex-ledger --node false --baseline FILE
  const old = join(PACKAGE_ROOT, 'src/conform/baseline/testdata/mutex-ledger-ad43b4b.txt');
  const { code, out } = await conform(['--baseline', old, '--fail-fast']);
  expect([code, out]).toEqual([0, expect.stringContaining('The baseline excuses 3 known failures.')]);
});

test('a run that the broker refuses neither enters a baseline nor is excused by one', async () => {
  const broker = await startEmbeddedBroker({ users: [{ user: 'u', password: 'right' }] });
  try {
    const flags = ['--nats', `nats://u:wrong@127.0.0.1:${broker.port}`, '--verbose', '--baseline', baseline];
    const first = await conform([...flags, '--update-baseline']);
    expect([first.code, existsSync(baseline)]).toEqual([4, false]);
    expect(first.out).toMatch(/Did not write the baseline .*: 3 runs did not complete\./);
    writeFileSync(
      baseline,
      first.out
        .match(/reference-[\w-]+/g)!
        .map((name) => `${name}: broken\n`)
        .join(''),
    );
    expect((await conform(flags)).code).toBe(4);
  } finally {
    await broker.stop();
  }
});

test('an interrupt between two runs writes no baseline and counts the scenarios that did not run', async () => {
  const controller = new AbortController();
  let out = '';
  const { code } = await conform(['--baseline', baseline, '--update-baseline'], {
    interruptible: (work) => work(controller.signal),
    out(text) {
      out += text;
      controller.abort();
    },
  });
  expect([code, existsSync(baseline)]).toEqual([130, false]);
  expect(out.replace(/\s+/g, ' ')).toMatch(/INTERRUPTED .* 2 scenarios not run because of the interrupt/);
});

test('--fail-fast writes no incomplete baseline, and every format says what did not run', async () => {
  const [markdown, html, badge] = ['r.md', 'r.html', 'r.svg'].map((name) => join(folder, name));
  const files = [
    '--markdown',
    markdown!,
    '--html',
    html!,
    '--badge',
    badge!,
    '--baseline',
    baseline,
    '--update-baseline',
  ];
  const { code, out, err } = await conform(['--fail-fast', '--json', '--verbose', ...files]);
  expect([code, existsSync(baseline)]).toEqual([1, false]);
  expect(err).toContain('Did not write the baseline');
  const { runs, conformance } = JSON.parse(out);
  const reasons = conformance.notRun.map(({ reason }: { reason: string }) => reason);
  expect([runs.length, reasons.length]).toEqual([1, conformance.scenarios.total - 1]);
  expect(new Set(reasons)).toEqual(new Set(['fail-fast', 'first', 'simulation-only']));
  for (const text of [err, readFileSync(markdown!, 'utf8'), readFileSync(html!, 'utf8')])
    expect(text).toContain('2 scenarios not run because of --fail-fast');
  expect(readFileSync(badge!, 'utf8')).toMatch(/0 of 1, \d+ not run/);
});

test('--jobs with --fail-fast finishes the active runs and starts no more', async () => {
  const { code, out } = await conform(['--jobs', '2', '--fail-fast']);
  expect([code, out.match(/^ +\d+ {2}fail/gm)]).toEqual([1, ['  1  fail', '  2  fail']]);
}, 60_000);

test.each([
  [['conform', 'shardbank'], 'Did you mean shard-bank?'],
  [['conform', 'shard-bank', '--mix'], '--mix requires --node'],
  [['conform', 'no-such-system.yaml', '--only', 'a', '--only', ' '], '--only " " is empty'],
  [['conform', 'mutex-ledger', '--config', 'holdMs=1'], '--config cannot replace holdMs'],
  [['conform', 'shard-bank', '--jobs', '0'], '--jobs must be'],
  [['conform', 'shard-bank', '--seeds', '1000000000'], 'Use fewer seeds'],
  [['conform', 'shard-bank', '--baseline', tmpdir()], '--baseline cannot read'],
  [['conform', 'shard-bank', '--baseline', 'no-such-file.txt'], 'no-such-file.txt does not exist'],
  [['conform', 'shard-bank', '--update-baseline'], '--update-baseline requires --baseline'],
  [['conform', 'shard-bank', '--node', './no-such-program'], 'no-such-program'],
])('rejects %j', async (args, why) => {
  expect(await runCli(args)).toMatchObject({ code: 2, err: expect.stringContaining(why) });
});

test("a file that extends bank gets the bank's scenarios, and each rerun command uses the file", async () => {
  const file = join(folder, 'mine.yaml');
  writeFileSync(file, 'name: mine\nextends: bank\nconfig: {consistency: eventual}\n');
  const flags = ['--sim', '--out', folder, '--json'];
  const { code, out } = await runCli(['conform', file, '--first', '1', '--seeds', '1', '--jobs', '1', ...flags]);
  expect([code, out]).toEqual([0, expect.stringContaining(`--system ${file}`)]);
  const again = await runCli(['run', 'bank/reference-one-client', '--system', file, ...flags]);
  expect(again.code).toBe(0);
  for (const json of [out, again.out]) {
    expect(json).toContain('"replica-agreement"');
    expect(json).not.toContain('"checker": "linearizability"');
  }
});

test("--config changes a setting that none of the bank's scenarios sets", async () => {
  const flags = ['--sim', '--first', '1', '--seeds', '1', '--jobs', '1', '--out', folder, '--json'];
  const { code, out } = await runCli(['conform', 'bank', '--config', 'consistency=eventual', ...flags]);
  expect([code, JSON.parse(out).runs[0].again]).toEqual([0, expect.stringContaining('--config consistency=eventual')]);
  expect(out).not.toContain('"checker": "linearizability"');
});

describe('--only', () => {
  const only = ['conform', 'mutex-ledger', '--only', 'CONTEND'];

  test('every report lists the other scenarios, and no search follows', async () => {
    const formats = ['junit', 'csv', 'markdown', 'html', 'badge'];
    const files = formats.flatMap((format) => [`--${format}`, join(folder, format)]);
    const { code, out, err } = await runCli([
      ...only,
      '--verbose',
      '--sim',
      '--seeds',
      '1',
      '--out',
      folder,
      '--json',
      ...files,
    ]);
    const { conformance, search } = JSON.parse(out);
    const { total, started } = conformance.scenarios;
    expect([code, search, conformance.notRun[0].reason]).toEqual([0, undefined, 'only']);
    const [junit, csv, markdown, html, badge] = formats.map((format) => readFileSync(join(folder, format), 'utf8'));
    for (const text of [err, markdown, html]) expect(text).toContain('scenarios not run because of --only');
    for (const text of [junit, csv]) expect(text.match(/not run because of --only/g)).toHaveLength(total - started);
    expect(badge).toContain(`${total - started} not run`);
  });

  test('a baseline keeps its entries for the other scenarios', async () => {
    const args = [...only, '--node', 'false', '--out', folder, '--baseline', baseline, '--update-baseline'];
    expect((await runCli(args)).code).toBe(0);
    const gaps = `${readFileSync(baseline, 'utf8')}reference-crashes: protocol/died\n`;
    writeFileSync(baseline, gaps);
    expect([(await runCli(args)).code, readFileSync(baseline, 'utf8')]).toEqual([0, gaps]);
  });
});

test('--last-failed repeats the seed of a search, and is no pass of the suite', async () => {
  // The nodes and the checker run in this process, which keeps the suite cheap.
  const [system, fix] = ['system.cjs', 'fixed'].map((name) => join(folder, name));
  const checker = `module.exports = {
    name: 'seeds', says: 'no seed is unlucky', needs: { events: 'an event' },
    rules: { unlucky: { says: 'it is not 3', kind: 'safety' } },
    check({ header, length }) {
      const fails = header.seed === 3 && !require('node:fs').existsSync(${JSON.stringify(fix)});
      return { violations: fails ? [{ rule: 'unlucky', summary: 'it is.', events: [0] }] : [], counts: { events: length } };
    },
  };`;
  const definition = `module.exports = {
    name: 'own', operations: {ping: {}}, nodeCounts: [1], tolerates: {}, checks: ['./seeds.cjs'],
    program: (node) => ({ping: (request) => node.reply(request, {type: 'ping_ok'})}),
  };`;
  writeFileSync(join(folder, 'seeds.cjs'), checker);
  writeFileSync(system, definition);
  async function conformOwn(...flags: string[]) {
    const scope = ['--sim', '--seeds', '1', '--jobs', '1', '--no-shrink', '--out', join(folder, 'runs')];
    const { code, out } = await runCli(['conform', system, ...scope, ...flags]);
    return [code, out.replace(/\s+/g, ' ')];
  }
  const failed = [1, expect.stringContaining('(generated search, seed 3)')];
  expect(await conformOwn()).toEqual(failed);
  expect(await conformOwn('--last-failed')).toEqual(failed);
  writeFileSync(fix, '');
  expect(await conformOwn('--last-failed')).toEqual([0, expect.stringMatching(/^PARTIAL .*search passed 1 seed/)]);
});
