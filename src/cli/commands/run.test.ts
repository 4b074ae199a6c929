import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';

/** `touchstone run`, in simulation: what a user sees, and what the exit code says. */
let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'run-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const REFERENCE = join(PACKAGE_ROOT, 'scenarios/mutex-ledger/reference-contention.yaml');

/** A small scenario in a file. */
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

test('a run tells its story and leaves its history and verdict in a folder of its own', async () => {
  const { code, out, err } = await run(REFERENCE);
  expect({ code, err }).toEqual({ code: 0, err: '' });
  expect(out).toContain('60 operations: ');
  expect(out).toMatch(/\n {2}pass {5}mutual-exclusion {4}\d+ requested, \d+ entered/);
  expect(out).toMatch(/\nPASS {2}8 checks passed\.\nhistory .*\nagain {4}npx touchstone run \S+ --seed 7 --sim\n$/);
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

test('a violation: 1, its reason, its events, and a line to paste', async () => {
  const file = writeScenario(MUTANT);
  const { code, out } = await run(file);
  expect(code).toBe(1);
  expect(out).toMatch(/\n {2}fail {5}/);
  expect(out).toMatch(/\n {2}1\. [a-z-]+\/[a-z-]+.*\n {5}\S.*\n +#\d+ +[\d.]+ ms /);
  expect(out).toMatch(/\nFAIL {2}\S.*\n/);
  expect(out).toMatch(
    /\nlook {5}npx touchstone show \S+ --violation 1\nagain {4}npx touchstone run \S+ --seed 1 --sim\n$/,
  );
});

test('a violation that was expected: 0; another one, or none: 1', async () => {
  const { out } = await run(writeScenario(MUTANT), '--json');
  const checks: { checker: string; violations: { rule: string }[] }[] = JSON.parse(out).runs[0].checks;
  const fail = [...new Set(checks.flatMap((c) => c.violations.map((v) => `${c.checker}/${v.rule}`)))];
  expect(await run(writeScenario({ ...MUTANT, expect: { fail } }))).toMatchObject({ code: 0 });
  const missing = await run(writeScenario({ expect: { fail } }));
  expect(missing.code).toBe(1);
  expect(missing.out).toContain(
    `NOT AS EXPECTED  the scenario expects fail: ${fail.join(', ')}, and every check passed.\n`,
  );
});

test('a step that goes another way: 1', async () => {
  const steps = [{ client: 'c1', at: 'n1', do: 'balance', expect: { balance: 11 } }];
  const { code, out } = await run(writeScenario({ workload: undefined, steps }));
  expect(code).toBe(1);
  expect(out).toMatch(/not as the scenario says {2}\S+: .*11.*10/);
});

test('undecided: 3', async () => {
  const idle = { workload: { clients: 1, operations: 4, mix: { balance: 1 } }, checks: ['mutual-exclusion'] };
  const { code, out } = await run(writeScenario(idle));
  expect(code).toBe(3);
  expect(out).toContain('UNKNOWN  mutual-exclusion is undecided (vacuous)');
});

test('--json: one document on stdout, the rest on stderr', async () => {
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

test('--junit: a file that a build server reads', async () => {
  const file = join(folder, 'verdicts.xml');
  expect((await run(writeScenario(), '--junit', file)).code).toBe(0);
  expect(readFileSync(file, 'utf8')).toContain(
    '<testsuite name="a small one" tests="9" failures="0" errors="0" skipped="0" time="',
  );
  const deeper = join(folder, 'of', 'a', 'build', 'verdicts.xml');
  expect((await run(writeScenario(), '--junit', deeper)).code).toBe(0);
  expect(readFileSync(deeper, 'utf8')).toContain('<testsuite');
});

test.each([
  ['--junit', ['run', 'small.yaml', '--sim', '--out', 'runs', '--junit']],
  ['--junit', ['check', 'history.jsonl', '--junit']],
  ['--certificate', ['check', 'history.jsonl', '--certificate']],
])(
  '%s: a file that cannot be written is refused before there is a verdict to lose',
  async (flag, [command, ...args]) => {
    const scenario = writeScenario();
    const inFolder = args.map((word) => (word.startsWith('-') ? word : join(folder, word)));
    const { code, out, err } = await runCli([command!, ...inFolder, join(scenario, 'report')]);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain(`${flag} cannot write ${scenario}/report: there is a file of that name`);
    expect(readdirSync(folder)).toEqual(['small.yaml']);
  },
);

test('a folder that cannot be: 2, which and why, for every command that writes', async () => {
  const file = writeScenario();
  const below = join(file, 'runs');
  const refused = { code: 2, out: '', err: expect.stringContaining(`--out ${below}: a part of that path is a file`) };
  expect(await runCli(['run', file, '--sim', '--out', below])).toEqual(refused);
  expect(await runCli(['explore', file, '--seeds', '1', '--out', below])).toEqual(refused);
  const { code, err } = await runCli(['run', file, '--sim', '--out', file]);
  expect([code, err]).toEqual([2, expect.stringContaining(`--out ${file}: there is a file of that name`)]);
  // Where nobody can make a folder, Node.js would try for ever.
  for (const args of [
    ['run', file, '--sim'],
    ['explore', file, '--seeds', '1'],
  ]) {
    const { code, out, err } = await runCli([...args, '--out', '/proc/x']);
    expect([code, out, err]).toEqual([2, '', expect.stringContaining('nothing can be written to --out /proc/x: ')]);
  }
});

test('of several runs, those as expected take a line, the others a story, and the worst decides', async () => {
  const { code, out } = await run(writeScenario(), writeScenario({ ...MUTANT, scenario: 'a mutant' }, 'b.yaml'));
  expect(code).toBe(1);
  expect(out).toMatch(/^pass {5}a small one {2}\(seed 1, in simulation\)\n/);
  expect(out).toContain('\nFAIL  ');
  expect(out).toMatch(/\n2 runs, 1 not as expected\.\n$/);
});

test('of several runs, each says below its line what qualifies it, and the last line counts those undecided', async () => {
  const late = writeScenario({
    scenario: 'late fault',
    faults: [{ partition: [['n1'], ['n2', 'n3']], at: '100s', for: '1s' }],
  });
  const idle = { workload: { clients: 1, operations: 4, mix: { balance: 1 } }, checks: ['mutual-exclusion'] };
  const { code, out } = await run(late, writeScenario(idle, 'b.yaml'));
  expect(code).toBe(3);
  expect(out).toMatch(
    /^pass {5}late fault {2}\(seed 1, in simulation\)\n {9}Note: fault 1 \(partition\) of the scenario never struck\.\n/,
  );
  expect(out).toMatch(/\n2 runs, 1 undecided\.\n$/);
});

test('a mistake in any scenario: 2, with its place, and nothing runs', async () => {
  const { code, out, err } = await run(
    writeScenario(),
    writeScenario({ system: 'mutex-ledgr' }, 'b.yaml'),
    join(folder, 'none.yaml'),
  );
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toMatch(/b\.yaml:1:\d+: .*"mutex-ledgr"[\s\S]*did you mean mutex-ledger\?[\s\S]*none\.yaml/);
  expect(readdirSync(folder).sort()).toEqual(['b.yaml', 'small.yaml']);
});

test('a scenario that is refused is in every report, once, with its place', async () => {
  const bad = writeScenario({ system: 'mutex-leger', sead: 1 });
  const [junit, csv, summary] = ['new/v.xml', 'v.csv', 'summary.md'].map((name) => join(folder, name)) as [
    string,
    string,
    string,
  ];
  const env = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: summary };
  const { code, err } = await runCli(['run', writeScenario({}, 'good.yaml'), bad, '--junit', junit, '--csv', csv], {
    env,
  });
  const message = 'there is no system "mutex-leger"; did you mean mutex-ledger? (and 1 more)';
  expect(code).toBe(2);
  expect(readFileSync(junit, 'utf8')).toMatch(
    /tests="1" failures="0" errors="1".*<error type="broken" message="there/s,
  );
  expect(readFileSync(csv, 'utf8').split('\r\n')).toEqual([
    'name,verdict,rule,sentence,line',
    `${bad},unreadable,,"${message.replaceAll('"', '""')}",1`,
    '',
  ]);
  expect(err).toContain(`::error file=${bad},line=1,title=${bad}::unreadable: ${message}\n`);
  expect(readFileSync(summary, 'utf8')).toContain('| unreadable |');
});

test('several at once are told in the order of their names on the command line', async () => {
  const slow = writeScenario({ scenario: 'slow', workload: { operations: 200 } }, '1.yaml');
  const { code, out } = await run(slow, writeScenario({ scenario: 'quick' }, '2.yaml'), '--jobs', '2');
  expect([code, out.match(/slow|quick|2 runs, all as expected/g)]).toEqual([
    0,
    ['slow', 'quick', '2 runs, all as expected'],
  ]);
}, 60_000);

test('a program of a scenario that cannot be run: 2, with its place, and nothing runs', async () => {
  const nodes = { count: 2, n2: { run: { command: ['/no/such/program'] } } };
  const { code, out, err } = await runCli(['run', writeScenario({ nodes }), '--out', join(folder, 'none')]);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toMatch(/small\.yaml:1:\d+: "\/no\/such\/program" is not there\n.*\^\n {2}expected a program/s);
  expect(readdirSync(folder)).toEqual(['small.yaml']);
});

test('the same seed, the same bytes', async () => {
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
  ['nothing to run', ['run'], 'run takes the path of at least one scenario'],
  ['contradicting places', ['run', REFERENCE, '--sim', '--nats', 'server'], '--sim runs without a broker'],
  ['a bad seed', ['run', REFERENCE, '--seed', 'x'], '--seed takes a whole number'],
  ['an unknown flag', ['run', REFERENCE, '--sed', '1'], '(Did you mean --seed?)'],
  ['a flag without its value', ['run', REFERENCE, '--seed'], "option '--seed <N>' argument missing"],
  ['a foreign node in simulation', ['run', REFERENCE, '--sim', '--node', './node'], 'cannot run in simulation'],
  ['a foreign client in simulation', ['run', REFERENCE, '--sim', '--client', './client'], 'each client is a program'],
  ['a client that is not there', ['run', REFERENCE, '--client', 'pyhton3 a.py'], '--client: "pyhton3"'],
  [
    'a program that is not there',
    ['run', REFERENCE, '--node', 'pyhton3 a.py'],
    '--node: "pyhton3" is no program on PATH',
  ],
  [
    'a script that is not there',
    ['run', REFERENCE, '--node', 'python3 examples/mutex-ledger/python/nod.py'],
    '--node: "examples/mutex-ledger/python/nod.py", which python3 is to read, is not there. Did you mean examples/mutex-ledger/python/node.py?',
  ],
  ['a folder as a program', ['run', REFERENCE, '--node', PACKAGE_ROOT], 'is a folder'],
  ['half an input', ['run', '--system', 'mutex-ledger'], '--system and --input go together'],
  ['an input of no system', ['run', '--system', 'mutex-ledgr', '--input', 'x'], 'Did you mean mutex-ledger?'],
  ['an input that is not there', ['run', '--system', 'mutex-ledger', '--input', '/none'], '--input cannot read /none'],
  ['an input and a scenario', ['run', REFERENCE, '--system', 'mutex-ledger', '--input', 'x'], 'give one or the other'],
  ['an input as JSON', ['run', '--system', 'mutex-ledger', '--input', 'x', '--json'], 'goes without --json'],
])('refuses %s: 2', async (_, args, message) => {
  const { code, out, err } = await runCli(args);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(message);
  expect(err).not.toMatch(/\n {4}at /);
});

const GOLDEN = join(PACKAGE_ROOT, 'specs/mutex-ledger/golden');

test.each(['original-example', 'several-clients'])('stdout is what the original prints for %s', async (name) => {
  const input = join(GOLDEN, `${name}.txt`);
  const { code, out, err } = await run('--system', 'mutex-ledger', '--input', input);
  expect({ code, out }).toEqual({ code: 0, out: readFileSync(join(GOLDEN, `${name}.out`), 'utf8') });
  expect(err).toContain('\nPASS  ');
  expect(err).toContain(`again    npx touchstone run --system mutex-ledger --input ${input} --seed 1 --sim\n`);
});

test('a mistake in an original input: 2, with its line', async () => {
  const input = join(folder, 'script.txt');
  writeFileSync(input, 'transfer 1 2 4\ntransfr 1 2 4\n');
  const { code, out, err } = await run('--system', 'mutex-ledger', '--input', input);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(`${input}:2: `);
});

test('a file that another command takes: 2, what it is and who takes it', async () => {
  const log = join(PACKAGE_ROOT, 'examples/transactions/write-skew.edn');
  await run(writeScenario());
  const [name] = readdirSync(folder).filter((entry) => entry.includes('seed'));
  const [history, verdict] = ['history.jsonl', 'verdict.json'].map((file) => join(folder, name!, file));
  const proof = join(folder, 'proof.json');
  await runCli(['check', log, '--certificate', proof]);
  const cases: [words: string[], answer: string][] = [
    [['check', writeScenario()], 'this is a scenario; "run" takes it'],
    [['check', verdict!], 'this tells how a run was judged; take the history.jsonl that it names'],
    [['show', verdict!], 'this tells how a run was judged'],
    [['replay', verdict!], 'this tells how a run was judged'],
    [['check', proof], 'this is a certificate; "verify" takes it'],
    [['replay', log], 'is a log of another tool (edn), so there is no run to do again. "check" judges it.'],
    [['run', history!], 'is the history of a run'],
  ];
  for (const [args, message] of cases) {
    const { code, out, err } = await runCli(args);
    expect({ words: args, code, out, err }).toEqual({
      words: args,
      code: 2,
      out: '',
      err: expect.stringContaining(message),
    });
  }
});

test('a timeout that is too short for the network is told in ms, and by the name that it has in the scenario', async () => {
  const { code, out } = await run(writeScenario({ network: { delay: '20ms' }, limits: { timeout: '1ms' } }));
  expect(code).toBe(1);
  expect(out.replace(/\s+/g, ' ')).toMatch(
    /too late: after \d[\d.]* ms, and its client had waited for 1 ms, which limits: \{timeout: \.\.\.\} of the scenario sets/,
  );
});
