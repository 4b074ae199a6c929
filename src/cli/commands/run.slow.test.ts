import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';

/** Tests the output and exit codes of `touchstone run`, using the simulator. */
let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'run-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const REFERENCE = join(PACKAGE_ROOT, 'scenarios/mutex-ledger/reference-contention.yaml');

/** Writes a small scenario and returns its path. */
function writeScenario(changes: Record<string, unknown> = {}, name = 'small.yaml'): string {
  const scenario = {
    scenario: 'a small one',
    system: 'mutex-ledger',
    workload: { clients: 2, operations: 8 },
    network: { delay: '2ms' },
    ...changes,
  };
  writeFileSync(join(folder, name), JSON.stringify(scenario));
  return join(folder, name);
}

const run = (...args: string[]) => runCli(['run', ...args, '--sim', '--out', folder]);
const MUTANT = { nodes: { count: 3, run: { mutant: 'funds-unchecked' } }, workload: { clients: 3, operations: 40 } };

test('prints a report and writes the history and verdict to a new directory', async () => {
  const { code, out, err } = await run(REFERENCE);
  expect({ code, err }).toEqual({ code: 0, err: '' });
  expect(out).toContain('60 operations: ');
  expect(out).toMatch(/\n {2}pass {5}mutual-exclusion {4}\d+ requested, \d+ entered/);
  expect(out).toMatch(/^PASS {2}8 checks passed\.\n/);
  expect(out).toMatch(/\nhistory .*\nrerun {4}npx touchstone run \S+ --seed 7 --sim\n$/);
  const [name] = readdirSync(folder);
  expect(name).toBe('three-clients-contend-for-the-ledger-seed-7');
  expect(readdirSync(join(folder, name!)).sort()).toEqual(['history.jsonl', 'verdict.json']);
  expect(JSON.parse(readFileSync(join(folder, name!, 'verdict.json'), 'utf8'))).toMatchObject({
    history: join(folder, name!, 'history.jsonl'),
    seed: 7,
    expected: 'pass',
    verdict: 'pass',
  });
});

test('exits with 1 on a violation, and prints its summary, its events and commands to inspect and rerun', async () => {
  const file = writeScenario(MUTANT);
  const { code, out } = await run(file, '--verbose');
  expect(code).toBe(1);
  expect(out).toMatch(/\n {2}fail {5}/);
  expect(out).toMatch(/\n {2}1\. [a-z-]+\/[a-z-]+.*\n {5}\S.*\n +What led to it .*\n +#\d+ +[\d.]+ ms /);
  expect(out).toMatch(/^FAIL {2}\S.*\n/);
  expect(out).toMatch(
    /\ninspect {2}npx touchstone show \S+ --violation 1\nrerun {4}npx touchstone run \S+ --seed 1 --sim\n$/,
  );
});

test('suggests a show command that also finds the violations of an added checker', async () => {
  const { out } = await run(
    writeScenario({ ...MUTANT, checks: ['protocol'] }),
    '--checker',
    'money-conservation',
    '--verbose',
  );
  expect(out).toMatch(/\ninspect {2}npx touchstone show \S+ --violation 1 --checker money-conservation\n/);
  const mutant = { ...MUTANT, nodes: { count: 3, run: { mutant: 'queue-ignored' } }, checks: ['mutual-exclusion'] };
  const both = await run(writeScenario(mutant), '--checker', 'replica-agreement', '--verbose');
  expect(both.out).toContain(' --violation 1 --checker mutual-exclusion --checker replica-agreement\n');
});

test('exits with 0 if the expected violations occur, and with 1 if they do not', async () => {
  const { out } = await run(writeScenario(MUTANT), '--json');
  const checks: { checker: string; violations: { rule: string }[] }[] = JSON.parse(out).runs[0].checks;
  const fail = [...new Set(checks.flatMap((c) => c.violations.map((v) => `${c.checker}/${v.rule}`)))];
  expect(await run(writeScenario({ ...MUTANT, expect: { fail } }))).toMatchObject({ code: 0 });
  const missing = await run(writeScenario({ expect: { fail } }));
  expect(missing.code).toBe(1);
  expect(missing.out).toContain(
    `NOT AS EXPECTED  the scenario expects fail: ${fail.join(', ')}, but every check passed.\n`,
  );
});

test('exits with 1 if a step has an unexpected result', async () => {
  const steps = [{ client: 'c1', at: 'n1', do: 'balance', expect: { balance: 11 } }];
  const { code, out } = await run(writeScenario({ workload: undefined, steps }));
  expect(code).toBe(1);
  expect(out).toMatch(/^NOT AS EXPECTED {2}\S+: .*10.*11/);
});

test('exits with 3 if a named check is undecided', async () => {
  const idle = { workload: { clients: 1, operations: 4, mix: { balance: 1 } }, checks: ['mutual-exclusion'] };
  const { code, out } = await run(writeScenario(idle));
  expect(code).toBe(3);
  expect(out).toContain('UNKNOWN  the verdict of mutual-exclusion is unknown (vacuous)');
});

test('--json prints one document on stdout and everything else on stderr', async () => {
  const { code, out, err } = await run(
    writeScenario(),
    writeScenario({ scenario: 'another' }, 'b.yaml'),
    '--json',
    '--seed',
    '5',
  );
  expect(code).toBe(0);
  const { version, runs } = JSON.parse(out);
  expect(version).toMatch(/^\d+\.\d+\.\d+$/);
  expect(runs.map((r: { scenario: string; seed: number }) => [r.scenario, r.seed])).toEqual([
    ['a small one', 5],
    ['another', 5],
  ]);
  expect(err).toContain('2 runs, all as expected.');
});

test('--junit writes JUnit XML and creates its directory', async () => {
  const file = join(folder, 'verdicts.xml');
  expect((await run(writeScenario(), '--junit', file)).code).toBe(0);
  expect(readFileSync(file, 'utf8')).toContain(
    '<testsuite name="a small one" tests="9" failures="0" errors="0" skipped="1" time="',
  );
  const deeper = join(folder, 'of', 'a', 'build', 'verdicts.xml');
  expect((await run(writeScenario(), '--junit', deeper)).code).toBe(0);
  expect(readFileSync(deeper, 'utf8')).toContain('<testsuite');
});

test.each([
  ['--junit', ['run', 'small.yaml', '--sim', '--out', 'runs', '--junit']],
  ['--junit', ['check', 'history.jsonl', '--junit']],
  ['--certificate', ['check', 'history.jsonl', '--certificate']],
])('%s rejects an unwritable file before anything runs', async (flag, [command, ...args]) => {
  const scenario = writeScenario();
  const inFolder = args.map((arg) => (arg.startsWith('-') ? arg : join(folder, arg)));
  const { code, out, err } = await runCli([command!, ...inFolder, join(scenario, 'report')]);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(`${flag} cannot write ${scenario}/report: a file exists where a directory is needed`);
  expect(readdirSync(folder)).toEqual(['small.yaml']);
});

test('run and explore reject an unwritable --out directory and give the reason', async () => {
  const file = writeScenario();
  const below = join(file, 'runs');
  const refused = {
    code: 2,
    out: '',
    err: expect.stringContaining(`--out ${below}: a component of the path is not a directory`),
  };
  expect(await runCli(['run', file, '--sim', '--out', below])).toEqual(refused);
  expect(await runCli(['explore', file, '--seeds', '1', '--out', below])).toEqual(refused);
  const { code, err } = await runCli(['run', file, '--sim', '--out', file]);
  expect([code, err]).toEqual([2, expect.stringContaining(`--out ${file}: a file exists where a directory is needed`)]);
  // Node.js's recursive mkdir would hang on /proc.
  for (const args of [
    ['run', file, '--sim'],
    ['explore', file, '--seeds', '1'],
  ]) {
    const { code, out, err } = await runCli([...args, '--out', '/proc/x']);
    expect([code, out, err]).toEqual([2, '', expect.stringContaining('cannot write to --out /proc/x: ')]);
  }
});

test('with several scenarios, prints one line for expected runs and a full report for the others', async () => {
  const { code, out } = await run(writeScenario(), writeScenario({ ...MUTANT, scenario: 'a mutant' }, 'b.yaml'));
  expect(code).toBe(1);
  expect(out).toMatch(/^pass {5}a small one {2}\(seed 1, in simulation\)\n/);
  expect(out).toContain('\nFAIL  ');
  expect(out).toMatch(/\n2 runs, 1 not as expected\.\n$/);
});

test('with several scenarios, prints warnings below each line and counts undecided runs in the summary', async () => {
  const late = writeScenario({
    scenario: 'late fault',
    faults: [{ partition: [['n1'], ['n2', 'n3']], at: '100s', for: '1s', optional: true }],
  });
  const idle = { workload: { clients: 1, operations: 4, mix: { balance: 1 } }, checks: ['mutual-exclusion'] };
  const { code, out } = await run(late, writeScenario(idle, 'b.yaml'));
  expect(code).toBe(3);
  expect(out).toMatch(
    /^pass {5}late fault {2}\(seed 1, in simulation\)\n {9}Note: fault 1 \(partition\) of the scenario never fired\.\n/,
  );
  expect(out).toMatch(/\n2 runs, 1 undecided\.\n$/);
});

test('runs nothing if any scenario is invalid, and prints the location of each error', async () => {
  const { code, out, err } = await run(
    writeScenario(),
    writeScenario({ system: 'mutex-ledgr' }, 'b.yaml'),
    join(folder, 'none.yaml'),
  );
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toMatch(/b\.yaml:1:\d+: .*"mutex-ledgr"[\s\S]*did you mean mutex-ledger\?[\s\S]*none\.yaml/);
  expect(readdirSync(folder).sort()).toEqual(['b.yaml', 'small.yaml']);
});

test('lists an invalid scenario once in every report format, with its line', async () => {
  const bad = writeScenario({ system: 'mutex-leger', sead: 1 });
  const [junit, csv, summary] = ['new/v.xml', 'v.csv', 'summary.md'].map((name) => join(folder, name)) as [
    string,
    string,
    string,
  ];
  const env = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: summary, GITHUB_WORKSPACE: folder };
  const { code, err } = await runCli(['run', writeScenario({}, 'good.yaml'), bad, '--junit', junit, '--csv', csv], {
    env,
  });
  const message = 'there is no system "mutex-leger"; did you mean mutex-ledger? (and 1 more)';
  expect(code).toBe(2);
  expect(readFileSync(junit, 'utf8')).toMatch(
    /tests="1" failures="0" errors="1".*<error type="unreadable" message="there is no system/s,
  );
  expect(readFileSync(csv, 'utf8').split('\r\n')).toEqual([
    'name,verdict,rule,sentence,line',
    `${bad},unreadable,,"${message.replaceAll('"', '""')}",1`,
    '',
  ]);
  expect(err).toContain(`::error file=${basename(bad)},line=1,title=${bad}::unreadable: ${message}%0A`);
  expect(readFileSync(summary, 'utf8')).toContain('| unreadable |');
});

test('prints parallel runs in the order of the command line', async () => {
  const slow = writeScenario({ scenario: 'slow', workload: { operations: 200 } }, '1.yaml');
  const { code, out } = await run(slow, writeScenario({ scenario: 'quick' }, '2.yaml'), '--jobs', '2');
  expect([code, out.match(/slow|quick|2 runs, all as expected/g)]).toEqual([
    0,
    ['slow', 'quick', '2 runs, all as expected'],
  ]);
}, 60_000);

test("runs nothing if a scenario's node command does not exist, and prints its location", async () => {
  const nodes = { count: 2, n2: { run: { command: ['/no/such/program'] } } };
  const { code, out, err } = await runCli(['run', writeScenario({ nodes }), '--out', join(folder, 'none')]);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toMatch(/small\.yaml:1:\d+: "\/no\/such\/program" does not exist\n.*\^\n {2}expected an executable/s);
  expect(readdirSync(folder)).toEqual(['small.yaml']);
});

test('writes identical histories for the same seed', async () => {
  const file = writeScenario();
  await run(file);
  await run(file);
  const bytes = readdirSync(folder)
    .filter((name) => name.startsWith('a-small-one'))
    .map((name) => readFileSync(join(folder, name, 'history.jsonl')));
  expect(bytes).toHaveLength(2);
  expect(bytes[0]!.equals(bytes[1]!)).toBe(true);
});

test.each([
  ['no scenario', ['run'], 'run needs at least one scenario'],
  ['--sim with --nats', ['run', REFERENCE, '--sim', '--nats', 'server'], '--sim cannot be combined with --nats'],
  ['an invalid seed', ['run', REFERENCE, '--seed', 'x'], '--seed must be an integer'],
  ['an unknown flag', ['run', REFERENCE, '--sed', '1'], '(Did you mean --seed?)'],
  ['a flag without its value', ['run', REFERENCE, '--seed'], "option '--seed <N>' argument missing"],
  ['a missing client program', ['run', REFERENCE, '--client', 'pyhton3 a.py'], '--client: "pyhton3"'],
  ['a missing node program', ['run', REFERENCE, '--node', 'pyhton3 a.py'], '--node: "pyhton3" was not found on PATH'],
  [
    'a missing script',
    ['run', REFERENCE, '--node', 'python3 examples/mutex-ledger/python/nod.py'],
    '--node: the python3 script "examples/mutex-ledger/python/nod.py" does not exist. Did you mean examples/mutex-ledger/python/node.py?',
  ],
  ['a directory as a program', ['run', REFERENCE, '--node', PACKAGE_ROOT], 'is a folder'],
  ['--system without --input', ['run', '--system', 'mutex-ledger'], '--system and --input must be given together'],
  ['an input for an unknown system', ['run', '--system', 'mutex-ledgr', '--input', 'x'], 'Did you mean mutex-ledger?'],
  ['a missing input file', ['run', '--system', 'mutex-ledger', '--input', '/none'], '--input cannot read /none'],
  [
    '--input with a scenario',
    ['run', REFERENCE, '--system', 'mutex-ledger', '--input', 'x'],
    '--input cannot be combined with scenario files',
  ],
  [
    '--input with --json',
    ['run', '--system', 'mutex-ledger', '--input', 'x', '--json'],
    '--input cannot be combined with --json',
  ],
])('rejects %s with exit code 2', async (_, args, message) => {
  const { code, out, err } = await runCli(args);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(message);
  expect(err).not.toMatch(/\n {4}at /);
});

const GOLDEN = join(PACKAGE_ROOT, 'specs/mutex-ledger/golden');

test.each(['original-example', 'several-clients'])('prints the assignment output for %s on stdout', async (name) => {
  const input = join(GOLDEN, `${name}.txt`);
  const { code, out, err } = await run('--system', 'mutex-ledger', '--input', input);
  expect({ code, out }).toEqual({ code: 0, out: readFileSync(join(GOLDEN, `${name}.out`), 'utf8') });
  expect(err).toMatch(/^PASS {2}/);
  expect(err).toContain(`rerun    npx touchstone run --system mutex-ledger --input ${input} --seed 1 --sim\n`);
});

test('rejects an invalid assignment input and gives its line', async () => {
  const input = join(folder, 'script.txt');
  writeFileSync(input, 'transfer 1 2 4\ntransfr 1 2 4\n');
  const { code, out, err } = await run('--system', 'mutex-ledger', '--input', input);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(`${input}:2: `);
});

test('rejects a file meant for another command and says what it is', async () => {
  const log = join(PACKAGE_ROOT, 'examples/transactions/write-skew.edn');
  await run(writeScenario());
  const [name] = readdirSync(folder).filter((entry) => entry.includes('seed'));
  const [history, verdict] = ['history.jsonl', 'verdict.json'].map((file) => join(folder, name!, file));
  const proof = join(folder, 'proof.json');
  await runCli(['check', log, '--certificate', proof]);
  const cases: [args: string[], message: string][] = [
    [['check', writeScenario()], 'this file is a scenario, not a history; pass it to "touchstone run"'],
    [['check', verdict!], 'this file holds the results of a run, not its history; use the history.jsonl'],
    [['show', verdict!], 'this file holds the results of a run'],
    [['replay', verdict!], 'this file holds the results of a run'],
    [['check', proof], 'this file is a certificate, not a history; pass it to "touchstone verify"'],
    [['replay', log], `is another tool's log (edn), which cannot be replayed. Use "touchstone check" to check it.`],
    [['run', history!], 'is a history, not a scenario'],
  ];
  for (const [args, message] of cases) {
    const { code, out, err } = await runCli(args);
    expect({ args, code, out, err }).toEqual({
      args,
      code: 2,
      out: '',
      err: expect.stringContaining(message),
    });
  }
});

test('reports a timeout that is shorter than the network delay in ms, with its scenario key', async () => {
  const { code, out } = await run(writeScenario({ network: { delay: '20ms' }, limits: { timeout: '1ms' } }));
  expect(code).toBe(1);
  expect(out.replace(/\s+/g, ' ')).toMatch(
    /after \d[\d.]* ms, but the client had given up after 1 ms\. The scenario's limits\.timeout sets this timeout/,
  );
});

describe('--config', () => {
  const writeBank = (name?: string) =>
    writeScenario({ system: 'paxos-bank', config: { items: 4, initialBalance: 7 } }, name);

  test('replaces single keys, also in workers, and the history and the rerun command have them', async () => {
    const { code, out } = await run(writeBank(), writeBank('other.yaml'), '--config', 'items=6', '--json');
    const [{ history, again }] = JSON.parse(out).runs;
    const header = JSON.parse(readFileSync(history, 'utf8').split('\n')[0]);
    expect([code, header.scenario.config]).toEqual([0, { items: 6, initialBalance: 7 }]);
    expect(Object.keys(header.accounts)).toHaveLength(6);
    expect(again).toMatch(/--config '?items=6/);
    expect((await runCli(['replay', history])).code).toBe(0);
  });

  test.each([
    ['items.x=1', '"items.x" is a path'],
    ['=1', 'the key before "=" must'],
    ['items=', '"items" has no value'],
    ['items=6,clusters=1', '"clusters=1" is inside a YAML map'],
  ])('quotes %s as it was typed, and says why it is invalid', async (text, why) => {
    const { code, err } = await run(writeBank(), '--config', text);
    expect([code, err]).toEqual([2, expect.stringContaining(`--config "${text}" is invalid: ${why}`)]);
  });

  test('an error is attributed to the flag or to the file, whichever has it', async () => {
    const flag = await run(writeBank(), '--config', 'itmes=6');
    expect([flag.code, flag.err]).toEqual([
      2,
      expect.stringMatching(/^--config: in \S+small.yaml, .*Did you mean items/),
    ]);
    const file = await run(writeScenario({ system: 'paxos-bank', netwrok: {} }), '--config', 'items=6');
    expect([file.code, file.err]).toEqual([2, expect.stringMatching(/small\.yaml:1:\d+/)]);
  });
});

describe('--mutant', () => {
  const writeStaleRead = () =>
    writeScenario({
      system: 'branch-bank',
      workload: undefined,
      network: { delay: '100ms' },
      steps: [
        { at: 'n1', deposit: 100 },
        { at: 'n3', query: {} },
      ],
    });

  test('runs the mutant on every node, and is part of the command that repeats the run', async () => {
    const { code, out } = await run(writeStaleRead(), '--mutant', 'reads-not-held');
    expect(code).toBe(1);
    expect(out).toContain('read-your-writes/stale-read');
    expect(out).toMatch(/touchstone run \S+ --mutant reads-not-held --seed 1 --sim/);
  });

  test.each([
    [['--mutant', 'reads-not-hold'], 'Did you mean reads-not-held?'],
    [['--mutant', 'reads-not-held', '--node', 'true'], '--mutant cannot be combined with --node'],
    [['--mutant', 'reads-not-held', '--input', '-'], '--mutant requires a scenario'],
  ])('rejects %j', async (flags, message) => {
    expect(await run(writeStaleRead(), ...flags)).toMatchObject({ code: 2, err: expect.stringContaining(message) });
  });
});
